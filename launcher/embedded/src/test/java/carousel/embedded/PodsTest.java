package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each of the {@link PodScenarios} in a JVM that resolves names from a file. */
@Timeout(300)
@Tag("long")
class PodsTest {
    @ParameterizedTest
    @EnumSource
    void passes(PodScenarios.Scenario scenario, @TempDir Path directory) throws Exception {
        Path hosts = Files.createFile(directory.resolve("hosts"));
        Path log = directory.resolve("log");
        Process process = PodScenarios.jvm(hosts, scenario.name())
                .redirectOutput(log.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertEquals(0, status, Files.readString(log));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
