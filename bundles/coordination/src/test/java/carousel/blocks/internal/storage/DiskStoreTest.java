package carousel.blocks.internal.storage;

import static carousel.blocks.internal.storage.StoredState.OWNER;
import static carousel.blocks.internal.storage.StoredState.SMALL;
import static carousel.blocks.internal.storage.StoredState.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskStoreTest {
    private static StoredState reopen(Path directory, String owner) throws IOException {
        try (ReplicaStore store = DiskStore.in(directory, owner)) {
            return StoredState.open(store);
        }
    }

    private static void assertRejected(Path directory, String owner, String reason) {
        String message = String.valueOf(
                assertThrows(IOException.class, () -> reopen(directory, owner)).getMessage());
        assertTrue(message.startsWith("The data directory " + directory + " " + reason), message);
    }

    @Test
    void createsTheDirectoryAndKeepsRecordsOfAnySize(@TempDir Path parent) throws IOException {
        Path directory = parent.resolve("data/locks");
        // The second record begins just before the end of the write buffer.
        List<String> records = List.of("a".repeat(65_520), "", "b".repeat(300_000), "c");
        try (ReplicaStore store = DiskStore.in(directory, OWNER)) {
            assertFalse(Files.exists(directory));
            assertEquals(StoredState.EMPTY, StoredState.open(store));
            store.writeMetadata("term".getBytes(UTF_8));
            StoredState.commitSnapshot(store, 10, records);
            store.append(11, bytes(records));
            store.sync();
        }
        Files.writeString(directory.resolve("notes.txt"), "Not a file of the store");
        assertEquals(new StoredState("term", 10, records, records), reopen(directory, OWNER));
        assertTrue(Files.exists(directory.resolve("notes.txt")));
    }

    @Test
    void keptCopiesOpenAsStores(@TempDir Path directory) throws IOException {
        for (String term : List.of("first", "second")) {
            try (ReplicaStore store = DiskStore.in(directory, OWNER)) {
                assertEquals(StoredState.EMPTY, StoredState.open(store));
                store.writeMetadata(term.getBytes(UTF_8));
                StoredState.commitSnapshot(store, 10, List.of("snapshot"));
                store.append(11, bytes(List.of(term)));
                store.keepCopy();
                store.clear();
            }
        }
        assertEquals(
                new StoredState("first", 10, List.of("snapshot"), List.of("first")),
                reopen(directory.resolve("discarded-1"), OWNER));
        assertEquals(
                new StoredState("second", 10, List.of("snapshot"), List.of("second")),
                reopen(directory.resolve("discarded-2"), OWNER));
    }

    @Test
    void rejectsTheDirectoryOfAnotherOwner(@TempDir Path directory) throws IOException {
        reopen(directory, OWNER);
        assertRejected(directory, "node 3", "belongs to " + OWNER + ", but this is node 3.");
        assertEquals(StoredState.EMPTY, reopen(directory, OWNER));
    }

    @Test
    void rejectsAPathThatIsAFile(@TempDir Path parent) throws IOException {
        assertRejected(Files.createFile(parent.resolve("file")), OWNER, "cannot be used");
    }

    @Test
    void locksOutThisJvmAndOtherProcesses(@TempDir Path directory) throws Exception {
        try (ReplicaStore store = DiskStore.in(directory, OWNER)) {
            store.open();
            assertRejected(directory, OWNER, "is in use");
            // The rejected attempt must not have released the lock of this process.
            Process other = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            OtherProcess.class.getName(),
                            directory.toString())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(other.getInputStream().readAllBytes(), UTF_8);
            assertEquals(1, other.waitFor(), output);
            assertTrue(output.contains("is in use by another member"), output);
        }
        assertEquals(StoredState.EMPTY, reopen(directory, OWNER));
    }

    static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String[] arguments) throws IOException {
            try (ReplicaStore store = DiskStore.in(Path.of(arguments[0]), OWNER)) {
                store.open();
            }
        }
    }

    @Test
    void commitsABatchWithOneSync() throws IOException {
        MemoryDirectory directory = new MemoryDirectory();
        try (ReplicaStore store = new DiskStore(directory, OWNER, new DiskStore.Sizes(10_000, 100, 100))) {
            store.open();
            store.append(1, bytes(List.of("first")));
            int before = directory.syncs();
            for (int index = 2; index <= 64; index++) {
                store.append(index, bytes(List.of("entry")));
            }
            store.sync();
            store.sync();
            assertEquals(before + 1, directory.syncs());
        }
    }

    @Test
    void compactionBoundsTheNumberOfFiles() throws IOException {
        MemoryDirectory directory = new MemoryDirectory();
        try (ReplicaStore store = new DiskStore(directory, OWNER, SMALL)) {
            store.open();
            for (int index = 1; index < 1000; index += 10) {
                store.append(index, bytes(Collections.nCopies(10, "entry")));
                StoredState.commitSnapshot(store, index + 5, List.of("state"));
                // The manifest, the snapshot and the segment, and the previous segment as a spare file.
                assertEquals(index == 1 ? 3 : 4, directory.list().size(), directory.list()::toString);
            }
        }
        assertEquals(3, directory.list().size(), directory.list()::toString);
    }

    @Test
    void keepsALimitedNumberOfSpareSegments() throws IOException {
        MemoryDirectory directory = new MemoryDirectory();
        try (ReplicaStore store = new DiskStore(directory, OWNER, SMALL)) {
            store.open();
            for (int index = 1; index <= 400; index += 10) {
                store.append(index, bytes(Collections.nCopies(10, "entry")));
            }
            StoredState.commitSnapshot(store, 400, List.of("state"));
            assertEquals(2 + SpareSegments.MAX_FILES, directory.list().size(), directory.list()::toString);
            store.clear();
            assertEquals(List.of(Manifest.NAME), directory.list());
        }
    }

    @Test
    void neverReadsTheOldRecordsOfAReusedSegment() throws IOException {
        // The records have one size, so an old one begins wherever the new ones end. Some end in the second page.
        for (int count : new int[] {0, 1, 254, 255, 300, 999, 1000, 1001}) {
            MemoryDirectory directory = new MemoryDirectory();
            ReplicaStore store = new DiskStore(directory, OWNER, new DiskStore.Sizes(100_000, 0, 50));
            store.open();
            store.append(1, bytes(Collections.nCopies(1000, "old.")));
            StoredState.commitSnapshot(store, 1000, List.of("state"));
            long oldBytes = directory.length("log-1");
            List<String> entries = Collections.nCopies(count, "new.");
            store.append(1001, bytes(entries));
            store.sync();
            assertEquals(List.of("log-3", Manifest.NAME, "snapshot-2"), directory.list());
            assertTrue(directory.length("log-3") >= oldBytes, "The new segment is the old file");

            for (int seed = 0; seed < 5; seed++) {
                try (ReplicaStore next = new DiskStore(directory.afterPowerLoss(new Random(seed)), OWNER, SMALL)) {
                    assertEquals(entries, StoredState.open(next).entries());
                }
            }
        }
    }

    @Test
    void keepsOnlyTheCommittedSnapshotOfSeveralWriters(@TempDir Path directory) throws IOException {
        try (ReplicaStore store = DiskStore.in(directory, OWNER)) {
            store.open();
            ReplicaStore.SnapshotWriter abandoned = store.writeSnapshot();
            ReplicaStore.SnapshotWriter slow = store.writeSnapshot();
            slow.write("slow".getBytes(UTF_8));
            StoredState.commitSnapshot(store, 5, List.of("fast"));
            abandoned.close();
            assertThrows(IOException.class, () -> abandoned.write(new byte[1]));
            slow.commit(6);
            store.writeSnapshot().write(new byte[1]);
        }
        assertEquals(List.of("lock", "lock.jvm", "manifest", "snapshot-2"), new LocalDirectory(directory).list());
        assertEquals(new StoredState(null, 6, List.of("slow"), List.of()), reopen(directory, OWNER));
    }

    @Test
    void rejectsGapsAndChangesBeforeTheSnapshot() throws IOException {
        try (ReplicaStore store = new DiskStore(new MemoryDirectory(), OWNER, SMALL)) {
            store.open();
            StoredState.commitSnapshot(store, 5, List.of());
            assertThrows(IllegalArgumentException.class, () -> store.append(7, bytes(List.of("gap"))));
            assertThrows(IllegalArgumentException.class, () -> store.truncate(5));
            assertThrows(IllegalArgumentException.class, () -> StoredState.commitSnapshot(store, 5, List.of()));
        }
    }
}
