package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.service.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChangeListTest {
    private final ByteBuf frames = Unpooled.buffer();
    private final ChangeList list = new ChangeList(frames);

    private static ByteBuffer change(int function, String group, int processId, int reason) {
        return RequestHeader.message(CpgWireFormat.SERVICE_ID, function, 168)
                .putInt(16, group.length())
                .put(24, group.getBytes(StandardCharsets.US_ASCII))
                .putInt(152, processId)
                .putInt(160, reason);
    }

    private List<Frame> decode() {
        List<Frame> decoded = new ArrayList<>();
        while (frames.isReadable()) {
            Frame frame = FrameCodec.decode(frames.readSlice(frames.readInt()));
            if (frame instanceof Frame.Changes changes) {
                ChangeList.forEach(changes, change -> {
                    ByteBuffer copy = ByteBuffer.allocate(change.message().remaining());
                    decoded.add(new Frame.Delivered(
                            change.senderNodeId(), copy.put(change.message()).flip()));
                });
            } else {
                decoded.add(frame);
            }
        }
        return decoded;
    }

    /** A satellite recognises its own joins and leaves by all their bytes. */
    @Test
    void restoresEachMessageExactlyAndInOrder() {
        Random random = new Random(1);
        List<String> groups = List.of("", "g", "g\0", "h", "n".repeat(128));
        List<Frame> sent = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            if (random.nextInt(10) == 0) {
                sent.add(new Frame.RingDone());
                FrameCodec.append(frames, new Frame.RingDone());
            }
            String group = groups.get(random.nextInt(groups.size()));
            ByteBuffer message = change(random.nextInt(2), group, random.nextInt(), random.nextInt(256));
            int sender = random.nextInt();
            assertTrue(ChangeList.canHold(message));
            list.add(sender, message);
            sent.add(new Frame.Delivered(sender, message));
        }
        assertEquals(sent, decode());
    }

    @Test
    void furtherChangeOfAGroupTakesTenBytes() {
        list.add(1001, change(CpgWireFormat.PROCJOIN, "fleet", 7, 1));
        int first = frames.readableBytes();
        list.add(1002, change(CpgWireFormat.PROCLEAVE, "fleet", 8, 3));
        assertEquals(first + 10, frames.readableBytes());
    }

    @Test
    void leavesOtherMessagesToOrdinaryFrames() {
        assertFalse(ChangeList.canHold(change(CpgWireFormat.JOINLIST, "g", 7, 1)));
        assertFalse(ChangeList.canHold(change(CpgWireFormat.PROCLEAVE, "g", 7, 259)));
        assertFalse(ChangeList.canHold(change(CpgWireFormat.PROCJOIN, "g", 7, 1).putInt(16, 129)));
        assertFalse(ChangeList.canHold(change(CpgWireFormat.PROCJOIN, "g", 7, 1).limit(167)));
        assertFalse(ChangeList.canHold(RequestHeader.message(1, CpgWireFormat.PROCJOIN, 168)));
    }

    @Test
    void rejectsMalformedLists() {
        List<byte[]> malformed = List.of(
                new byte[] {2, 'g'},
                new byte[] {1, 'g', 0, 1, 0, 0},
                new byte[] {1, 'g', 3, 1, 0, 0, 0, 1, 0, 0, 0, 7},
                ByteBuffer.allocate(130).put((byte) 129).array());
        for (byte[] content : malformed) {
            ByteBuf frame = Unpooled.buffer().writeByte(FrameCodec.CHANGES).writeBytes(content);
            assertThrows(IllegalArgumentException.class, () -> FrameCodec.decode(frame));
        }
    }
}
