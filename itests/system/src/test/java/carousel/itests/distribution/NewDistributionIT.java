package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Essential;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./carousel new-distribution} on a copy of the files that it reads and writes. */
@Essential
class NewDistributionIT {
    private static final Path CAROUSEL = Path.of(System.getProperty("carousel.program"));
    private static final List<Path> DIRECTORIES = Stream.of(
                    "cnf/commands",
                    "launcher/distributions/template",
                    "launcher/distributions/common/bin",
                    "launcher/distributions/common/templates/distribution")
            .map(Path::of)
            .toList();

    @TempDir
    Path clone;

    @BeforeEach
    void copyClone() throws IOException {
        Path root = CAROUSEL.getParent();
        Files.copy(CAROUSEL, clone.resolve("carousel"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(root.resolve("pom.xml"), clone.resolve("pom.xml"));
        for (Path directory : DIRECTORIES) {
            Files.createDirectories(clone.resolve(directory));
            try (Stream<Path> files = Files.list(root.resolve(directory))) {
                for (Path file : files.toList()) {
                    Files.copy(
                            file,
                            clone.resolve(directory).resolve(file.getFileName().toString()));
                }
            }
        }
    }

    private ProgramRun newDistribution(String... names) throws IOException, InterruptedException {
        Stream<String> command =
                Stream.concat(Stream.of(clone.resolve("carousel").toString(), "new-distribution"), Stream.of(names));
        return ProgramRun.of(clone, command.toList());
    }

    @Test
    void writesTemplateAndAddsModule() throws Exception {
        ProgramRun run = newDistribution("lean");
        assertEquals(0, run.status(), run.errors());
        assertTrue(run.output().contains("./carousel dist lean"), run.output());
        Path directory = clone.resolve("launcher/distributions/lean");
        String description = Files.readString(directory.resolve("node.bndrun"));
        assertTrue(description.contains("\n-runrequires."), description);
        assertTrue(description.contains("\n#"), "with comments");
        assertFalse(description.contains("NAME"), description);
        assertTrue(Files.readString(directory.resolve("pom.xml")).contains("carousel.distribution.lean"));
        String version = Files.readAllLines(clone.resolve("pom.xml")).stream()
                .filter(line -> line.startsWith("  <version>"))
                .findFirst()
                .orElseThrow();
        assertTrue(Files.readString(directory.resolve("pom.xml")).contains(version.strip() + "</parent>"));
        List<String> modules = Files.readAllLines(clone.resolve("pom.xml")).stream()
                .filter(line -> line.contains("<module>launcher/distributions/lean</module>"))
                .toList();
        assertEquals(1, modules.size());
    }

    @Test
    void rejectsExistingOrInvalidName() throws Exception {
        assertEquals(0, newDistribution("lean").status());
        String pom = Files.readString(clone.resolve("pom.xml"));
        ProgramRun again = newDistribution("lean");
        assertEquals(1, again.status());
        assertTrue(again.errors().contains("the distribution \"lean\" already exists"), again.errors());
        for (String bad : List.of("Lean", "le an", "../lean", "-x", "", "template")) {
            ProgramRun refused = newDistribution(bad);
            assertEquals(2, refused.status(), bad);
            assertTrue(refused.errors().contains("is not a valid distribution name"), refused.errors());
        }
        assertEquals(2, newDistribution().status());
        assertEquals(pom, Files.readString(clone.resolve("pom.xml")));
    }
}
