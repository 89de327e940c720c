package carousel.config.internal.grammar;

import carousel.text.ConfigLine;
import carousel.text.ConfigLine.Kind;
import carousel.text.ConfigParser;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Passes the lines of corosync.conf to the handlers of their sections, and reports the problems of each line. */
public final class SectionDispatcher {
    /** A key takes about 700 bytes of heap in a node, so the limit of the file's size alone would allow gigabytes. */
    private static final int MAX_ENTRIES = 50_000;

    /** Each key repeats the path of its section, so its length in the file is not what the node holds. */
    private static final int MAX_ENTRY_CHARACTERS = 4_000_000;

    private final String file;
    private final Problems problems;
    /** The handlers of the open sections, innermost first. */
    private final Deque<SectionHandler> open = new ArrayDeque<>();
    /** The advice given so far. Each is given once, as its cause may occur in every line. */
    private final Set<String> givenAdvice = new HashSet<>();

    private int lineNumber;
    private boolean structureIntact = true;
    private boolean lineHasError;

    public SectionDispatcher(String file, Problems problems) {
        this.file = file;
        this.problems = problems;
    }

    /**
     * Parses a file and passes its contents to the top-level section.
     *
     * @return true if the syntax is valid; values may still be invalid
     */
    public boolean parse(byte[] content, SectionHandler top) {
        open.push(top);
        int entryCount = 0;
        int entryCharacters = 0;
        ConfigParser parser = new ConfigParser(content);
        while (parser.hasNext()) {
            ConfigLine line = parser.next();
            read(line);
            if (line.kind() == Kind.OPEN || line.kind() == Kind.ITEM) {
                entryCount++;
                entryCharacters += line.section().length() + line.text().length();
            }
            if (entryCount > MAX_ENTRIES || entryCharacters > MAX_ENTRY_CHARACTERS) {
                String excess = entryCount > MAX_ENTRIES
                        ? MAX_ENTRIES + " keys and sections"
                        : MAX_ENTRY_CHARACTERS + " characters in the paths and values of its keys";
                reportStructureError("The file has more than " + excess
                        + ", which is the limit; keep the data of applications elsewhere");
                return false;
            }
        }
        reportStructureError(parser.errorAtEnd());
        return structureIntact;
    }

    private void read(ConfigLine line) {
        lineNumber = line.index() + 1;
        lineHasError = false;
        reportStructureError(line.error());
        try {
            switch (line.kind()) {
                case OPEN -> openSection(line);
                case ITEM -> item(line);
                case CLOSE -> closeSection(line);
                case OTHER -> {}
            }
        } catch (InvalidLineException e) {
            reportError(e.text());
        }
        String advice = isClusterKey(line) ? null : line.advice(lineHasError);
        if (advice != null && givenAdvice.add(advice)) {
            problems.noteAtLine(file, lineNumber, advice);
        }
    }

    private void openSection(ConfigLine line) throws InvalidLineException {
        SectionHandler parent = open.element();
        open.push(new IgnoredSection()); // It stays if the section is rejected.
        if (line.error() != null) {
            return;
        }
        SectionHandler handler = parent.child(line.path());
        open.pop();
        open.push(handler);
        ReleaseRule rule = ReleaseRule.ofSection(line.section());
        problems.deferAtLine(file, lineNumber, rule);
        String warning = rule == null ? SpellingCheck.ofSection(line.section(), line.path()) : null;
        if (warning != null && !(handler instanceof IgnoredSection)) {
            problems.noteSection(line.path(), file, lineNumber, warning);
        }
    }

    private void item(ConfigLine line) throws InvalidLineException {
        ReleaseRule rule = ReleaseRule.ofItem(line.path(), line.value(), line.text());
        problems.deferAtLine(file, lineNumber, rule);
        if (!isClusterKey(line)) {
            note(SpellingCheck.ofValue(line.section(), line.value()));
        }
        if (ConfigParser.isTooLong(line.path())) {
            reportError("New key makes total cmap path too long");
            return;
        }
        open.element().item(line.name(), isClusterKey(line) ? line.binaryValue() : line.value());
        note(rule == null ? SpellingCheck.ofKey(line.section(), line.name()) : null);
    }

    /** The cluster key is secret and may have any bytes, so no warning is about its value. */
    private static boolean isClusterKey(ConfigLine line) {
        return line.kind() == Kind.ITEM && line.path().equals(ConfigurationKeys.PRIVATE_KEY);
    }

    private void closeSection(ConfigLine line) throws InvalidLineException {
        SectionHandler handler = open.pop();
        if (line.error() == null) {
            handler.end();
        }
    }

    private void note(@Nullable String warning) {
        if (warning != null && !(open.element() instanceof IgnoredSection)) {
            problems.noteAtLine(file, lineNumber, warning);
        }
    }

    private void reportError(String text) {
        lineHasError = true;
        problems.atLine(file, lineNumber, text);
    }

    private void reportStructureError(@Nullable String text) {
        if (text != null) {
            structureIntact = false;
            reportError(text);
        }
    }
}
