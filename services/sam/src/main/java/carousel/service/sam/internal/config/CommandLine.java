package carousel.service.sam.internal.config;

import java.util.ArrayList;
import java.util.List;

/** Words of a command, parted and quoted as a shell does; nothing else of a shell's is in it. */
final class CommandLine {
    private static final String PLAIN = "[a-zA-Z0-9_@%+=:,./-]+";
    private static final String ESCAPABLE_IN_DOUBLE_QUOTES = "\"\\$`";

    private CommandLine() {}

    /**
     * Parts a line at blanks that are not quoted by ', " or \.
     *
     * @throws IllegalArgumentException when a quote has no end
     */
    static List<String> split(String line) {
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
            throw new IllegalArgumentException("a quote (" + quote + ") has no end");
        }
        if (isWord) {
            words.add(word.toString());
        }
        return words;
    }

    /** Whether a backslash before a character only quotes it. Between " it does so for few, as in a shell. */
    private static boolean isEscaped(char character, char quote) {
        return quote == 0 || (quote == '"' && ESCAPABLE_IN_DOUBLE_QUOTES.indexOf(character) >= 0);
    }

    /** The line that is parted into these words. */
    static String join(List<String> words) {
        return String.join(
                " ",
                words.stream()
                        .map(word -> word.matches(PLAIN) ? word : "'" + word.replace("'", "'\\''") + "'")
                        .toList());
    }
}
