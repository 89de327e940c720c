package carousel.benchmarks.coordination;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Encodes and decodes the two field types of Protocol Buffers that etcd's messages use: numbers and bytes. */
final class Protobuf {
    private static final int NUMBER = 0;
    private static final int BYTES = 2;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream(128);

    Protobuf add(int field, long value) {
        writeNumber(field << 3 | NUMBER);
        writeNumber(value);
        return this;
    }

    Protobuf add(int field, byte[] value) {
        writeNumber(field << 3 | BYTES);
        writeNumber(value.length);
        output.writeBytes(value);
        return this;
    }

    byte[] encode() {
        return output.toByteArray();
    }

    /** Returns a numeric field, or 0 if it is absent. */
    static long number(ByteBuffer message, int field) {
        return readNumber(find(message, field));
    }

    /** Returns a string or a nested message, which is empty if the field is absent. */
    static byte[] bytes(ByteBuffer message, int field) {
        ByteBuffer input = find(message, field);
        byte[] value = new byte[(int) readNumber(input)];
        input.get(value);
        return value;
    }

    private static ByteBuffer find(ByteBuffer message, int field) {
        ByteBuffer input = message.duplicate();
        while (input.hasRemaining()) {
            long tag = readNumber(input);
            if (tag >> 3 == field) {
                return input;
            }
            long value = readNumber(input);
            if ((tag & 7) == BYTES) {
                input.position(input.position() + (int) value);
            }
        }
        return ByteBuffer.allocate(1);
    }

    private void writeNumber(long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            output.write((int) rest | 0x80);
        }
        output.write((int) rest);
    }

    private static long readNumber(ByteBuffer input) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = input.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
