package carousel.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.text.ConfigLine.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Parses the syntax of corosync.conf line by line (config reference 2), without knowing any key. Like Corosync, it
 * accepts any byte. It continues after an invalid line, so that one pass finds every problem. The lines together have
 * exactly the bytes of the file, so an edit can keep those that it does not change.
 */
public final class ConfigParser implements Iterator<ConfigLine> {
    /** The character that the UTF-8 decoder substitutes for invalid bytes. */
    static final char REPLACEMENT = '\ufffd';

    /** The maximum line length, including a carriage return but not the line feed. */
    private static final int MAX_LINE_BYTES = 510;

    private static final int MAX_PATH_BYTES = 254;
    private static final char NO_BREAK_SPACE = '\u00a0';
    private static final String NO_BREAK_SPACE_IN_UTF_8 = "\u00c2\u00a0";

    private final byte[] content;
    /** The paths of the open sections, innermost first. An invalid section has the path of its parent. */
    private final Deque<String> open = new ArrayDeque<>();

    private int offset;
    private int index = -1;

    /** Creates a parser for the content of a file, which the caller must not modify afterwards. */
    public ConfigParser(byte[] content) {
        this.content = content;
    }

    @Override
    public boolean hasNext() {
        return offset < content.length;
    }

    @Override
    public ConfigLine next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        int start = offset;
        while (offset < content.length && content[offset] != '\n') {
            offset++;
        }
        int length = offset - start;
        boolean hasLineFeed = offset < content.length;
        if (hasLineFeed) {
            offset++;
        }
        index++;
        String bytes = new String(content, start, offset - start, ISO_8859_1);
        String text = decode(content(bytes));
        // Corosync reports a line with a zero byte as too long, because its C string ends before the line feed.
        if (length > MAX_LINE_BYTES || (hasLineFeed && bytes.indexOf('\0') > 0)) {
            return line(bytes, text, Kind.OTHER, "Line too long");
        }
        if (text.isEmpty() || text.startsWith("#")) {
            return line(bytes, text, Kind.OTHER, null);
        }
        if (text.contains("{")) {
            return opening(bytes, text);
        }
        if (text.contains(":")) {
            return item(bytes, text);
        }
        return text.contains("}")
                ? closing(bytes, text)
                : line(bytes, text, Kind.OTHER, "Line is not opening or closing section or key value");
    }

    /** Returns Corosync's message for a file that ends after the lines read so far, or null if it may end there. */
    public @Nullable String errorAtEnd() {
        return open.isEmpty() ? null : "Missing closing brace";
    }

    /** Returns whether a dotted path exceeds Corosync's limit. */
    public static boolean isTooLong(String path) {
        return path.getBytes(UTF_8).length > MAX_PATH_BYTES;
    }

    private ConfigLine opening(String bytes, String text) {
        String content = content(bytes);
        int brace = content.indexOf('{');
        String name = sectionName(content.substring(0, brace));
        String after = decode(content.substring(brace + 1));
        String error = null;
        if (name.isEmpty()) {
            error = "Missing section name before opening bracket '{'";
        } else if (!after.isEmpty()) {
            error = "Extra characters after opening bracket '{'";
            // No section is opened if the brace is part of a value ("key: a{b") or is closed on the same line.
            if (name.contains(":") || after.contains("}")) {
                return line(bytes, text, Kind.OTHER, error);
            }
        } else if (isTooLong(ConfigLine.join(section(), name))) {
            error = "Start of section makes total cmap path too long";
        }
        ConfigLine line = new ConfigLine(index, bytes, text, Kind.OPEN, section(), name, "", error);
        open.push(error == null ? line.path() : line.section());
        return line;
    }

    private ConfigLine item(String bytes, String text) {
        String content = content(bytes);
        int colon = content.indexOf(':');
        String key = decode(content.substring(0, colon));
        String value = decode(content.substring(colon + 1));
        // If the key is empty, Corosync uses the colon as the key.
        return new ConfigLine(index, bytes, text, Kind.ITEM, section(), key.isEmpty() ? ":" : key, value, null);
    }

    private ConfigLine closing(String bytes, String text) {
        String error = text.equals("}") ? null : "Extra characters before or after closing bracket '}'";
        if (open.isEmpty()) {
            return line(bytes, text, Kind.OTHER, error == null ? "Unexpected closing brace" : error);
        }
        ConfigLine line = line(bytes, text, Kind.CLOSE, error);
        open.pop();
        return line;
    }

    private ConfigLine line(String bytes, String text, Kind kind, @Nullable String error) {
        return new ConfigLine(index, bytes, text, kind, section(), "", "", error);
    }

    private String section() {
        return open.isEmpty() ? "" : open.element();
    }

    /** Removes blanks and trailing colons from a section name. A lone colon stays, as in Corosync. */
    private static String sectionName(String bytes) {
        String name = decode(bytes);
        int end = name.length();
        while (end > 1 && (isBlank(name.charAt(end - 1)) || name.charAt(end - 1) == ':')) {
            end--;
        }
        return name.substring(0, end);
    }

    /** Returns the bytes of a line that Corosync reads: those before its line ending or its first zero byte. */
    static String content(String bytes) {
        int end = bytes.indexOf('\0');
        if (end < 0) {
            end = bytes.endsWith("\n") ? bytes.length() - 1 : bytes.length();
        }
        return bytes.substring(0, bytes.startsWith("\r", end - 1) ? end - 1 : end);
    }

    /** Decodes bytes as UTF-8, without the blanks around them. As in Corosync, a lone byte 0xA0 is a blank too. */
    private static String decode(String bytes) {
        int start = indentLength(bytes);
        String text = new String(bytes.substring(start).getBytes(ISO_8859_1), UTF_8);
        int byteEnd = bytes.length();
        int end = text.length();
        while (end > 0 && isBlank(bytes.charAt(byteEnd - 1))) {
            char last = text.charAt(end - 1);
            if (!isBlank(last) && last != REPLACEMENT) {
                break; // The byte 0xA0 completes a letter, such as U+00E0.
            }
            byteEnd -= last == NO_BREAK_SPACE ? 2 : 1;
            end--;
        }
        return new String(bytes.substring(start, byteEnd).getBytes(ISO_8859_1), UTF_8);
    }

    static int indentLength(String bytes) {
        int end = 0;
        while (end < bytes.length() && (isBlank(bytes.charAt(end)) || bytes.startsWith(NO_BREAK_SPACE_IN_UTF_8, end))) {
            end++;
        }
        return end;
    }

    static boolean isBlank(char character) {
        return character == ' ' || character == '\t' || character == NO_BREAK_SPACE;
    }
}
