package carousel.cluster.internal.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last decided revisions, without their cluster keys. Each has a file that is named after its sequence number
 * modulo the capacity, so a new one replaces the oldest in one atomic step. Thread-safe.
 */
public final class RevisionHistory {
    public static final int CAPACITY = 50;

    /** The summary of a stored revision. Only these stay in memory. */
    public record Entry(long sequence, long id, long version, Origin origin) {}

    private final NodeStore store;
    private final @Nullable Entry[] slots = new Entry[CAPACITY];
    private final boolean[] isLoaded = new boolean[CAPACITY];

    public RevisionHistory(NodeStore store) {
        this.store = store;
    }

    private static int slot(long sequence) {
        return Math.floorMod(sequence, CAPACITY);
    }

    private Path file(int slot) {
        return store.directory().resolve("history").resolve(Integer.toString(slot));
    }

    /** Returns the lowest sequence number that a history with this newest revision holds. */
    public static long oldestSequence(Revision newest) {
        return Math.max(1, newest.sequence() - CAPACITY + 1);
    }

    /** Stores a decided revision, unless it is already stored. */
    public synchronized void add(Revision revision) throws ClusterException {
        if (entry(revision.sequence())
                .filter(entry -> entry.id() == revision.id())
                .isPresent()) {
            return;
        }
        int slot = slot(revision.sequence());
        isLoaded[slot] = false; // The file can be in place although the write reports a failure.
        Revision keyless = revision.withKey(Bytes.EMPTY);
        store.disk()
                .write(
                        file(slot),
                        ClusterCodec.encode(out -> {
                            keyless.write(out);
                            Revision.writeOrigin(out, keyless);
                        }),
                        NodeStore.PRIVATE);
        remember(slot, keyless);
    }

    public synchronized Optional<Entry> entry(long sequence) {
        if (!isLoaded[slot(sequence)]) {
            load(slot(sequence));
        }
        return Optional.ofNullable(slots[slot(sequence)]).filter(entry -> entry.sequence() == sequence);
    }

    /** Returns the stored revisions up to this one, the newest first. */
    public synchronized List<Entry> entries(Revision newest) {
        List<Entry> entries = new ArrayList<>();
        for (long sequence = newest.sequence(); sequence >= oldestSequence(newest); sequence--) {
            entry(sequence).ifPresent(entries::add);
        }
        return entries;
    }

    public synchronized Optional<Revision> read(long sequence) {
        return Optional.ofNullable(load(slot(sequence))).filter(revision -> revision.sequence() == sequence);
    }

    /** Returns the last stored revision with a {@code config_version}. A change of the members alone keeps that. */
    public synchronized Optional<Revision> find(long version, Revision newest) {
        if (version == newest.text().version()) {
            return Optional.of(newest);
        }
        return entries(newest).stream()
                .filter(entry -> entry.version() == version)
                .findFirst()
                .flatMap(entry -> read(entry.sequence()));
    }

    /** Reads a file. A damaged one counts as missing, so that it is fetched again from another member. */
    private @Nullable Revision load(int slot) {
        Revision revision = null;
        try {
            Bytes content = store.disk().read(file(slot));
            if (content != null) {
                revision = ClusterCodec.decode(content, in -> Revision.read(in).readOrigin(in));
            }
        } catch (ClusterException | IOException e) {
            // The logger is not a field, because the program for new machines has no logging library.
            Logger log = LoggerFactory.getLogger("CFG");
            log.warn("Ignoring {} in the history of the configuration: {}", file(slot), e.getMessage());
        }
        remember(slot, revision);
        return revision;
    }

    private void remember(int slot, @Nullable Revision revision) {
        isLoaded[slot] = true;
        slots[slot] = revision == null
                ? null
                : new Entry(revision.sequence(), revision.id(), revision.text().version(), revision.origin());
    }

    /** Deletes all revisions, because this machine leaves its cluster or is set up again. */
    public synchronized void clear() throws ClusterException {
        for (int slot = 0; slot < CAPACITY; slot++) {
            if (store.disk().read(file(slot)) != null) {
                store.disk().delete(file(slot));
            }
            remember(slot, null);
        }
    }
}
