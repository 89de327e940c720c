package carousel.api.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessesTest {
    /** Signals 32 and 33 belong to the C library, which ignores them in every process that it spawns. */
    private static final long LIBC_SIGNALS = 0x1_8000_0000L;

    private static String output(ProcessBuilder builder) throws Exception {
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.strip();
    }

    /** Reads a signal set of a child whose parent has blocked and ignored some signals. */
    private static long signalSet(String field) throws Exception {
        ProcessBuilder builder = ChildProcesses.builder(List.of("grep", field, "/proc/self/status"));
        builder.command().addAll(0, List.of("env", "--block-signal=QUIT,USR1", "--ignore-signal=HUP,INT,PIPE"));
        return Long.parseUnsignedLong(output(builder).substring(field.length()).strip(), 16);
    }

    @Test
    void startsWithAnEmptySignalMaskAndDefaultDispositions() throws Exception {
        assertEquals(0, signalSet("SigBlk:"));
        assertEquals(0, signalSet("SigIgn:") & ~LIBC_SIGNALS);
    }

    @Test
    void runsAProgramWhosePathLooksLikeAnAssignment(@TempDir Path directory) throws Exception {
        Path program = Files.writeString(directory.resolve("a=b"), "#!/bin/sh\necho \"$1\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        assertEquals("c=d", output(ChildProcesses.builder(List.of(program.toString(), "c=d"))));
    }

    @Test
    void findsTheProgramAlthoughTheChildHasAnotherPath() throws Exception {
        ProcessBuilder builder = ChildProcesses.builder(List.of("printenv", "PATH"));
        builder.environment().put("PATH", "/nonexistent");
        assertEquals("/nonexistent", output(builder));
    }

    @Test
    void failsToStartAMissingProgram() {
        for (String program : List.of("no-such-program", "/no/such/program")) {
            assertThrows(IOException.class, ChildProcesses.builder(List.of(program))::start);
        }
    }

    @Test
    void restoresOriginalEnvironment() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "CAROUSEL_CHANGED_ENV", " MALLOC_ARENA_MAX LC_ALL _JAVA_SR_SIGNUM LC_ALL",
                "MALLOC_ARENA_MAX", "8",
                "CAROUSEL_ORIGINAL_MALLOC_ARENA_MAX", "8",
                "LC_ALL", "C.UTF-8",
                "CAROUSEL_ORIGINAL_LC_ALL", "C",
                "_JAVA_SR_SIGNUM", "63",
                "NOTIFY_SOCKET", "/run/systemd/notify",
                "WATCHDOG_USEC", "1000000",
                "TZ", "UTC"));
        ChildProcesses.restoreEnvironment(environment);
        assertEquals(Map.of("MALLOC_ARENA_MAX", "8", "LC_ALL", "C", "TZ", "UTC"), environment);
    }
}
