package carousel.itest.simulator.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the logs in spec/scenarios with the output. {@code -Dscenarios.rewrite=true} regenerates them. */
class ScenariosTest {
    private static final Path DIRECTORY = Path.of("spec/scenarios");
    private static final String SUFFIX = ".scenario";

    @TempDir
    Path directory = Path.of("");

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void producesTheDocumentedLog(String name) throws IOException {
        Path log = DIRECTORY.resolve(name + ".log");
        Path story = Boolean.getBoolean("scenarios.rewrite") ? log : directory.resolve("story");
        ProgramRun run =
                ProgramRun.of("--scenario", DIRECTORY.resolve(name + SUFFIX).toString(), "--story", story.toString());
        assertEquals(0, run.status(), run.toString());
        assertEquals(Files.readString(log), Files.readString(story));
    }

    @Test
    void listsEveryScenarioInTheReadme() throws IOException {
        String contents = Files.readString(DIRECTORY.resolve("README.md"));
        for (String name : names()) {
            assertTrue(contents.contains("(" + name + ".log)"), name);
            assertTrue(contents.contains("(" + name + SUFFIX + ")"), name);
        }
    }
}
