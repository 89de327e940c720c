package carousel.blocks.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of one member: a small metadata record, at most one snapshot, and the log entries after that
 * snapshot. The store does not interpret any of these bytes, and neither side modifies an array after passing it.
 *
 * <p>All methods may block. They are called one at a time, though not always on the same thread. The exceptions are
 * {@link SnapshotWriter#write} and {@link SnapshotWriter#sync}, which may run concurrently with other calls. After any
 * {@link IOException} the member leaves its group, reports the exception's message and only closes the store.
 */
public interface ReplicaStore extends Closeable {
    /**
     * What a store held when it was opened.
     *
     * @param metadata the last metadata, or null if the store is new
     * @param snapshotIndex the index of the last entry that the snapshot covers, or 0 if there is no snapshot
     * @param entries the consecutive entries from {@code snapshotIndex + 1}
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Contents(byte @Nullable [] metadata, long snapshotIndex, List<byte[]> entries) {}

    /** Writes a snapshot, which has no effect until it is committed. Two writers can be open at the same time. */
    interface SnapshotWriter extends Closeable {
        /** Appends a chunk, which may be empty. A reader returns the same chunks. */
        void write(byte[] chunk) throws IOException;

        /** Forces the chunks to disk, so that {@link #commit} delays the log only briefly. Calling it is optional. */
        void sync() throws IOException;

        /**
         * Replaces the store's snapshot atomically and durably, and drops the entries up to {@code index}. Later
         * entries stay. If the log ends before {@code index}, the next entry is {@code index + 1}.
         *
         * @param index higher than the index of the current snapshot
         */
        void commit(long index) throws IOException;

        /** Releases the writer, and deletes the snapshot unless it was committed. */
        @Override
        void close() throws IOException;
    }

    /** Reads a snapshot. */
    interface SnapshotReader extends Closeable {
        /** Returns the next chunk after verifying it, or null after the last one. */
        byte @Nullable [] read() throws IOException;
    }

    /**
     * Opens the store and repairs a torn write. This is the first call. Everything that it returns is durable.
     *
     * @throws IOException if data that was synced is damaged or missing, or another process uses the store
     */
    Contents open() throws IOException;

    /**
     * Sets the listener for a lack of space, before {@link #open}. A write that finds the disk full blocks until there is
     * space, if repeating it is safe. The listener receives a description then, and null when all writes have continued.
     * A lasting shortage of file descriptors is treated in the same way.
     */
    default void setSpaceListener(Consumer<@Nullable String> listener) {}

    /** Makes all writes fail that wait for space, now or later. Any thread may call this method. */
    default void stopWaiting() {}

    /** Opens the snapshot that {@link #open} reported. The reader is closed before the store is changed. */
    SnapshotReader readSnapshot() throws IOException;

    /** Replaces the metadata atomically. It is durable when this method returns. */
    void writeMetadata(byte[] metadata) throws IOException;

    /**
     * Appends entries. A crash before the next {@link #sync} may lose any suffix of the unsynced entries.
     *
     * @param firstIndex the index after the last entry, or after the snapshot if there is no entry
     */
    void append(long firstIndex, List<byte[]> entries) throws IOException;

    /**
     * Removes the entries from an index on, if there are any. The removal is durable when this method returns.
     *
     * @param firstIndex higher than the index of the snapshot
     */
    void truncate(long firstIndex) throws IOException;

    /** Makes all appended entries durable. One call covers a whole batch (group commit). */
    void sync() throws IOException;

    /** Begins a new snapshot. */
    SnapshotWriter writeSnapshot() throws IOException;

    /** Makes a durable copy of the contents that the store never changes or deletes, and logs where it is. */
    default void keepCopy() throws IOException {}

    /** Removes the metadata, the snapshot and the log, durably. After a crash, the store has all of them or none. */
    void clear() throws IOException;
}
