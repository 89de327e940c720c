package carousel.text;

import carousel.text.value.ValueReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A settings file, such as {@code etc/NAME.cfg} or {@code framework.properties}. The rules are in
 * {@code docs/reference/settings-files.md}. Each message names the file, the line and the key, and never contains a
 * value.
 *
 * @param values the values by key, in the order of the file; they are strings unless the file uses the typed notation of Apache Felix
 * @param errors messages about values that could not be read and are used as they were written
 * @param warnings messages about values that may not be what their author meant
 */
public record SettingsFile(Map<String, Object> values, List<String> errors, List<String> warnings) {
    /** The size of the largest file that is read. */
    public static final int MAX_FILE_BYTES = 1 << 20;

    /** The prefix of a reference to an environment variable. */
    static final String ENVIRONMENT = "env:";

    /** Matches the properties that the framework and the cluster-wide administration add to a file's keys. */
    private static final String FRAMEWORK_KEYS = "(service|component|felix|osgi)\\..*|.*\\.target|carousel\\.shared";

    /** Matches a byte-order mark decoded as UTF-8 or ISO 8859-1. Karaf's own reader leaves it in the first key. */
    private static final String BYTE_ORDER_MARK = "^(\ufeff|\u00ef\u00bb\u00bf)";

    private static final String PLAIN_WORDS = "[A-Za-z][a-z]{0,15}([._-][A-Za-z][a-z]{0,15}){0,3}";
    private static final int KEY_STEM_CHARS = 4;

    /**
     * Reads a file.
     *
     * @param properties returns the property that a reference names, or null if it is not defined
     * @throws IOException if the file as a whole cannot be read, or if it has a password that all users can read
     */
    public static SettingsFile read(Path file, Function<String, @Nullable String> properties) throws IOException {
        String text = TextFile.read(file, MAX_FILE_BYTES);
        // Read as lines, the XML form of Java's properties would silently lose all its settings.
        if (text.startsWith("<")) {
            throw new IOException("it begins with <, like XML; write one KEY = VALUE in each line");
        }
        List<SettingsLine> lines = SettingsLine.split(text);
        Optional<SettingsLine> secret = SettingsSecrets.first(lines);
        if (secret.isPresent() && isWorldReadable(file)) {
            // The scripts of the packages look for the first words. A new mode alone is no change for File Install.
            throw new IOException("all users can read its password in line "
                    + secret.get().number() + "; run \"chmod o-r " + file + " && touch " + file + "\"");
        }
        return new SettingsParser(file.toString(), lines, properties).parse();
    }

    private static boolean isWorldReadable(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    /** Returns a component's properties as trimmed strings, without those that the OSGi framework adds. */
    public static SortedMap<String, String> texts(Map<String, ?> properties) {
        SortedMap<String, String> texts = new TreeMap<>();
        properties.forEach((name, value) -> {
            String key = name.replaceFirst(BYTE_ORDER_MARK, "");
            // Skip keys that are empty or start with "#". Karaf produces one from a blank or comment first line if the
            // file starts with a byte-order mark.
            if (!key.isEmpty() && !key.startsWith("#") && !key.matches(FRAMEWORK_KEYS)) {
                texts.put(key, String.valueOf(value).strip());
            }
        });
        return texts;
    }

    /**
     * Returns a boolean setting: true, yes, on or 1, or false, no, off or 0, in any case.
     *
     * @param defaultValue the result if the key is missing, or its value is empty or invalid
     * @param problems receives a message if the value is invalid
     */
    public static boolean flag(Map<String, String> texts, String key, boolean defaultValue, Consumer<String> problems) {
        return ValueReader.ofSettings(texts, problems).flag(key, defaultValue);
    }

    /**
     * Returns the error message for an unknown key. The key could be part of a secret that was wrapped onto its own
     * line, so the message quotes it only if it consists of plain words or begins like a known key.
     */
    public static String unknownKey(String key, Collection<String> knownKeys) {
        boolean isSafeToQuote = key.matches(PLAIN_WORDS)
                || knownKeys.stream().anyMatch(key::equalsIgnoreCase)
                || (key.matches("[\\w.-]+")
                        && knownKeys.stream().anyMatch(known -> known.regionMatches(true, 0, key, 0, KEY_STEM_CHARS)));
        return (isSafeToQuote ? "the key \"" + key + "\"" : "a key that looks like a secret")
                + " is unknown; the keys are " + String.join(", ", new TreeSet<>(knownKeys));
    }
}
