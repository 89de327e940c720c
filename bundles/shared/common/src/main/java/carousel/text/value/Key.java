package carousel.text.value;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The definition of a configuration key. Declare it as a constant, add it to a {@link KeyTable}, and read the key
 * through it. {@code cnf/generate-reference} turns the definition and the constant's Javadoc into a row of the manual.
 *
 * @param name the name under which the reader looks the key up
 * @param defaultValue the default as a user would write it; empty if the key has no fixed default
 * @param defaultInWords the manual's description of a default that is not fixed; otherwise empty
 */
public record Key(String name, Type type, String defaultValue, String defaultInWords, Reload reload) {
    /** The kinds of values. */
    public enum Kind {
        TEXT,
        LIST,
        FLAG,
        CHOICE,
        /** A number whose limits, if any, the reader checks in its own way. */
        NUMBER,
        /** A number within the limits of the definition. */
        RANGE
    }

    /**
     * The valid values of a key.
     *
     * @param min the inclusive lower limit of a range
     * @param max the inclusive upper limit of a range
     * @param choices the values of a choice
     */
    public record Type(Kind kind, long min, long max, List<String> choices) {}

    /** The effect of changing the value while the node runs. */
    public enum Reload {
        /** The value takes effect. */
        YES,
        /** The node keeps the old value until it restarts. */
        RESTART,
        /** The node rejects the reload. */
        REJECTED
    }

    private static Key of(String name, Kind kind, String defaultValue) {
        return new Key(name, new Type(kind, Long.MIN_VALUE, Long.MAX_VALUE, List.of()), defaultValue, "", Reload.YES);
    }

    public static Key text(String name) {
        return text(name, "");
    }

    public static Key text(String name, String defaultValue) {
        return of(name, Kind.TEXT, defaultValue);
    }

    public static Key list(String name) {
        return list(name, "");
    }

    public static Key list(String name, String defaultValue) {
        return of(name, Kind.LIST, defaultValue);
    }

    public static Key flag(String name, boolean defaultValue) {
        return of(name, Kind.FLAG, defaultValue ? "yes" : "no");
    }

    public static Key number(String name) {
        return of(name, Kind.NUMBER, "");
    }

    public static Key number(String name, long defaultValue) {
        return number(name).withDefault(defaultValue);
    }

    public static Key number(String name, long defaultValue, long min, long max) {
        return number(name, defaultValue).between(min, max);
    }

    /** Defines a key whose values are the {@link #label}s of an enum's constants. */
    public static Key choice(String name, Enum<?> defaultValue) {
        List<String> choices = new ArrayList<>();
        for (Enum<?> constant : defaultValue.getDeclaringClass().getEnumConstants()) {
            choices.add(label(constant));
        }
        return new Key(name, new Type(Kind.CHOICE, 0, 0, List.copyOf(choices)), label(defaultValue), "", Reload.YES);
    }

    /** Returns the name of an enum constant in lower case, and with dashes for underscores. */
    public static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns this key as a number within inclusive limits. */
    public Key between(long min, long max) {
        return new Key(name, new Type(Kind.RANGE, min, max, List.of()), defaultValue, defaultInWords, reload);
    }

    public Key withDefault(long number) {
        return withDefault(Long.toString(number));
    }

    public Key withDefault(String value) {
        return new Key(name, type, value, defaultInWords, reload);
    }

    /** Returns this key with a description of its default, which the manual shows instead of the value. */
    public Key defaultIs(String words) {
        return new Key(name, type, defaultValue, words, reload);
    }

    /** Returns this key marked as required in the manual. The reader has to enforce that. */
    public Key required() {
        return defaultIs("required");
    }

    /** Returns this key with another reload behaviour in the manual. The reader has to implement it. */
    public Key onReload(Reload behaviour) {
        return new Key(name, type, defaultValue, defaultInWords, behaviour);
    }

    public Key named(String otherName) {
        return new Key(otherName, type, defaultValue, defaultInWords, reload);
    }

    /** Returns this key within one of several similar sections. The prefix ends with a dot. */
    public Key in(String prefix) {
        return named(prefix + name);
    }

    /** Returns the name up to its last dot, inclusive, for a key that ends with a placeholder, such as {@code a.ID}. */
    public String prefix() {
        return name.substring(0, name.lastIndexOf('.') + 1);
    }

    /** Returns the default of a numeric key, or 0 if it has no fixed default. */
    public long defaultNumber() {
        return defaultValue.isEmpty() ? 0 : Long.parseLong(defaultValue);
    }

    /** Returns the default of a flag. */
    public boolean isOnByDefault() {
        return defaultValue.equals("yes");
    }

    /** Returns whether a number is within the key's limits. */
    public boolean allows(long number) {
        return number >= type.min && number <= type.max;
    }

    /** Returns the key's unchecked value, or the default if the key is missing. */
    public String valueIn(Map<String, String> values) {
        return values.getOrDefault(name, defaultValue);
    }
}
