package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node needs to take part. */
class SettingsTest {
    @TempDir
    Path etc;

    @Test
    void ignoresByteOrderMarkCaseAndBlanks() throws Exception {
        assertEquals(
                new Settings(etc.resolve("k"), List.of("all", "web", "db")),
                Settings.of(Map.of("\uFEFFKey", "k \r", "GROUPS", " Web,\u00A0db, all"), etc));
    }

    @Test
    void keyMustBeConfiguredLongAndPrivate() throws Exception {
        assertThrows(AdministrationException.class, () -> Settings.of(Map.of("groups", "web"), etc));
        assertKeyRejected("No such file");
        Path key = Files.write(etc.resolve("k"), new byte[127]);
        assertKeyRejected("128 to 4096 bytes");
        Files.setPosixFilePermissions(Files.write(key, new byte[128]), PosixFilePermissions.fromString("rw-r-----"));
        assertKeyRejected("accessible to other users");
    }

    private void assertKeyRejected(String expected) {
        String reason = assertThrows(
                        AdministrationException.class, () -> new Settings(etc.resolve("k"), List.of()).readKey())
                .reason();
        assertTrue(reason.contains(expected), reason);
    }
}
