package carousel.text;

import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One line of corosync.conf, as {@link ConfigParser} has understood it.
 *
 * @param index the position of the line in the file, from 0
 * @param bytes the whole line with its line ending, with one character for each byte
 * @param text the line in UTF-8 without the blanks around it; U+FFFD replaces invalid bytes
 * @param section the dotted path of the section that contains the line, which is empty at the top level
 * @param name the name of the section that the line opens, or its key; otherwise empty
 * @param value the value of its key; otherwise empty
 * @param error Corosync's message if the syntax is invalid
 */
public record ConfigLine(
        int index,
        String bytes,
        String text,
        Kind kind,
        String section,
        String name,
        String value,
        @Nullable String error) {
    /** The effect of a line on the structure. An invalid line can open or close a section too. */
    public enum Kind {
        OPEN,
        ITEM,
        CLOSE,
        /** A blank line, a comment, or an invalid line without an effect. */
        OTHER
    }

    /** Returns the dotted path of the line's key, or of the section that it opens. */
    public String path() {
        return join(section, name);
    }

    /** Appends a name to a dotted path, which may be empty. */
    public static String join(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    public boolean isComment() {
        return text.startsWith("#");
    }

    /** Returns the bytes of the blanks before the text. */
    public String indent() {
        return bytes.substring(0, ConfigParser.indentLength(bytes));
    }

    /** Returns the value with one character for each byte. This is for the cluster key, which is binary data. */
    public String binaryValue() {
        String content = ConfigParser.content(bytes);
        int start = content.indexOf(':') + 1;
        int end = content.length();
        while (start < end && ConfigParser.isBlank(content.charAt(start))) {
            start++;
        }
        while (end > start && ConfigParser.isBlank(content.charAt(end - 1))) {
            end--;
        }
        return content.substring(start, end);
    }

    /**
     * Returns advice about a character that an editor may not show, or null if there is none.
     *
     * @param isRejected whether the line has an error, which any character outside ASCII may have caused
     */
    public @Nullable String advice(boolean isRejected) {
        if (bytes.indexOf('\0') >= 0) {
            return "the line contains a zero byte; retype the line, or save the file as UTF-8";
        }
        // A comment hides all that follows it in a file whose lines end with a carriage return alone.
        if (isComment() && !isRejected) {
            return text.contains("\r") ? retype('\r') : null;
        }
        IntPredicate isSuspect = isRejected ? character -> character < ' ' || character > '~' : ConfigLine::isInvisible;
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            int character = text.codePointAt(at);
            if (character == ConfigParser.REPLACEMENT) {
                return "the line is not UTF-8 text; save the file as UTF-8";
            }
            if (character == '\ufeff') {
                return "the line contains a byte order mark; save the file as UTF-8 without one";
            }
            if (character != '\t' && isSuspect.test(character)) {
                return retype(character);
            }
        }
        return null;
    }

    private static String retype(int character) {
        return "the line contains the character %s (U+%04X); retype the line"
                .formatted(Character.getName(character), character);
    }

    private static boolean isInvisible(int character) {
        return switch (Character.getType(character)) {
            case Character.SPACE_SEPARATOR -> !ConfigParser.isBlank((char) character);
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }
}
