package carousel.blocks.internal.raft.log;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The recent entries of the log, in memory. The entries up to the base are covered by the state machine. */
public final class RaftLog {
    private static final int MIN_SLOTS = 64;

    /** The entries from {@link #head} on. Discarded slots before it are null until the list is compacted. */
    private final List<@Nullable RaftEntry> slots = new ArrayList<>();

    /**
     * For each slot, the total size of all entries up to and including it. Old entries have left the CPU's caches, and
     * with this array they can be discarded without being read.
     */
    private long[] slotEndBytes = new long[MIN_SLOTS];

    private final TreeMap<Long, VoterConfiguration> configurations = new TreeMap<>();
    private VoterConfiguration latest = VoterConfiguration.NONE;
    private int head;
    private LogPosition base = LogPosition.NONE;
    private long baseBytes;

    /** Discards all entries and continues after a snapshot that has the given configuration. */
    public void reset(LogPosition newBase, VoterConfiguration configuration) {
        slots.clear();
        head = 0;
        base = newBase;
        baseBytes = 0;
        configurations.clear();
        configurations.put(newBase.index(), configuration);
        latest = configuration;
    }

    public long baseIndex() {
        return base.index();
    }

    public long lastIndex() {
        return base.index() + slots.size() - head;
    }

    public LogPosition last() {
        return positionAt(lastIndex());
    }

    public long lastTerm() {
        return head == slots.size() ? base.term() : get(lastIndex()).term();
    }

    /** Returns the position of an index from the base to the last one. */
    public LogPosition positionAt(long index) {
        return index == base.index() ? base : new LogPosition(get(index).term(), index);
    }

    public boolean contains(LogPosition position) {
        return position.index() >= base.index()
                && position.index() <= lastIndex()
                && positionAt(position.index()).term() == position.term();
    }

    public RaftEntry get(long index) {
        return Objects.requireNonNull(slots.get(slot(index)));
    }

    private int slot(long index) {
        return head + (int) (index - base.index() - 1);
    }

    private long endBytes(long index) {
        return index <= base.index() ? baseBytes : slotEndBytes[slot(index)];
    }

    /** Returns the size of the entries after an index. */
    public long bytesAfter(long index) {
        long last = lastIndex();
        return endBytes(last) - endBytes(Math.min(index, last));
    }

    public void append(RaftEntry entry) {
        if (slots.size() == slotEndBytes.length) {
            slotEndBytes = Arrays.copyOf(slotEndBytes, 2 * slots.size());
        }
        slotEndBytes[slots.size()] = endBytes(lastIndex()) + entry.payload().sizeBytes();
        slots.add(entry);
        if (entry.payload() instanceof VoterConfiguration configuration) {
            configurations.put(lastIndex(), configuration);
            latest = configuration;
        }
    }

    /** Removes the entries from an index on. */
    public void truncate(long firstIndex) {
        slots.subList(slot(firstIndex), slots.size()).clear();
        configurations.tailMap(firstIndex).clear();
        latest = configurationAt(firstIndex);
    }

    /** Discards the oldest entries, at most up to an index, until the log fits into a size. */
    public void discard(long maxIndex, long retainedBytes) {
        long index = base.index();
        while (index < maxIndex && bytesAfter(index) > retainedBytes) {
            index++;
        }
        if (index == base.index()) {
            return;
        }
        LogPosition newBase = positionAt(index);
        baseBytes = endBytes(index);
        for (int end = slot(index); head <= end; head++) {
            slots.set(head, null);
        }
        base = newBase;
        Long configurationIndex = configurations.floorKey(index);
        if (configurationIndex != null && configurations.size() > 1) {
            configurations.headMap(configurationIndex).clear();
        }
        if (head > slots.size() / 2) {
            slotEndBytes = Arrays.copyOfRange(slotEndBytes, head, slots.size() + MIN_SLOTS);
            slots.subList(0, head).clear();
            head = 0;
        }
    }

    /** Returns the latest configuration, which is in effect even if it is not committed (Z-2). */
    public VoterConfiguration configuration() {
        return latest;
    }

    /** Returns an index from which the latest configuration is in effect. */
    public long configurationIndex() {
        return configurations.isEmpty() ? 0 : configurations.lastKey();
    }

    /** Returns whether an upgraded configuration is in effect at an index, or at any later one. */
    public boolean isUpgradedSince(long index) {
        return configurationAt(index).isUpgraded()
                || configurations.tailMap(index).values().stream().anyMatch(VoterConfiguration::isUpgraded);
    }

    public VoterConfiguration configurationAt(long index) {
        Map.Entry<Long, VoterConfiguration> found = configurations.floorEntry(index);
        return found == null ? VoterConfiguration.NONE : found.getValue();
    }
}
