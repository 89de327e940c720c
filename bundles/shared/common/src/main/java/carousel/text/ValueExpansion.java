package carousel.text;

import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Replaces the escapes and references in one value. Whatever cannot be replaced is reported. */
final class ValueExpansion {
    /** The maximum length of an expanded value. Values that refer to each other could otherwise grow exponentially. */
    static final int MAX_VALUE_CHARS = 1 << 20;

    private static final int MAX_NESTING = 16;

    /** The characters that a backslash escapes without a warning; the result is the character itself. */
    private static final String ESCAPED = "\\\"'=:#!,${} ";

    private static final String CONTROL_LETTERS = "tnrfb";
    private static final String CONTROL_CHARACTERS = "\t\n\r\f\b";
    private static final Pattern UNICODE = Pattern.compile("\\\\u([0-9a-fA-F]{4})");

    /**
     * Matches a reference with two backslashes before its opening brace. Felix and Karaf write a reference this way to
     * keep it from being expanded.
     */
    private static final Pattern FELIX_LITERAL = Pattern.compile("\\$\\\\\\\\\\{([^}\\\\]*)(?:\\\\\\\\)?}");

    private static final Pattern WITH_ALTERNATIVE = Pattern.compile("(.*?):([-+])(.*)", Pattern.DOTALL);

    private final Function<String, @Nullable String> references;
    private final Consumer<SettingsMistake> mistakes;

    /**
     * @param references returns the value for the name in a reference, or null if there is none
     */
    ValueExpansion(Function<String, @Nullable String> references, Consumer<SettingsMistake> mistakes) {
        this.references = references;
        this.mistakes = mistakes;
    }

    String expand(String written) {
        return expand(written, 0);
    }

    private String expand(String written, int nesting) {
        StringBuilder value = new StringBuilder();
        Matcher literal = FELIX_LITERAL.matcher(written);
        boolean mayHaveReferences = nesting < MAX_NESTING;
        int position = 0;
        while (position < written.length()) {
            char character = written.charAt(position);
            if (character == '\\') {
                position = appendEscape(written, position, value);
            } else if (character == '$'
                    && literal.region(position, written.length()).lookingAt()) {
                value.append("${").append(literal.group(1)).append('}');
                position = literal.end();
            } else if (mayHaveReferences && written.startsWith("${", position)) {
                int end = closingBrace(written, position);
                mayHaveReferences = end >= 0;
                if (mayHaveReferences) {
                    value.append(resolve(written.substring(position + 2, end), nesting));
                    position = end + 1;
                }
            } else {
                value.append(character);
                position++;
            }
            if (value.length() > MAX_VALUE_CHARS) {
                mistakes.accept(SettingsMistake.TOO_LONG);
                return written;
            }
        }
        return value.toString();
    }

    /** Appends what the backslash at {@code position} stands for, and returns the position after the escape. */
    private int appendEscape(String written, int position, StringBuilder value) {
        if (position + 1 == written.length()) {
            mistakes.accept(SettingsMistake.FINAL_BACKSLASH);
            value.append('\\');
            return position + 1;
        }
        char next = written.charAt(position + 1);
        Matcher unicode = UNICODE.matcher(written).region(position, written.length());
        if (unicode.lookingAt()) {
            value.append((char) Integer.parseInt(unicode.group(1), 16));
            return unicode.end();
        }
        if (CONTROL_LETTERS.indexOf(next) >= 0) {
            mistakes.accept(SettingsMistake.CONTROL_ESCAPE);
            value.append(CONTROL_CHARACTERS.charAt(CONTROL_LETTERS.indexOf(next)));
        } else if (ESCAPED.indexOf(next) >= 0) {
            value.append(next);
        } else if (!Character.isLetterOrDigit(next)) {
            // Settings files from earlier releases may escape any punctuation, as java.util.Properties allows.
            mistakes.accept(SettingsMistake.NEEDLESS_ESCAPE);
            value.append(next);
        } else {
            mistakes.accept(SettingsMistake.UNKNOWN_ESCAPE);
            value.append('\\').append(next);
        }
        return position + 2;
    }

    /** Returns the position of the brace that closes the reference at {@code start}, or -1. */
    private static int closingBrace(String written, int start) {
        int open = 0;
        int position = start;
        while (position < written.length()) {
            if (written.startsWith("${", position)) {
                open++;
            } else if (written.charAt(position) == '}' && --open == 0) {
                return position;
            }
            position += written.charAt(position) == '\\' ? 2 : 1;
        }
        return -1;
    }

    private String resolve(String reference, int nesting) {
        Matcher parts = WITH_ALTERNATIVE.matcher(reference);
        if (parts.matches()) {
            String value = references.apply(expand(parts.group(1), nesting + 1));
            String set = value == null ? "" : value;
            boolean isDefault = parts.group(2).equals("-");
            return set.isEmpty() == isDefault ? expand(parts.group(3), nesting + 1) : set;
        }
        String name = expand(reference, nesting + 1);
        String value = name.isEmpty() ? null : references.apply(name);
        if (value == null && name.startsWith(SettingsFile.ENVIRONMENT)) {
            mistakes.accept(SettingsMistake.UNSET_VARIABLE);
            return "";
        }
        if (value == null) {
            mistakes.accept(SettingsMistake.UNDEFINED_REFERENCE);
            return "${" + reference + "}";
        }
        return value;
    }
}
