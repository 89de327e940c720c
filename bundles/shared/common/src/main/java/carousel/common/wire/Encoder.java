package carousel.common.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes big-endian fields into a buffer that grows as needed. {@link Decoder} reads them. Not thread-safe.
 *
 * <p>An array, a string or a list is preceded by its length as an i32. Released messages and files depend on these
 * layouts, so they must not change.
 */
public final class Encoder {
    private static final int NULL_LENGTH = -1;

    /** Leaves capacity for the small fields that usually follow a large array, which would otherwise double it. */
    private static final int SPARE_BYTES = 64;

    private ByteBuffer buffer;

    public Encoder() {
        this(SPARE_BYTES);
    }

    /** Creates an encoder that does not have to grow before it has written {@code expectedBytes}. */
    public Encoder(int expectedBytes) {
        buffer = ByteBuffer.allocate(expectedBytes);
    }

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            int capacity = Math.max(2 * buffer.capacity(), buffer.position() + bytes + SPARE_BYTES);
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
        return buffer;
    }

    /** Writes the low 8 bits. */
    public Encoder putByte(int value) {
        reserve(1).put((byte) value);
        return this;
    }

    /** Writes one byte, 1 or 0. */
    public Encoder putBoolean(boolean value) {
        return putByte(value ? 1 : 0);
    }

    /** Writes the low 16 bits. */
    public Encoder putShort(int value) {
        reserve(Short.BYTES).putShort((short) value);
        return this;
    }

    public Encoder putInt(int value) {
        reserve(Integer.BYTES).putInt(value);
        return this;
    }

    public Encoder putLong(long value) {
        reserve(Long.BYTES).putLong(value);
        return this;
    }

    /** Writes the bytes without a length. */
    public Encoder putRaw(byte[] value) {
        reserve(value.length).put(value);
        return this;
    }

    /** Writes the length and the bytes. */
    public Encoder putBytes(byte[] value) {
        reserve(Integer.BYTES + value.length).putInt(value.length).put(value);
        return this;
    }

    /** Writes the length and the remaining bytes of a buffer, whose position does not change. */
    public Encoder putBytes(ByteBuffer value) {
        reserve(Integer.BYTES + value.remaining()).putInt(value.remaining()).put(value.duplicate());
        return this;
    }

    /** Writes the length and the bytes, or the length -1 for null. */
    public Encoder putNullableBytes(byte @Nullable [] value) {
        return value == null ? putInt(NULL_LENGTH) : putBytes(value);
    }

    /** Writes the length in bytes and the string in UTF-8. */
    public Encoder putString(String value) {
        return putBytes(value.getBytes(UTF_8));
    }

    /**
     * Writes a string as {@link DataOutputStream#writeUTF} does: a u16 length and modified UTF-8.
     *
     * @throws IllegalArgumentException if the string needs more than 65,535 bytes
     */
    public Encoder putUtf(String value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            new DataOutputStream(bytes).writeUTF(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "A string of " + value.length() + " characters does not fit into 65535 bytes.", e);
        }
        return putRaw(bytes.toByteArray());
    }

    /** Writes the number of items, and lets {@code writer} write each. An item must take at least one byte. */
    public <T> Encoder putList(Collection<T> items, BiConsumer<T, Encoder> writer) {
        putInt(items.size());
        for (T item : items) {
            writer.accept(item, this);
        }
        return this;
    }

    /** Starts again, and reuses the memory. A buffer from {@link #toBuffer} becomes invalid. */
    public Encoder clear() {
        buffer.clear();
        return this;
    }

    /** Returns the number of bytes so far. */
    public int size() {
        return buffer.position();
    }

    /** Returns a view of the bytes so far. Its backing array may be longer. */
    public ByteBuffer toBuffer() {
        return buffer.slice(0, size());
    }

    /** Returns a copy of the bytes so far. */
    public byte[] toArray() {
        return Arrays.copyOf(buffer.array(), size());
    }
}
