package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.totem.RingId;
import carousel.totem.internal.message.DatagramFrame;
import carousel.totem.internal.message.FramePool;
import carousel.totem.internal.message.FrameSize;
import carousel.totem.internal.message.MessagePacker;
import carousel.totem.internal.message.MessageUnpacker;
import carousel.totem.internal.wire.GroupHeader;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.PackedMessages;
import carousel.totem.internal.wire.ValidationResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PackingTest {
    private static final int KNET_MTU = 65_536;
    private static final int UDP_MTU = 1500;
    private static final int GROUP_BYTES = 5;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final FramePool pool = new FramePool();
    private final RecordingMember member = new RecordingMember();
    private final MessageUnpacker unpacker = new MessageUnpacker(member.context());

    private static ByteBuffer message(int bytes, int number) {
        ByteBuffer message = ByteBuffer.allocate(bytes);
        for (int i = 0; i < bytes; i++) {
            message.put(i, (byte) (i * 17 + number));
        }
        return message;
    }

    private void add(MessagePacker packer, int bytes, int number) {
        assertTrue(packer.hasCapacityFor(bytes + GROUP_BYTES));
        ByteBuffer message = message(bytes, number);
        int cut = bytes / 3;
        packer.add(GroupHeader.of(MessageGroup.EXECUTIVE), message.slice(0, cut), message.slice(cut, bytes - cut));
        assertEquals(0, message.position());
    }

    private static List<DatagramFrame> drain(MessagePacker packer) {
        packer.flush();
        List<DatagramFrame> frames = new ArrayList<>();
        for (DatagramFrame frame = packer.poll(); frame != null; frame = packer.poll()) {
            Mcast.put(frame.bytes, frame.start, (byte) 2, 1, frames.size() + 1, 0, RingId.NONE);
            frames.add(frame);
        }
        return frames;
    }

    private static String shape(DatagramFrame frame) {
        return PackedMessages.describe(frame.bytes, frame.start + Mcast.LENGTH) + " = " + frame.length;
    }

    @ParameterizedTest
    @CsvSource({
        "65536, 65431, packet fragmented 0 continuation 0 parts 65436 = 65491",
        "65536, 65430, packet fragmented 0 continuation 0 parts 65435 = 65490",
        "1500, 1395, packet fragmented 0 continuation 0 parts 1400 = 1455",
    })
    void scenario47_exactFitIsOnePart(int mtu, int bytes, String shape) {
        MessagePacker packer = new MessagePacker(pool, mtu);
        add(packer, bytes, 1);
        List<DatagramFrame> frames = drain(packer);
        assertEquals(1, frames.size());
        assertEquals(shape, shape(frames.get(0)));
    }

    @Test
    void scenario47_fragmentsMessageOneByteTooLong() {
        MessagePacker packer = new MessagePacker(pool, KNET_MTU);
        add(packer, 65_432, 1);
        add(packer, 10, 2);
        List<DatagramFrame> frames = drain(packer);
        assertEquals("packet fragmented 1 continuation 0 parts 65436 = 65491", shape(frames.get(0)));
        assertEquals("packet fragmented 0 continuation 1 parts 1 15 = 73", shape(frames.get(1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16, 65_434, 65_435, 65_436, 65_437, 100_000, 1_047_552, 1_114_000})
    void scenario47_roundTripsEveryLength(int bytes) {
        for (int mtu : new int[] {KNET_MTU, UDP_MTU}) {
            MessagePacker packer = new MessagePacker(pool, mtu);
            add(packer, 3, 1);
            add(packer, bytes, 2);
            add(packer, 7, 3);
            drain(packer).forEach(unpacker::unpack);
            assertEquals(List.of(message(3, 1), message(bytes, 2), message(7, 3)), member.takeDelivered());
        }
    }

    /** Also covers scenario 51: a part may end anywhere, even inside a message header. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void scenario51_roundTripsRandomLengths(long seed) {
        Random random = new Random(seed);
        MessagePacker packer = new MessagePacker(pool, seed % 2 == 0 ? UDP_MTU : 256);
        List<ByteBuffer> sent = new ArrayList<>();
        List<ByteBuffer> received = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            int bytes = random.nextInt(10) == 0 ? random.nextInt(4000) : random.nextInt(60);
            add(packer, bytes, i);
            sent.add(message(bytes, i));
            if (random.nextInt(20) == 0) {
                drain(packer).forEach(frame -> {
                    assertTrue(frame.length <= (seed % 2 == 0 ? UDP_MTU : 256) - Mcast.LENGTH, shape(frame));
                    unpacker.unpack(frame);
                    pool.release(frame);
                });
                received.addAll(member.takeDelivered());
            }
        }
        drain(packer).forEach(unpacker::unpack);
        received.addAll(member.takeDelivered());
        assertEquals(sent.size(), received.size());
        assertEquals(sent, received);
    }

    @Test
    void scenario48_fragmentNumbersSkipZero() {
        MessagePacker packer = new MessagePacker(pool, UDP_MTU);
        add(packer, 300 * 1400 - GROUP_BYTES, 1);
        List<DatagramFrame> frames = drain(packer);
        assertEquals(300, frames.size());
        for (int i = 0; i < 299; i++) {
            DatagramFrame frame = frames.get(i);
            assertEquals(i % 255 + 1, PackedMessages.fragmented(frame.bytes, frame.start + Mcast.LENGTH));
        }
        assertEquals("packet fragmented 0 continuation 44 parts 1400 = 1455", shape(frames.get(299)));
        frames.forEach(unpacker::unpack);
        assertEquals(List.of(message(300 * 1400 - GROUP_BYTES, 1)), member.takeDelivered());
    }

    @Test
    void scenario49_tinyMessagesShareAPacket() {
        MessagePacker packer = new MessagePacker(pool, KNET_MTU);
        for (int i = 0; i < 200; i++) {
            add(packer, 1, i);
        }
        List<DatagramFrame> frames = drain(packer);
        assertEquals(1, frames.size());
        assertEquals(Mcast.LENGTH + PackedMessages.headerLength(200) + 200 * 6, frames.get(0).length);
        assertEquals(FrameSize.MEDIUM, frames.get(0).size);
    }

    @Test
    void limitsQueueLikeCorosync() {
        MessagePacker packer = new MessagePacker(pool, KNET_MTU);
        int taken = 0;
        while (packer.hasCapacityFor(60_000)) {
            add(packer, 60_000 - GROUP_BYTES, taken++);
        }
        assertTrue(packer.size() <= 62 && packer.size() >= 60, packer.size() + " slots");
        assertFalse(packer.hasCapacityFor(1_000_000));
        packer.poll();
        packer.poll();
        assertTrue(packer.hasCapacityFor(60_000));
        assertTrue(new MessagePacker(pool, KNET_MTU).hasCapacityFor(3_990_000));
        assertFalse(new MessagePacker(pool, KNET_MTU).hasCapacityFor(4_000_000));
    }

    @Test
    void scenario52_discardsUntilNextMessageAfterMissingPacket() {
        MessagePacker packer = new MessagePacker(pool, UDP_MTU);
        add(packer, 5000, 1);
        List<DatagramFrame> frames = drain(packer);
        assertEquals(4, frames.size());
        unpacker.unpack(frames.get(0));
        unpacker.unpack(frames.get(2)); // the second is missing
        unpacker.unpack(frames.get(3)); // ends the discarded message
        assertEquals(List.of(), member.takeDelivered());
        add(packer, 10, 2);
        drain(packer).forEach(unpacker::unpack);
        assertEquals(List.of(message(10, 2)), member.takeDelivered());
    }

    @Test
    void scenario52_recoversWhenMismatchedFragmentEndsMessage() {
        MessagePacker packer = new MessagePacker(pool, UDP_MTU);
        add(packer, 2000, 1);
        unpacker.unpack(drain(packer).get(1));
        add(packer, 10, 2);
        drain(packer).forEach(unpacker::unpack);
        assertEquals(List.of(message(10, 2)), member.takeDelivered());
    }

    /** A member that joined between two fragments drops the frame that ends the unknown message. */
    @Test
    void nodeJoiningMidMessageReceivesNextMessage() {
        MessagePacker packer = new MessagePacker(pool, UDP_MTU);
        add(packer, 3000, 1);
        add(packer, 10, 2);
        DatagramFrame sent = Objects.requireNonNull(packer.poll());
        Mcast.put(sent.bytes, sent.start, (byte) 2, 1, 0, 0, RingId.NONE);
        add(packer, 2000, 3);
        packer.isolatePartlySentMessage();
        packer.isolatePartlySentMessage(); // a second call has no effect
        add(packer, 20, 4);
        List<DatagramFrame> frames = drain(packer);
        frames.forEach(unpacker::unpack);
        List<ByteBuffer> later = List.of(message(10, 2), message(2000, 3), message(20, 4));
        assertEquals(later, member.takeDelivered());

        MessageUnpacker sinceBefore = new MessageUnpacker(member.context());
        sinceBefore.unpack(sent);
        frames.forEach(sinceBefore::unpack);
        List<ByteBuffer> all = new ArrayList<>(List.of(message(3000, 1)));
        all.addAll(later);
        assertEquals(all, member.takeDelivered());
    }

    /** Receivers reassemble fragments by the frame's sender. */
    @Test
    void startsNewFrameForEachSender() {
        MessagePacker packer = new MessagePacker(pool, UDP_MTU);
        add(packer, 10, 1);
        packer.setSender(1001);
        add(packer, 2000, 2);
        packer.setSender(1001);
        add(packer, 10, 3);
        packer.setSender(1002);
        add(packer, 10, 4);
        packer.setSender(0);
        add(packer, 10, 5);
        List<DatagramFrame> frames = drain(packer);
        assertEquals(
                List.of(0, 1001, 1001, 1002, 0),
                frames.stream().map(frame -> frame.foreignSender).toList());
        assertEquals("packet fragmented 0 continuation 0 parts 15 = 70", shape(frames.get(3)));
        frames.forEach(unpacker::unpack);
        assertEquals(
                List.of(message(10, 1), message(2000, 2), message(10, 3), message(10, 4), message(10, 5)),
                member.takeDelivered());
    }

    @Test
    void discardedSenderDoesNotDisturbTheMessagesThatAnotherMemberSendsForIt() {
        MessagePacker previous = new MessagePacker(pool, UDP_MTU);
        previous.setSender(1001);
        add(previous, 4000, 1);
        unpacker.unpack(sent(1, 1001, Objects.requireNonNull(previous.poll())));
        previous.setSender(0);
        add(previous, 10, 2);
        previous.setSender(1002);
        add(previous, 2000, 3);
        previous.setSender(1001);
        add(previous, 10, 4);

        previous.retainForeignSenders(Set.of(1002));

        MessagePacker next = new MessagePacker(pool, UDP_MTU);
        add(next, 10, 5);
        drain(next).forEach(frame -> unpacker.unpack(sent(2, 1001, frame)));
        drain(previous).forEach(frame -> unpacker.unpack(sent(1, frame.foreignSender, frame)));
        assertEquals(List.of(message(10, 5), message(10, 2), message(2000, 3)), member.takeDelivered());
    }

    @Test
    void twoMembersThatSendForOneNodeLoseNoMessage() {
        MessagePacker previous = new MessagePacker(pool, UDP_MTU);
        MessagePacker next = new MessagePacker(pool, UDP_MTU);
        add(previous, 4000, 1);
        add(next, 4000, 2);
        List<DatagramFrame> late = drain(previous);
        List<DatagramFrame> current = drain(next);

        for (int i = 0; i < late.size(); i++) {
            unpacker.unpack(sent(1, 1001, late.get(i)));
            unpacker.unpack(sent(2, 1001, current.get(i)));
        }

        assertEquals(List.of(message(4000, 1), message(4000, 2)), member.takeDelivered());
    }

    private static DatagramFrame sent(int member, int sender, DatagramFrame frame) {
        Mcast.put(frame.bytes, frame.start, (byte) 2, member, 1, 0, RingId.NONE);
        Header.nodeId(frame.bytes, frame.start, sender);
        return frame;
    }

    @Test
    void scenario62_malformedGroupsAndPacketsAreDropped() {
        MessagePacker packer = new MessagePacker(pool, KNET_MTU);
        packer.add(new byte[] {0, 0}, EMPTY, EMPTY);
        packer.add(new byte[] {33, 0}, EMPTY, EMPTY);
        packer.add(new byte[] {-1, -1}, EMPTY, EMPTY);
        packer.add(new byte[] {1}, EMPTY, EMPTY);
        packer.add(new byte[] {1, 0, 9, 0, 'a'}, EMPTY, EMPTY);
        packer.add(new byte[] {1, 0, 3, 0, 'y', 'k', 'e'}, EMPTY, EMPTY);
        drain(packer).forEach(unpacker::unpack);
        assertEquals(6, member.context().dropLog.count(ValidationResult.FOREIGN_GROUP));
        add(packer, 10, 1);
        DatagramFrame frame = drain(packer).get(0);
        frame.length--;
        unpacker.unpack(frame);
        assertEquals(1, member.context().dropLog.count(ValidationResult.BAD_PACKET));
        assertEquals(List.of(), member.takeDelivered());
    }

    @Test
    void dropsOversizedReassembly() {
        MessagePacker packer = new MessagePacker(pool, KNET_MTU);
        packer.add(GroupHeader.of(MessageGroup.EXECUTIVE), message(1_300_000, 1), EMPTY);
        drain(packer).forEach(unpacker::unpack);
        add(packer, 10, 2);
        drain(packer).forEach(unpacker::unpack);
        assertEquals(List.of(message(10, 2)), member.takeDelivered());
    }
}
