package carousel.service.maglev.internal.keepalived;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A line of {@code keepalived.conf}, with the statements of its block if it has one. A statement remembers whether the
 * translation has taken it, so that all others can be reported.
 */
final class Statement {
    private final String location;
    private final List<String> words;
    private final List<Statement> children = new ArrayList<>();
    private boolean taken;

    /**
     * Creates a statement with an empty block.
     *
     * @param location the file and the line, as in {@code keepalived.conf:12}
     * @param words at least one word
     */
    Statement(String location, List<String> words) {
        this.location = location;
        this.words = List.copyOf(words);
    }

    String location() {
        return location;
    }

    /** Returns the first word in lower case. */
    String keyword() {
        return words.get(0).toLowerCase(Locale.ROOT);
    }

    /** Returns all words, including the keyword. */
    List<String> words() {
        return words;
    }

    /** Returns the word at an index, where 0 is the keyword, or an empty string if there are fewer words. */
    String word(int index) {
        return index < words.size() ? words.get(index) : "";
    }

    void add(Statement child) {
        children.add(child);
    }

    /** Takes the statements of the block that have one of these lower-case keywords. */
    List<Statement> takeAll(String... keywords) {
        Set<String> wanted = Set.of(keywords);
        List<Statement> found = children.stream()
                .filter(child -> wanted.contains(child.keyword()))
                .toList();
        found.forEach(child -> child.taken = true);
        return found;
    }

    /** Like {@link #takeAll}, but returns only the last statement, which overrides the others. */
    Optional<Statement> take(String... keywords) {
        return takeAll(keywords).stream().reduce((earlier, later) -> later);
    }

    /** Takes every statement of the block, which is a list of addresses or names. */
    List<Statement> takeEntries() {
        children.forEach(child -> child.taken = true);
        return List.copyOf(children);
    }

    /** Takes all statements at any depth below this one, so that none of them is reported. */
    void skipBlock() {
        takeEntries().forEach(Statement::skipBlock);
    }

    /** Returns the outermost statements below this one that were not taken. */
    List<Statement> remaining() {
        List<Statement> remaining = new ArrayList<>();
        for (Statement child : children) {
            remaining.addAll(child.taken ? child.remaining() : List.of(child));
        }
        return remaining;
    }
}
