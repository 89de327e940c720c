package carousel.blocks.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The contents of a store as strings. Its methods are the reference for what each operation does. */
record StoredState(@Nullable String metadata, long snapshotIndex, List<String> chunks, List<String> entries) {
    static final StoredState EMPTY = new StoredState(null, 0, List.of(), List.of());
    static final String OWNER = "node 2 of cluster \"prod\", group \"locks\"";

    /** Small enough for a few entries to fill several segments. */
    static final DiskStore.Sizes SMALL = new DiskStore.Sizes(100, 40, 50);

    static List<byte[]> bytes(List<String> strings) {
        return strings.stream().map(string -> string.getBytes(UTF_8)).toList();
    }

    /** Opens the store and reads everything. */
    static StoredState open(ReplicaStore store) throws IOException {
        ReplicaStore.Contents contents = store.open();
        List<String> chunks = new ArrayList<>();
        if (contents.snapshotIndex() > 0) {
            try (ReplicaStore.SnapshotReader reader = store.readSnapshot()) {
                for (byte[] chunk = reader.read(); chunk != null; chunk = reader.read()) {
                    chunks.add(new String(chunk, UTF_8));
                }
            }
        }
        byte[] metadata = contents.metadata();
        return new StoredState(
                metadata == null ? null : new String(metadata, UTF_8),
                contents.snapshotIndex(),
                chunks,
                contents.entries().stream()
                        .map(entry -> new String(entry, UTF_8))
                        .toList());
    }

    static void commitSnapshot(ReplicaStore store, long index, List<String> chunks) throws IOException {
        try (ReplicaStore.SnapshotWriter writer = store.writeSnapshot()) {
            for (byte[] chunk : bytes(chunks)) {
                writer.write(chunk);
            }
            writer.commit(index);
        }
    }

    long nextIndex() {
        return snapshotIndex + entries.size() + 1;
    }

    StoredState withMetadata(String newMetadata) {
        return new StoredState(newMetadata, snapshotIndex, chunks, entries);
    }

    StoredState appended(List<String> more) {
        return new StoredState(
                metadata,
                snapshotIndex,
                chunks,
                Stream.concat(entries.stream(), more.stream()).toList());
    }

    StoredState truncated(long firstIndex) {
        return new StoredState(
                metadata,
                snapshotIndex,
                chunks,
                entries.stream().limit(firstIndex - snapshotIndex - 1).toList());
    }

    StoredState compacted(long index, List<String> newChunks) {
        return new StoredState(
                metadata,
                index,
                newChunks,
                entries.stream().skip(index - snapshotIndex).toList());
    }
}
