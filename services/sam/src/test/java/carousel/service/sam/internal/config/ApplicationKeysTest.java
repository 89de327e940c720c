package carousel.service.sam.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationKeysTest {
    private static Application parse(String... keysAndValues) {
        Map<String, String> keys = new HashMap<>(Map.of("name", "app", "command", "program"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            keys.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return ApplicationKeys.parse(keys, (mainClass, classPath, options) -> List.of("java", classPath, mainClass));
    }

    @Test
    void requiresOnlyNameAndCommand() {
        assertEquals(Application.of("app", List.of("program")), parse());
    }

    @ParameterizedTest
    @CsvSource({"Yes, true", "on, true", "TRUE, true", "1, true", "No, false", "OFF, false", "false, false", "0, false"
    })
    void acceptsEverySpellingOfABoolean(String text, boolean expected) {
        assertEquals(expected, parse("singleton", text).isSingleton());
    }

    @Test
    void roundTripsAllKeys() {
        Application application = parse(
                "command", "program 'two words' a\\ b \"it's\" ''",
                "working_dir", "/tmp",
                "environment.COLOUR", "red",
                "health", "https://localhost:8443/ready?now",
                "interval", "100",
                "start_timeout", "5000",
                "recovery", "quit",
                "quorum", "yes",
                "cmap", "yes",
                "warn_signal", "USR1",
                "stop_timeout", "1",
                "restart_delay", "1",
                "restart_max_delay", "2",
                "restart_settling", "3",
                "restart_limit", "4",
                "final_statuses", "0, 78");
        assertEquals(List.of("program", "two words", "a b", "it's", ""), application.command());
        assertEquals(new Health.Address(URI.create("https://localhost:8443/ready?now")), application.health());
        assertEquals(Recovery.QUIT, application.recovery());
        assertEquals(Set.of(0, 78), application.restarts().finalStatuses());
        assertEquals(application, ApplicationKeys.parse(ApplicationKeys.of(application), (a, b, c) -> List.of()));
        Application probed = parse("health", "command test -e 'a b'", "spare", "yes");
        assertTrue(probed.hasSpare());
        assertEquals(new Health.Command(List.of("test", "-e", "a b")), probed.health());
        assertEquals(2000, probed.intervalMillis());
        assertEquals(probed, ApplicationKeys.parse(ApplicationKeys.of(probed), (a, b, c) -> List.of()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "name | a b | its name is \"a b\", expected 1 to 64 letters, digits, dots, dashes and underscores, starting with a letter or digit",
                "command | '' | its command is empty",
                "command | a 'b | a quote (') is not closed",
                "class | Main | exactly one of the keys command, class and unit must be set",
                "arguments | a | the key arguments requires the key class",
                "working_dir | here | its working_dir is here, expected a path that begins with /",
                "working_dir | here | its working_dir is here, expected a path that begins with /",
                "health | fine | its health is \"fine\", expected alive, heartbeat, command PROGRAM, or an http or https URL",
                "health | command | its health is \"command\", expected alive, heartbeat, command PROGRAM, or an http or https URL",
                "health | http://:80/ | its health is invalid, expected alive, heartbeat, command PROGRAM, or an http or https URL",
                "environment.A=B | C | its environment has a variable named \"A=...\", expected a non-empty name without =",
                "interval | 100 | interval has no effect with health: alive; set a health check or remove interval",
                "recovery | never | its recovery is never, expected restart or quit",
                "quorum | 2 | its quorum is 2, expected yes or no",
                "warn_signal | SIGTERM | its warn_signal is SIGTERM, expected one of ABRT, ALRM, HUP, INT, KILL, PWR, QUIT, TERM, USR1, USR2, WINCH",
                "restart_limit | -1 | its restart_limit is -1, expected a number from 0 to 2147483647",
                "final_statuses | 256 | its final_statuses is 256, expected a number from 0 to 255",
            })
    void reportsInvalidValue(String key, String value, String expected) {
        assertEquals(
                expected,
                assertThrows(IllegalArgumentException.class, () -> parse(key, value))
                        .getMessage());
    }

    @Test
    void passesArgumentsToMainClass() {
        Map<String, String> keys =
                Map.of("name", "app", "class", "Main", "class_path", "a.jar", "arguments", "one 'two three'");
        assertEquals(
                List.of("java", "a.jar", "Main", "one", "two three"),
                ApplicationKeys.parse(keys, (mainClass, classPath, options) -> List.of("java", classPath, mainClass))
                        .command());
    }

    @Test
    void startsSpareThroughStandby() {
        Map<String, String> keys = Map.of("name", "app", "class", "Main", "arguments", "one", "spare", "yes");
        assertEquals(
                List.of("carousel.sam.Standby", "Main", "one"),
                ApplicationKeys.parse(keys, (mainClass, classPath, options) -> List.of(mainClass))
                        .command());
        assertEquals(
                "spare: yes has no effect with recovery: quit; remove one of them",
                assertThrows(IllegalArgumentException.class, () -> parse("spare", "yes", "recovery", "quit"))
                        .getMessage());
    }

    @Test
    void handlesBackslashesLikeAShell() {
        assertEquals(
                List.of("grep", "a\\.b", "\"$\\", "\\'", "\\n"),
                parse("command", "grep \"a\\.b\" \"\\\"\\$\\\\\" \\\\\\' '\\n'").command());
    }

    @Test
    void rejectsZeroInterval() {
        assertEquals(
                "its interval is 0, expected a number from 100 to 86400000",
                assertThrows(IllegalArgumentException.class, () -> parse("health", "heartbeat", "interval", "0"))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "working_dir, folder, /srv",
        "restart_delay, restart_pause, 7",
        "restart_max_delay, restart_longest_pause, 7000"
    })
    void rejectsRemovedKeyAndNamesItsSuccessor(String successor, String removed, String value) {
        assertNotEquals(parse(), parse(successor, value));
        assertEquals(
                "its key " + removed + " has been removed; rename it to " + successor,
                assertThrows(IllegalArgumentException.class, () -> parse(removed, value))
                        .getMessage());
    }

    @Test
    void namesTheSuccessorsOfAllRemovedKeys() {
        assertEquals(
                "its key folder has been removed; rename it to working_dir, and its key restart_pause has been"
                        + " removed; rename it to restart_delay",
                assertThrows(IllegalArgumentException.class, () -> parse("restart_pause", "7", "folder", "/srv"))
                        .getMessage());
    }
}
