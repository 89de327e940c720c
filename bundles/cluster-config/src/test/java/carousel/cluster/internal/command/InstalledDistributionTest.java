package carousel.cluster.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.store.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class InstalledDistributionTest {
    @TempDir
    Path home;

    private String failureOfCheck(String script, Duration timeout) throws IOException {
        Path program = Files.createDirectories(home.resolve("bin")).resolve("carousel-check");
        Files.writeString(program, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        InstalledDistribution distribution = new InstalledDistribution(home, timeout);
        return assertThrows(ClusterException.class, () -> distribution.check(Path.of("new.conf"), "node1"))
                .reason();
    }

    @Test
    void reportsTheOutputOfAFailedProgram() throws IOException {
        assertEquals(
                "This machine cannot use the configuration. Nothing was changed.\n-t --node node1 new.conf\ninvalid",
                failureOfCheck("echo \"$@\"; echo invalid >&2; exit 1", Duration.ofMinutes(1)));
    }

    @Test
    void killsAProgramThatHangs() throws IOException {
        String reason = failureOfCheck("exec sleep 600", Duration.ZERO);
        assertTrue(reason.endsWith("--node node1 new.conf\" did not finish within 0 s and was killed."), reason);
    }
}
