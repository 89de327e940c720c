package carousel.cluster.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Encodes messages and state files. Each has a format version, its fields in network byte order, and a CRC-32C. */
public final class ClusterCodec {
    /** The limit for a message or a state file, which holds up to two configurations. */
    public static final int MAX_BYTES = 4 * ConfigText.MAX_BYTES;

    private static final int FORMAT = 1;

    public interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    public interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    private ClusterCodec() {}

    public static Bytes encode(Writer value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            value.write(out);
            out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Bytes(bytes.toByteArray());
    }

    public static <T> T decode(Bytes encoded, Reader<T> reader) throws IOException {
        byte[] bytes = encoded.array();
        int end = bytes.length - Integer.BYTES;
        if (end < 1 || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
            throw new IOException("the checksum is wrong");
        }
        if (bytes[0] != FORMAT) {
            throw new IOException("the data has format " + bytes[0] + ", expected " + FORMAT + "; upgrade Carousel");
        }
        return reader.read(new DataInputStream(new ByteArrayInputStream(bytes, 1, end - 1)));
    }

    /**
     * Returns whether further fields follow. A release appends its new fields, which earlier ones neither write nor
     * read, so they can all read each other's state files.
     */
    public static boolean hasExtension(DataInputStream in) throws IOException {
        return in.available() > 0;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    public static void writeBytes(OutputStream out, Bytes bytes) throws IOException {
        // A single write keeps the length and the content in one TLS record.
        out.write(ByteBuffer.allocate(Integer.BYTES + bytes.length())
                .putInt(bytes.length())
                .put(bytes.array())
                .array());
    }

    public static Bytes readBytes(DataInputStream in, int maxBytes) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > maxBytes) {
            throw new IOException(
                    "a field has " + Integer.toUnsignedString(length) + " bytes, expected at most " + maxBytes);
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the data is truncated");
        }
        return new Bytes(bytes);
    }

    public static void writeList(DataOutputStream out, List<? extends Writer> values) throws IOException {
        out.writeShort(values.size());
        for (Writer value : values) {
            value.write(out);
        }
    }

    public static <T> List<T> readList(DataInputStream in, Reader<T> reader) throws IOException {
        List<T> values = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            values.add(reader.read(in));
        }
        return List.copyOf(values);
    }

    public static void writeOptional(DataOutputStream out, @Nullable Writer value) throws IOException {
        out.writeBoolean(value != null);
        if (value != null) {
            value.write(out);
        }
    }

    public static <T> @Nullable T readOptional(DataInputStream in, Reader<T> reader) throws IOException {
        return in.readBoolean() ? reader.read(in) : null;
    }

    public static String readText(DataInputStream in) throws IOException {
        return new String(readBytes(in, MAX_BYTES).array(), UTF_8);
    }

    public static <E extends Enum<E>> E readEnum(DataInputStream in, Class<E> type) throws IOException {
        try {
            return Enum.valueOf(type, in.readUTF());
        } catch (IllegalArgumentException e) {
            throw new IOException("the data has an unknown " + type.getSimpleName(), e);
        }
    }
}
