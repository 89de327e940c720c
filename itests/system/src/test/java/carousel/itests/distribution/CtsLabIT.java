package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs Pacemaker's cluster test suite against the Debian package ({@code itests/cts/run}). All its tests take about
 * an hour, so the topics have those that depend most on membership and quorum.
 */
@Timeout(CtsLabIT.TIMEOUT_SECONDS + 60)
class CtsLabIT {
    static final int TIMEOUT_SECONDS = 840;
    private static final int CANNOT_BOOT = 77;
    private static final Path SCRIPTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests/cts");

    @TempDir
    Path directory;

    @Test
    void resultsShowFailuresThatCtsLabIgnores() throws Exception {
        Packages.assumeInstalled("/usr/bin/python3");
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of("python3", "-B", "test_results.py"));
        assertEquals(0, run.status(), run.errors());
    }

    @Test
    @Soak.Pacemaker
    void survivesPartitionsAndAKilledNode() throws Exception {
        assertPasses("SplitBrain ComponentFail");
    }

    @Test
    @Soak.Fencing
    void survivesRestartsAndFencing() throws Exception {
        assertPasses("Restart NearQuorumPoint Stonithd");
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Flip StartOnebyOne StopOnebyOne",
                "SimulStart SimulStop PartialStart",
                "RestartOnebyOne",
                "Reattach ResyncCIB",
                "Standby MaintenanceMode ResourceRecover",
                "RemoteBasic RemoteStonithd",
                "RemoteMigrate RemoteRscFailure"
            })
    void passesTheOtherTests(String tests) throws Exception {
        assertPasses(tests);
    }

    private void assertPasses(String tests) throws Exception {
        Packages.assumeInstalled("/usr/bin/python3", "/usr/bin/systemd-nspawn");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        assumeTrue(
                Files.exists(Path.of("/var/cache/carousel-cts/made-by")),
                "skipped: Debian 13 is missing (itests/cts/make-root installs it)");
        Path archive = Packages.buildFull("1.0.0", directory.resolve("carousel.deb"));
        List<String> command = new ArrayList<>(List.of("./run", "--package", archive.toString()));
        command.addAll(List.of(tests.split(" ")));
        ProgramRun run = ProgramRun.of(SCRIPTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.errors());
        assertEquals(0, run.status(), run.errors() + run.output());
    }
}
