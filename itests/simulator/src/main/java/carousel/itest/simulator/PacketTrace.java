package carousel.itest.simulator;

import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Passes knet packets to a trace: as a Totem datagram if the packet contains a whole one, otherwise as text. */
final class PacketTrace {
    private byte[] datagram = {};
    private long datagramNanos;

    void carried(
            Trace trace,
            int from,
            int to,
            int link,
            byte[] packet,
            long nowNanos,
            long arrivalNanos,
            Trace.DatagramOutcome fate) {
        ByteBuffer buffer = ByteBuffer.wrap(packet);
        if (Header.type(buffer, 0) != Header.TYPE_DATA || Data.isFragment(buffer, 0) || Data.channel(buffer, 0) != 0) {
            trace.linkPacket(from, to, link, PacketDescriptions.describe(buffer, 0, packet.length), fate);
            return;
        }
        // A trace recognises the copies of a broadcast by their common array.
        byte[] payload = Arrays.copyOfRange(packet, Data.HEADER_BYTES, packet.length);
        if (nowNanos != datagramNanos || !Arrays.equals(payload, datagram)) {
            datagram = payload;
            datagramNanos = nowNanos;
        }
        trace.carried(from, to, datagram, arrivalNanos, fate);
    }
}
