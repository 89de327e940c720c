package carousel.config.internal.grammar;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The grammar of corosync.conf (config reference 2): cuts bytes into lines, lines into sections and keys. Goes on behind a bad
 * line, so that one reading finds every problem.
 */
public final class GrammarParser {
    /** Longest line in bytes without its newline; a carriage return counts. */
    static final int MAX_LINE_BYTES = 510;

    /** Longest dotted path of a key in bytes. */
    static final int MAX_PATH_BYTES = 254;

    private final String file;
    private final Problems problems;
    private final Deque<Section> open = new ArrayDeque<>();
    private int lineNumber;
    private boolean structureIntact = true;
    private boolean lineIsBad;

    /** Characters that were named already: a file may have one in every line. */
    private final Set<String> named = new HashSet<>();

    public GrammarParser(String file, Problems problems) {
        this.file = file;
        this.problems = problems;
    }

    /**
     * Feeds a whole file into a section.
     *
     * @return whether every section and line was understood, so that only values can be wrong
     */
    public boolean parse(byte[] content, Section top) {
        open.push(top);
        int start = 0;
        while (start < content.length) {
            int end = start;
            while (end < content.length && content[end] != '\n') {
                end++;
            }
            lineNumber++;
            line(content, start, end, end == content.length);
            start = end + 1;
        }
        if (open.size() > 1) {
            broken("Missing closing brace");
        }
        return structureIntact;
    }

    private void line(byte[] content, int start, int end, boolean lastLine) {
        int zero = start;
        while (zero < end && content[zero] != 0) {
            zero++;
        }
        // Corosync reads lines as C strings: a zero byte ends them, and what then lacks its newline counts as too long.
        boolean cutShort = zero < end && zero > start && !lastLine;
        if (end - start > MAX_LINE_BYTES || cutShort) {
            broken("Line too long");
            if (cutShort) {
                problems.noteAtLine(file, lineNumber, "the line has a zero byte; type it anew");
            }
            return;
        }
        int textEnd = zero > start && content[zero - 1] == '\r' ? zero - 1 : zero;
        String line = LineText.decode(content, start, textEnd);
        line = LineText.trim(line);
        if (line.isEmpty() || line.charAt(0) == '#') {
            return;
        }
        lineIsBad = false;
        read(line, () -> LineText.bytes(content, start, textEnd));
        String odd = lineIsBad ? LineText.unusualCharacter(line) : LineText.invisibleCharacter(line);
        if (odd != null && named.add(odd)) {
            problems.noteAtLine(file, lineNumber, "the line has the character " + odd + "; type it anew");
        }
    }

    private void read(String line, Supplier<String> bytes) {
        int brace = line.indexOf('{');
        int colon = line.indexOf(':');
        if (brace >= 0) {
            openSection(line.substring(0, brace), LineText.trim(line.substring(brace + 1)));
        } else if (colon >= 0) {
            String key = LineText.trim(line.substring(0, colon));
            boolean isRingKey = join(open.element().path(), key).equals(ConfigurationKeys.PRIVATE_KEY);
            String whole = isRingKey ? bytes.get() : line;
            String value = LineText.trim(whole.substring(whole.indexOf(':') + 1));
            LaterRule rule = LaterRule.ofItem(join(open.element().path(), key), value, line);
            problems.laterAtLine(file, lineNumber, rule);
            // Corosync takes the colon for the name where there is none.
            item(key.isEmpty() ? ":" : key, value, rule == null);
        } else if (line.indexOf('}') >= 0) {
            closeSection(line);
        } else {
            broken("Line is not opening or closing section or key value");
        }
    }

    private void openSection(String before, String behind) {
        Section parent = open.element();
        String name = trimName(before);
        if (name.isEmpty()) {
            broken("Missing section name before opening bracket '{'");
            open.push(new IgnoredSection(parent.path()));
            return;
        }
        if (!behind.isEmpty()) {
            broken("Extra characters after opening bracket '{'");
            // A brace within a value opens nothing, one before a comment does.
            if (name.indexOf(':') < 0 && behind.indexOf('}') < 0) {
                open.push(new IgnoredSection(parent.path()));
            }
            return;
        }
        String path = join(parent.path(), name);
        if (isTooLong(path)) {
            broken("Start of section makes total cmap path too long");
            open.push(new IgnoredSection(parent.path()));
            return;
        }
        try {
            open.push(parent.child(path));
            LaterRule rule = LaterRule.ofSection(parent.path());
            problems.laterAtLine(file, lineNumber, rule);
            String fault = rule == null ? Spelling.ofSection(parent.path(), path) : null;
            if (fault != null && !(open.element() instanceof IgnoredSection)) {
                problems.noteSection(path, file, lineNumber, fault);
            }
        } catch (InvalidLineException e) {
            bad(e.text());
            open.push(new IgnoredSection(parent.path()));
        }
    }

    private void item(String key, String value, boolean isSpellingOpen) {
        Section section = open.element();
        // The note would quote the cluster key.
        if (!join(section.path(), key).equals(ConfigurationKeys.PRIVATE_KEY)) {
            note(Spelling.ofValue(section.path(), value));
        }
        if (isTooLong(join(section.path(), key))) {
            bad("New key makes total cmap path too long");
            return;
        }
        try {
            section.item(key, value);
            note(isSpellingOpen ? Spelling.ofKey(section.path(), key) : null);
        } catch (InvalidLineException e) {
            bad(e.text());
        }
    }

    private void closeSection(String line) {
        if (!line.equals("}")) {
            broken("Extra characters before or after closing bracket '}'");
            if (open.size() > 1) {
                open.pop();
            }
        } else if (open.size() == 1) {
            broken("Unexpected closing brace");
        } else {
            try {
                open.pop().end();
            } catch (InvalidLineException e) {
                bad(e.text());
            }
        }
    }

    private void note(@Nullable String fault) {
        if (fault != null && !(open.element() instanceof IgnoredSection)) {
            problems.noteAtLine(file, lineNumber, fault);
        }
    }

    private void bad(String text) {
        lineIsBad = true;
        problems.atLine(file, lineNumber, text);
    }

    private void broken(String text) {
        structureIntact = false;
        bad(text);
    }

    private static boolean isTooLong(String path) {
        return path.getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES;
    }

    /** Puts a name below a path. */
    static String join(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    /** Drops blanks, and the colon behind a name; a colon in place of one stays, as in Corosync. */
    private static String trimName(String text) {
        String name = LineText.trim(text);
        int end = name.length();
        while (end > 1 && (LineText.isBlank(name.charAt(end - 1)) || name.charAt(end - 1) == ':')) {
            end--;
        }
        return name.substring(0, end);
    }
}
