package carousel.administration.internal;

import carousel.api.os.FileErrors;
import carousel.text.SettingsFile;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import carousel.text.value.ValueReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings in {@code etc/carousel.administration.cfg}.
 *
 * @param groups the groups whose configuration this node applies, starting with {@link #ALL}
 */
record Settings(Path key, List<String> groups) {
    static final String PID = "carousel.administration";
    static final String ALL = "all";

    /** The range of key sizes that {@code carousel keygen} can write. */
    private static final int MIN_KEY_BYTES = 128;

    private static final int MAX_KEY_BYTES = 4096;

    private static final KeyTable TABLE = new KeyTable("administration", "carousel.administration.cfg");

    /** The file with the administration key, relative to {@code etc}. */
    private static final Key KEY_FILE = TABLE.add(Key.text("key").required());

    /** The node gets the shared settings of these groups, and always those of {@code all}. */
    private static final Key GROUPS = TABLE.add(Key.list("groups"));

    private static final List<String> KEYS = TABLE.names();

    /** Parses the settings. A relative key path is resolved against {@code etc}. */
    static Settings of(Map<String, ?> properties, Path etc) throws AdministrationException {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        values.putAll(SettingsFile.texts(properties));
        String key = KEY_FILE.valueIn(values);
        if (key.isEmpty()) {
            throw new AdministrationException(etc.resolve(PID + ".cfg")
                    + " has no line key=FILE; create a key with \"carousel keygen -k FILE\" and copy it to every node");
        }
        List<String> groups = new ArrayList<>(List.of(ALL));
        for (String group : ValueReader.split(GROUPS.valueIn(values), ValueReader.Source.SETTINGS_FILE)) {
            groups.add(group(group));
        }
        return new Settings(etc.resolve(key), groups.stream().distinct().toList());
    }

    /** Reads the administration key, and rejects a file that other users can access. */
    byte[] readKey() throws AdministrationException {
        try {
            long bytes = Files.size(key);
            if (!Files.isRegularFile(key) || bytes < MIN_KEY_BYTES || bytes > MAX_KEY_BYTES) {
                throw new AdministrationException(
                        "the key %s is not a file of %d to %d bytes; create one with \"carousel keygen\""
                                .formatted(key, MIN_KEY_BYTES, MAX_KEY_BYTES));
            }
            if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(key))
                    .endsWith("------")) {
                throw new AdministrationException(
                        "the key " + key + " is accessible to other users, expected mode 400 or 600");
            }
            return Files.readAllBytes(key);
        } catch (IOException e) {
            throw new AdministrationException("the key " + key + " cannot be read: " + FileErrors.reason(e));
        }
    }

    /** Returns a message for each key that has no effect. */
    static List<String> unknownKeys(Map<String, ?> properties) {
        return SettingsFile.texts(properties).keySet().stream()
                .filter(key -> !KEYS.contains(key.toLowerCase(Locale.ROOT)))
                .map(key -> SettingsFile.unknownKey(key, KEYS))
                .toList();
    }

    static String group(String text) throws AdministrationException {
        return name("group", text).toLowerCase(Locale.ROOT);
    }

    /** Checks the name of a configuration group, of an OSGi configuration (PID) or of a key. */
    static String name(String kind, String text) throws AdministrationException {
        if (!text.matches("[\\w.$~-]{1,255}")) {
            throw new AdministrationException("\"" + ReplyPrinter.printable(text) + "\" is not a valid " + kind
                    + ", expected 1 to 255 letters, digits and . _ - $ ~");
        }
        return text;
    }
}
