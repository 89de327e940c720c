package carousel.common.process;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Splits and quotes command lines like a shell, but without expansions or operators. */
public final class CommandArguments {
    private static final String PLAIN = "[a-zA-Z0-9_@%+=:,./-]+";
    private static final String ESCAPABLE_IN_DOUBLE_QUOTES = "\"\\$`";

    private CommandArguments() {}

    /**
     * Splits a line at whitespace that is not quoted or escaped.
     *
     * @throws IllegalArgumentException if a quote is not closed
     */
    public static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean isWord = false;
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char character = line.charAt(i);
            if (character == '\\' && i + 1 < line.length() && isEscaped(line.charAt(i + 1), quote)) {
                word.append(line.charAt(++i));
                isWord = true;
            } else if (quote != 0) {
                if (character == quote) {
                    quote = 0;
                } else {
                    word.append(character);
                }
            } else if (character == '\'' || character == '"') {
                quote = character;
                isWord = true;
            } else if (Character.isWhitespace(character)) {
                if (isWord) {
                    words.add(word.toString());
                    word.setLength(0);
                    isWord = false;
                }
            } else {
                word.append(character);
                isWord = true;
            }
        }
        if (quote != 0) {
            throw new IllegalArgumentException("a quote (" + quote + ") is not closed");
        }
        if (isWord) {
            words.add(word.toString());
        }
        return words;
    }

    /** Returns whether a backslash escapes the character. Within double quotes it escapes only a few, as in a shell. */
    private static boolean isEscaped(char character, char quote) {
        return quote == 0 || (quote == '"' && ESCAPABLE_IN_DOUBLE_QUOTES.indexOf(character) >= 0);
    }

    /** Returns a line that {@link #split} turns into these arguments. */
    public static String join(List<String> words) {
        return words.stream()
                .map(word -> word.matches(PLAIN) ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }
}
