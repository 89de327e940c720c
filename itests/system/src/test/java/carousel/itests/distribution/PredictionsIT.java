package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares each answer of {@code ok-to-stop} with what a client sees after the stop, for a table of faults. */
@Alone
@Soak.Predictions
@Timeout(PredictionsIT.TIMEOUT_SECONDS + 60)
class PredictionsIT {
    static final int TIMEOUT_SECONDS = 890;
    private static final int CANNOT_BOOT = 77;
    private static final Path TESTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests");

    /**
     * On a busy machine, the whole table takes longer than a test may run without progress. The second pattern selects
     * all remaining rows, whose names end in "/one" or "/healthy".
     */
    @ParameterizedTest
    @ValueSource(strings = {"*/all", "*[!l]"})
    void everyPredictionComesTrue(String rows) throws Exception {
        Packages.assumeInstalled(
                "/usr/bin/python3",
                "/usr/bin/systemd-nspawn",
                "/usr/bin/redis-server",
                "/usr/bin/fuser",
                "/usr/sbin/nft",
                "/usr/sbin/corosync-cmapctl");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        List<String> command = List.of(
                "predictions/run",
                "--full=" + System.getProperty("full.dir"),
                "--satellite=" + System.getProperty("satellite.dir"),
                "--only",
                rows);
        ProgramRun run = ProgramRun.of(TESTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
