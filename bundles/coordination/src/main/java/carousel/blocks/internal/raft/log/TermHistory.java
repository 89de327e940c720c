package carousel.blocks.internal.raft.log;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.ArrayList;
import java.util.List;

/**
 * Where the latest terms begin in a log (Z-20). Immutable.
 *
 * <p>Raft guarantees that all members commit the same entries, but only while disks keep what they have confirmed. A
 * disk that returns to an older copy lets a majority forget entries, and even use a term twice. Histories reveal that,
 * also after the entries themselves have been replaced by a snapshot.
 *
 * @param starts in the order of the log. Terms before the first one are unknown
 */
public record TermHistory(List<Start> starts) {
    public static final TermHistory EMPTY = new TermHistory(List.of());

    /** Each report carries the history, so it is short. A member that has missed more terms cannot be checked. */
    private static final int MAX_TERMS = 32;

    /**
     * The first entry of a term.
     *
     * @param checksum that of the entry. It contains random process numbers, so it differs if a term is used twice
     */
    public record Start(long term, long index, long checksum) {}

    /** Returns the history with a further term that begins with this entry. */
    public TermHistory with(RaftEntry entry, long index) {
        List<Start> longer = new ArrayList<>(starts.subList(starts.size() < MAX_TERMS ? 0 : 1, starts.size()));
        longer.add(new Start(entry.term(), index, entry.checksum()));
        return new TermHistory(longer);
    }

    /** Returns whether the histories prove that their logs differ at or before an index. */
    public boolean contradicts(TermHistory other, long lastIndex) {
        if (starts.isEmpty() || other.starts.isEmpty()) {
            return false;
        }
        long firstIndex = Math.max(starts.get(0).index(), other.starts.get(0).index());
        return !between(firstIndex, lastIndex).equals(other.between(firstIndex, lastIndex));
    }

    private List<Start> between(long firstIndex, long lastIndex) {
        return starts.stream()
                .filter(start -> start.index() >= firstIndex && start.index() <= lastIndex)
                .toList();
    }

    /** Returns whether the history proves that its log has another term at this position's index. */
    public boolean contradicts(LogPosition position) {
        List<Start> earlier = between(0, position.index());
        return !earlier.isEmpty() && earlier.get(earlier.size() - 1).term() != position.term();
    }

    public void write(Encoder out) {
        out.putList(
                starts,
                (start, to) -> to.putLong(start.term()).putLong(start.index()).putLong(start.checksum()));
    }

    public static TermHistory read(Decoder in) {
        return new TermHistory(in.getList(from -> new Start(from.getLong(), from.getLong(), from.getLong())));
    }
}
