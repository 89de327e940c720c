package carousel.sample.transport.tcp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.GatheringByteChannel;

/**
 * A ring buffer of length-prefixed packets. The event loop writes and the network thread reads; neither blocks. A
 * packet that does not fit is dropped, because a retransmission by Totem is better than a late packet.
 */
final class PacketQueue {
    /** Holds the messages of several token rotations. Must be a power of two. */
    static final int CAPACITY_BYTES = 1 << 21;

    private final ByteBuffer toFill;
    private final ByteBuffer toEmpty;
    private final ByteBuffer[] parts;
    private final int mask;

    /** The total number of bytes added. Written by the event loop. */
    private volatile long filled;

    /** The total number of bytes removed. Written by the network thread. */
    private volatile long emptied;

    private long emptiedBefore;

    /**
     * Creates an empty queue.
     *
     * @param capacityBytes the capacity, a power of two
     */
    PacketQueue(int capacityBytes) {
        toFill = ByteBuffer.allocateDirect(capacityBytes);
        toEmpty = toFill.duplicate();
        parts = new ByteBuffer[] {toFill.duplicate(), toFill.duplicate()};
        mask = capacityBytes - 1;
    }

    /** Copies a packet into the queue. Returns false if it does not fit. */
    boolean offer(ByteBuffer packets, int start, int lengthBytes) {
        long at = filled;
        if (at + Wire.LENGTH_BYTES + lengthBytes - emptied > toFill.capacity()) {
            return false;
        }
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            toFill.put((int) (at++ & mask), (byte) (lengthBytes >>> shift));
        }
        int index = (int) (at & mask);
        int untilEnd = Math.min(lengthBytes, toFill.capacity() - index);
        toFill.put(index, packets, start, untilEnd);
        toFill.put(0, packets, start + untilEnd, lengthBytes - untilEnd);
        filled = at + lengthBytes;
        return true;
    }

    /** Returns whether any bytes were removed since the previous call. */
    boolean hasMoved() {
        long now = emptied;
        boolean moved = now != emptiedBefore;
        emptiedBefore = now;
        return moved;
    }

    /** Writes as much as the channel accepts in one call. Returns true if everything was written. */
    boolean writeTo(GatheringByteChannel channel) throws IOException {
        long from = emptied;
        int bytes = (int) (filled - from);
        if (bytes == 0) {
            return true;
        }
        int index = (int) (from & mask);
        int untilEnd = Math.min(bytes, toEmpty.capacity() - index);
        parts[0].limit(index + untilEnd).position(index);
        parts[1].limit(bytes - untilEnd).position(0);
        long written = untilEnd == bytes ? channel.write(parts[0]) : channel.write(parts);
        emptied = from + written;
        return written == bytes;
    }

    /**
     * Discards all queued bytes. Call this only when the connection closes: dropping the rest of a partly sent packet
     * would corrupt the stream.
     */
    void clear() {
        emptied = filled;
    }
}
