package carousel.blocks.internal.replication;

import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;

/** Writes big-endian fields into a buffer that grows as needed. {@link Decoder} reads them. */
final class Encoder {
    private ByteBuffer buffer;

    Encoder(int expectedBytes) {
        buffer = ByteBuffer.allocate(expectedBytes);
    }

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(Math.max(2 * buffer.capacity(), buffer.position() + bytes))
                    .put(buffer.flip());
        }
        return buffer;
    }

    Encoder putByte(int value) {
        reserve(1).put((byte) value);
        return this;
    }

    Encoder putBoolean(boolean value) {
        return putByte(value ? 1 : 0);
    }

    Encoder putInt(int value) {
        reserve(Integer.BYTES).putInt(value);
        return this;
    }

    Encoder putLong(long value) {
        reserve(Long.BYTES).putLong(value);
        return this;
    }

    Encoder putBytes(byte[] value) {
        reserve(Integer.BYTES + value.length).putInt(value.length).put(value);
        return this;
    }

    Encoder putAddress(GroupMember address) {
        return putInt(address.nodeId()).putInt(address.processId());
    }

    <T> Encoder putList(Collection<T> items, BiConsumer<T, Encoder> writer) {
        putInt(items.size());
        for (T item : items) {
            writer.accept(item, this);
        }
        return this;
    }

    ByteBuffer toBuffer() {
        return buffer.slice(0, buffer.position());
    }

    byte[] toArray() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }
}
