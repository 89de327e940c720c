package carousel.blocks;

import carousel.blocks.internal.storage.ReplicaStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A disk that loses unsynced entries in a crash, can fail, and checks that its user keeps the contract of a store. */
public final class SimulatedDisk {
    private byte @Nullable [] metadata;
    private long snapshotIndex;
    private List<byte[]> snapshot = List.of();
    private final List<byte[]> entries = new ArrayList<>();
    private int syncedCount;
    private int writesUntilFailure = -1;
    private int syncs;
    private @Nullable SimulatedDisk keptCopy;
    private Consumer<@Nullable String> spaceListener = problem -> {};
    private @Nullable String violation;

    /** Loses a random suffix of the entries that were not synced. */
    public void crash(Random random) {
        entries.subList(syncedCount + random.nextInt(entries.size() - syncedCount + 1), entries.size())
                .clear();
        writesUntilFailure = -1;
    }

    /** Makes all writes fail after this many further ones, until the next crash. */
    public void failAfter(int writes) {
        writesUntilFailure = writes;
    }

    /** Tells the store's user that the disk is full or has space again. The caller blocks the disk's thread. */
    public void reportFull(boolean isFull) {
        spaceListener.accept(isFull ? "The simulated disk is full." : null);
    }

    /** Returns a disk with the same contents, like a snapshot of a volume. */
    public SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk();
        copy.metadata = metadata;
        copy.snapshotIndex = snapshotIndex;
        copy.snapshot = snapshot;
        copy.entries.addAll(entries.subList(0, syncedCount));
        copy.syncedCount = syncedCount;
        return copy;
    }

    /** Returns the copy that the store was last asked to keep. */
    public SimulatedDisk keptCopy() {
        return Objects.requireNonNull(keptCopy, "No copy was kept");
    }

    public int syncCount() {
        return syncs;
    }

    public int entryCount() {
        return entries.size();
    }

    /** Returns the first breach of the contract, or null. */
    public @Nullable String violation() {
        return violation;
    }

    /** Returns a store for one run of a member. */
    public ReplicaStore newStore() {
        return new SimulatedStore();
    }

    private void beforeWrite() throws IOException {
        if (writesUntilFailure == 0) {
            throw new IOException("No space left on device");
        }
        if (writesUntilFailure > 0) {
            writesUntilFailure--;
        }
    }

    private void require(boolean condition, String rule) {
        if (!condition && violation == null) {
            violation = rule;
        }
    }

    private final class SimulatedStore implements ReplicaStore {
        @Override
        public Contents open() {
            syncedCount = entries.size();
            return new Contents(metadata, snapshotIndex, List.copyOf(entries));
        }

        @Override
        public void setSpaceListener(Consumer<@Nullable String> listener) {
            spaceListener = listener;
        }

        @Override
        public SnapshotReader readSnapshot() {
            Deque<byte[]> chunks = new ArrayDeque<>(snapshot);
            return new SnapshotReader() {
                @Override
                public byte @Nullable [] read() {
                    return chunks.poll();
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void writeMetadata(byte[] bytes) throws IOException {
            beforeWrite();
            metadata = bytes;
        }

        @Override
        public void append(long firstIndex, List<byte[]> appended) throws IOException {
            beforeWrite();
            require(metadata != null, "metadata precedes entries");
            require(firstIndex == snapshotIndex + entries.size() + 1, "entries are consecutive");
            entries.addAll(appended);
        }

        @Override
        public void truncate(long firstIndex) throws IOException {
            beforeWrite();
            require(firstIndex > snapshotIndex, "the snapshot is never truncated");
            int kept = (int) Math.min(entries.size(), firstIndex - snapshotIndex - 1);
            entries.subList(kept, entries.size()).clear();
            syncedCount = Math.min(syncedCount, kept);
        }

        @Override
        public void sync() throws IOException {
            beforeWrite();
            syncs++;
            syncedCount = entries.size();
        }

        @Override
        public SnapshotWriter writeSnapshot() {
            return new Writer();
        }

        @Override
        public void keepCopy() throws IOException {
            sync();
            keptCopy = copy();
        }

        @Override
        public void clear() throws IOException {
            beforeWrite();
            metadata = null;
            snapshotIndex = 0;
            snapshot = List.of();
            entries.clear();
            syncedCount = 0;
        }

        @Override
        public void close() {}
    }

    private final class Writer implements ReplicaStore.SnapshotWriter {
        private final List<byte[]> chunks = new ArrayList<>();

        @Override
        public void write(byte[] chunk) throws IOException {
            beforeWrite();
            chunks.add(chunk);
        }

        @Override
        public void sync() {}

        @Override
        public void commit(long index) throws IOException {
            beforeWrite();
            require(index > snapshotIndex, "snapshots advance");
            int covered = (int) Math.min(entries.size(), index - snapshotIndex);
            entries.subList(0, covered).clear();
            syncedCount = Math.max(0, syncedCount - covered);
            snapshotIndex = index;
            snapshot = chunks;
        }

        @Override
        public void close() {}
    }
}
