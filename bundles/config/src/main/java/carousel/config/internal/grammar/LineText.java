package carousel.config.internal.grammar;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes and inspects the characters of a line. Lines are read as UTF-8, and invalid bytes as windows-1252, which
 * includes Latin-1. A no-break space or an umlaut from an editor without UTF-8 is therefore decoded correctly.
 */
final class LineText {
    private static final Charset WESTERN = Charset.forName("windows-1252");
    private static final char NO_BREAK_SPACE = '\u00a0';

    /** The character that the UTF-8 decoder substitutes for invalid bytes. */
    private static final char REPLACEMENT = '\ufffd';

    private LineText() {}

    static String decode(byte[] content, int start, int end) {
        String text = new String(content, start, end - start, StandardCharsets.UTF_8);
        return text.indexOf(REPLACEMENT) < 0 ? text : decodeMixed(ByteBuffer.wrap(content, start, end - start));
    }

    /** Maps each byte to one character. This is for the cluster key, which is binary data. */
    static String bytes(byte[] content, int start, int end) {
        return new String(content, start, end - start, StandardCharsets.ISO_8859_1);
    }

    private static String decodeMixed(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CharBuffer text = CharBuffer.allocate(bytes.remaining());
        for (CoderResult result = decoder.decode(bytes, text, true);
                result.isError();
                result = decoder.decode(bytes, text, true)) {
            ByteBuffer others = bytes.slice(bytes.position(), result.length());
            text.put(WESTERN.decode(others));
            bytes.position(bytes.position() + result.length());
        }
        return text.flip().toString();
    }

    static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (end > start && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Returns whether the character is whitespace that may surround names and values. */
    static boolean isBlank(char character) {
        return character == ' ' || character == '\t' || character == NO_BREAK_SPACE;
    }

    /** Returns the name and code point of the first invisible character, or null if there is none. */
    static @Nullable String invisibleCharacter(String line) {
        return nameOfFirst(line, character -> switch (Character.getType(character)) {
            case Character.CONTROL -> character != '\t';
            case Character.SPACE_SEPARATOR -> character != ' ' && character != NO_BREAK_SPACE;
            case Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        });
    }

    /** Returns the name and code point of the first character that is neither printable ASCII nor a tab, or null. */
    static @Nullable String unusualCharacter(String line) {
        return nameOfFirst(line, character -> character != '\t' && (character < ' ' || character > '~'));
    }

    private static @Nullable String nameOfFirst(String line, IntPredicate matches) {
        int character = line.codePoints().filter(matches).findFirst().orElse(-1);
        return character < 0 ? null : String.format("%s (U+%04X)", Character.getName(character), character);
    }
}
