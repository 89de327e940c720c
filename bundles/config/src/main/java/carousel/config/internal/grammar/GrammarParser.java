package carousel.config.internal.grammar;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses the lines of corosync.conf into sections and keys (config reference 2). It continues after an invalid line, so
 * that one pass finds every problem.
 */
public final class GrammarParser {
    /** The maximum line length in bytes, including a carriage return but not the line feed. */
    static final int MAX_LINE_BYTES = 510;

    /** The maximum length of a key's dotted path in bytes. */
    static final int MAX_PATH_BYTES = 254;

    /** A key takes about 700 bytes of heap in a node, so the limit of the file's size alone would allow gigabytes. */
    private static final int MAX_ENTRIES = 50_000;

    /** Each key repeats the path of its section, so its length in the file is not what the node holds. */
    private static final int MAX_ENTRY_CHARACTERS = 4_000_000;

    private final String file;
    private final Problems problems;
    private final Deque<OpenSection> open = new ArrayDeque<>();
    private int lineNumber;

    /** The number of keys and sections so far. */
    private int entryCount;

    /** The length of their dotted paths and values. */
    private int entryCharacters;

    private boolean structureIntact = true;
    private boolean lineHasError;

    /** The unusual characters that have been reported. Each is reported once, as it may occur in every line. */
    private final Set<String> reportedCharacters = new HashSet<>();

    /** A section that has not been closed yet. Its dotted path is empty for the top level of the file. */
    private record OpenSection(String path, SectionHandler handler) {}

    public GrammarParser(String file, Problems problems) {
        this.file = file;
        this.problems = problems;
    }

    /**
     * Parses a file and passes its contents to the top-level section.
     *
     * @return true if the syntax is valid; values may still be invalid
     */
    public boolean parse(byte[] content, SectionHandler top) {
        open.push(new OpenSection("", top));
        int start = 0;
        while (start < content.length) {
            int end = start;
            while (end < content.length && content[end] != '\n') {
                end++;
            }
            lineNumber++;
            line(content, start, end, end == content.length);
            if (entryCount > MAX_ENTRIES || entryCharacters > MAX_ENTRY_CHARACTERS) {
                String excess = entryCount > MAX_ENTRIES
                        ? MAX_ENTRIES + " keys and sections"
                        : MAX_ENTRY_CHARACTERS + " characters in the paths and values of its keys";
                reportStructureError("The file has more than " + excess
                        + ", which is the limit; keep the data of applications elsewhere");
                return false;
            }
            start = end + 1;
        }
        if (open.size() > 1) {
            reportStructureError("Missing closing brace");
        }
        return structureIntact;
    }

    private void line(byte[] content, int start, int end, boolean lastLine) {
        int zero = start;
        while (zero < end && content[zero] != 0) {
            zero++;
        }
        // Corosync reports a line with a zero byte as too long, because its C string ends before the newline.
        boolean isTruncated = zero < end && zero > start && !lastLine;
        if (end - start > MAX_LINE_BYTES || isTruncated) {
            reportStructureError("Line too long");
            if (isTruncated) {
                problems.noteAtLine(file, lineNumber, "the line contains a zero byte; retype the line");
            }
            return;
        }
        int textEnd = zero > start && content[zero - 1] == '\r' ? zero - 1 : zero;
        String line = LineText.decode(content, start, textEnd);
        line = LineText.trim(line);
        if (line.isEmpty() || line.charAt(0) == '#') {
            return;
        }
        lineHasError = false;
        read(line, () -> LineText.bytes(content, start, textEnd));
        String unusualCharacter = lineHasError ? LineText.unusualCharacter(line) : LineText.invisibleCharacter(line);
        if (unusualCharacter != null && reportedCharacters.add(unusualCharacter)) {
            problems.noteAtLine(
                    file, lineNumber, "the line contains the character " + unusualCharacter + "; retype the line");
        }
    }

    private void read(String line, Supplier<String> bytes) {
        int brace = line.indexOf('{');
        int colon = line.indexOf(':');
        if (brace >= 0 || colon >= 0) {
            entryCount++;
            entryCharacters += open.element().path().length() + line.length();
        }
        if (brace >= 0) {
            openSection(line.substring(0, brace), LineText.trim(line.substring(brace + 1)));
        } else if (colon >= 0) {
            String key = LineText.trim(line.substring(0, colon));
            boolean isClusterKey = join(open.element().path(), key).equals(ConfigurationKeys.PRIVATE_KEY);
            String whole = isClusterKey ? bytes.get() : line;
            String value = LineText.trim(whole.substring(whole.indexOf(':') + 1));
            ReleaseRule rule = ReleaseRule.ofItem(join(open.element().path(), key), value, line);
            problems.deferAtLine(file, lineNumber, rule);
            // If the key is empty, Corosync uses the colon as the key.
            item(key.isEmpty() ? ":" : key, value, rule == null);
        } else if (line.indexOf('}') >= 0) {
            closeSection(line);
        } else {
            reportStructureError("Line is not opening or closing section or key value");
        }
    }

    private void openSection(String before, String after) {
        OpenSection parent = open.element();
        OpenSection ignored = new OpenSection(parent.path(), new IgnoredSection());
        String name = trimName(before);
        if (name.isEmpty()) {
            reportStructureError("Missing section name before opening bracket '{'");
            open.push(ignored);
            return;
        }
        if (!after.isEmpty()) {
            reportStructureError("Extra characters after opening bracket '{'");
            // For "name { text", skip the section's content up to its closing brace. No section is opened if the brace
            // is part of a value ("key: a{b") or is closed on the same line.
            if (name.indexOf(':') < 0 && after.indexOf('}') < 0) {
                open.push(ignored);
            }
            return;
        }
        String path = join(parent.path(), name);
        if (isTooLong(path)) {
            reportStructureError("Start of section makes total cmap path too long");
            open.push(ignored);
            return;
        }
        try {
            open.push(new OpenSection(path, parent.handler().child(path)));
            ReleaseRule rule = ReleaseRule.ofSection(parent.path());
            problems.deferAtLine(file, lineNumber, rule);
            String warning = rule == null ? SpellingCheck.ofSection(parent.path(), path) : null;
            if (warning != null && !(open.element().handler() instanceof IgnoredSection)) {
                problems.noteSection(path, file, lineNumber, warning);
            }
        } catch (InvalidLineException e) {
            reportError(e.text());
            open.push(ignored);
        }
    }

    private void item(String key, String value, boolean checksSpelling) {
        OpenSection section = open.element();
        // Skip the spelling check for the secret cluster key, because the warning would quote it.
        if (!join(section.path(), key).equals(ConfigurationKeys.PRIVATE_KEY)) {
            note(SpellingCheck.ofValue(section.path(), value));
        }
        if (isTooLong(join(section.path(), key))) {
            reportError("New key makes total cmap path too long");
            return;
        }
        try {
            section.handler().item(key, value);
            note(checksSpelling ? SpellingCheck.ofKey(section.path(), key) : null);
        } catch (InvalidLineException e) {
            reportError(e.text());
        }
    }

    private void closeSection(String line) {
        if (!line.equals("}")) {
            reportStructureError("Extra characters before or after closing bracket '}'");
            if (open.size() > 1) {
                open.pop();
            }
        } else if (open.size() == 1) {
            reportStructureError("Unexpected closing brace");
        } else {
            try {
                open.pop().handler().end();
            } catch (InvalidLineException e) {
                reportError(e.text());
            }
        }
    }

    private void note(@Nullable String warning) {
        if (warning != null && !(open.element().handler() instanceof IgnoredSection)) {
            problems.noteAtLine(file, lineNumber, warning);
        }
    }

    private void reportError(String text) {
        lineHasError = true;
        problems.atLine(file, lineNumber, text);
    }

    private void reportStructureError(String text) {
        structureIntact = false;
        reportError(text);
    }

    private static boolean isTooLong(String path) {
        return path.getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES;
    }

    static String join(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    /** Removes blanks and trailing colons from a section name. A lone colon stays, as in Corosync. */
    private static String trimName(String text) {
        String name = LineText.trim(text);
        int end = name.length();
        while (end > 1 && (LineText.isBlank(name.charAt(end - 1)) || name.charAt(end - 1) == ':')) {
            end--;
        }
        return name.substring(0, end);
    }
}
