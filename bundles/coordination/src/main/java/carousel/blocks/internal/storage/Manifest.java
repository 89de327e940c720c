package carousel.blocks.internal.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file that lists the other files of a store (replication-storage 2.1). Every change except an append takes effect
 * by replacing it atomically, so a crash leaves either the old or the new state.
 *
 * @param nextFileNumber higher than the number of every file that any manifest of this store has listed
 * @param segments the files of the log in order. Each ends where the next begins
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record Manifest(
        String owner,
        long nextFileNumber,
        byte @Nullable [] metadata,
        @Nullable Snapshot snapshot,
        List<Segment> segments) {
    static final String NAME = "manifest";
    static final String TEMPORARY_NAME = "manifest.new";

    private static final byte[] MAGIC = "CAROUSEL".getBytes(US_ASCII);
    private static final int VERSION = 1;
    private static final int MIN_BYTES = MAGIC.length + 2 * Integer.BYTES;
    private static final int ABSENT = -1;

    record Snapshot(long fileNumber, long index, long lengthBytes) {}

    record Segment(long fileNumber, long firstIndex) {}

    static Manifest empty(String owner, long nextFileNumber) {
        return new Manifest(owner, nextFileNumber, null, null, List.of());
    }

    long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.index();
    }

    Set<String> fileNames() {
        Set<String> names = new HashSet<>();
        if (snapshot != null) {
            names.add(DataFile.snapshot(owner, snapshot.fileNumber()).name());
        }
        for (Segment segment : segments) {
            names.add(DataFile.segment(owner, segment.fileNumber()).name());
        }
        return names;
    }

    /** Replaces the directory's manifest durably. The files that it lists must be durable already. */
    void write(Directory directory) throws IOException {
        try (Directory.WritableFile file = directory.write(TEMPORARY_NAME)) {
            file.write(0, ByteBuffer.wrap(encode()));
            file.sync();
        }
        directory.rename(TEMPORARY_NAME, NAME);
        directory.sync();
    }

    private byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(MAGIC);
        out.writeInt(VERSION);
        byte[] ownerBytes = owner.getBytes(UTF_8);
        out.writeInt(ownerBytes.length);
        out.write(ownerBytes);
        out.writeLong(nextFileNumber);
        if (metadata == null) {
            out.writeInt(ABSENT);
        } else {
            out.writeInt(metadata.length);
            out.write(metadata);
        }
        out.writeBoolean(snapshot != null);
        if (snapshot != null) {
            out.writeLong(snapshot.fileNumber());
            out.writeLong(snapshot.index());
            out.writeLong(snapshot.lengthBytes());
        }
        out.writeInt(segments.size());
        for (Segment segment : segments) {
            out.writeLong(segment.fileNumber());
            out.writeLong(segment.firstIndex());
        }
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        return bytes.toByteArray();
    }

    static Manifest read(Directory directory) throws IOException {
        byte[] bytes;
        try (InputStream file = directory.read(NAME)) {
            bytes = file.readAllBytes();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int checksumOffset = bytes.length - Integer.BYTES;
        // The checksum comes before the version, so that damage is not reported as a newer format.
        if (bytes.length < MIN_BYTES
                || in.getInt(checksumOffset) != checksum(bytes, checksumOffset)
                || !Arrays.equals(MAGIC, take(in, MAGIC.length))) {
            throw StoreException.damaged(directory, "the file " + NAME + " fails its checksum");
        }
        int version = in.getInt();
        if (version != VERSION) {
            throw StoreException.unsupportedVersion(directory, version, VERSION);
        }
        String owner = new String(take(in, in.getInt()), UTF_8);
        long nextFileNumber = in.getLong();
        int metadataBytes = in.getInt();
        byte[] metadata = metadataBytes == ABSENT ? null : take(in, metadataBytes);
        Snapshot snapshot = in.get() == 0 ? null : new Snapshot(in.getLong(), in.getLong(), in.getLong());
        List<Segment> segments = new ArrayList<>();
        for (int remaining = in.getInt(); remaining > 0; remaining--) {
            segments.add(new Segment(in.getLong(), in.getLong()));
        }
        return new Manifest(owner, nextFileNumber, metadata, snapshot, List.copyOf(segments));
    }

    private static byte[] take(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
