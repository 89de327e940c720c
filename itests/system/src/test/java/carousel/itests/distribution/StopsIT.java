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

/** Stops each kind of application in each planned way, and checks its data and the number of its instances. */
@Alone
@Soak.Stops
@Timeout(StopsIT.TIMEOUT_SECONDS + 60)
class StopsIT {
    static final int TIMEOUT_SECONDS = 890;
    private static final int CANNOT_BOOT = 77;
    private static final Path TESTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests");

    /** The whole table takes longer than a test may run without progress. */
    @ParameterizedTest
    @ValueSource(strings = {"[a-m]*", "p*", "[!a-mp]*"})
    void everyPlannedStopKeepsTheDataAndHasOneInstance(String columns) throws Exception {
        Packages.assumeInstalled("/usr/bin/python3", "/usr/bin/systemd-nspawn", "/usr/bin/redis-server");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        List<String> command = List.of("stops/run", "--full=" + System.getProperty("full.dir"), "--columns", columns);
        ProgramRun run = ProgramRun.of(TESTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
