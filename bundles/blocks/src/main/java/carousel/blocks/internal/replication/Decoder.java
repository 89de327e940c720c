package carousel.blocks.internal.replication;

import carousel.api.cpg.GroupMember;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads the fields that {@link Encoder} wrote. Truncated input causes a {@link BufferUnderflowException}. */
final class Decoder {
    private final ByteBuffer buffer;

    Decoder(ByteBuffer bytes) {
        buffer = bytes.slice();
    }

    Decoder(byte[] bytes) {
        buffer = ByteBuffer.wrap(bytes);
    }

    int getByte() {
        return buffer.get();
    }

    boolean getBoolean() {
        return buffer.get() != 0;
    }

    int getInt() {
        return buffer.getInt();
    }

    long getLong() {
        return buffer.getLong();
    }

    byte[] getBytes() {
        byte[] bytes = new byte[getCount()];
        buffer.get(bytes);
        return bytes;
    }

    /** Returns the unread input without consuming it. */
    ByteBuffer rest() {
        return buffer.slice();
    }

    GroupMember getAddress() {
        return new GroupMember(getInt(), getInt());
    }

    <T> List<T> getList(Function<Decoder, T> reader) {
        List<T> items = new ArrayList<>();
        for (int count = getCount(); count > 0; count--) {
            items.add(reader.apply(this));
        }
        return items;
    }

    /** Reads a length, and rejects one that the remaining input cannot satisfy before anything is allocated. */
    private int getCount() {
        int count = buffer.getInt();
        if (count < 0 || count > buffer.remaining()) {
            throw new BufferUnderflowException();
        }
        return count;
    }
}
