package carousel.itests.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares what clients see on Corosync and on Carousel, with files that have none of Carousel's keys. */
@Alone
@Soak.Differential
@Timeout(DifferentialIT.TIMEOUT_SECONDS + 60)
class DifferentialIT {
    static final int TIMEOUT_SECONDS = 840;

    private static final Path TESTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests");

    @Test
    void clientsGetCorosyncsMembershipQuorumAndTimes() throws Exception {
        compare(45, "plain", "long-token", "two-node", "device");
    }

    @Test
    void mixedRingIsNoWorseThanOneOfDaemons() throws Exception {
        compare(30, "one-daemon", "two-daemons", "one-daemon-long-token");
    }

    /** Runs the steps, which must be enough for the first file to get every kind. */
    private static void compare(int steps, String... files) throws Exception {
        Optional<String> missing = CorosyncCluster.missing().or(CorosyncCluster::missingLibraries);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        for (String program : List.of("/usr/sbin/corosync-qdevice", "/usr/bin/corosync-qnetd")) {
            assumeTrue(Files.exists(Path.of(program)), "skipped: " + program + " is missing (.ci/run installs it)");
        }
        List<String> command = new ArrayList<>(List.of("differential/run", System.getProperty("full.dir")));
        command.addAll(List.of("target/differential", "--steps", Integer.toString(steps), "--files"));
        command.addAll(List.of(files));
        ProgramRun run = ProgramRun.of(TESTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
