package carousel.blocks.internal.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a command, a result or a chunk of a snapshot; the static methods read them. Numbers are big-endian. An array
 * or a UTF-8 string is preceded by its length as an i32, which is -1 for null.
 */
public final class Fields {
    private static final int NULL_LENGTH = -1;
    private static final int SPARE_BYTES = 64;

    private ByteBuffer buffer = ByteBuffer.allocate(SPARE_BYTES);

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            int capacity = Math.max(2 * buffer.capacity(), buffer.position() + bytes + SPARE_BYTES);
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
        return buffer;
    }

    public Fields putByte(int value) {
        reserve(1).put((byte) value);
        return this;
    }

    public Fields putInt(int value) {
        reserve(Integer.BYTES).putInt(value);
        return this;
    }

    public Fields putLong(long value) {
        reserve(Long.BYTES).putLong(value);
        return this;
    }

    public Fields putArray(byte @Nullable [] value) {
        if (value == null) {
            return putInt(NULL_LENGTH);
        }
        reserve(Integer.BYTES + value.length).putInt(value.length).put(value);
        return this;
    }

    public Fields putString(@Nullable String value) {
        return putArray(value == null ? null : value.getBytes(UTF_8));
    }

    /** Returns the number of bytes so far. */
    public int size() {
        return buffer.position();
    }

    /** Returns a view of the bytes so far. */
    public ByteBuffer toBuffer() {
        return buffer.duplicate().flip();
    }

    /** Returns a copy of the bytes so far. */
    public byte[] toArray() {
        return Arrays.copyOf(buffer.array(), size());
    }

    public static byte @Nullable [] getArray(ByteBuffer source) {
        int length = source.getInt();
        if (length < 0) {
            return null;
        }
        if (length > source.remaining()) { // A damaged length must not allocate 2 GB.
            throw new BufferUnderflowException();
        }
        byte[] value = new byte[length];
        source.get(value);
        return value;
    }

    /** Reads a string that must not be null. */
    public static String getString(ByteBuffer source) {
        return new String(Objects.requireNonNull(getArray(source), "The string is missing."), UTF_8);
    }

    /** Returns the length of a string in UTF-8, or -1 if it has an unpaired surrogate, which UTF-8 cannot encode. */
    public static long utf8Length(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); ) {
            int code = text.codePointAt(i);
            if (code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE) {
                return -1;
            }
            bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x1_0000 ? 3 : 4;
            i += Character.charCount(code);
        }
        return bytes;
    }
}
