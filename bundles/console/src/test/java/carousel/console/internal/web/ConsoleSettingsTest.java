package carousel.console.internal.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.console.internal.support.ConsoleException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsoleSettingsTest {
    private static ConsoleSettings read(Map<String, String> keys) {
        return ConsoleSettings.of(keys, Path.of("etc"));
    }

    @Test
    void ignoresByteOrderMarkAndTrailingWhitespace() {
        assertEquals(
                read(Map.of("http.port", "80", "anonymous", "false")),
                read(Map.of("\ufeffhttp.port", "80 \r", "anonymous", "False\t", "service.pid", "carousel.console")));
        assertEquals(read(Map.of()), read(Map.of("\u00ef\u00bb\u00bf#", "a comment")));
    }

    @Test
    void viewingRequiresALoginUnlessTheFileAllowsAnonymousUsers() {
        assertFalse(read(Map.of()).anonymous());
        assertTrue(read(Map.of("anonymous", "true")).anonymous());
    }

    @Test
    void nonLoopbackAddressRequiresLogin() {
        assertFalse(
                read(Map.of("http.address", "0.0.0.0", "tls.keystore", "a.p12")).anonymous());
        assertThrows(
                ConsoleException.class,
                () -> read(Map.of("http.address", "0.0.0.0", "tls.keystore", "a.p12", "anonymous", "true")));
    }

    @Test
    void checkReportsAMissingKeystore() {
        assertEquals(
                List.of("tls.keystore none/a.p12 cannot be read as PKCS #12: No such file or directory"),
                new ConsoleSettingsValidator().validate(Map.of("tls.keystore", "a.p12"), Path.of("none")));
    }

    @ParameterizedTest
    @CsvSource({
        "http.address, 0.0.0.0",
        "http.port, 70000",
        "anonymous, never",
        "Anonymous, false",
        "user.admin, operator:word"
    })
    void errorNamesTheInvalidKey(String key, String value) {
        String message =
                ConsoleException.messageOf(assertThrows(ConsoleException.class, () -> read(Map.of(key, value))));
        assertTrue(message.contains(key), message);
    }
}
