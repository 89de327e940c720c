package carousel.common.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields that {@link Encoder} wrote. Not thread-safe.
 *
 * <p>Truncated input and an impossible length cause a {@link BufferUnderflowException}. A length is checked before
 * anything is allocated, so the input may be untrusted.
 */
public final class Decoder {
    private final ByteBuffer buffer;

    /** Reads the remaining bytes of a buffer, whose position does not change. */
    public Decoder(ByteBuffer bytes) {
        buffer = bytes.slice();
    }

    public Decoder(byte[] bytes) {
        buffer = ByteBuffer.wrap(bytes);
    }

    /** Reads a signed byte. */
    public int getByte() {
        return buffer.get();
    }

    public int getUnsignedByte() {
        return Byte.toUnsignedInt(buffer.get());
    }

    /** Reads one byte. Every value except 0 is true. */
    public boolean getBoolean() {
        return buffer.get() != 0;
    }

    public int getUnsignedShort() {
        return Short.toUnsignedInt(buffer.getShort());
    }

    public int getInt() {
        return buffer.getInt();
    }

    public long getLong() {
        return buffer.getLong();
    }

    /** Reads a copy of {@code length} bytes that have no length before them. */
    public byte[] getRaw(int length) {
        byte[] bytes = new byte[requireRemaining(length)];
        buffer.get(bytes);
        return bytes;
    }

    /** Reads a length and a copy of that many bytes. */
    public byte[] getBytes() {
        return getRaw(getInt());
    }

    /** Reads a length and a view of that many bytes. The view shares the memory of the input. */
    public ByteBuffer getBuffer() {
        int length = requireRemaining(getInt());
        ByteBuffer view = buffer.slice(buffer.position(), length);
        buffer.position(buffer.position() + length);
        return view;
    }

    /** Reads like {@link #getBytes}, but returns null for any negative length. */
    public byte @Nullable [] getNullableBytes() {
        int length = getInt();
        return length < 0 ? null : getRaw(length);
    }

    /** Reads a length and a string in UTF-8. Invalid bytes become U+FFFD. */
    public String getString() {
        return new String(getBytes(), UTF_8);
    }

    /**
     * Reads a string that {@link Encoder#putUtf} wrote.
     *
     * @throws IllegalArgumentException if the bytes are not modified UTF-8
     */
    public String getUtf() {
        int length = Short.toUnsignedInt(buffer.duplicate().getShort());
        try {
            return new DataInputStream(new ByteArrayInputStream(getRaw(Short.BYTES + length))).readUTF();
        } catch (IOException e) {
            throw new IllegalArgumentException("A string is not valid modified UTF-8.", e);
        }
    }

    /** Reads the number of items, and lets {@code reader} read each. Returns a mutable list. */
    public <T> List<T> getList(Function<Decoder, T> reader) {
        List<T> items = new ArrayList<>();
        for (int count = requireRemaining(getInt()); count > 0; count--) {
            items.add(reader.apply(this));
        }
        return items;
    }

    public boolean hasRemaining() {
        return buffer.hasRemaining();
    }

    /** Returns a view of the unread input without consuming it. */
    public ByteBuffer rest() {
        return buffer.slice();
    }

    private int requireRemaining(int count) {
        if (count < 0 || count > buffer.remaining()) {
            throw new BufferUnderflowException();
        }
        return count;
    }
}
