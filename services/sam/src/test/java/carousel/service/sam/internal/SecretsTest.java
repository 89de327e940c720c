package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.sam.Application;
import java.io.IOException;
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
    void missingProgramDoesNotRevealThePathOfTheEnvironment(@TempDir Path directory) throws IOException {
        assertEquals(
                "there is no program program in the PATH of its environment",
                new LocalHost(directory).problem(parse(Map.of("environment.PATH", "/hunter2"))));
    }
}
