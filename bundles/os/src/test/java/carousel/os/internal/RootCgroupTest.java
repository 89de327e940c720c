package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a copy of the kernel's file layout, because a real move would affect the test process. */
class RootCgroupTest {
    private static final String PROCESS = ProcessHandle.current().pid() + "\n";

    @TempDir
    private Path files;

    private RootCgroup rootCgroup() throws Exception {
        String memberships = "3:cpuset:/\n2:cpu,cpuacct:/old.service\n0::/system.slice/new.service\n";
        return new RootCgroup(files, Files.writeString(files.resolve("memberships"), memberships));
    }

    @AfterEach
    void forgetOrigin() {
        System.clearProperty(RootCgroup.ORIGIN_PROPERTY);
    }

    @Test
    void entersCpuControllerOfCgroupV1() throws Exception {
        Files.createDirectory(files.resolve("cpu"));
        Files.createFile(files.resolve("cpu/cpu.rt_runtime_us"));
        Path members = Files.createFile(files.resolve("cpu/cgroup.procs"));
        assertTrue(rootCgroup().enter());
        assertEquals(PROCESS, Files.readString(members));
        assertEquals(files + "/cpu/old.service", System.getProperty(RootCgroup.ORIGIN_PROPERTY));
    }

    @Test
    void entersRootOfCgroupV2() throws Exception {
        Path members = Files.createFile(files.resolve("cgroup.procs"));
        assertTrue(rootCgroup().enter());
        assertEquals(PROCESS, Files.readString(members));
        assertEquals(files + "/system.slice/new.service", System.getProperty(RootCgroup.ORIGIN_PROPERTY));
    }

    @Test
    void doesNothingWithoutCgroups() throws Exception {
        assertFalse(new RootCgroup(files).enter());
        assertFalse(new RootCgroup(files.resolve("absent")).enter());
    }
}
