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
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MessageListTest {
    private final ByteBuf frames = Unpooled.buffer();
    private final MessageList list = new MessageList(frames);

    private static ByteBuffer message(int dataBytes) {
        return RequestHeader.message(CpgWireFormat.SERVICE_ID, 3, 184 + dataBytes)
                .putInt(152, dataBytes);
    }

    private List<Frame> decode() {
        List<Frame> decoded = new ArrayList<>();
        while (frames.isReadable()) {
            Frame frame = FrameCodec.decode(frames.readSlice(frames.readInt()));
            if (frame instanceof Frame.Messages messages) {
                MessageList.forEach(messages, each -> {
                    assertEquals(ByteOrder.LITTLE_ENDIAN, each.message().order());
                    ByteBuffer copy = ByteBuffer.allocate(each.message().remaining());
                    decoded.add(new Frame.Delivered(
                            each.senderNodeId(), copy.put(each.message()).flip()));
                });
            } else {
                decoded.add(frame);
            }
        }
        return decoded;
    }

    /** A satellite recognises its own messages by all their bytes, including a daemon's or a client's padding. */
    @Test
    void restoresEachMessageExactlyAndInOrder() {
        Random random = new Random(1);
        List<Frame> sent = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            if (random.nextInt(20) == 0) {
                sent.add(new Frame.RingDone());
                FrameCodec.append(frames, new Frame.RingDone());
            }
            byte[] data = new byte[random.nextInt(50) == 0 ? MessageList.MAX_DATA_BYTES : random.nextInt(20)];
            random.nextBytes(data);
            ByteBuffer message = message(data.length).put(184, data);
            if (random.nextInt(4) == 0) {
                message.put(random.nextInt(184), (byte) 0x55);
            }
            ByteBuffer shifted = ByteBuffer.allocate(7 + message.remaining()).order(ByteOrder.LITTLE_ENDIAN);
            shifted.put(7, message, 0, message.remaining()).position(7);
            Frame.Delivered delivered = new Frame.Delivered(random.nextInt(10) == 0 ? -1 : 1, shifted);
            if (MessageList.canHold(shifted)) {
                list.add(delivered.senderNodeId(), shifted);
                sent.add(delivered);
            }
        }
        assertTrue(sent.size() > 4900);
        assertEquals(sent, decode());
    }

    @Test
    void furtherMessageOfAProcessTakesTwoBytesMoreThanItsData() {
        list.add(1, message(64));
        int first = frames.readableBytes();
        list.add(1, message(100));
        assertEquals(first + 102, frames.readableBytes());
    }

    @Test
    void leavesOtherMessagesToOrdinaryFrames() {
        assertTrue(MessageList.canHold(message(0)));
        assertFalse(MessageList.canHold(message(MessageList.MAX_DATA_BYTES + 1)));
        assertFalse(MessageList.canHold(message(0).limit(183)));
        assertFalse(MessageList.canHold(message(10).putInt(152, 9)));
        assertFalse(MessageList.canHold(message(10).putInt(8, 193)));
        assertFalse(MessageList.canHold(message(10).putInt(0, RequestHeader.id(CpgWireFormat.SERVICE_ID, 6))));
        assertFalse(MessageList.canHold(message(10).putInt(0, RequestHeader.id(1, 3))));
    }

    @Test
    void rejectsTruncatedLists() {
        list.add(1, message(3));
        for (int missing : new int[] {1, 3, 4, 6, 193}) {
            ByteBuf frame = frames.slice(4, frames.readableBytes() - 4 - missing);
            assertThrows(IllegalArgumentException.class, () -> FrameCodec.decode(frame), missing + " bytes");
        }
    }
}
