package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the test in itests/endurance/README.md for a few minutes. */
class EnduranceIT {
    private static final int TIMEOUT_SECONDS = 840;
    private static final int CANNOT_BOOT = 77;
    private static final Path SCRIPTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests/endurance");

    @Test
    void recognisesGrowth() throws Exception {
        Packages.assumeInstalled("/usr/bin/python3");
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of("python3", "-B", "test_growth.py"));
        assertEquals(0, run.status(), run.errors());
    }

    @Test
    @Soak.Endurance
    @Timeout(TIMEOUT_SECONDS + 60)
    void findsEachPlantedLeakAndNoOther(@TempDir Path directory) throws Exception {
        Packages.assumeInstalled("/usr/bin/python3", "/usr/bin/systemd-nspawn");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        Path archive = Packages.buildFull("1.0.0", directory.resolve("carousel.deb"));
        ProgramRun run = ProgramRun.of(
                SCRIPTS,
                List.of("./run", archive.toString(), "../system/target/endurance", "--minutes", "6", "--plant-leak"),
                TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.errors());
        assertEquals("""
                FAILED: node2 keeps growing: heap after a collection (KiB)
                FAILED: node2 keeps growing: native memory (KiB)
                FAILED: node2 keeps growing: descriptors
                FAILED: node2 keeps growing: threads
                FAILED: node2 keeps growing: files
                FAILED: node2 keeps growing: size of the files (KiB)
                """, run.errors(), run.output());
    }
}
