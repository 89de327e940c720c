package carousel.service.maglev.internal.keepalived;

import carousel.api.internal.config.AddressText;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import carousel.text.Printable;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The result of an import: the section {@code maglev}, and comments on what differs from keepalived. Each comment
 * states the consequence.
 */
final class Translation {
    static final int MAX_PORT = 65_535;
    static final int MAX_INTERVAL_MILLIS = 3_600_000;
    static final String DEFAULT_APPLIES = "The default applies instead.";

    private static final List<String> GENERAL = List.of(
            "The ring replaces VRRP. A server that still runs keepalived is no peer, and totem.token takes the place of"
                    + " advert_int. Set totem.failure_detection to adaptive, or a takeover needs about twice that time.",
            "The addresses need no quorum. A server takes them when no other host answers for them, also while it is"
                    + " alone. On a network that answers ARP itself, as in some clouds, set verify_link to no.",
            "notify_master runs again whenever another server may have been the owner in between.",
            "A further node, such as one that only votes, has the priority 100 and can own the addresses. Give it the"
                    + " priority 0 to prevent that.",
            "Scripts were read on this host, and only searched for known patterns. They run with a private /tmp and"
                    + " in the sandbox of corosync.service.",
            "A node that waits for keepalived to release an address runs notify_backup. If that stops the service,"
                    + " disable it until the migration is complete.",
            "A script that exits with status 126 or 127, as for a missing program, is reported and does not count as"
                    + " failed. The addresses then stay.");

    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,9}");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,9})?");

    private final GeneratedSection maglev = new GeneratedSection();
    private final Set<String> notes = new LinkedHashSet<>();
    private final Set<String> remarks = new LinkedHashSet<>();

    GeneratedSection maglev() {
        return maglev;
    }

    /** Returns the differences that can change who owns an address, where a connection goes or which program runs. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Returns the other differences. */
    List<String> remarks() {
        return List.copyOf(remarks);
    }

    /** Returns whether the section has neither an election nor a virtual address. */
    boolean isEmpty() {
        return maglev.keys("").keySet().stream()
                .noneMatch(key -> key.startsWith("floating.") || key.startsWith("vip."));
    }

    /** Names only the statement's keyword, because the other words can be passwords. */
    private static String about(Statement statement, String text) {
        return statement.location() + ": " + statement.word(0).split("=", 2)[0] + ": " + text;
    }

    void note(Statement statement, String text) {
        note(about(statement, text));
    }

    void remark(Statement statement, String text) {
        remark(about(statement, text));
    }

    void remark(String text) {
        remarks.add(Printable.of(text));
    }

    void note(String text) {
        notes.add(Printable.of(text));
    }

    /** Reads a word as an integer. Adds a note and returns nothing if it is not in the range. */
    Optional<Integer> integer(Statement statement, int index, int min, int max, String consequence) {
        String word = statement.word(index);
        if (INTEGER.matcher(word).matches() && Integer.parseInt(word) >= min && Integer.parseInt(word) <= max) {
            return Optional.of(Integer.parseInt(word));
        }
        note(statement, "Expected a number from " + min + " to " + max + ". " + consequence);
        return Optional.empty();
    }

    /** Takes a setting of a block whose value is an integer. */
    Optional<Integer> takeInteger(Statement block, int min, int max, String... keywords) {
        return block.take(keywords).flatMap(setting -> integer(setting, 1, min, max, DEFAULT_APPLIES));
    }

    /** Takes a setting of a block whose value is in seconds, and returns it in milliseconds within the range. */
    Optional<Integer> takeMillis(Statement block, String keyword, int minMillis, int maxMillis) {
        return block.take(keyword).flatMap(setting -> {
            if (!SECONDS.matcher(setting.word(1)).matches()) {
                note(setting, "Expected a number of seconds. " + DEFAULT_APPLIES);
                return Optional.empty();
            }
            long millis = Math.round(Double.parseDouble(setting.word(1)) * 1000);
            int limited = (int) Math.max(minMillis, Math.min(maxMillis, millis));
            if (limited != millis) {
                note(setting, "The time is " + limited + " ms instead, which is Carousel's limit.");
            }
            return Optional.of(limited);
        });
    }

    /** Returns an IP address in its usual notation. Adds a note and returns nothing if the text is not an address. */
    Optional<String> address(Statement statement, String text, String consequence) {
        try {
            return Optional.of(AddressText.of(NumericAddress.parse(text)));
        } catch (IllegalArgumentException e) {
            note(statement, "Expected an IP address, without a parameter or a host name. " + consequence);
            return Optional.empty();
        }
    }

    /** Sets a key to text from the file. Adds a note and returns false if {@code corosync.conf} cannot hold it. */
    boolean setText(GeneratedSection section, String key, Statement source, String text) {
        if (!GeneratedSection.isWritable(text)) {
            note(source, "The value is too long for corosync.conf, or contains a brace. " + DEFAULT_APPLIES);
            return false;
        }
        section.set(key, text);
        return true;
    }

    /** Returns the text for {@code corosync.conf}, with the notes as comments before the section. */
    String text() {
        StringBuilder text = new StringBuilder();
        comments(text, "Review these differences from keepalived:", notes);
        comments(
                text,
                "These differences concern only mail, logging, timing and tuning, or lines without effect:",
                remarks);
        comments(text, "In every configuration:", isEmpty() ? List.of() : GENERAL);
        if (!isEmpty()) {
            maglev.write(text, "maglev", "");
        }
        return text.toString();
    }

    private static void comments(StringBuilder text, String heading, Collection<String> comments) {
        if (!comments.isEmpty()) {
            text.append("# ").append(heading).append('\n');
            comments.forEach(note -> comment(text, note));
            text.append('\n');
        }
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
