package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a copy of the kernel's file layout, because a real move would affect the test process. */
class RootCgroupTest {
    private static final String PROCESS = ProcessHandle.current().pid() + "\n";

    @TempDir
    private Path files;

    @Test
    void entersCpuControllerOfCgroupV1() throws Exception {
        Files.createDirectory(files.resolve("cpu"));
        Files.createFile(files.resolve("cpu/cpu.rt_runtime_us"));
        Path members = Files.createFile(files.resolve("cpu/cgroup.procs"));
        assertTrue(new RootCgroup(files).enter());
        assertEquals(PROCESS, Files.readString(members));
    }

    @Test
    void entersRootOfCgroupV2() throws Exception {
        Path members = Files.createFile(files.resolve("cgroup.procs"));
        assertTrue(new RootCgroup(files).enter());
        assertEquals(PROCESS, Files.readString(members));
    }

    @Test
    void doesNothingWithoutCgroups() throws Exception {
        assertFalse(new RootCgroup(files).enter());
        assertFalse(new RootCgroup(files.resolve("absent")).enter());
    }
}
