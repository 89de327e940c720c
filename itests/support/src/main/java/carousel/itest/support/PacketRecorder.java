package carousel.itest.support;

import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Records the callbacks of a transport endpoint. Its queues can be read from any thread. */
public final class PacketRecorder implements TransportListener {
    /** A received packet and its source address. */
    public record Packet(ByteBuffer bytes, InetSocketAddress source) {}

    /** The received packets, in order of arrival. */
    public final BlockingQueue<Packet> packets = new LinkedBlockingQueue<>();

    /** The link problems that were reported, each in the form {@code event: detail}. */
    public final BlockingQueue<String> problems = new LinkedBlockingQueue<>();

    /** If set, the listener throws after recording the next packet and clears the flag. Not synchronized. */
    public boolean throwsNext;

    @Override
    public void received(ByteBuffer packet, InetSocketAddress source) {
        packets.add(
                new Packet(ByteBuffer.allocate(packet.remaining()).put(packet).flip(), source));
        if (throwsNext) {
            throwsNext = false;
            throw new IllegalStateException("on purpose");
        }
    }

    @Override
    public void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes) {
        problems.add("too long: " + packetSizeBytes);
    }

    @Override
    public void unreachable(TransportLink link, String reason) {
        problems.add("unreachable: " + reason);
    }

    @Override
    public void portClosed(TransportLink link, String reason) {
        problems.add("refused: " + reason);
    }
}
