package carousel.blocks.internal.admin;

import carousel.blocks.admin.Administration.Backup;
import carousel.blocks.internal.objects.EntryBatch;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.objects.Tree;
import carousel.common.file.AtomicFiles;
import carousel.common.wire.Encoder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.zip.CRC32C;

/** Writes a backup file (replication-backup 1). The state is immutable, so one batch is all the memory it needs. */
final class BackupWriter {
    private final CRC32C checksum = new CRC32C();
    private long entries;
    private long fileBytes;

    private BackupWriter() {}

    /**
     * Writes the entries that are not ephemeral to a new file, and blocks until it is durable.
     *
     * @param revision at least every fencing token that was issued up to this state
     */
    static Backup write(Path file, String group, long createdMillis, long revision, SharedState state)
            throws IOException {
        BackupWriter writer = new BackupWriter();
        byte[] header = new Encoder()
                .putString(group)
                .putLong(createdMillis)
                .putLong(revision)
                .toArray();
        try {
            AtomicFiles.createPrivate(file, out -> writer.writeAll(out, header, state));
        } catch (FileAlreadyExistsException e) {
            throw new FileAlreadyExistsException(
                    file.toString(), null, "The file exists, and a backup never replaces one. Choose another name.");
        } catch (IOException e) {
            throw new IOException("Cannot write the backup " + file + ": " + BackupFormat.reason(e) + ".", e);
        }
        return new Backup(group, Instant.ofEpochMilli(createdMillis), writer.entries, writer.fileBytes);
    }

    private void writeAll(OutputStream out, byte[] header, SharedState state) throws IOException {
        writeChecked(
                out,
                new Encoder()
                        .putLong(BackupFormat.MAGIC)
                        .putInt(state.expiries().isEmpty() ? BackupFormat.VERSION : BackupFormat.VERSION_WITH_EXPIRIES)
                        .toArray());
        writeRecord(out, BackupFormat.HEADER, header);
        EntryBatch batch = new EntryBatch();
        for (Map.Entry<String, Tree<byte[]>> table : state.tables().entries()) {
            for (Map.Entry<String, byte[]> entry : table.getValue().entries()) {
                // An ephemeral entry would have no owner after a restore, so nothing would ever remove it.
                if (!state.isEphemeral(table.getKey(), entry.getKey())) {
                    long remainingMillis = state.expiries().remainingMillis(table.getKey(), entry.getKey());
                    batch.add(table.getKey(), entry.getKey(), entry.getValue(), remainingMillis);
                    entries++;
                }
                if (batch.sizeBytes() >= BackupFormat.BATCH_BYTES) {
                    writeRecord(out, BackupFormat.ENTRIES, batch.toArray());
                    batch = new EntryBatch();
                }
            }
        }
        if (batch.sizeBytes() > 0) {
            writeRecord(out, BackupFormat.ENTRIES, batch.toArray());
        }
        writeRecord(out, BackupFormat.TRAILER, new Encoder().putLong(entries).toArray());
    }

    /** The length has its own checksum, so that a reader can tell a damaged length from a truncated file. */
    private void writeRecord(OutputStream out, byte kind, byte[] payload) throws IOException {
        writeChecked(out, new Encoder().putByte(kind).putInt(payload.length).toArray());
        writeChecked(out, payload);
    }

    /** The checksum runs through the whole file, so it also detects records that are missing, repeated or swapped. */
    private void writeChecked(OutputStream out, byte[] block) throws IOException {
        checksum.update(block);
        out.write(block);
        out.write(ByteBuffer.allocate(Integer.BYTES)
                .putInt((int) checksum.getValue())
                .array());
        fileBytes += block.length + Integer.BYTES;
    }
}
