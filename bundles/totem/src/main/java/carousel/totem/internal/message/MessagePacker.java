package carousel.totem.internal.message;

import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.PackedMessages;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Packs messages into frames and queues the frames until the token arrives (totem-wire 10). Small messages share a
 * frame, and long ones are fragmented across several. Data is copied directly from the caller's buffer into the frame
 * that is later sent and kept for retransmission.
 */
public final class MessagePacker {
    /** Size of Corosync's send queue. Dividing it by the packet size gives the number of slots (totem-wire 14). */
    private static final int QUEUE_BYTES = 4 * 1024 * 1024;
    /** The number of send queue slots that Corosync never fills. */
    private static final int RESERVED_SLOTS = 2;
    /** Bytes that Corosync subtracts from each packet when it checks whether a message fits (totem-wire 14). */
    private static final int PACKET_OVERHEAD = 24;
    /** Space for the length field and one byte of the next message. A packet with less free space is full. */
    private static final int MIN_FREE_BYTES = PackedMessages.MSG_LEN_LENGTH + 1;

    private static final int MAX_FRAGMENT_NUMBER = 255;

    private final FramePool pool;
    private final int netMtuBytes;
    private final int usableSlots;
    private final ArrayDeque<DatagramFrame> queue = new ArrayDeque<>();
    private int[] partLengths = new int[FrameSize.TINY.maxParts()];
    private @Nullable DatagramFrame staging;
    private int partCount;
    private int dataLength;
    private int continuation;
    private int nextFragment = 1;
    private int foreignSender;

    /**
     * Creates a packer.
     *
     * @param datagramBytes the maximum datagram size. Space for two message headers is reserved: one for the message
     *     itself and one for its encapsulation during recovery.
     */
    public MessagePacker(FramePool pool, int datagramBytes) {
        this.pool = pool;
        netMtuBytes = datagramBytes - 2 * Mcast.LENGTH;
        usableSlots = QUEUE_BYTES / netMtuBytes - RESERVED_SLOTS;
    }

    public int size() {
        return queue.size();
    }

    /** Returns how many more frames the queue can hold. */
    public int freeSlots() {
        return Math.max(0, usableSlots - queue.size());
    }

    /** Returns whether both the queue and the packet being filled are empty. */
    boolean isEmpty() {
        return queue.isEmpty() && partCount == 0;
    }

    public @Nullable DatagramFrame poll() {
        return queue.pollFirst();
    }

    /** Returns whether a message of this length, including its group header, fits into the queue. */
    public boolean hasCapacityFor(int bytes) {
        int free = usableSlots - queue.size();
        return bytes < (long) (free - 1) * (netMtuBytes - PACKET_OVERHEAD);
    }

    /**
     * Sets the sender of the following messages. Receivers reassemble fragments by a frame's sender, so a change of
     * sender starts a new frame.
     *
     * @param nodeId a node outside the ring, or 0 for this node
     */
    public void setSender(int nodeId) {
        DatagramFrame frame = staging;
        if (nodeId != foreignSender && frame != null) {
            finishFrame(frame, 0);
        }
        foreignSender = nodeId;
    }

    /** Discards the messages of all nodes outside the ring, except those of the given nodes. */
    public void retainForeignSenders(Set<Integer> nodeIds) {
        setSender(0);
        for (int left = queue.size(); left > 0; left--) {
            DatagramFrame frame = queue.removeFirst();
            if (frame.foreignSender == 0 || nodeIds.contains(frame.foreignSender)) {
                queue.addLast(frame);
            } else {
                pool.release(frame);
            }
        }
    }

    /** Queues the concatenation of the three arguments as one message. Check {@link #hasCapacityFor} first. */
    public void add(byte[] group, ByteBuffer header, ByteBuffer payload) {
        int total = group.length + header.remaining() + payload.remaining();
        int done = 0;
        while (done < total) {
            int left = total - done;
            int freeBytes = netMtuBytes - PackedMessages.headerLength(partCount + 1) - dataLength;
            int chunkBytes = Math.min(left, freeBytes);
            DatagramFrame frame = frameFor(dataLength + chunkBytes, partCount + 1);
            copy(frame, frame.size.headroom() + dataLength, group, header, payload, done, chunkBytes);
            addPartLength(chunkBytes);
            dataLength += chunkBytes;
            done += chunkBytes;
            if (left > freeBytes) {
                int fragment = nextFragment;
                finishFrame(frame, fragment);
                nextFragment = fragment == MAX_FRAGMENT_NUMBER ? 1 : fragment + 1;
            } else if (left > freeBytes - MIN_FREE_BYTES) {
                finishFrame(frame, 0);
            } else {
                nextFragment = 1;
                if (partCount == FrameSize.LARGE.maxParts()) {
                    finishFrame(frame, 0);
                }
            }
        }
    }

    /** Queues the partly filled packet for sending. Called when the token arrives (protocol rule T-6). */
    public void flush() {
        DatagramFrame frame = staging;
        if (frame != null && queue.size() < usableSlots) {
            finishFrame(frame, 0);
        }
    }

    /**
     * Moves the last fragment of a partly sent message into a frame of its own.
     *
     * <p>A member that joined after the first fragment was sent cannot reassemble the message. It drops the frame with
     * the last fragment, and the following frames until one ends on a message boundary (totem-wire 10). It would thus
     * lose any other messages in those frames, such as a notice that a process has left its group.
     */
    public void isolatePartlySentMessage() {
        DatagramFrame first = queue.peekFirst();
        int continuedFragment = first == null ? continuation : PackedMessages.continuation(first.bytes, packet(first));
        if (continuedFragment == 0) {
            return;
        }
        DatagramFrame filled = staging;
        if (filled != null) {
            finishFrame(filled, 0);
        }
        ArrayDeque<DatagramFrame> queued = new ArrayDeque<>(queue);
        queue.clear();
        boolean isMessageComplete = false;
        for (DatagramFrame frame : queued) {
            int parts = PackedMessages.messageCount(frame.bytes, packet(frame));
            int fragmented = PackedMessages.fragmented(frame.bytes, packet(frame));
            if (!isMessageComplete && parts > 1) {
                queue.addLast(copyOf(frame, 0, 1, 0, PackedMessages.continuation(frame.bytes, packet(frame))));
                queue.addLast(copyOf(frame, 1, parts, fragmented, 0));
                pool.release(frame);
            } else {
                queue.addLast(frame);
            }
            isMessageComplete |= parts > 1 || fragmented == 0;
        }
    }

    private static int packet(DatagramFrame frame) {
        return frame.start + Mcast.LENGTH;
    }

    /**
     * Copies a frame's packed messages or fragments, from index {@code from} up to {@code to} (exclusive), into a new
     * frame.
     */
    private DatagramFrame copyOf(DatagramFrame frame, int from, int to, int fragmented, int continued) {
        int packet = packet(frame);
        int at = packet + PackedMessages.headerLength(PackedMessages.messageCount(frame.bytes, packet));
        for (int i = 0; i < from; i++) {
            at += PackedMessages.messageLength(frame.bytes, packet, i);
        }
        int bytes = 0;
        for (int i = from; i < to; i++) {
            bytes += PackedMessages.messageLength(frame.bytes, packet, i);
        }
        DatagramFrame copy = pool.take(FrameSize.forPacking(bytes, to - from));
        int header = PackedMessages.headerLength(to - from);
        copy.start = copy.size.headroom() - header - Mcast.LENGTH;
        copy.length = Mcast.LENGTH + header + bytes;
        copy.foreignSender = frame.foreignSender;
        PackedMessages.put(copy.bytes, packet(copy), fragmented, continued, to - from);
        for (int i = from; i < to; i++) {
            PackedMessages.messageLength(
                    copy.bytes, packet(copy), i - from, PackedMessages.messageLength(frame.bytes, packet, i));
        }
        copy.bytes.put(copy.size.headroom(), frame.bytes, at, bytes);
        return copy;
    }

    void clear() {
        DatagramFrame frame = staging;
        if (frame != null) {
            pool.release(frame);
            staging = null;
        }
        partCount = 0;
        dataLength = 0;
        for (DatagramFrame queued = queue.poll(); queued != null; queued = queue.poll()) {
            pool.release(queued);
        }
    }

    private void addPartLength(int bytes) {
        if (partCount == partLengths.length) {
            partLengths = Arrays.copyOf(partLengths, partCount * 2);
        }
        partLengths[partCount++] = bytes;
    }

    private DatagramFrame frameFor(int dataBytes, int parts) {
        DatagramFrame current = staging;
        if (current != null
                && parts <= current.size.maxParts()
                && dataBytes <= current.size.capacity() - current.size.headroom()) {
            return current;
        }
        DatagramFrame frame = pool.take(FrameSize.forPacking(dataBytes, parts));
        if (current != null) {
            frame.bytes.put(frame.size.headroom(), current.bytes, current.size.headroom(), dataLength);
            pool.release(current);
        }
        staging = frame;
        return frame;
    }

    private static void copy(
            DatagramFrame frame, int at, byte[] group, ByteBuffer header, ByteBuffer payload, int from, int count) {
        int target = at;
        int source = from;
        int left = count;
        if (source < group.length) {
            int chunkBytes = Math.min(left, group.length - source);
            frame.bytes.put(target, group, source, chunkBytes);
            target += chunkBytes;
            source += chunkBytes;
            left -= chunkBytes;
        }
        source -= group.length;
        if (left > 0 && source < header.remaining()) {
            int chunkBytes = Math.min(left, header.remaining() - source);
            frame.bytes.put(target, header, header.position() + source, chunkBytes);
            target += chunkBytes;
            source += chunkBytes;
            left -= chunkBytes;
        }
        source -= header.remaining();
        if (left > 0) {
            frame.bytes.put(target, payload, payload.position() + source, left);
        }
    }

    private void finishFrame(DatagramFrame frame, int fragmented) {
        int headerLength = PackedMessages.headerLength(partCount);
        int at = frame.size.headroom() - headerLength;
        PackedMessages.put(frame.bytes, at, fragmented, continuation, partCount);
        for (int i = 0; i < partCount; i++) {
            PackedMessages.messageLength(frame.bytes, at, i, partLengths[i]);
        }
        frame.start = at - Mcast.LENGTH;
        frame.length = Mcast.LENGTH + headerLength + dataLength;
        frame.foreignSender = foreignSender;
        queue.addLast(frame);
        staging = null;
        partCount = 0;
        dataLength = 0;
        continuation = fragmented;
    }
}
