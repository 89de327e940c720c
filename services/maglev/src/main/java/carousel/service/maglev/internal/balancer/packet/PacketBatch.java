package carousel.service.maglev.internal.balancer.packet;

import java.nio.ByteBuffer;
import java.util.stream.Stream;

/** A batch of received packets, stored consecutively in off-heap memory with headroom before each. Not thread-safe. */
public final class PacketBatch {
    /** The maximum length of an IP packet. */
    public static final int MAX_PACKET_BYTES = 65_535 + HeaderParser.V6_BYTES;

    /**
     * The maximum batch size. It is large enough for the CPU to prefetch the state of many flows together, and small
     * enough to delay the first packet by only a few microseconds.
     */
    private static final int MAX_PACKETS = 32;

    private static final int CACHE_LINE_BYTES = 64;

    private final ByteBuffer bytes = ByteBuffer.allocateDirect(2 * (Forwarder.HEADROOM + MAX_PACKET_BYTES));
    private final PacketContext[] packets =
            Stream.generate(PacketContext::new).limit(MAX_PACKETS).toArray(PacketContext[]::new);
    private int size;
    private int nextStart = Forwarder.HEADROOM;

    public ByteBuffer bytes() {
        return bytes;
    }

    /** Returns whether another packet of maximum length fits. */
    public boolean hasCapacity() {
        return size < MAX_PACKETS && nextStart + MAX_PACKET_BYTES <= bytes.capacity();
    }

    /** Returns the offset at which to write the next packet. */
    public int nextStart() {
        return nextStart;
    }

    /** Adds the packet that was written at {@link #nextStart}. */
    public void add(int length) {
        packets[size++].reset(bytes, nextStart, nextStart + length, 0); // the time is set later for the whole batch
        nextStart += (length + Forwarder.HEADROOM + CACHE_LINE_BYTES - 1) & -CACHE_LINE_BYTES;
    }

    public int size() {
        return size;
    }

    PacketContext packet(int index) {
        return packets[index];
    }

    void clear() {
        size = 0;
        nextStart = Forwarder.HEADROOM;
    }
}
