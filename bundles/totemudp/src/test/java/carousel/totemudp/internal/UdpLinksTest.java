package carousel.totemudp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.LinkStatus;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.doubles.ManualLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests addressing and filtering with fake sockets. */
class UdpLinksTest {
    private static final InetSocketAddress GROUP = new InetSocketAddress("239.192.0.1", 5405);

    private final ManualLoop loop = new ManualLoop();
    private final List<String> sent = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    private Set<Integer> members = Set.of(1);
    private DatagramSockets.@Nullable Receiver network;
    private @Nullable String openError;

    private static InetSocketAddress address(int node) {
        return new InetSocketAddress("10.9.0." + node, 5405);
    }

    private UdpLinks open(@Nullable InetSocketAddress group, boolean accessLists) {
        ClusterConfiguration file = KeyOnlyConfiguration.of(
                Path.of("corosync.conf"),
                Map.of("totem.transport", "udpu"),
                List.of(new NodeConfiguration(1, "node1", new TreeMap<>(), Collections.emptySortedMap())));
        ClusterConfiguration configuration = file.withKnet(file.knet().withAccessLists(accessLists));
        UdpLinks links = new UdpLinks(
                configuration,
                loop,
                new Listener(),
                new LinkAddresses(address(1), group, 1, 0),
                (addresses, receiver) -> openSockets(receiver));
        links.open();
        for (int peer = 2; peer <= 3; peer++) {
            links.addHost(peer, "node" + peer);
            links.addLink(peer, new LinkSettings(0, "udp", address(1), address(peer), 1, 750, 1500, 2048, 2));
        }
        return links;
    }

    private DatagramSockets openSockets(DatagramSockets.Receiver receiver) throws IOException {
        if (openError != null) {
            throw new IOException(openError);
        }
        network = receiver;
        return new DatagramSockets() {
            @Override
            public void send(ByteBuffer datagram, InetSocketAddress target) {
                sent.add(target.getHostString() + " " + datagram.remaining());
            }

            @Override
            public void close() {
                sent.add("closed");
            }
        };
    }

    private final class Listener implements KnetListener {
        @Override
        public void received(int sourceHostId, ByteBuffer message) {
            received.add(sourceHostId + " " + message.remaining() + " " + message.getInt(message.position() + 9));
        }

        @Override
        public void reachabilityChanged(int hostId, boolean reachable) {}

        @Override
        public boolean isMember(int hostId) {
            return members.contains(hostId);
        }
    }

    /** Returns a Totem header whose target field is uninitialised. */
    private static ByteBuffer datagram(int node, ByteOrder order) {
        return ByteBuffer.allocate(20)
                .order(order)
                .putShort(0, (short) 0xC070)
                .putInt(5, node)
                .putInt(9, 0x1234)
                .order(ByteOrder.BIG_ENDIAN);
    }

    private void arrive(InetSocketAddress source, ByteBuffer datagram) {
        DatagramSockets.Receiver receiver = network;
        assertTrue(receiver != null);
        receiver.received(source, datagram);
    }

    @Test
    void sendsACopyToEachPeerWithoutAGroup() {
        UdpLinks links = open(null, true);
        links.broadcast(ByteBuffer.allocate(30), true);
        assertEquals(List.of("10.9.0.2 30", "10.9.0.3 30"), sent);
        assertEquals(List.of(), received, "never within the call");
        loop.run();
        assertEquals(List.of("1 30 0"), received);
        links.unicast(3, ByteBuffer.allocate(31));
        links.unicast(1, ByteBuffer.allocate(32));
        links.removeHost(3);
        links.unicast(3, ByteBuffer.allocate(33));
        assertEquals(List.of("10.9.0.2 30", "10.9.0.3 30", "10.9.0.3 31"), sent);
    }

    @Test
    void sendsBroadcastsToTheGroup() {
        UdpLinks links = open(GROUP, true);
        links.broadcast(ByteBuffer.allocate(30), false);
        links.unicast(2, ByteBuffer.allocate(31));
        assertEquals(List.of("239.192.0.1 30", "10.9.0.2 31"), sent);
    }

    @Test
    void dropsUnlistedSendersUnlessAccessListsAreOff() {
        open(null, true);
        arrive(address(2), datagram(2, ByteOrder.LITTLE_ENDIAN));
        arrive(address(9), datagram(9, ByteOrder.LITTLE_ENDIAN));
        arrive(address(2), ByteBuffer.allocate(12));
        assertEquals(List.of("2 20 0"), received);
        open(null, false);
        arrive(address(9), datagram(9, ByteOrder.LITTLE_ENDIAN));
        arrive(address(9), datagram(10, ByteOrder.BIG_ENDIAN));
        assertEquals(List.of("2 20 0", "9 20 0", "10 20 0"), received);
    }

    @Test
    void retriesAnAddressThatIsInUse() {
        openError = "Address already in use";
        UdpLinks links = open(null, true);
        assertTrue(links.links().get(1).isAddressTaken());
        links.broadcast(ByteBuffer.allocate(30), false);
        assertEquals(List.of(), sent);
        openError = null;
        loop.advanceMillis(1_000);
        links.broadcast(ByteBuffer.allocate(30), false);
        assertEquals(2, sent.size());
        assertEquals("", links.links().get(1).problem());
        links.close();
        assertEquals("closed", sent.get(2));
    }

    @Test
    void reportsOnlyMembersOfTheRingAsConnected() {
        UdpLinks links = open(null, true);
        members = Set.of(1, 3);
        assertEquals(
                List.of(true, false, true),
                links.links().stream().map(LinkStatus::connected).toList());
        members = Set.of(1, 2);
        assertEquals(
                List.of(true, true, false),
                links.links().stream().map(LinkStatus::connected).toList());
        assertTrue(links.links().stream().allMatch(LinkStatus::enabled));
    }

    @Test
    void ignoresItsOwnBroadcasts() {
        open(GROUP, false);
        arrive(address(1), datagram(1, ByteOrder.LITTLE_ENDIAN));
        assertEquals(List.of(), received);
    }
}
