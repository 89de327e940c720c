package carousel.transport.sctp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class MessageReassemblerTest {
    private final ByteBuffer buffer = ByteBuffer.allocate(200_000);
    private final MessageReassembler reassembler = new MessageReassembler();

    @Test
    void reassemblesMessageAfterInterleavedOne() throws IOException {
        assertFalse(reassembler.complete(buffer.put(new byte[] {1, 2}), 0, false));
        assertEquals(0, buffer.position());
        assertTrue(new MessageReassembler().complete(buffer.put((byte) 9), 0, true));
        assertTrue(reassembler.complete(buffer.put((byte) 3), 1, true));
        assertEquals(ByteBuffer.wrap(new byte[] {9, 1, 2, 3}), buffer.flip());
    }

    /** The rejected bytes must not become the start of the next message. */
    @Test
    void discardsOversizedMessage() throws IOException {
        buffer.put((byte) 9);
        assertFalse(reassembler.complete(buffer.put(new byte[60_000]), 1, false));
        buffer.put(new byte[10_000]);
        assertThrows(IOException.class, () -> reassembler.complete(buffer, 1, true));
        assertEquals(1, buffer.position());
    }
}
