package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.RaftLog;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.storage.ReplicaStore;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes a member's state to its {@link ReplicaStore} in the background. Without a store, every request completes
 * immediately.
 *
 * <p>All changes reach the store in the order in which the protocol thread requests them, and Raft's promises rest on
 * that order. A new term is requested before any entry of that term, so a sync that covers an entry also covers its term
 * (Z-5). A truncation is requested before the entries that replace the removed ones, so a crash never leaves a mixture
 * of two leaders' entries.
 */
final class StoreWriter {
    /** The version of the encoding of metadata, entries and the committed state. */
    private static final int FORMAT = 1;

    /** Adds upgraded configurations (Z-16). Release 0.8.0 rejects this format with a clear message. */
    private static final int UPGRADED_FORMAT = 2;

    /**
     * The durable values that are not in the log.
     *
     * @param wasUpgraded whether the log or the snapshot may have an upgraded configuration
     * @param otherHeapBytes the smallest heap among the other voters. Release 0.8.0 neither writes nor reads it
     */
    record Metadata(long identity, long term, ClusterId clusterId, boolean wasUpgraded, long otherHeapBytes) {
        private byte[] encode() {
            Encoder out = new Encoder(64)
                    .putByte(wasUpgraded ? UPGRADED_FORMAT : FORMAT)
                    .putLong(identity)
                    .putLong(term);
            clusterId.write(out);
            return out.putLong(otherHeapBytes).toArray();
        }

        static Metadata decode(byte[] bytes) throws IOException {
            Decoder in = new Decoder(bytes);
            int format = in.getByte();
            if (format != FORMAT && format != UPGRADED_FORMAT) {
                throw new IOException("The stored state has format " + format + ", expected at most " + UPGRADED_FORMAT
                        + ". Run the release that wrote it.");
            }
            return new Metadata(
                    in.getLong(),
                    in.getLong(),
                    ClusterId.read(in),
                    format == UPGRADED_FORMAT,
                    in.hasRemaining() ? in.getLong() : Long.MAX_VALUE);
        }
    }

    /**
     * What a member finds at its start.
     *
     * @param commitIndex an index that was committed when the entries were written
     */
    record Loaded(
            @Nullable Metadata metadata,
            CommittedState committed,
            long snapshotBytes,
            List<RaftEntry> entries,
            long commitIndex) {}

    /** A snapshot that is being written. */
    static final class Draft {
        private ReplicaStore.@Nullable SnapshotWriter writer;
        private long sizeBytes;

        private void write(byte[] chunk) throws IOException {
            Objects.requireNonNull(writer).write(chunk);
            sizeBytes += chunk.length;
        }
    }

    private interface Job {
        void run(ReplicaStore store) throws IOException;
    }

    private final @Nullable ReplicaStore store;
    private final ReplicaHost host;
    private final RaftLog log;
    private final MemoryLimits limits;
    private final Executor thread;
    private final Executor snapshotThread;
    private volatile boolean isStopped;
    private volatile long snapshotBytes;

    // Confined to the disk thread.
    private final Set<ReplicaStore.SnapshotWriter> writers = new LinkedHashSet<>();
    private boolean hasUnsyncedEntries;

    /** Held while the store is read at the start, so that it is not closed in the meantime. */
    private final Object loading = new Object();

    // Confined to the protocol thread.
    private long writtenIndex;
    private long syncedIndex;
    private boolean isSyncing;
    private int pendingMetadata;
    private int ticksWithoutProgress;
    private long snapshotIndex;
    private long bytesSinceSnapshot;
    private boolean isCompacting;
    private int clearCount;

    StoreWriter(ReplicaSettings settings, Environment environment, ReplicaHost host, RaftLog log, MemoryLimits limits) {
        this.store = settings.store();
        this.host = host;
        this.log = log;
        this.limits = limits;
        thread = environment.newSerialExecutor("disk-" + settings.group());
        snapshotThread = environment.newSerialExecutor("snapshot-" + settings.group());
    }

    private void submit(Executor executor, Job job) {
        ReplicaStore target = store;
        if (target != null) {
            executor.execute(() -> run(target, job));
        }
    }

    private void run(ReplicaStore target, Job job) {
        try {
            if (!isStopped) {
                job.run(target);
            }
        } catch (IOException | RuntimeException | Error e) {
            isStopped = true; // After a failed write, no later write may be reported as durable.
            host.fail("data directory", e);
        }
    }

    /** Runs a job on the disk thread, and then a task on the protocol thread. */
    private void submit(Job job, Runnable then) {
        if (store == null) {
            then.run();
            return;
        }
        submit(thread, target -> {
            job.run(target);
            host.dispatch(then);
        });
    }

    /** Reads the store on the state machine's thread, and passes the result to a handler on the protocol thread. */
    void load(Applier applier, Consumer<Loaded> handler) {
        if (store == null) {
            handler.accept(new Loaded(null, new CommittedState(LogPosition.NONE), 0, List.of(), 0));
            return;
        }
        submit(applier::run, target -> {
            synchronized (loading) {
                if (!isStopped) {
                    Loaded loaded = read(target, applier.newRestore());
                    host.post(() -> {
                        snapshotIndex = loaded.committed().index();
                        snapshotBytes = loaded.snapshotBytes();
                        writtenIndex = snapshotIndex + loaded.entries().size();
                        syncedIndex = writtenIndex;
                        loaded.entries()
                                .forEach(entry ->
                                        bytesSinceSnapshot += entry.payload().sizeBytes());
                        handler.accept(loaded);
                    });
                }
            }
        });
    }

    private static Loaded read(ReplicaStore store, ChunkedSnapshots.Restore restore) throws IOException {
        ReplicaStore.Contents contents = store.open();
        byte[] metadataBytes = contents.metadata();
        Metadata metadata = metadataBytes == null ? null : Metadata.decode(metadataBytes);
        CommittedState committed = new CommittedState(LogPosition.NONE);
        long sizeBytes = 0;
        if (contents.snapshotIndex() > 0) {
            try (ReplicaStore.SnapshotReader reader = store.readSnapshot()) {
                committed = CommittedState.decode(Objects.requireNonNull(reader.read(), "The snapshot is empty."));
                for (byte[] chunk = reader.read(); chunk != null; chunk = reader.read()) {
                    sizeBytes += chunk.length;
                    restore.addChunk(chunk);
                }
            }
            restore.finish();
        }
        List<RaftEntry> entries = new ArrayList<>();
        long commitIndex = committed.index();
        for (byte[] bytes : contents.entries()) {
            Decoder in = new Decoder(bytes);
            commitIndex = Math.max(commitIndex, in.getLong());
            entries.add(RaftEntry.read(in));
        }
        return new Loaded(metadata, committed, sizeBytes, entries, commitIndex);
    }

    /** Stores the metadata. The task runs when it is durable. */
    void writeMetadata(Metadata metadata, Runnable then) {
        pendingMetadata++;
        submit(target -> target.writeMetadata(metadata.encode()), () -> {
            pendingMetadata--;
            ticksWithoutProgress = 0;
            then.run();
        });
    }

    boolean isWritingMetadata() {
        return pendingMetadata > 0;
    }

    /** Returns the index up to which the log no longer waits for the disk. */
    long syncedIndex() {
        return store == null ? log.lastIndex() : syncedIndex;
    }

    boolean isSyncing() {
        return isSyncing;
    }

    /** Returns whether the protocol waits for a write to become durable. */
    boolean isWaiting() {
        return isSyncing || pendingMetadata > 0;
    }

    /** Counts a tick, and returns for how many ticks the protocol has waited without a completed write. */
    int tick() {
        return isWaiting() ? ++ticksWithoutProgress : 0;
    }

    /**
     * Writes the new entries, and runs a task when the whole log is durable. Entries that arrive in the meantime share
     * the next call (group commit).
     */
    void sync(long commitIndex, Runnable then) {
        Job append = takeNewEntries(commitIndex);
        long index = writtenIndex;
        isSyncing = true;
        submit(
                target -> {
                    append.run(target);
                    if (hasUnsyncedEntries) {
                        target.sync();
                        hasUnsyncedEntries = false;
                    }
                },
                () -> {
                    isSyncing = false;
                    ticksWithoutProgress = 0;
                    // The log may have been truncated while the disk was working.
                    syncedIndex = Math.min(index, writtenIndex);
                    then.run();
                });
    }

    /** Writes the new entries now, so that they precede the next request. */
    void write(long commitIndex) {
        submit(thread, takeNewEntries(commitIndex));
    }

    private Job takeNewEntries(long commitIndex) {
        long firstIndex = writtenIndex + 1;
        List<RaftEntry> entries = new ArrayList<>();
        for (long index = firstIndex; store != null && index <= log.lastIndex(); index++) {
            entries.add(log.get(index));
        }
        bytesSinceSnapshot += log.bytesAfter(writtenIndex);
        writtenIndex = log.lastIndex();
        return target -> {
            if (!entries.isEmpty()) {
                target.append(firstIndex, encode(firstIndex, entries, commitIndex));
                hasUnsyncedEntries = true;
            }
        };
    }

    private static List<byte[]> encode(long firstIndex, List<RaftEntry> entries, long commitIndex) {
        List<byte[]> encoded = new ArrayList<>(entries.size());
        Encoder out = new Encoder(entries.get(0).payload().sizeBytes());
        for (RaftEntry entry : entries) {
            // A crash can cut off the later entries, so an entry states nothing about them.
            entry.write(out.clear().putLong(Math.min(commitIndex, firstIndex + encoded.size())));
            encoded.add(out.toArray());
        }
        return encoded;
    }

    /**
     * Removes entries. They stop counting as durable now, so the entries that replace them wait for their own sync.
     */
    void truncate(long firstIndex) {
        if (firstIndex <= writtenIndex) {
            writtenIndex = firstIndex - 1;
            syncedIndex = Math.min(syncedIndex, writtenIndex);
            submit(thread, target -> target.truncate(firstIndex));
        }
    }

    /** Copies the stored state, so that an operator can still read it after {@link #clear}. */
    void keepCopy() {
        submit(thread, ReplicaStore::keepCopy);
    }

    /** Removes everything. The caller writes new metadata next. */
    void clear() {
        writtenIndex = 0;
        syncedIndex = 0;
        snapshotIndex = 0;
        bytesSinceSnapshot = 0;
        clearCount++;
        submit(thread, ReplicaStore::clear);
    }

    Draft newDraft() {
        Draft draft = new Draft();
        submit(thread, target -> open(target, draft));
        return draft;
    }

    private void open(ReplicaStore target, Draft draft) throws IOException {
        ReplicaStore.SnapshotWriter writer = target.writeSnapshot();
        draft.writer = writer;
        writers.add(writer);
    }

    /** Adds a received chunk to a snapshot. The task runs when the chunk no longer occupies memory. */
    void write(Draft draft, byte[] chunk, Runnable then) {
        submit(target -> draft.write(chunk), then);
    }

    void discard(Draft draft) {
        submit(thread, target -> close(draft));
    }

    private void close(Draft draft) throws IOException {
        ReplicaStore.SnapshotWriter writer = Objects.requireNonNull(draft.writer);
        writers.remove(writer);
        writer.close();
    }

    /** Replaces the whole log with a received snapshot. */
    void install(Draft draft, long index) {
        truncate(index + 1);
        writtenIndex = index;
        bytesSinceSnapshot = 0;
        commit(draft, index);
    }

    private void commit(Draft draft, long index) {
        snapshotIndex = index;
        submit(thread, target -> {
            Objects.requireNonNull(draft.writer).commit(index);
            snapshotBytes = draft.sizeBytes;
            close(draft);
        });
    }

    /** Writes a snapshot in the background if the log has grown enough, so that the store can drop old entries. */
    void compactIfDue(CommittedState committed, Applier applier) {
        long index = committed.index();
        if (store == null
                || isCompacting
                || index <= snapshotIndex
                || bytesSinceSnapshot < limits.logBytesPerSnapshot(snapshotBytes)) {
            return;
        }
        isCompacting = true;
        write(index); // The store's log must reach the snapshot, so that the entries after it are consecutive.
        bytesSinceSnapshot = log.bytesAfter(index);
        byte[] header = committed.encode();
        int clearCountAtStart = clearCount;
        Draft draft = new Draft();
        Runnable finish = () -> {
            isCompacting = false;
            // The member may have adopted another cluster id, or received a newer snapshot, while this one was written.
            if (clearCount == clearCountAtStart && index > snapshotIndex) {
                commit(draft, index);
            } else {
                discard(draft);
            }
        };
        applier.snapshot(
                snapshot -> submit(thread, target -> {
                    open(target, draft);
                    submit(snapshotThread, _ -> writeAll(draft, header, snapshot, finish));
                }),
                failure -> host.fail("state machine", failure));
    }

    private void writeAll(Draft draft, byte[] header, ChunkedSnapshots.Snapshot snapshot, Runnable then)
            throws IOException {
        for (byte[] chunk = header; chunk != null; chunk = snapshot.nextChunk()) {
            if (isStopped) {
                return;
            }
            draft.write(chunk);
        }
        Objects.requireNonNull(draft.writer).sync();
        host.post(then);
    }

    /** Skips the queued requests, closes the store and then runs a task on any thread. */
    void close(Runnable then) {
        isStopped = true;
        ReplicaStore target = store;
        if (target == null) {
            then.run();
            return;
        }
        target.stopWaiting();
        snapshotThread.execute(() -> thread.execute(() -> {
            synchronized (loading) {
                try (target) {
                    for (ReplicaStore.SnapshotWriter writer : writers) {
                        writer.close();
                    }
                } catch (IOException | RuntimeException e) {
                    LoggerFactory.getLogger(StoreWriter.class).warn("Closing the data directory failed", e);
                }
            }
            then.run();
        }));
    }
}
