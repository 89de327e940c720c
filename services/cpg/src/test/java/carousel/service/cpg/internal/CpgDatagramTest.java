package carousel.service.cpg.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.DatagramListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.internal.knet.Knet;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.service.NodeControl;
import carousel.itest.doubles.FakeNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Datagrams in a ring of three nodes, of which the first two are parents. */
class CpgDatagramTest {
    private final FakeRing ring = new FakeRing();
    private final Map<Integer, ChannelListener> openChannels = new TreeMap<>();
    private final Map<Integer, FakeSatellite.Carrier> carriers = new TreeMap<>();
    private final List<String> traffic = new ArrayList<>();
    private final FakeRing.Node one = node(1);
    private final FakeRing.Node two = node(2);
    private final FakeRing.Node three = node(3);

    private static final class Receiver extends RecordingListener implements DatagramListener {
        final List<String> datagrams = new ArrayList<>();

        @Override
        public void datagramReceived(GroupMember sender, ByteBuffer datagram) {
            assertTrue(datagram.isReadOnly());
            datagrams.add(sender.nodeId() + " " + UTF_8.decode(datagram));
        }
    }

    private record Member(CpgSession session, Receiver receiver) {
        void send(Member recipient, String text) {
            session.sendDatagram(recipient.session.self(), UTF_8.encode(text));
        }

        List<String> received() {
            return receiver.datagrams;
        }
    }

    /** One node's end of the links. A satellite's end leads to its parent. */
    private final class FakeChannel implements Channel {
        private final int id;

        FakeChannel(int id, ChannelListener listener) {
            this.id = id;
            openChannels.put(id, listener);
        }

        @Override
        public void broadcast(ByteBuffer message) {
            traffic.add(id + ">all");
            for (int host = 1; host <= 3; host++) {
                if (host != id) {
                    inject(id, host, message);
                }
            }
        }

        @Override
        public void unicast(int hostId, ByteBuffer message) {
            if (id > 1000) {
                (id == 1001 ? one : two).service.relay().routeDatagram(id, message);
            } else {
                traffic.add(id + ">" + hostId);
                inject(id, hostId, message);
            }
        }

        @Override
        public void close() {
            openChannels.remove(id);
        }
    }

    private void inject(int from, int to, ByteBuffer message) {
        ChannelListener listener = openChannels.get(to);
        if (listener != null) {
            ByteBuffer packet = ByteBuffer.allocate(3 + message.remaining()).order(ByteOrder.LITTLE_ENDIAN);
            listener.received(
                    from,
                    packet.put(3, message, message.position(), message.remaining())
                            .position(3));
            Arrays.fill(packet.array(), (byte) 0); // The links reuse their buffers.
        }
    }

    private static NodeControl control(Function<ChannelListener, Channel> opener) {
        return new FakeNode(0, null) {
            @Override
            public Channel openChannel(int number, ChannelListener listener) {
                assertEquals(CpgWireFormat.DATAGRAM_CHANNEL, number);
                return opener.apply(listener);
            }
        };
    }

    private FakeRing.Node node(int id) {
        FakeRing.Node node = ring.attached(id);
        node.control = control(listener -> new FakeChannel(id, listener));
        FakeSatellite.Carrier carrier = new FakeSatellite.Carrier();
        carrier.datagrams = (satellite, datagram) -> inject(id, satellite, datagram);
        carriers.put(id, carrier);
        node.service.relay().setListener(carrier);
        return node;
    }

    @BeforeEach
    void formRing() {
        ring.form(one, two, three);
        ring.run();
    }

    private Member join(CpgService service, String group) {
        Receiver receiver = new Receiver();
        Member member = new Member(service.join(JoinRequest.of(group), receiver, Runnable::run), receiver);
        ring.run();
        return member;
    }

    private Member join(FakeRing.Node node) {
        return join(node.service, "g");
    }

    private Member joinOnSatelliteOf(FakeRing.Node parent) {
        int id = 1000 + parent.id;
        FakeSatellite satellite = new FakeSatellite(id, parent);
        satellite.control = control(listener -> new FakeChannel(id, listener));
        assertTrue(parent.service.relay().enableDatagrams());
        satellite.connect(parent, Objects.requireNonNull(carriers.get(parent.id)));
        ring.run();
        return join(satellite.service, "g");
    }

    /** Builds a datagram as the protocol reference describes it. */
    private static ByteBuffer wire(GroupMember sender, Member recipient, String text) {
        GroupMember to = recipient.session.self();
        return ByteBuffer.allocate(64)
                .put(new byte[] {1, 1})
                .putInt(sender.nodeId())
                .putInt(sender.processId())
                .putInt(to.nodeId())
                .putInt(to.processId())
                .put(("g" + text).getBytes(UTF_8))
                .flip();
    }

    @Test
    void reachesOnlyItsRecipientOnAnyNode() {
        Member sender = join(one);
        Member local = join(one);
        Member remote = join(two);
        Member bystander = join(two);
        Member inOtherGroup = join(two.service, "h");

        sender.send(remote, "far");
        sender.send(local, "near");
        sender.send(sender, "");
        ring.run();

        assertEquals(List.of("1 far"), remote.received());
        assertEquals(List.of("1 near"), local.received());
        assertEquals(List.of("1 "), sender.received());
        assertEquals(List.of(), bystander.received());
        assertEquals(List.of(), inOtherGroup.received());
        assertEquals(List.of("1>2"), traffic);
    }

    @Test
    void passesWhileTheRingIsSynchronising() {
        Member first = join(one);
        Member guest = joinOnSatelliteOf(two);
        ring.formWithoutSync(one, two);

        guest.send(first, "up");
        first.send(guest, "down");

        assertEquals(List.of("1002 up"), first.received());
        assertEquals(List.of("1 down"), guest.received());
    }

    @Test
    void acceptsOnlyMembersThatSendFromTheirOwnNode() {
        Member recipient = join(one);
        Member sender = join(two);
        GroupMember name = sender.session.self();

        inject(2, 1, wire(name, recipient, "genuine"));
        inject(3, 1, wire(name, recipient, "from another node"));
        inject(2, 1, wire(recipient.session.self(), recipient, "from the recipient"));
        inject(2, 1, wire(new GroupMember(2, name.processId() + 1), recipient, "from no member"));
        sender.session.close();
        ring.run();
        inject(2, 1, wire(name, recipient, "late"));

        assertEquals(List.of("2 genuine"), recipient.received());
    }

    @Test
    void findsASatellitesParentAndThenSendsOnlyThere() {
        Member member = join(three);
        Member guest = joinOnSatelliteOf(one);
        Member otherGuest = joinOnSatelliteOf(two);

        member.send(guest, "a");
        guest.send(member, "b");
        member.send(guest, "c");
        guest.send(otherGuest, "d");
        otherGuest.send(guest, "e");

        assertEquals(List.of("3 a", "3 c", "1002 e"), guest.received());
        assertEquals(List.of("1001 b"), member.received());
        assertEquals(List.of("1001 d"), otherGuest.received());
        assertEquals(List.of("3>all", "1>3", "3>1", "1>all", "2>1"), traffic);
    }

    @Test
    void parentRoutesOnlyForTheSatellitesOwnProcesses() {
        Member local = join(one);
        Member recipient = join(three);
        GroupMember guest = joinOnSatelliteOf(one).session.self();
        GroupMember otherGuest = joinOnSatelliteOf(two).session.self();

        for (GroupMember sender :
                List.of(guest, otherGuest, local.session.self(), new GroupMember(1001, guest.processId() + 1))) {
            one.service.relay().routeDatagram(1001, wire(sender, recipient, "x"));
        }
        one.service.relay().routeDatagram(1002, wire(otherGuest, recipient, "not this parent's satellite"));

        assertEquals(List.of("1001 x"), recipient.received());
        assertEquals(List.of("1>3"), traffic);
    }

    @Test
    void slowListenerLosesDatagramsButStaysInItsGroup() {
        Member sender = join(one);
        Queue<Runnable> stalled = new ArrayDeque<>();
        Receiver receiver = new Receiver();
        Member slow = new Member(two.service.join(JoinRequest.of("g"), receiver, stalled::add), receiver);
        ring.run();

        ByteBuffer largest = ByteBuffer.allocate(CpgSession.MAX_DATAGRAM_BYTES);
        for (long bytes = 0; bytes < FakeRing.HEAP_BYTES / 2; bytes += largest.remaining()) {
            sender.session.sendDatagram(slow.session.self(), largest);
        }
        assertFalse(two.service.backlog().isHigh());
        var _ = sender.session.multicast(UTF_8.encode("ordered"));
        ring.run();
        stalled.remove().run();

        assertEquals(32, slow.received().size());
        assertEquals("message 1 ordered", receiver.lines.get(receiver.lines.size() - 1));
    }

    @Test
    void rejectsAnOversizedPayload() {
        Member member = join(one);
        ByteBuffer oversized = ByteBuffer.allocate(CpgSession.MAX_DATAGRAM_BYTES + 1);
        assertThrows(
                IllegalArgumentException.class, () -> member.session.sendDatagram(member.session.self(), oversized));
    }

    @Test
    void holdsTheChannelOnlyFromTheFirstListenerUntilTheNodeStops() {
        CpgSession plain = one.join("g", new RecordingListener());
        ring.run();
        assertFalse(openChannels.containsKey(1));

        assertTrue(join(one).session.supportsDatagrams());
        assertFalse(plain.supportsDatagrams());
        one.service.detach();
        assertFalse(openChannels.containsKey(1));

        one.service.attach(one);
        ring.form(one);
        ring.run();
        assertTrue(openChannels.containsKey(1));
    }

    @Test
    void reportsNoSupportIfTheChannelIsTakenOrTheTransportHasNone() {
        one.control = control(listener -> {
            throw new IllegalStateException("Channel 31 is already open.");
        });
        two.control = control(listener -> Knet.withoutLinks().openChannel(31, listener));

        assertFalse(join(one).session.supportsDatagrams());
        assertFalse(join(two).session.supportsDatagrams());
        assertFalse(two.service.relay().enableDatagrams());
    }

    @Test
    void survivesTruncatedAndCorruptedDatagrams() {
        Member recipient = join(one);
        Member guest = joinOnSatelliteOf(two);
        Random random = new Random(1);

        for (int i = 0; i < 20_000; i++) {
            ByteBuffer datagram = wire(guest.session.self(), recipient, "payload");
            datagram.put(random.nextInt(datagram.limit()), (byte) random.nextInt());
            datagram.limit(random.nextInt(datagram.limit() + 1));
            inject(2, 1, datagram);
            two.service.relay().routeDatagram(1002, datagram);
        }
        recipient.received().clear();
        guest.send(recipient, "intact");

        assertEquals(List.of("1002 intact"), recipient.received());
    }
}
