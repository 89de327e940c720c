package carousel.text;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;

/**
 * A frame of the protocol between the shell client and the node: one byte for the type, a 4-byte big-endian length, and
 * the payload.
 *
 * @param type one of the constants of this class
 * @param payload the content, which depends on the type; text is UTF-8
 */
public record ShellFrame(char type, ByteBuffer payload) {
    /** To the node: a command line to execute. */
    public static final char EXECUTE = 'X';

    /** To the node: a completion request, with the cursor position in characters (4 bytes) followed by the line. */
    public static final char COMPLETE = 'C';

    /** To the node: interrupt the running command. */
    public static final char INTERRUPT = 'I';

    /** From the node, once after connecting: its version and its name, on one line each. */
    public static final char HELLO = 'H';

    /** From the node: a command's standard output. */
    public static final char OUTPUT = 'O';

    /** From the node: a command's error output. */
    public static final char ERROR = 'E';

    /** From the node: the exit status of a command (4 bytes). */
    public static final char STATUS = 'S';

    /** From the node: completion candidates, one per line. */
    public static final char CANDIDATES = 'L';

    /** From the node: a question for the user. Like {@link #EDIT}, it goes only to a client that has offered it. */
    public static final char CONFIRM = 'Q';

    /** From the node: the content of a file for the user to edit. */
    public static final char EDIT = 'D';

    /** To the node: the user has agreed, or has edited the file. The payload is then the file's new content. */
    public static final char ACCEPT = 'Y';

    /** To the node: the user has not agreed, or the editor has failed. */
    public static final char DECLINE = 'N';

    public static final int MAX_PAYLOAD_BYTES = 1 << 20;

    private static final int HEADER_BYTES = 5;

    public static ShellFrame ofText(char type, String text) {
        return new ShellFrame(type, StandardCharsets.UTF_8.encode(text));
    }

    public static ShellFrame completion(String line, int cursor) {
        byte[] text = line.getBytes(StandardCharsets.UTF_8);
        ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + text.length);
        payload.putInt(cursor).put(text).flip();
        return new ShellFrame(COMPLETE, payload);
    }

    /** Returns the remaining payload as text. */
    public String text() {
        return StandardCharsets.UTF_8.decode(payload.duplicate()).toString();
    }

    /** Returns the payload as a number. Throws if it does not have exactly 4 bytes. */
    public int number() throws IOException {
        if (payload.remaining() != Integer.BYTES) {
            throw new IOException("a frame of type " + type + " has " + payload.remaining() + " bytes, expected 4");
        }
        return payload.getInt(payload.position());
    }

    /** Returns the header and a copy of the payload in a new buffer. */
    public ByteBuffer encode() {
        return ByteBuffer.allocate(HEADER_BYTES + payload.remaining())
                .put((byte) type)
                .putInt(payload.remaining())
                .put(payload.duplicate())
                .flip();
    }

    /** Writes the frame to a blocking channel. Throws if the payload is too long. */
    public void write(WritableByteChannel channel) throws IOException {
        checkLength(payload.remaining());
        ByteBuffer bytes = encode();
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /**
     * Reads the next frame from a blocking channel.
     *
     * @throws EOFException if the peer has closed the connection
     * @throws IOException if the frame is too long or the channel fails
     */
    public static ShellFrame read(ReadableByteChannel channel) throws IOException {
        ByteBuffer header = fill(channel, HEADER_BYTES);
        char type = (char) (header.get() & 0xff);
        int length = header.getInt();
        checkLength(length);
        return new ShellFrame(type, fill(channel, length));
    }

    private static void checkLength(int length) throws IOException {
        if (length < 0 || length > MAX_PAYLOAD_BYTES) {
            throw new IOException(
                    "a frame of " + Integer.toUnsignedString(length) + " bytes exceeds the shell's limit of 1 MiB");
        }
    }

    private static ByteBuffer fill(ReadableByteChannel channel, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes) < 0) {
                throw new EOFException("the peer closed the connection");
            }
        }
        return bytes.flip();
    }
}
