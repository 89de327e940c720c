package carousel.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One setting of a file, with its continuation lines joined. Quotes, escapes and references are still as they were written.
 *
 * @param number the number of its first line, from 1
 * @param swallowsSetting whether a continuation line looks like a setting of its own
 */
record SettingsLine(int number, String key, String value, boolean swallowsSetting) {
    private static final Pattern INDENT = Pattern.compile("^[\\h\\f]+");
    private static final Pattern SETTING = Pattern.compile("[\\w.-]+\\h*=.*");

    /** Splits a line into key and value. Trailing spaces are not part of the value unless they are escaped. */
    private static final Pattern KEY_AND_VALUE = Pattern.compile(
            "((?:[^=:\\h\\\\]|\\\\.?)*+)\\h*+[=:]?\\h*+((?:\\h*+(?:[^\\h\\\\]|\\\\.?))*+)\\h*", Pattern.DOTALL);

    /** Splits a text with any kind of line ending into its settings. */
    static List<SettingsLine> split(String text) {
        List<String> lines = text.lines().toList();
        List<SettingsLine> settings = new ArrayList<>();
        int index = nextContent(lines, 0);
        while (index < lines.size()) {
            int first = index;
            String part = withoutIndent(lines.get(index));
            StringBuilder joined = new StringBuilder();
            boolean swallowsSetting = false;
            int next = nextContent(lines, index + 1);
            while (endsWithBackslash(part) && continues(lines, index, next)) {
                joined.append(part, 0, part.length() - 1);
                swallowsSetting |= SETTING.matcher(lines.get(next)).matches();
                index = next;
                part = withoutIndent(lines.get(index));
                next = nextContent(lines, index + 1);
            }
            Matcher parts = KEY_AND_VALUE.matcher(joined.append(part));
            if (!parts.matches()) {
                throw new AssertionError("every line has a key and a value, which may be empty");
            }
            settings.add(new SettingsLine(first + 1, parts.group(1), parts.group(2), swallowsSetting));
            index = next;
        }
        return settings;
    }

    /**
     * Returns whether line {@code next} is a continuation of line {@code index}. A line that directly follows always
     * is. A line after empty lines or comments is a continuation only if it does not look like a new setting.
     */
    private static boolean continues(List<String> lines, int index, int next) {
        return next < lines.size()
                && (next == index + 1 || !SETTING.matcher(lines.get(next)).matches());
    }

    /** Returns the index of the first line from {@code start} that is neither empty nor a comment. */
    private static int nextContent(List<String> lines, int start) {
        for (int index = start; index < lines.size(); index++) {
            String line = withoutIndent(lines.get(index));
            if (!line.isEmpty() && !line.startsWith("#") && !line.startsWith("!")) {
                return index;
            }
        }
        return lines.size();
    }

    private static String withoutIndent(String line) {
        return INDENT.matcher(line).replaceFirst("");
    }

    private static boolean endsWithBackslash(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }
}
