package carousel.sam.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.sam.protocol.Frame.Kind;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameReaderTest {
    /** Returns at most this many bytes per read. */
    private static final class Pieces implements ReadableByteChannel {
        private final ByteBuffer bytes;
        private final int pieceBytes;

        Pieces(ByteBuffer bytes, int pieceBytes) {
            this.bytes = bytes;
            this.pieceBytes = pieceBytes;
        }

        @Override
        public int read(ByteBuffer target) {
            int length = Math.min(Math.min(pieceBytes, bytes.remaining()), target.remaining());
            if (length == 0) {
                return bytes.hasRemaining() ? 0 : -1;
            }
            target.put(bytes.slice().limit(length));
            bytes.position(bytes.position() + length);
            return length;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {
            throw new AssertionError("it is not the reader's");
        }
    }

    private static List<Frame> read(ByteBuffer bytes, int pieceBytes) throws IOException {
        FrameReader reader = new FrameReader(new Pieces(bytes, pieceBytes));
        List<Frame> frames = new ArrayList<>();
        try {
            while (true) {
                reader.fill();
                for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                    frames.add(frame);
                }
            }
        } catch (EOFException e) {
            return frames;
        }
    }

    @Test
    void reassemblesFramesFromAnyChunks() throws IOException {
        List<Frame> sent = List.of(
                Frame.of(Kind.START),
                Frame.of(Kind.STORE, new byte[507]),
                Frame.of(Kind.STORE, new byte[508]),
                Frame.done(Kind.STORE),
                Frame.of(Kind.STORE, new byte[1 << 20]),
                Frame.of(Kind.BEAT),
                Frame.of(Kind.BEAT));
        ByteBuffer bytes = ByteBuffer.allocate(2 << 20);
        sent.forEach(frame -> bytes.put(frame.encode()));
        bytes.flip();
        for (int pieceBytes : new int[] {1, 5, 511, 512, 4096, Integer.MAX_VALUE}) {
            assertEquals(sent, read(bytes.duplicate(), pieceBytes), pieceBytes + " bytes at a time");
        }
    }

    @Test
    void acknowledgementNamesItsRequest() {
        assertEquals(Kind.START, Frame.done(Kind.START).acknowledgedKind());
        assertNull(Frame.of(Kind.DONE).acknowledgedKind());
        assertNull(Frame.of(Kind.DONE, new byte[] {99}).acknowledgedKind());
    }

    @Test
    void rejectsInvalidHeaderBeforeAllocating() {
        for (byte[] bytes : new byte[][] {
            {0, 0, 0, 0, 0}, {99, 0, 0, 0, 0}, {6, -1, -1, -1, -1}, {6, 0, 0x10, 0, 65}, {6, 0x7f, -1, -1, -1}
        }) {
            FrameReader reader = new FrameReader(Channels.newChannel(new ByteArrayInputStream(bytes)));
            assertThrows(IOException.class, () -> {
                reader.fill();
                reader.next();
            });
        }
    }
}
