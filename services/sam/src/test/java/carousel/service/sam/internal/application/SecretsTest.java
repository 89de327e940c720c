package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.sam.Application;
import carousel.service.sam.internal.application.output.OutputFile;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.host.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {
    private static Application parse(Map<String, String> settings) {
        Map<String, String> keys = new HashMap<>(Map.of("name", "app", "command", "program"));
        keys.putAll(settings);
        return ApplicationKeys.parse(keys, (mainClass, classPath, options) -> List.of(mainClass));
    }

    @Test
    void masksEnvironmentValuesInOutput() {
        Application application = parse(Map.of(
                "environment.PASS", "hunter2",
                "environment.URL", "db://me:hunter2@host",
                "environment.RETRIES", "3"));
        assertEquals(
                "*** rejected *** 3 times", Secrets.mask("db://me:hunter2@host rejected hunter2 3 times", application));
        assertEquals("Application[name=app, environment=[PASS, RETRIES, URL]]", application.toString());
    }

    @Test
    void masksPasswordsInUrlsAndOptions() {
        Application application = parse(Map.of(
                "environment.URL", "db://me:first1@host",
                "command", "program --password=second2 --api-key third3 --port 8080"));
        assertEquals("*** *** *** at 8080", Secrets.mask("first1 second2 third3 at 8080", application));
    }

    @Test
    void truncatedLineOfOutputIsNotReported(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("output.log"), "PASS=" + "secret".repeat(1000) + "\nfailed\n");
        assertEquals(List.of("failed"), new OutputFile(file).lastLines(0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "command | program --password \"hunter2",
                "health | htp://me:hunter2@host/",
                "environment.PASS=hunter2 | x",
            })
    void errorsDoNotQuoteValues(String key, String value) {
        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> parse(Map.of(key, value)))
                .getMessage());
        assertFalse(message.contains("hunter2"), message);
    }

    @Test
    void variableBeforeTheProgramDoesNotRevealItsValue(@TempDir Path directory) throws IOException {
        assertEquals(
                "a command begins with the variable PGPASSWORD instead of a program; move it to the section environment",
                new LocalHost(directory, directory).problem(parse(Map.of("command", "PGPASSWORD=hunter/2 psql"))));
    }

    @Test
    void missingProgramDoesNotRevealThePathOfTheEnvironment(@TempDir Path directory) throws IOException {
        assertEquals(
                "there is no program program in the PATH of its environment",
                new LocalHost(directory, directory).problem(parse(Map.of("environment.PATH", "/hunter2"))));
    }
}
