package carousel.service.maglev.internal.keepalived;

import carousel.api.config.AddressText;
import carousel.service.maglev.internal.packet.ip.NumericAddress;
import carousel.text.Printable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The result of an import: the section {@code maglev}, and notes on what differs from keepalived. */
final class Translation {
    static final int MAX_PORT = 65_535;
    static final int MAX_INTERVAL_MILLIS = 3_600_000;

    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,9}");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,9})?");

    private final GeneratedSection maglev = new GeneratedSection();
    private final Set<String> notes = new LinkedHashSet<>();

    GeneratedSection maglev() {
        return maglev;
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Adds a note. It names only the statement's keyword, because the other words can be passwords. */
    void note(Statement statement, String text) {
        String keyword = statement.word(0).split("=", 2)[0];
        note(statement.location() + ": " + keyword + ": " + text);
    }

    void note(String text) {
        notes.add(Printable.of(text));
    }

    /** Reads a word as an integer. Adds a note and returns nothing if it is not in the range. */
    Optional<Integer> integer(Statement statement, int index, int min, int max) {
        String word = statement.word(index);
        if (INTEGER.matcher(word).matches() && Integer.parseInt(word) >= min && Integer.parseInt(word) <= max) {
            return Optional.of(Integer.parseInt(word));
        }
        note(statement, "Not translated. Expected a number from " + min + " to " + max + ".");
        return Optional.empty();
    }

    /** Takes a setting of a block whose value is an integer. */
    Optional<Integer> takeInteger(Statement block, int min, int max, String... keywords) {
        return block.take(keywords).flatMap(setting -> integer(setting, 1, min, max));
    }

    /** Takes a setting of a block whose value is in seconds, and returns it in milliseconds within the range. */
    Optional<Integer> takeMillis(Statement block, String keyword, int minMillis, int maxMillis) {
        return block.take(keyword).flatMap(setting -> {
            if (!SECONDS.matcher(setting.word(1)).matches()) {
                note(setting, "Not translated. Expected a number of seconds.");
                return Optional.empty();
            }
            long millis = Math.round(Double.parseDouble(setting.word(1)) * 1000);
            int limited = (int) Math.max(minMillis, Math.min(maxMillis, millis));
            if (limited != millis) {
                note(setting, "Changed to Carousel's limit of " + limited + " ms.");
            }
            return Optional.of(limited);
        });
    }

    /** Returns an IP address in its usual notation. Adds a note and returns nothing if the text is not an address. */
    Optional<String> address(Statement statement, String text) {
        try {
            return Optional.of(AddressText.of(NumericAddress.parse(text)));
        } catch (IllegalArgumentException e) {
            note(statement, "Not translated. Expected an IP address, without a parameter or a host name.");
            return Optional.empty();
        }
    }

    /** Sets a key to text from the file. Adds a note and returns false if {@code corosync.conf} cannot hold it. */
    boolean setText(GeneratedSection section, String key, Statement source, String text) {
        if (!GeneratedSection.isWritable(text)) {
            note(source, "Not translated. The value is too long for corosync.conf, or contains a brace.");
            return false;
        }
        section.set(key, text);
        return true;
    }

    /** Returns the text for {@code corosync.conf}, with the notes as comments before the section. */
    String text() {
        StringBuilder text = new StringBuilder();
        if (!notes.isEmpty()) {
            text.append("# Review these differences from keepalived:\n");
            notes.forEach(note -> comment(text, note));
            text.append('\n');
        }
        maglev.write(text, "maglev", "");
        return text.toString();
    }

    /** Wraps the note, because Corosync also limits the length of comment lines. */
    private static void comment(StringBuilder text, String note) {
        int width = 110;
        String prefix = "# - ";
        int start = 0;
        while (start < note.length()) {
            int end = Math.min(note.length(), start + width);
            int space = note.substring(start, end).lastIndexOf(' ');
            if (end < note.length() && space > 0) {
                end = start + space + 1;
            }
            text.append(prefix)
                    .append(note.substring(start, end).stripTrailing())
                    .append('\n');
            prefix = "#   ";
            start = end;
        }
    }
}
