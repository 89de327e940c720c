package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Builds packages with the program that {@code ./carousel dist} uses. */
final class Packages {
    /** The parent of the directories {@code debian} and {@code rpm}. */
    static final Path PACKAGING = Path.of(System.getProperty("packaging.dir"), "..");

    private Packages() {}

    /** Builds and returns {@code target}, whose extension selects the format. */
    static Path build(Path distribution, String name, String version, Path target)
            throws IOException, InterruptedException {
        Path tools = Path.of(System.getProperty("distributor.dir"));
        ProgramRun run = ProgramRun.of(
                tools,
                List.of(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        tools.resolve("classes") + ":" + Files.readString(tools.resolve("class-path")),
                        "carousel.distributor.PackageCommand",
                        distribution.toString(),
                        PACKAGING.toString(),
                        name,
                        version,
                        "2025-01-01T00:00:00Z",
                        target.toString()));
        assertEquals(0, run.status(), run::toString);
        return target;
    }

    static Path buildFull(String version, Path target) throws IOException, InterruptedException {
        return build(Path.of(System.getProperty("full.dir")), "full", version, target);
    }

    /** Skips the test unless these files exist. */
    static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(Files.exists(Path.of(program)), "skipped: " + program + " is missing (.ci/run installs it)");
        }
    }
}
