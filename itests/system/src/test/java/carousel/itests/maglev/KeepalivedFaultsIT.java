package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the test in itests/deployment/compare-keepalived.md with fixed seeds. */
class KeepalivedFaultsIT {
    private static final int TIMEOUT_SECONDS = 840;
    private static final Path SCRIPTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests/deployment");

    @Test
    void verdictRejectsEachKindOfDifference() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "skipped: the package python3 is not installed");
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of("python3", "-B", "test_comparison.py"));
        assertEquals(0, run.status(), run.errors());
    }

    /** This seed cuts a ring, unplugs a group's standby, splits the cloud pair and restarts a lone server. */
    @Test
    @Timeout(TIMEOUT_SECONDS + 60)
    void doesNoWorseThanKeepalivedInAShortRun() throws Exception {
        compare(24571, 3);
    }

    @Test
    @Soak.Keepalived
    @Timeout(TIMEOUT_SECONDS + 60)
    void doesNoWorseThanKeepalivedInALongRun() throws Exception {
        compare(2, 12);
    }

    private static void compare(int seed, int faultsPerSetUp) throws IOException, InterruptedException {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        assumeTrue(Files.exists(KeepalivedPairs.KEEPALIVED), "skipped: the package keepalived is not installed");
        String distribution = System.getProperty("full.dir");
        List<String> command =
                List.of("./compare-keepalived", distribution, "--seed=" + seed, "--faults=" + faultsPerSetUp);
        ProgramRun run = ProgramRun.of(SCRIPTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
