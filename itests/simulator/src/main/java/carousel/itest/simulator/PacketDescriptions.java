package carousel.itest.simulator;

import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;

/** Describes knet packets for the log. They are valid, because the simulated network drops a corrupted packet. */
final class PacketDescriptions {
    private PacketDescriptions() {}

    static String describe(ByteBuffer packet, int at, int length) {
        String from = " from " + Header.node(packet, at);
        int type = Header.type(packet, at);
        return switch (type) {
            case Header.TYPE_DATA -> "data" + from + dataFields(packet, at, length);
            case Header.TYPE_PING -> "ping" + from + pingFields(packet, at);
            case Header.TYPE_PONG -> "pong" + from + pingFields(packet, at);
            case Header.TYPE_PMTUD -> "path MTU probe" + from + probeFields(packet, at, length);
            case Header.TYPE_PMTUD_REPLY -> "path MTU reply" + from + probeFields(packet, at, length);
            case Header.TYPE_RELAY ->
                "relayed to " + Relay.target(packet, at) + ": "
                        + describe(packet, at + Relay.HEADER_BYTES, length - Relay.HEADER_BYTES);
            case Header.TYPE_REPORT -> "report" + from + " length " + length;
            case Header.TYPE_CLOSING -> "closing" + from + link(packet, at);
            default -> "packet of type " + type + from + " length " + length;
        };
    }

    /**
     * Returns the length of the Totem message in a packet, or 0 if it has none. A fragment stands for a whole message,
     * whose length is estimated.
     */
    static int messageBytes(ByteBuffer packet, int at) {
        int type = Header.type(packet, at);
        if (type != Header.TYPE_DATA) {
            return type == Header.TYPE_RELAY ? messageBytes(packet, at + Relay.HEADER_BYTES) : 0;
        }
        int payloadAt = at + Data.HEADER_BYTES;
        int payloadBytes = packet.limit() - payloadAt;
        if (Data.fragmentCount(packet, at) > 1) {
            return Data.isBroadcast(packet, at) ? payloadBytes * Data.fragmentCount(packet, at) : 0;
        }
        return carousel.totem.internal.wire.Header.type(packet, payloadAt) == MessageType.MCAST ? payloadBytes : 0;
    }

    private static String dataFields(ByteBuffer packet, int at, int length) {
        return " seq " + Data.sequence(packet, at) + " compress " + Data.compressModel(packet, at)
                + (Data.isBroadcast(packet, at) ? " to all" : " to one") + " fragment "
                + Data.fragmentNumber(packet, at) + "/" + Data.fragmentCount(packet, at) + " channel "
                + Data.channel(packet, at) + " payload " + (length - Data.HEADER_BYTES);
    }

    private static String pingFields(ByteBuffer packet, int at) {
        return link(packet, at) + " time " + Ping.seconds(packet, at) + "s" + Ping.nanos(packet, at) + "ns seq "
                + Ping.sequence(packet, at) + (Ping.isTimed(packet, at) ? " timed" : " untimed");
    }

    private static String probeFields(ByteBuffer packet, int at, int length) {
        return link(packet, at) + " size " + MtuProbe.onWireBytes(packet, at) + " length " + length;
    }

    private static String link(ByteBuffer packet, int at) {
        return " link " + Header.linkNumber(packet, at);
    }
}
