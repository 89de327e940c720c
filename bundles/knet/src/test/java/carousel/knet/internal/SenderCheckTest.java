package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.DropReason;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.KnetStatistics;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.Ping;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A link accepts the same packets as in libknet 1.35 (knet-wire 3.1, 3.2). */
class SenderCheckTest {
    private static final int PEER = 2;
    private static final int UNLISTED = 9;

    /** The packet types that carry a link number. */
    private static final int[] CONTROL_TYPES = {
        Header.TYPE_PING, Header.TYPE_PONG, Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY
    };

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);
    private final Map<Integer, ScriptedPeer> senders = new HashMap<>();
    private final TestNode node =
            new TestNode(clock, KnetSettings.defaults(1), TestNode.transports(network.provider("udp")));

    /** A packet of the peer for one of its links. */
    private static byte[] packet(int type, int linkNumber) {
        byte[] bytes = new byte[Ping.LENGTH];
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        if (type == Header.TYPE_DATA) {
            Data.put(buffer, 0, PEER, 1, 0, true, 1, 0, 0);
            return bytes;
        }
        Ping.put(buffer, 0, PEER, linkNumber, 0, 1, true);
        Header.convertToResponse(buffer, 0, type, PEER);
        return bytes;
    }

    private long dropped(DropReason reason) {
        return node.handle.statistics().dropped(reason);
    }

    /** Returns the packets that the peer's links have accepted, by type and link. */
    private String acceptedPackets() {
        StringBuilder text = new StringBuilder();
        node.handle.links().forEach(link -> {
            var counted = link.statistics();
            text.append(link.linkNumber())
                    .append(": ping ")
                    .append(counted.ping().rxPackets())
                    .append(", pong ")
                    .append(counted.pong().rxPackets())
                    .append(", pmtud ")
                    .append(counted.pathMtu().rxPackets())
                    .append(", data ")
                    .append(counted.data().rxPackets())
                    .append('\n');
        });
        return text.toString();
    }

    private void send(int from, byte[] packet) throws IOException {
        ScriptedPeer sender = senders.get(from);
        if (sender == null) {
            sender = new ScriptedPeer(clock, network, from, 1);
            sender.setAnswers(false);
            senders.put(from, sender);
        }
        sender.send(packet);
        clock.runMillis(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void staticLinkAlwaysRejectsUnlistedAddresses(boolean accessLists) throws IOException {
        node.handle.setAccessLists(accessLists);
        node.peer(PEER, 1);
        String before = acceptedPackets();
        for (int type : CONTROL_TYPES) {
            send(UNLISTED, packet(type, 0));
        }
        send(UNLISTED, packet(Header.TYPE_DATA, 0));
        assertEquals(CONTROL_TYPES.length, dropped(DropReason.NOT_ALLOWED));
        assertEquals(1, dropped(DropReason.UNKNOWN_LINK), "data finds its link by the address");
        assertEquals(before, acceptedPackets());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectsALinkNumberThatDoesNotMatchTheSourceAddress(boolean accessLists) throws IOException {
        node.handle.setAccessLists(accessLists);
        node.peer(PEER, 2);
        String before = acceptedPackets();
        send(PEER, packet(Header.TYPE_PING, 1));
        assertEquals(1, dropped(DropReason.NOT_ALLOWED));
        assertEquals(before, acceptedPackets());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 8, 248, 255})
    void countsUnknownLinkNumbers(int linkNumber) throws IOException {
        node.peer(PEER, 1);
        String before = acceptedPackets();
        for (int type : CONTROL_TYPES) {
            send(PEER, packet(type, linkNumber));
        }
        assertEquals(CONTROL_TYPES.length, dropped(DropReason.UNKNOWN_LINK));
        assertEquals(before, acceptedPackets());
    }

    @Test
    void unlistedSendersDoNotBringAStaticLinkUp() throws IOException {
        node.handle.setAccessLists(false);
        node.peer(PEER, 1);
        for (int i = 0; i < 10; i++) {
            clock.runMillis(750);
            byte[] bytes = packet(Header.TYPE_PONG, 0);
            ByteBuffer pong = ByteBuffer.wrap(bytes);
            Ping.put(pong, 0, PEER, 0, clock.nanoTime(), 0, true);
            Header.convertToResponse(pong, 0, Header.TYPE_PONG, PEER);
            send(UNLISTED, bytes);
        }
        clock.runMillis(1);
        assertEquals("", String.join(", ", node.reachability));
        assertEquals(10, dropped(DropReason.NOT_ALLOWED));
    }

    @Test
    void dynamicLinkAcceptsAnySenderOnlyWithoutAccessLists() throws IOException {
        node.handle.addHost(PEER, "peer");
        node.handle.addLink(PEER, new LinkSettings(0, "udp", TestNode.address(1, 0), null, 1, 750, 1500, 2048, 2));
        for (int i = 0; i < CONTROL_TYPES.length; i++) {
            node.handle.setAccessLists(true);
            String before = node.status(PEER, 0).remoteAddress();
            send(UNLISTED + i, packet(CONTROL_TYPES[i], 0));
            assertEquals(i + 1, dropped(DropReason.NOT_ALLOWED));
            assertEquals(before, node.status(PEER, 0).remoteAddress());
            node.handle.setAccessLists(false);
            send(UNLISTED + i, packet(CONTROL_TYPES[i], 0));
            assertEquals(
                    "10.0.0." + (UNLISTED + i) + ":5405", node.status(PEER, 0).remoteAddress());
        }
    }

    @Test
    void messagesOfMoreThan254FragmentsAreMalformed() throws IOException {
        ScriptedPeer peer = new ScriptedPeer(clock, network, PEER, 1);
        node.peer(PEER, 1);
        clock.runMillis(3000);
        assertTrue(node.status(PEER, 0).connected());
        for (int count = 254; count <= 255; count++) {
            byte[] bytes = packet(Header.TYPE_DATA, 0);
            ByteBuffer data = ByteBuffer.wrap(bytes);
            Data.put(data, 0, PEER, count, 0, true, count, 1, 0);
            peer.send(bytes);
        }
        clock.runMillis(1);
        KnetStatistics statistics = node.handle.statistics();
        assertEquals(1, statistics.dropped(DropReason.MALFORMED));
    }
}
