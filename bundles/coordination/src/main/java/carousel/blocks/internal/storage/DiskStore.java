package carousel.blocks.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.blocks.internal.storage.Manifest.Segment;
import carousel.blocks.internal.storage.Manifest.Snapshot;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A {@link ReplicaStore} in a directory: a {@link Manifest}, log segments and a snapshot. The format and the order of the
 * writes are specified in bundles/coordination/spec/replication-storage.md.
 *
 * <p>After the first I/O error every operation fails. A repeated fsync can succeed although the data was lost, so only
 * reopening the store establishes what the disk holds.
 */
public final class DiskStore implements ReplicaStore {
    /**
     * The sizes that tests reduce.
     *
     * @param segmentBytes the length from which an append begins a new segment. Compaction drops whole segments
     * @param preallocationBytes the zeros that are written ahead of the log
     * @param snapshotSyncBytes the most snapshot data that stays unsynced. A large backlog would delay the log's syncs
     */
    record Sizes(int segmentBytes, int preallocationBytes, int snapshotSyncBytes) {
        static final Sizes DEFAULT = new Sizes(8 << 20, 256 << 10, 8 << 20);
    }

    private final Directory directory;
    private final String owner;
    private final Sizes sizes;
    private final List<NewSnapshot> newSnapshots = new ArrayList<>();
    private final SpareSegments spares;
    private Manifest manifest;
    private long nextFileNumber = 1;
    private long nextIndex = 1;
    private @Nullable LogSegment lastSegment;
    private volatile boolean open;
    private volatile @Nullable StoreException failure;

    DiskStore(Directory directory, String owner, Sizes sizes) {
        this.directory = directory;
        // The name must equal its stored form, in which UTF-8 has replaced any unpaired surrogate.
        this.owner = new String(owner.getBytes(UTF_8), UTF_8);
        this.sizes = sizes;
        this.spares = new SpareSegments(directory);
        this.manifest = Manifest.empty(this.owner, nextFileNumber);
    }

    /**
     * Returns an unopened store without doing any I/O. {@link #open} creates the directory if it is missing.
     *
     * @param owner names the node, the cluster and the group, as in {@code node 2 of cluster "prod", group "locks"}. A
     *     directory that was created with another string is rejected, so the wording must never change
     */
    public static ReplicaStore in(Path directory, String owner) {
        return new DiskStore(
                new WaitingDirectory(new LocalDirectory(directory), Duration.ofMillis(500)), owner, Sizes.DEFAULT);
    }

    /** Returns the metadata in a directory without opening or changing it, or null if there is none. */
    public static byte @Nullable [] readMetadata(Path directory) throws IOException {
        return Files.exists(directory.resolve(Manifest.NAME))
                ? Manifest.read(new LocalDirectory(directory)).metadata()
                : null;
    }

    /** Returns whether a store has opened a directory, in this process or another. */
    public static boolean isInUse(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (LocalDirectory probe = new LocalDirectory(directory)) {
            return !probe.tryLock();
        }
    }

    @Override
    public void setSpaceListener(Consumer<@Nullable String> listener) {
        directory.setSpaceListener(listener);
    }

    @Override
    public void stopWaiting() {
        directory.stopWaiting();
    }

    @Override
    public Contents open() throws IOException {
        if (open) {
            throw new IllegalStateException("The store in " + directory + " is already open");
        }
        open = true;
        List<byte[]> entries = new ArrayList<>();
        perform(() -> recover(entries));
        return new Contents(manifest.metadata(), manifest.snapshotIndex(), entries);
    }

    private void recover(List<byte[]> entries) throws IOException {
        if (!directory.tryLock()) {
            throw StoreException.locked(directory);
        }
        List<String> present = directory.list();
        if (!present.contains(Manifest.NAME)) {
            if (present.stream().anyMatch(DataFile::isDataFile)) {
                throw StoreException.damaged(directory, "the file " + Manifest.NAME + " is missing");
            }
            directory.delete(Manifest.TEMPORARY_NAME);
            manifest.write(directory);
            return;
        }
        manifest = Manifest.read(directory);
        if (!manifest.owner().equals(owner)) {
            throw StoreException.foreign(directory, manifest.owner(), owner);
        }
        nextFileNumber = manifest.nextFileNumber();
        Set<String> listed = manifest.fileNames();
        for (String name : listed) {
            if (!present.contains(name)) {
                throw StoreException.damaged(directory, "the file " + name + " is missing");
            }
        }
        // The previous process may have been killed between renaming the manifest and syncing the directory.
        directory.sync();
        readLog(entries);
        for (String name : present) {
            if (name.equals(Manifest.TEMPORARY_NAME) || (DataFile.isDataFile(name) && !listed.contains(name))) {
                directory.delete(name);
            }
        }
        // A deleted file must not return after power loss, because its name may be used again.
        directory.sync();
    }

    private void readLog(List<byte[]> entries) throws IOException {
        List<Segment> segments = manifest.segments();
        long snapshotIndex = manifest.snapshotIndex();
        nextIndex = segments.isEmpty() ? snapshotIndex + 1 : segments.get(0).firstIndex();
        Consumer<byte[]> collector = entry -> {
            if (nextIndex++ > snapshotIndex) {
                entries.add(entry);
            }
        };
        for (int i = 0; i < segments.size(); i++) {
            DataFile id = DataFile.segment(owner, segments.get(i).fileNumber());
            if (i + 1 < segments.size()) {
                LogSegment.readSealed(directory, id, segments.get(i + 1).firstIndex() - nextIndex, collector);
            } else {
                lastSegment = LogSegment.recover(directory, id, sizes.preallocationBytes(), collector);
            }
        }
        if (nextIndex <= snapshotIndex) {
            throw StoreException.damaged(directory, "the log ends before the snapshot at index " + snapshotIndex);
        }
    }

    @Override
    public SnapshotReader readSnapshot() throws IOException {
        Snapshot snapshot = manifest.snapshot();
        if (snapshot == null) {
            throw new IllegalStateException("The store in " + directory + " has no snapshot");
        }
        RecordReader reader = call(() -> new RecordReader(directory, DataFile.snapshot(owner, snapshot.fileNumber())));
        return new SnapshotReader() {
            @Override
            public byte @Nullable [] read() throws IOException {
                return reader.offset() < snapshot.lengthBytes() ? call(reader::read) : null;
            }

            @Override
            public void close() throws IOException {
                reader.close();
            }
        };
    }

    @Override
    public void writeMetadata(byte[] metadata) throws IOException {
        perform(() -> replaceManifest(metadata, manifest.snapshot(), manifest.segments()));
    }

    @Override
    public void append(long firstIndex, List<byte[]> entries) throws IOException {
        perform(() -> {
            if (firstIndex != nextIndex) {
                throw new IllegalArgumentException("Cannot append index " + firstIndex + ": expected " + nextIndex);
            }
            LogSegment segment = lastSegment;
            if (segment == null || segment.lengthBytes() >= sizes.segmentBytes()) {
                segment = beginSegment(nextIndex);
            }
            segment.append(entries);
            nextIndex += entries.size();
        });
    }

    @Override
    public void truncate(long firstIndex) throws IOException {
        perform(() -> {
            requireAfterSnapshot(firstIndex);
            if (firstIndex < nextIndex) {
                beginSegment(firstIndex);
            }
        });
    }

    /** Continues the log in a new file. This also truncates the log, because a segment ends where the next begins. */
    private LogSegment beginSegment(long firstIndex) throws IOException {
        syncLog();
        closeLastSegment();
        long number = nextFileNumber++;
        DataFile id = DataFile.segment(owner, number);
        spares.reuseAs(id);
        LogSegment segment = LogSegment.create(directory, id, sizes.preallocationBytes());
        lastSegment = segment;
        List<Segment> segments = new ArrayList<>(manifest.segments());
        segments.removeIf(earlier -> earlier.firstIndex() >= firstIndex);
        segments.add(new Segment(number, firstIndex));
        replaceManifest(manifest.metadata(), manifest.snapshot(), segments);
        nextIndex = firstIndex;
        return segment;
    }

    @Override
    public void sync() throws IOException {
        perform(this::syncLog);
    }

    private void syncLog() throws IOException {
        if (lastSegment != null) {
            lastSegment.sync();
        }
    }

    @Override
    public SnapshotWriter writeSnapshot() throws IOException {
        NewSnapshot snapshot = call(() -> new NewSnapshot(nextFileNumber++));
        newSnapshots.add(snapshot);
        return snapshot;
    }

    /** Lists a durable snapshot in the manifest, and drops the segments that it covers completely. */
    private void compact(Snapshot snapshot) throws IOException {
        List<Segment> segments = manifest.segments();
        if (snapshot.index() + 1 >= nextIndex) {
            closeLastSegment();
            segments = List.of();
            nextIndex = snapshot.index() + 1;
        } else {
            // Otherwise a crash could leave a gap between the end of the log and the snapshot.
            syncLog();
            while (segments.size() > 1 && segments.get(1).firstIndex() <= snapshot.index() + 1) {
                segments = segments.subList(1, segments.size());
            }
        }
        replaceManifest(manifest.metadata(), snapshot, segments);
    }

    @Override
    public void keepCopy() throws IOException {
        perform(() -> {
            syncLog();
            Set<String> names = manifest.fileNames();
            names.add(Manifest.NAME);
            String copy = directory.copyToSubdirectory(names);
            LoggerFactory.getLogger(DiskStore.class)
                    .warn("A copy of the discarded state is in {}. Delete it when you no longer need it", copy);
        });
    }

    @Override
    public void clear() throws IOException {
        perform(() -> {
            closeLastSegment();
            replaceManifest(null, null, List.of());
            spares.deleteAll();
            nextIndex = 1;
        });
    }

    private void replaceManifest(byte @Nullable [] metadata, @Nullable Snapshot snapshot, List<Segment> segments)
            throws IOException {
        Manifest next = new Manifest(owner, nextFileNumber, metadata, snapshot, List.copyOf(segments));
        next.write(directory);
        Set<String> obsolete = manifest.fileNames();
        obsolete.removeAll(next.fileNames());
        manifest = next;
        for (String name : obsolete) {
            if (DataFile.isSegment(name)) {
                spares.add(name);
            } else {
                directory.delete(name);
            }
        }
    }

    private void requireAfterSnapshot(long index) {
        if (index <= manifest.snapshotIndex()) {
            throw new IllegalArgumentException(
                    "Index " + index + " is not after the snapshot at " + manifest.snapshotIndex());
        }
    }

    private void closeLastSegment() throws IOException {
        LogSegment segment = lastSegment;
        lastSegment = null;
        if (segment != null) {
            segment.close();
        }
    }

    /** Syncs the log unless the store has failed, deletes the unlisted files and unlocks the directory. */
    @Override
    @SuppressWarnings("try") // The resources are only there to be closed.
    public void close() throws IOException {
        try (directory;
                Closeable log = this::closeLastSegment;
                Closeable snapshots = this::discardNewSnapshots;
                Closeable spareFiles = spares::deleteAll) {
            if (lastSegment != null && failure == null) {
                perform(lastSegment::syncIncludingMark);
            }
        } finally {
            open = false;
        }
    }

    private void discardNewSnapshots() throws IOException {
        for (NewSnapshot snapshot : List.copyOf(newSnapshots)) {
            snapshot.close();
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    private interface Operation<T> {
        T run() throws IOException;
    }

    private void perform(Action action) throws IOException {
        call(() -> {
            action.run();
            return true;
        });
    }

    /** Runs an operation unless an earlier one has failed, and adds the remedy to its exception. */
    private <T> T call(Operation<T> operation) throws IOException {
        StoreException earlier = failure;
        if (earlier != null) {
            throw new IOException(earlier.getMessage(), earlier);
        }
        if (!open) {
            throw new IOException("The store in " + directory + " is not open");
        }
        try {
            return operation.run();
        } catch (IOException cause) {
            StoreException explained = StoreException.from(directory, cause);
            failure = explained;
            throw explained;
        }
    }

    /** A snapshot file that the manifest does not list yet. */
    private final class NewSnapshot implements SnapshotWriter {
        private final long number;
        private final DataFile id;
        private final Directory.WritableFile file;
        private final RecordWriter records;
        private long syncedBytes;
        private volatile boolean finished;

        NewSnapshot(long number) throws IOException {
            this.number = number;
            this.id = DataFile.snapshot(owner, number);
            this.file = directory.write(id.name());
            this.records = new RecordWriter(id, file, 0);
        }

        @Override
        public void write(byte[] chunk) throws IOException {
            performUnlessFinished(() -> records.write(List.of(chunk)));
            if (records.end() - syncedBytes >= sizes.snapshotSyncBytes()) {
                sync();
            }
        }

        @Override
        public void sync() throws IOException {
            performUnlessFinished(file::sync);
            syncedBytes = records.end();
        }

        /** A write may race with {@link #close}. That fails the write, but it is no failure of the disk. */
        private void performUnlessFinished(Action action) throws IOException {
            perform(() -> {
                try {
                    action.run();
                } catch (IOException cause) {
                    if (!finished) {
                        throw cause;
                    }
                }
            });
            if (finished) {
                throw new IOException("The writer of " + id.name() + " in " + directory + " is closed");
            }
        }

        @Override
        public void commit(long index) throws IOException {
            requireAfterSnapshot(index);
            sync();
            // From here on the manifest may list the file even if an error occurs, so close() must not delete it.
            finish();
            perform(() -> {
                directory.sync();
                compact(new Snapshot(number, index, records.end()));
            });
        }

        @Override
        public void close() throws IOException {
            if (!finished) {
                finish();
                directory.delete(id.name());
            }
        }

        private void finish() throws IOException {
            finished = true;
            newSnapshots.remove(this);
            file.close();
        }
    }
}
