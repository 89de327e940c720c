package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Encodes and decodes the fields of messages and files, big endian. Byte arrays and strings are length-prefixed. */
final class Wire {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    Wire put(int number) {
        written.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
        return this;
    }

    Wire putLong(long number) {
        return put((int) (number >> Integer.SIZE)).put((int) number);
    }

    Wire put(String text) {
        return put(StandardCharsets.UTF_8.encode(text));
    }

    Wire put(ByteBuffer bytes) {
        put(bytes.remaining());
        written.writeBytes(array(bytes));
        return this;
    }

    Wire put(GroupMember member) {
        return put(member.nodeId()).put(member.processId());
    }

    ByteBuffer buffer() {
        return ByteBuffer.wrap(written.toByteArray());
    }

    static ByteBuffer bytes(ByteBuffer source) {
        int length = source.getInt();
        if (length < 0 || length > source.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer bytes = source.slice(source.position(), length);
        source.position(source.position() + length);
        return bytes;
    }

    static String text(ByteBuffer source) {
        return StandardCharsets.UTF_8.decode(bytes(source)).toString();
    }

    static GroupMember member(ByteBuffer source) {
        return new GroupMember(source.getInt(), source.getInt());
    }

    static <T> List<T> list(ByteBuffer source, Function<ByteBuffer, T> element) {
        List<T> list = new ArrayList<>();
        while (source.hasRemaining()) {
            list.add(element.apply(source));
        }
        return list;
    }

    static byte[] array(ByteBuffer bytes) {
        byte[] array = new byte[bytes.remaining()];
        bytes.duplicate().get(array);
        return array;
    }
}
