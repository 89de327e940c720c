package carousel.blocks.internal.admin;

import carousel.blocks.Limits;
import carousel.blocks.admin.Administration.Backup;
import carousel.blocks.internal.objects.EntryBatch;
import carousel.blocks.internal.objects.Expiries;
import carousel.blocks.internal.objects.ObjectNames;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.objects.Utf8;
import carousel.common.wire.Decoder;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads and verifies a backup file, one batch at a time (replication-backup 1). Every failure is an {@link IOException}
 * whose message names the file and the cause. All methods block. Not thread-safe.
 */
final class BackupReader implements Closeable {
    /** Leaves capacity for the revisions that follow a restore. No clock before the year 2164 yields a higher one. */
    private static final long MAX_REVISION = Long.MAX_VALUE - (1L << 48);

    /**
     * What a completely verified file contains.
     *
     * @param revision at least every fencing token that was issued before the backup
     * @param stateBytes the size of the entries, as {@code maxStateBytes} counts it
     * @param checksum covers the whole file
     */
    record Summary(Backup backup, long revision, long stateBytes, long checksum) {}

    private final Path file;
    private final InputStream in;
    private final CRC32C checksum = new CRC32C();
    private long offset;
    private long recordOffset;
    private int recordKind;

    private boolean hasExpiries;
    private String group = "";
    private long createdMillis;
    private long revision;
    private long entries;
    private long stateBytes;
    private String lastTable = "";
    private String lastKey = "";

    private BackupReader(Path file, InputStream in) {
        this.file = file;
        this.in = in;
    }

    /** Opens a file and reads its header. */
    static BackupReader open(Path file) throws IOException {
        InputStream in;
        try {
            // A pipe could block forever, and a restore has to read the file twice.
            if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
                throw new IOException("Not a regular file");
            }
            in = new BufferedInputStream(Files.newInputStream(file));
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        BackupReader reader = new BackupReader(file, in);
        try {
            reader.readPreamble();
            reader.readHeader();
        } catch (IOException e) {
            reader.close();
            throw e;
        }
        return reader;
    }

    /** Reads a whole file. */
    static Summary verify(Path file) throws IOException {
        try (BackupReader reader = open(file)) {
            while (reader.nextBatch() != null) {
                // Reading a batch verifies it.
            }
            return reader.summary();
        }
    }

    private void readPreamble() throws IOException {
        byte[] magic =
                ByteBuffer.allocate(Long.BYTES).putLong(BackupFormat.MAGIC).array();
        byte[] start = read(magic.length);
        if (!Arrays.equals(start, 0, start.length, magic, 0, start.length) || start.length == 0) {
            throw new IOException("The file " + file + " is not a Carousel backup: " + describe(start));
        }
        checksum.update(start);
        // The checksum comes first, so that a damaged version is not mistaken for a newer one.
        int version = new Decoder(readChecked(Integer.BYTES)).getInt();
        hasExpiries = version == BackupFormat.VERSION_WITH_EXPIRIES;
        if (version != BackupFormat.VERSION && !hasExpiries) {
            throw new IOException("The backup " + file + " has the format version " + Integer.toUnsignedString(version)
                    + ", expected " + BackupFormat.VERSION + " or " + BackupFormat.VERSION_WITH_EXPIRIES
                    + ". Restore it with the release that wrote it.");
        }
    }

    private static String describe(byte[] start) {
        if (start.length == 0) {
            return "it is empty.";
        }
        if (start.length >= 2 && start[0] == 0x1f && start[1] == (byte) 0x8b) {
            return "it is compressed with gzip. Decompress it first.";
        }
        return "it does not start with the signature of one. If it was a backup, it has been converted as text, "
                + "compressed or overwritten.";
    }

    private void readHeader() throws IOException {
        byte[] header = readRecord();
        if (recordKind != BackupFormat.HEADER) {
            throw damaged("the header is missing");
        }
        try {
            Decoder fields = new Decoder(header);
            group = fields.getString();
            createdMillis = fields.getLong();
            revision = fields.getLong();
        } catch (BufferUnderflowException e) {
            throw damaged("the header is incomplete");
        }
        if (revision < 0 || revision > MAX_REVISION) {
            throw damaged("the highest fencing token " + revision + " is out of range");
        }
    }

    /** Returns the next {@link EntryBatch}, or null at the correct end of the file. Do not call it after that. */
    byte @Nullable [] nextBatch() throws IOException {
        byte[] payload = readRecord();
        try {
            if (recordKind == BackupFormat.ENTRIES) {
                // The state machine trusts its commands, so nothing that the API would reject may reach the log.
                EntryBatch.read(new Decoder(payload), this::checkEntry);
                return payload;
            }
            if (recordKind != BackupFormat.TRAILER) {
                throw damaged("a record of kind " + recordKind + " is not allowed there");
            }
            long expected = new Decoder(payload).getLong();
            if (expected != entries) {
                throw damaged("the trailer counts " + expected + " entries, but the file has " + entries);
            }
        } catch (BufferUnderflowException e) {
            throw damaged("a record is incomplete");
        } catch (IllegalArgumentException e) {
            throw damaged(String.valueOf(e.getMessage()));
        }
        recordOffset = offset;
        if (read(1).length > 0) {
            throw damaged("further bytes follow its end");
        }
        return null;
    }

    private void checkEntry(String table, String key, byte[] value, long timeToLiveMillis) {
        int order = table.compareTo(lastTable);
        if (order < 0 || (order == 0 && key.compareTo(lastKey) <= 0)) {
            throw new IllegalArgumentException("the entries are not in ascending order");
        }
        boolean isValid = table.equals(ObjectNames.COUNTER_TABLE)
                ? value.length == Long.BYTES && Utf8.length(key) <= Limits.MAX_NAME_BYTES
                : table.startsWith(ObjectNames.MAP_PREFIX)
                        && Utf8.length(table) <= ObjectNames.MAP_PREFIX.length() + Limits.MAX_NAME_BYTES
                        && Utf8.length(key) <= Limits.MAX_KEY_BYTES
                        && value.length <= Limits.MAX_VALUE_BYTES;
        if (!isValid) {
            throw new IllegalArgumentException("an entry is neither a valid map entry nor a valid counter");
        }
        stateBytes += (order > 0 ? SharedState.tableBytes(table) : 0) + SharedState.entryBytes(key, value);
        if (timeToLiveMillis != 0) {
            if (!hasExpiries || timeToLiveMillis < 0 || timeToLiveMillis > Expiries.MAX_MILLIS) {
                throw new IllegalArgumentException("an entry has an invalid time to live");
            }
            stateBytes += SharedState.expiryBytes(table, key);
        }
        entries++;
        lastTable = table;
        lastKey = key;
    }

    /** Describes the file, after {@link #nextBatch} has returned null. */
    Summary summary() {
        Backup backup = new Backup(group, Instant.ofEpochMilli(createdMillis), entries, offset);
        return new Summary(backup, revision, stateBytes, checksum.getValue());
    }

    /** Returns the payload of the next record, and sets {@link #recordKind}. */
    private byte[] readRecord() throws IOException {
        recordOffset = offset;
        Decoder head = new Decoder(readChecked(1 + Integer.BYTES));
        recordKind = head.getByte();
        int length = head.getInt();
        if (length < 0 || length > BackupFormat.MAX_RECORD_BYTES) {
            throw damaged("a record has " + Integer.toUnsignedString(length) + " bytes, expected at most "
                    + BackupFormat.MAX_RECORD_BYTES);
        }
        return readChecked(length);
    }

    private byte[] readChecked(int length) throws IOException {
        byte[] block = read(length);
        byte[] expected = read(Integer.BYTES);
        if (expected.length < Integer.BYTES) {
            throw new IOException("The backup " + file + " is truncated: it ends after " + offset
                    + " bytes, before its trailer. Copy it again, or use another backup.");
        }
        checksum.update(block);
        if (new Decoder(expected).getInt() != (int) checksum.getValue()) {
            throw damaged("a checksum does not match");
        }
        return block;
    }

    /** Returns fewer bytes only at the end of the file. */
    private byte[] read(int length) throws IOException {
        try {
            byte[] bytes = in.readNBytes(length);
            offset += bytes.length;
            return bytes;
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static IOException unreadable(Path file, IOException cause) {
        return new IOException("Cannot read the backup " + file + ": " + BackupFormat.reason(cause) + ".", cause);
    }

    private IOException damaged(String finding) {
        return new IOException("The backup " + file + " is damaged at offset " + recordOffset + ": " + finding
                + ". Copy it again, or use another backup.");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
