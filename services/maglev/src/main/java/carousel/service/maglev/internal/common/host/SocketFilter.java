package carousel.service.maglev.internal.common.host;

import java.io.ByteArrayOutputStream;
import java.util.Collection;

/** Builds a classic BPF program that accepts a packet if it meets all requirements. */
public final class SocketFilter {
    private static final int INSTRUCTION_BYTES = 8;
    private static final int LOAD_WORD = 0x20;
    private static final int LOAD_BYTE = 0x30;
    private static final int JUMP = 0x05;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int RETURN = 0x06;

    /** Keeps a program within the kernel's limit on the memory of a socket's options. */
    private static final int MAX_VALUES = 128;

    private final ByteArrayOutputStream code = new ByteArrayOutputStream();

    /** Returns a filter that accepts no packet. */
    public static SocketFilter rejectingAll() {
        SocketFilter filter = new SocketFilter();
        filter.add(RETURN, 0, 0);
        return filter;
    }

    /**
     * Requires that the four bytes at an offset have one of these big-endian values. Ignores the requirement if there
     * are too many values, so the reader must still check each packet.
     */
    public SocketFilter require(int offset, Collection<Integer> values) {
        return require(LOAD_WORD, offset, values);
    }

    /** Requires that the byte at an offset has one of these values. */
    SocketFilter requireByte(int offset, Collection<Integer> values) {
        return require(LOAD_BYTE, offset, values);
    }

    private SocketFilter require(int load, int offset, Collection<Integer> values) {
        if (values.size() <= MAX_VALUES) {
            add(load, 0, offset);
            int left = values.size();
            for (int value : values) {
                left--;
                add(JUMP_IF_EQUAL, 1, value);
                add(JUMP, 0, 2 * left + 1); // past the other values and the rejection
            }
            add(RETURN, 0, 0);
        }
        return this;
    }

    /** Rejects a packet if the four bytes at an offset have this big-endian value. */
    SocketFilter exclude(int offset, int value) {
        add(LOAD_WORD, 0, offset);
        add(JUMP_IF_EQUAL, 1, value);
        add(RETURN, 0, 0);
        return this;
    }

    /** Ends the program by accepting the whole packet. */
    public SocketFilter accept() {
        add(RETURN, 0, Integer.MAX_VALUE);
        return this;
    }

    private void add(int operation, int skipIfFalse, int operand) {
        code.writeBytes(NativeSocket.structure(INSTRUCTION_BYTES)
                .putShort((short) operation)
                .put((byte) 0)
                .put((byte) skipIfFalse)
                .putInt(operand)
                .array());
    }

    byte[] code() {
        return code.toByteArray();
    }

    int length() {
        return code.size() / INSTRUCTION_BYTES;
    }
}
