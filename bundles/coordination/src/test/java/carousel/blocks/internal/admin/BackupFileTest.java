package carousel.blocks.internal.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Coordinator;
import carousel.blocks.Limits;
import carousel.blocks.admin.Administration.Backup;
import carousel.blocks.internal.objects.Expiries;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.objects.Tree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
    private static final int PREAMBLE_BYTES = 16;
    private static final long CREATED_MILLIS = 1_800_000_000_000L;
    private static final long REVISION = 7_000_000_000_000_000_000L;

    @TempDir
    Path directory;

    private Tree<Tree<byte[]>> tables = Tree.empty();
    private int files;

    private void put(String table, String key, byte[] value) {
        Tree<byte[]> entries = Objects.requireNonNullElse(tables.get(table), Tree.empty());
        tables = tables.with(table, entries.with(key, value));
    }

    private Path write(long revision) throws IOException {
        Path file = directory.resolve("backup" + ++files);
        SharedState state = new SharedState(tables, Tree.empty(), Expiries.NONE, Tree.empty(), 0, null);
        BackupWriter.write(file, Coordinator.DEFAULT_GROUP, CREATED_MILLIS, revision, state);
        return file;
    }

    private static byte[] recorded() throws IOException {
        try (InputStream in = BackupFileTest.class.getResourceAsStream("/backup-version-1/office.backup")) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }

    private void assertRejected(String finding, Path file) {
        String message = String.valueOf(
                assertThrows(IOException.class, () -> BackupReader.verify(file)).getMessage());
        assertTrue(message.contains(finding) && message.contains(file.toString()), message);
    }

    private void assertRejected(String finding, byte[] content) throws IOException {
        assertRejected(finding, Files.write(directory.resolve("copy"), content));
    }

    @Test
    void writesAndReadsTheRecordedFileOfVersionOne() throws IOException {
        put("c", "orders", Objects.requireNonNull(ObjectCommands.encodeCount(42)));
        put("mprices", "", new byte[0]);
        put("mprices", "bread", "2.50".getBytes(UTF_8));
        put("mprices", "crème", "1.20\n".getBytes(UTF_8));
        Path file = write(REVISION);
        assertArrayEquals(recorded(), Files.readAllBytes(file));
        BackupReader.Summary summary = BackupReader.verify(file);
        assertEquals(
                new Backup(Coordinator.DEFAULT_GROUP, Instant.ofEpochMilli(CREATED_MILLIS), 4, recorded().length),
                summary.backup());
        assertEquals(REVISION, summary.revision());
    }

    @Test
    void reportsEveryTruncationAndEveryDamagedByte() throws IOException {
        byte[] intact = recorded();
        for (int at = 0; at < intact.length; at++) {
            assertRejected(at == 0 ? "it is empty" : "truncated: it ends after " + at, Arrays.copyOf(intact, at));
            byte[] damaged = intact.clone();
            damaged[at] ^= (byte) (1 << (at % 8));
            assertRejected(at < Long.BYTES ? "not a Carousel backup" : "a checksum does not match", damaged);
        }
        assertRejected("further bytes follow its end", Arrays.copyOf(intact, intact.length + 1));
    }

    @Test
    void reportsANewerVersion() throws IOException {
        ByteBuffer newer = ByteBuffer.wrap(recorded()).putInt(Long.BYTES, 3);
        CRC32C checksum = new CRC32C();
        checksum.update(newer.array(), 0, PREAMBLE_BYTES - Integer.BYTES);
        newer.putInt(PREAMBLE_BYTES - Integer.BYTES, (int) checksum.getValue());
        assertRejected("has the format version 3, expected 1 or 2", newer.array());
    }

    @Test
    void reportsOtherFilesAndConvertedBackups() throws IOException {
        assertRejected("No such file", directory.resolve("missing"));
        assertRejected("Not a regular file", directory);
        String text = new String(recorded(), ISO_8859_1);
        for (byte[] converted : List.of(
                "totem {\n}\n".getBytes(UTF_8),
                text.getBytes(UTF_8),
                text.replace("\r\n", "\n").getBytes(ISO_8859_1),
                text.replace("\n", "\r\n").getBytes(ISO_8859_1))) {
            assertRejected("not a Carousel backup", converted);
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(recorded());
        }
        assertRejected("Decompress it first", compressed.toByteArray());
    }

    @Test
    void acceptsTheLargestEntriesAndReportsAMissingRecord() throws IOException {
        String table = "m" + "n".repeat(Limits.MAX_NAME_BYTES);
        put("ma", "", new byte[BackupFormat.BATCH_BYTES - 100]);
        for (String key : List.of("a", "b", "c")) {
            put(table, key.repeat(Limits.MAX_KEY_BYTES), new byte[Limits.MAX_VALUE_BYTES]);
        }
        Path file = write(REVISION);
        assertEquals(4, BackupReader.verify(file).backup().entries());

        byte[] bytes = Files.readAllBytes(file);
        int second = nextRecord(bytes, nextRecord(bytes, PREAMBLE_BYTES));
        int third = nextRecord(bytes, second);
        System.arraycopy(bytes, third, bytes, second, bytes.length - third);
        assertRejected("damaged at offset " + second, Arrays.copyOf(bytes, bytes.length - (third - second)));
    }

    private static int nextRecord(byte[] file, int offset) {
        return offset + 1 + 3 * Integer.BYTES + ByteBuffer.wrap(file).getInt(offset + 1);
    }

    @Test
    void rejectsContentsThatNoGroupCanHaveDespiteValidChecksums() throws IOException {
        assertRejected("out of range", write(Long.MAX_VALUE));
        for (String table : List.of("c", "unknown", "")) {
            tables = Tree.empty();
            put(table, "key", new byte[3]);
            assertRejected("neither a valid map entry nor a valid counter", write(REVISION));
        }
    }

    @Test
    void namesTheCauseWhenTheFileCannotBeWritten() throws IOException {
        Path existing = write(REVISION);
        for (Path file : List.of(existing, directory, directory.resolve("missing/backup"))) {
            IOException failure =
                    assertThrows(IOException.class, () -> BackupWriter.write(file, "", 0, 0, SharedState.EMPTY));
            String message = String.valueOf(failure.getMessage());
            assertTrue(message.contains(Files.exists(file) ? "The file exists" : "No such file or directory"), message);
            assertTrue(message.contains(file.toString()), message);
        }
        assertEquals(REVISION, BackupReader.verify(existing).revision());
    }
}
