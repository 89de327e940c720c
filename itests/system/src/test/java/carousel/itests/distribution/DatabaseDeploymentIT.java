package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a few rounds of the test in itests/deployment/README.md, and the tests of its fault driver. */
class DatabaseDeploymentIT {
    private static final int TIMEOUT_SECONDS = 840;
    private static final int CANNOT_BOOT = 77;
    private static final String ROUNDS = "second-copy,busy-mount,pinned-move,pinned-pause,pinned-partition,power-loss";
    private static final Path SCRIPTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests/deployment");

    @Test
    void driverRepeatsAndOverlapsFaults() throws Exception {
        Packages.assumeInstalled("/usr/bin/python3");
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of("python3", "-B", "test_driver.py"));
        assertEquals(0, run.status(), run.errors());
    }

    @Test
    @Timeout(TIMEOUT_SECONDS + 60)
    void losesNoRowAndNeverMountsTheDiskTwice(@TempDir Path directory) throws Exception {
        run(directory, "./run", "--rounds", ROUNDS, "--allow-resets");
    }

    @Test
    @Soak.Database
    @Timeout(TIMEOUT_SECONDS + 60)
    void ownerThatCannotServeGivesWay(@TempDir Path directory) throws Exception {
        run(directory, "./run", "--rounds", "hung-path,failing-path,hung-storage,client-cables,mount-by-hand");
    }

    @Test
    @Soak.Database
    @Timeout(TIMEOUT_SECONDS + 60)
    void releasesUnitsOnlyOnEvidenceAndReportsDangerousOnes(@TempDir Path directory) throws Exception {
        Packages.assumeInstalled("/usr/bin/podman", "/bin/busybox");
        run(directory, "./check-units");
    }

    private static void run(Path directory, String script, String... options) throws Exception {
        Packages.assumeInstalled("/usr/bin/python3", "/usr/bin/systemd-nspawn", "/usr/lib/postgresql/15/bin/postgres");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        Path archive = Packages.buildFull("1.0.0", directory.resolve("carousel.deb"));
        List<String> command = new ArrayList<>(List.of(script, archive.toString()));
        command.addAll(List.of(options));
        ProgramRun run = ProgramRun.of(SCRIPTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.errors());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
