package carousel.blocks.internal.storage;

import static carousel.blocks.internal.storage.StoredState.OWNER;
import static carousel.blocks.internal.storage.StoredState.SMALL;
import static carousel.blocks.internal.storage.StoredState.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Damages a sample of format version 1. The sample must never be regenerated: users have directories like it. */
class DiskStoreDamageTest {
    private static final String SEALED_SEGMENT = "log-1";
    private static final String LAST_SEGMENT = "log-3";
    private static final int MARKS_BYTES = 24;
    private static final StoredState SAMPLE =
            new StoredState("term 7", 1, List.of("first chunk", "", "last chunk"), List.of("two", "three", "", "five"));

    private static Map<String, byte[]> sample() throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (String name : List.of(Manifest.NAME, SEALED_SEGMENT, "snapshot-2", LAST_SEGMENT)) {
            try (InputStream in = DiskStoreDamageTest.class.getResourceAsStream("/store-version-1/" + name)) {
                files.put(name, Objects.requireNonNull(in, name).readAllBytes());
            }
        }
        return files;
    }

    /** Performs the operations that produced the sample, and leaves the store open as a killed process would. */
    static void writeSample(Directory directory, String owner) throws IOException {
        ReplicaStore store = new DiskStore(directory, owner, new DiskStore.Sizes(60, 0, 50));
        store.open();
        store.writeMetadata("term 7".getBytes(UTF_8));
        store.append(1, bytes(List.of("one", "two", "three")));
        StoredState.commitSnapshot(store, 1, SAMPLE.chunks());
        store.append(4, bytes(List.of("")));
        store.sync();
        store.append(5, bytes(List.of("five")));
        store.sync();
    }

    private static StoredState open(Directory directory) throws IOException {
        try (ReplicaStore store = new DiskStore(directory, OWNER, SMALL)) {
            return StoredState.open(store);
        }
    }

    private static byte[] file(Map<String, byte[]> files, String name) {
        return Objects.requireNonNull(files.get(name), name);
    }

    private static MemoryDirectory with(Map<String, byte[]> files, String name, byte[] contents) {
        Map<String, byte[]> changed = new TreeMap<>(files);
        changed.put(name, contents);
        return MemoryDirectory.of(changed);
    }

    private static void assertDamaged(MemoryDirectory directory, String name) {
        byte[] before = directory.files().get(name);
        String message = String.valueOf(
                assertThrows(IOException.class, () -> open(directory), name).getMessage());
        assertTrue(message.startsWith("The data directory /data is damaged"), message);
        assertTrue(message.contains(name) && message.contains("move the directory away"), message);
        assertArrayEquals(before, directory.files().get(name), "A damaged file is left as it is");
    }

    @Test
    void readsVersionOne() throws IOException {
        assertEquals(SAMPLE, open(MemoryDirectory.of(sample())));
    }

    @Test
    void writesVersionOne() throws IOException {
        MemoryDirectory directory = new MemoryDirectory();
        writeSample(directory, OWNER);
        assertEquals(sample().keySet(), directory.files().keySet());
        sample().forEach((name, bytes) ->
                assertArrayEquals(bytes, directory.files().get(name), name));
    }

    @Test
    void detectsEveryFlippedBit() throws IOException {
        Map<String, byte[]> files = sample();
        for (String name : files.keySet()) {
            for (int bit = 0; bit < file(files, name).length * Byte.SIZE; bit++) {
                byte[] damaged = file(files, name).clone();
                damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
                if (name.startsWith("log-") && bit / Byte.SIZE < MARKS_BYTES) {
                    assertEquals(SAMPLE, open(with(files, name, damaged)), "One valid mark is enough");
                } else {
                    assertDamaged(with(files, name, damaged), name);
                }
            }
        }
    }

    @Test
    void detectsSyncedDataThatIsTruncatedOrZeroedAtAnyOffset() throws IOException {
        Map<String, byte[]> files = sample();
        files.forEach((name, whole) -> {
            for (int length = 0; length < whole.length; length++) {
                byte[] truncated = Arrays.copyOf(whole, length);
                assertDamaged(with(files, name, truncated), name);
                assertDamaged(with(files, name, Arrays.copyOf(truncated, whole.length)), name);
            }
        });
    }

    @Test
    void repairsAnUnsyncedWriteThatIsTruncatedOrCorruptAtAnyOffset() throws IOException {
        MemoryDirectory directory = MemoryDirectory.of(sample());
        ReplicaStore store = new DiskStore(directory, OWNER, new DiskStore.Sizes(1000, 0, 50));
        store.open();
        List<String> unsynced = List.of("aaa", "bbb", "ccc");
        store.append(6, bytes(unsynced));
        byte[] whole = file(directory.files(), LAST_SEGMENT);
        int syncedBytes = file(sample(), LAST_SEGMENT).length;
        for (int offset = syncedBytes; offset < whole.length; offset++) {
            int intact = (offset - syncedBytes) / (RecordWriter.HEADER_BYTES + 3);
            StoredState expected = SAMPLE.appended(unsynced.subList(0, intact));
            assertEquals(expected, open(with(directory.files(), LAST_SEGMENT, Arrays.copyOf(whole, offset))));

            byte[] corrupt = whole.clone();
            corrupt[offset] ^= 1;
            MemoryDirectory repaired = with(directory.files(), LAST_SEGMENT, corrupt);
            try (ReplicaStore next = new DiskStore(repaired, OWNER, new DiskStore.Sizes(1000, 0, 50))) {
                assertEquals(expected, StoredState.open(next));
                next.append(expected.nextIndex(), bytes(List.of("new")));
            }
            assertEquals(expected.appended(List.of("new")), open(repaired), "Dropped entries do not return");
        }
    }

    @Test
    void detectsDamageToTheLastEntryAfterCloseAndPowerLoss() throws IOException {
        MemoryDirectory directory = new MemoryDirectory();
        try (ReplicaStore store = new DiskStore(directory, OWNER, SMALL)) {
            store.open();
            store.append(1, bytes(List.of("one")));
        }
        Random random = new Random(1);
        for (int loss = 0; loss < 20; loss++) {
            Map<String, byte[]> files = directory.afterPowerLoss(random).files();
            file(files, "log-1")[MARKS_BYTES + RecordWriter.HEADER_BYTES] ^= 1;
            assertDamaged(MemoryDirectory.of(files), "log-1");
        }
    }

    @Test
    void detectsEveryMissingFile() throws IOException {
        for (String name : sample().keySet()) {
            Map<String, byte[]> files = sample();
            files.remove(name);
            assertDamaged(MemoryDirectory.of(files), name);
        }
    }

    @Test
    void detectsEveryDataFileOfAnotherNode() throws IOException {
        MemoryDirectory other = new MemoryDirectory();
        writeSample(other, "node 3");
        for (String name : other.list()) {
            if (DataFile.isDataFile(name)) {
                assertDamaged(with(sample(), name, file(other.files(), name)), name);
            }
        }
    }

    @Test
    void rejectsANewerVersion() throws IOException {
        ByteBuffer manifest = ByteBuffer.wrap(file(sample(), Manifest.NAME)).putInt(8, 2);
        int checksumOffset = manifest.capacity() - Integer.BYTES;
        CRC32C crc = new CRC32C();
        crc.update(manifest.slice(0, checksumOffset));
        byte[] newer = new byte[manifest.capacity()];
        manifest.putInt(checksumOffset, (int) crc.getValue()).get(newer);
        assertEquals(
                "The data directory /data has format version 2, but this release reads only version 1. Run the newer"
                        + " release that wrote it.",
                assertThrows(IOException.class, () -> open(with(sample(), Manifest.NAME, newer)))
                        .getMessage());
    }
}
