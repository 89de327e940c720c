package carousel.itests.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the test in itests/consistency/README.md for about two minutes, and the tests of its checker. */
class ConsistencyIT {
    private static final int TIMEOUT_SECONDS = 900;
    private static final Path SCRIPTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests/consistency");

    @BeforeAll
    static void requireNamespacesAndPython() throws Exception {
        Optional<String> missing = CorosyncCluster.missingForNamespaces();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
    }

    @Test
    void checkerFindsViolations() throws Exception {
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of("python3", "-B", "test_checker.py"));
        assertEquals(0, run.status(), run.errors());
    }

    @Test
    @Timeout(TIMEOUT_SECONDS + 60)
    void staysLinearizableUnderCombinedFaults() throws Exception {
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of("./run", "--minutes", "1.5", "--seed", "2"), TIMEOUT_SECONDS);
        System.out.print(run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
