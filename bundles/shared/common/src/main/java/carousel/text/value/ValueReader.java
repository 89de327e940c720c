package carousel.text.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads typed values from the keys of Carousel's own sections and settings files. Corosync's keys keep Corosync's rules
 * and do not use this class. A subclass may add the types of its own section. Not thread-safe.
 *
 * <p>A method that takes a {@link Key} uses the name, the default and the limits of that definition.
 *
 * <p>An invalid value is passed to the {@link Rejection}. If that returns, the method returns the default value.
 *
 * @param <X> the exception that an invalid value causes
 */
public class ValueReader<X extends Exception> {
    private static final Pattern SEPARATOR = Pattern.compile("[\\s\\h,]+");
    private static final Pattern REPLICATED_SEPARATOR = Pattern.compile("[ ,]+");
    private static final Pattern REPLICATED_NUMBER = Pattern.compile("[0-9]{1,9}");

    /** Where the keys come from, which determines the accepted spellings. */
    public enum Source {
        /** A section of corosync.conf. Booleans are those of {@link Booleans}, and numbers are decimal. */
        SECTION,
        /** A settings file. In addition to the rules of {@link #SECTION}, an empty boolean means the default. */
        SETTINGS_FILE,
        /**
         * Keys that nodes of all releases must judge alike, so these spellings must never grow: {@code yes} and {@code
         * no}, numbers of at most nine digits without a sign, and lists that only spaces and commas separate.
         */
        REPLICATED
    }

    /** Throws or records the error for an invalid value. */
    public interface Rejection<X extends Exception> {
        /** Handles an invalid value. {@code expected} describes the valid ones, such as "a number from 1 to 9". */
        void reject(String key, String value, String expected) throws X;
    }

    private final Map<String, String> values;
    private final Source source;
    private final Rejection<X> rejection;
    private final Set<String> read = new HashSet<>();

    public ValueReader(Map<String, String> values, Source source, Rejection<X> rejection) {
        this.values = values;
        this.source = source;
        this.rejection = rejection;
    }

    /**
     * Returns a reader for a settings file.
     *
     * @param problems receives the {@link #message} for each invalid value, and may throw
     */
    public static ValueReader<RuntimeException> ofSettings(Map<String, String> values, Consumer<String> problems) {
        return new ValueReader<>(
                values, Source.SETTINGS_FILE, (key, value, expected) -> problems.accept(message(key, value, expected)));
    }

    /** Returns the usual error message, without a final period. It quotes the value, so do not use it for secrets. */
    public static String message(String key, String value, String expected) {
        return key + " is \"" + value + "\", expected " + expected;
    }

    public final boolean has(String key) {
        return values.containsKey(key);
    }

    public final boolean has(Key key) {
        return has(key.name());
    }

    /** Returns the keys whose values have been requested, whether or not they are set. */
    public final Set<String> keysRead() {
        return Set.copyOf(read);
    }

    public final String text(String key, String defaultValue) {
        read.add(key);
        return values.getOrDefault(key, defaultValue);
    }

    public final String text(Key key) {
        return text(key.name(), key.defaultValue());
    }

    public final String text(Key key, Pattern pattern, String expected) throws X {
        return text(key.name(), key.defaultValue(), pattern, expected);
    }

    /** Returns a string that must match a pattern. So must the default, if the key is missing. */
    public final String text(String key, String defaultValue, Pattern pattern, String expected) throws X {
        String text = text(key, defaultValue);
        return pattern.matcher(text).matches() ? text : reject(key, text, expected, defaultValue);
    }

    public final boolean flag(Key key) throws X {
        return flag(key.name(), key.isOnByDefault());
    }

    public final boolean flag(String key, boolean defaultValue) throws X {
        String text = text(key, defaultValue ? "yes" : "no");
        if (text.isEmpty() && source == Source.SETTINGS_FILE) {
            return defaultValue;
        }
        Optional<Boolean> value = Booleans.parse(text);
        if (value.isPresent() && (source != Source.REPLICATED || text.equals("yes") || text.equals("no"))) {
            return value.get();
        }
        return reject(key, text, source == Source.SETTINGS_FILE ? "true or false" : "yes or no", defaultValue);
    }

    /** Returns a number within inclusive limits. The default is checked too, because a limit may depend on other keys. */
    public final int number(String key, int defaultValue, int min, int max) throws X {
        return (int) longNumber(key, defaultValue, min, max);
    }

    public final int number(Key key) throws X {
        return Math.toIntExact(longNumber(key));
    }

    public final long longNumber(Key key) throws X {
        return longNumber(
                key.name(), key.defaultNumber(), key.type().min(), key.type().max());
    }

    /** Returns a number like {@link #number}. */
    public final long longNumber(String key, long defaultValue, long min, long max) throws X {
        return parseNumber(key, text(key, Long.toString(defaultValue)), min, max)
                .orElse(defaultValue);
    }

    /** Returns the valid items of a list of numbers, which is empty if the key is missing. */
    public final List<Integer> numbers(String key, int min, int max) throws X {
        List<Integer> numbers = new ArrayList<>();
        for (String item : list(key, "")) {
            parseNumber(key, item, min, max).ifPresent(number -> numbers.add(number.intValue()));
        }
        return List.copyOf(numbers);
    }

    private Optional<Long> parseNumber(String key, String text, long min, long max) throws X {
        try {
            long number = Long.parseLong(text);
            if (number >= min
                    && number <= max
                    && (source != Source.REPLICATED
                            || REPLICATED_NUMBER.matcher(text).matches())) {
                return Optional.of(number);
            }
        } catch (NumberFormatException e) {
            // Rejected below.
        }
        return reject(key, text, "a number from " + min + " to " + max, Optional.empty());
    }

    /** Returns the enum constant whose name, in lower case and with dashes for underscores, is the value. */
    public final <E extends Enum<E>> E choice(String key, E defaultValue, Class<E> kind) throws X {
        List<String> names =
                Arrays.stream(kind.getEnumConstants()).map(Key::label).toList();
        String text = text(key, Key.label(defaultValue));
        int index = names.indexOf(text);
        return index >= 0
                ? kind.getEnumConstants()[index]
                : reject(key, text, "one of " + String.join(", ", names), defaultValue);
    }

    /** Returns the value of a key that {@link Key#choice} has defined with a constant of {@code kind}. */
    public final <E extends Enum<E>> E choice(Key key, Class<E> kind) throws X {
        return choice(key.name(), kind.getEnumConstants()[key.type().choices().indexOf(key.defaultValue())], kind);
    }

    /** Returns the non-empty items of a value, which white space or commas separate. */
    public final List<String> list(String key, String defaultValue) {
        return split(text(key, defaultValue), source);
    }

    public final List<String> list(Key key) {
        return list(key.name(), key.defaultValue());
    }

    /** Splits a string like {@link #list}. */
    public static List<String> split(String text, Source source) {
        return (source == Source.REPLICATED ? REPLICATED_SEPARATOR : SEPARATOR)
                .splitAsStream(text)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private <T> T reject(String key, String value, String expected, T defaultValue) throws X {
        rejection.reject(key, value, expected);
        return defaultValue;
    }
}
