package carousel.sample.transport.tcp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A buffer of received bytes for the node's event loop. The network thread fills it and then hands it to the loop,
 * which delivers its packets. The two threads never use it at the same time.
 */
final class Chunk implements Runnable {
    /** About twice the largest packet, so that there is space to complete a partial packet from the previous chunk. */
    static final int BYTES = 1 << 17;

    private final TcpEndpoint endpoint;
    private final ChunkPool pool;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES);
    private final ByteBuffer packet = bytes.duplicate();

    /** The offset at which the complete packets and probes (empty keepalive frames) end. */
    private int completeBytes;

    private boolean packets;
    private int next;
    private InetSocketAddress source;

    Chunk(TcpEndpoint endpoint, ChunkPool pool) {
        this.endpoint = endpoint;
        this.pool = pool;
    }

    /** Returns the buffer, to be filled from its current position. */
    ByteBuffer bytes() {
        return bytes;
    }

    /**
     * Scans the newly received bytes for complete packets and probes.
     *
     * @return the number of probes found
     * @throws IOException if a length field is invalid
     */
    int findPackets() throws IOException {
        int probes = 0;
        int end = bytes.position();
        while (end - completeBytes >= Wire.LENGTH_BYTES) {
            int length = bytes.getInt(completeBytes);
            if (length < 0 || length > Wire.MAX_PACKET_BYTES) {
                throw new IOException("the peer sent a packet of " + Integer.toUnsignedString(length)
                        + " bytes, expected 1 to " + Wire.MAX_PACKET_BYTES);
            }
            if (end - completeBytes - Wire.LENGTH_BYTES < length) {
                break;
            }
            completeBytes += Wire.LENGTH_BYTES + length;
            packets |= length > 0;
            probes += length == 0 ? 1 : 0;
        }
        return probes;
    }

    boolean hasPackets() {
        return packets;
    }

    void dropProbes() {
        bytes.limit(bytes.position()).position(completeBytes);
        bytes.compact();
        completeBytes = 0;
    }

    /** Copies the incomplete packet at the end of this chunk. */
    void copyRemainderTo(ByteBuffer target) {
        target.put(bytes.limit(bytes.position()).position(completeBytes));
        bytes.limit(BYTES);
    }

    /** Delivers the packets to the listener on the event loop, and then returns this chunk to the pool. */
    void deliver(InetSocketAddress from) {
        source = from;
        next = 0;
        endpoint.onLoop(this);
    }

    @Override
    public void run() {
        try {
            while (next < completeBytes && !endpoint.isClosed()) {
                int start = next + Wire.LENGTH_BYTES;
                int length = bytes.getInt(next);
                next = start + length;
                if (length > 0) {
                    packet.clear().order(ByteOrder.BIG_ENDIAN).limit(next).position(start);
                    endpoint.listener().received(packet, source);
                }
            }
        } finally {
            if (next < completeBytes && !endpoint.isClosed()) {
                // The listener threw, which the event loop logs. Reschedule to deliver the other packets.
                endpoint.onLoop(this);
            } else {
                pool.release(this);
            }
        }
    }

    void reset() {
        bytes.clear();
        completeBytes = 0;
        packets = false;
    }
}
