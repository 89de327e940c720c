package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests ICMP errors about flows, pings, and oversized packets. */
class IcmpTest {
    private static final String ROUTER = "10.1.1.1";

    private long nowNanos = 1_000_000_000_000L;
    private final MemoryPlane plane = new MemoryPlane(() -> nowNanos);
    private final States states = States.usual(Encapsulation.GRE);

    @BeforeEach
    void install() throws IOException {
        plane.install(states.build());
    }

    private ByteBuffer sent(ByteBuffer packet) {
        MemoryPlane.Result result = plane.accept(packet);
        assertNull(result.dropped());
        return result.packets().get(0);
    }

    private long count(String name) {
        return plane.counters().getOrDefault(name, 0L);
    }

    @Test
    void errorsGoToTheBackendOfTheFlow() {
        for (int port = 1; port <= 50; port++) {
            int backend = sent(Packets.tcp("10.9.1.5", port, States.VIP, 80, Packets.ACK))
                    .getInt(16);
            ByteBuffer response = Packets.tcp(States.VIP, 80, "10.9.1.5", port, Packets.ACK);
            ByteBuffer error = Packets.icmp(ROUTER, States.VIP, 3, 4, 1400, response.limit(28));
            ByteBuffer sent = sent(error);
            assertEquals(backend, sent.getInt(16));
            assertEquals(error, sent.position(24));
            ByteBuffer response6 = Packets.tcp(States.VIP6, 443, "2001:db8::5", port, Packets.ACK);
            int backend6 = sent(Packets.tcp("2001:db8::5", port, States.VIP6, 443, Packets.ACK))
                    .getInt(16);
            assertEquals(
                    backend6,
                    sent(Packets.icmp("2001:db8::1", States.VIP6, 2, 0, 1400, response6))
                            .getInt(16));
        }
        assertEquals(50, count("vip.web.icmp_error_routed"));
        assertEquals(50, count("vip.six.icmp_error_routed"));
    }

    @Test
    void handlesPingsAsConfigured() throws IOException {
        states.addresses.clear();
        states.service("a", "192.0.2.20", 6, 80);
        states.service("b", "192.0.2.21", 6, 80, FlowKey.FIVE_TUPLE, true, Echo.REPLY);
        states.service("c", States.VIP6, 6, 80, FlowKey.FIVE_TUPLE, true, Echo.REPLY);
        plane.install(states.build());
        ByteBuffer data = Packets.hex("0102030405");
        assertEquals(
                77,
                sent(Packets.icmp("10.9.1.5", "192.0.2.20", 8, 0, 0x70001, data))
                        .get(17));
        ByteBuffer response = sent(Packets.icmp("10.9.1.5", "192.0.2.21", 8, 0, 0x70001, data));
        assertEquals(Packets.icmp("192.0.2.21", "10.9.1.5", 0, 0, 0x70001, data), response);
        ByteBuffer six = sent(Packets.icmp("2001:db8::5", States.VIP6, 128, 0, 0x70001, data));
        assertEquals((byte) 129, six.get(40));
        assertEquals(0xffff, Packets.sum(six, 8, 53, 13 + 58));
    }

    @Test
    void sendsPacketTooBig() {
        ByteBuffer packet = Packets.udp("10.9.1.5", 1, States.VIP, 53, 1449);
        Packets.withChecksum(packet.putShort(6, (short) 0x4000));
        MemoryPlane.Result result = plane.accept(packet);
        assertEquals(DropReason.PTB_SENT, result.dropped());
        ByteBuffer tooBig = result.packets().get(0);
        assertEquals(
                Packets.icmp(States.VIP, "10.9.1.5", 3, 4, 1476, packet.limit(548))
                        .putShort(6, (short) 0x4000)
                        .position(12),
                tooBig.position(12));
        assertEquals(0xffff, Packets.sum(tooBig, 0, 20, 0));
        ByteBuffer six = Packets.ip(
                "2001:db8::5",
                States.VIP6,
                6,
                ByteBuffer.allocate(1437).putInt(1 << 16 | 443).clear());
        ByteBuffer tooBig6 = plane.accept(six).packets().get(0);
        assertEquals(0x0200, tooBig6.getShort(40));
        assertEquals(1476, tooBig6.getInt(44));
        assertEquals(0xffff, Packets.sum(tooBig6, 8, 1280, 1240 + 58));
        assertInstanceOf(Verdict.Dropped.class, plane.trace(six));
        for (int i = 0; i < 200; i++) {
            plane.accept(six);
        }
        assertEquals(List.of(), plane.accept(six).packets(), "at most 100 a second");
        nowNanos += 1_000_000_000;
        assertEquals(1, plane.accept(six).packets().size());
    }

    /** If the client's packet allows it, that packet is fragmented and the backend reassembles it. */
    @ParameterizedTest
    @CsvSource({"10.77.0.11, GRE, 24", "2001:db8:77::1, IPIP, 40", "10.77.0.11, DIRECT, 0"})
    void fragmentsOversizedPackets(String backend, Encapsulation kind, int overheadBytes) throws IOException {
        states.backends.clear();
        plane.install(states.backend(backend, kind, Backend.State.UP).build());
        ByteBuffer packet = Packets.udp("10.9.1.5", 1, States.VIP, 53, 4000);
        List<ByteBuffer> sent = plane.accept(packet).packets();
        assertEquals(3, sent.size());
        ByteBuffer payload = ByteBuffer.allocate(4008);
        for (ByteBuffer outer : sent) {
            assertTrue(outer.capacity() <= 1500);
            ByteBuffer fragment = outer.slice(overheadBytes, outer.capacity() - overheadBytes);
            assertEquals(0xffff, Packets.sum(fragment, 0, 20, 0));
            assertEquals(
                    kind == Encapsulation.DIRECT, fragment.getShort(4) != 0, "a raw socket would replace the id 0");
            int place = fragment.getShort(6);
            assertEquals((place & 0x2000) == 0, outer.equals(sent.get(2)));
            assertEquals(fragment.capacity(), fragment.getShort(2));
            payload.put((place & 0x1fff) * 8, fragment, 20, fragment.capacity() - 20);
        }
        assertEquals(packet.position(20), payload);
    }

    @Test
    void processesRouterErrorsAboutBackends() {
        ByteBuffer wrapped = sent(Packets.tcp("10.9.1.5", 1, States.VIP, 80, Packets.ACK));
        String backend = "backend.all.10.77.0." + wrapped.get(19);
        MemoryPlane.Result unreachable = plane.accept(
                Packets.icmp(ROUTER, "10.99.0.1", 3, 2, 0, wrapped.duplicate().limit(28)));
        assertNull(unreachable.dropped());
        assertEquals(1, count(backend + ".passive_signals"));
        plane.accept(Packets.icmp(
                ROUTER, "10.99.0.1", 3, 4, 1000, wrapped.duplicate().limit(28)));
        ByteBuffer packet = Packets.ip(
                "10.9.1.5",
                States.VIP,
                6,
                ByteBuffer.allocate(980).putInt(1 << 16 | 80).put(13, (byte) 16).clear());
        Packets.withChecksum(packet.putShort(6, (short) 0x4000));
        assertEquals(976, plane.accept(packet).packets().get(0).getShort(26));
        nowNanos += 600_000_000_000L;
        assertNull(plane.accept(packet).dropped());
        assertEquals(
                DropReason.ICMP_INNER_MISMATCH,
                plane.accept(Packets.icmp(ROUTER, "10.99.0.1", 3, 2, 0, packet)).dropped());
    }

    @Test
    void errorForAnotherPortGoesToTheHostOnlyIfThatServesIt() throws IOException {
        ByteBuffer response = Packets.tcp(States.VIP, 22, "10.9.1.5", 4000, Packets.ACK);
        ByteBuffer error = Packets.icmp(ROUTER, States.VIP, 3, 4, 1400, response.limit(28));
        assertEquals(
                DropReason.ICMP_INNER_MISMATCH, plane.accept(error.duplicate()).dropped());

        states.addresses.add(new VirtualAddress(
                "open",
                Packets.address(States.VIP),
                6,
                81,
                "all",
                FlowKey.FIVE_TUPLE,
                true,
                true,
                Echo.REPLY,
                null,
                true));
        plane.install(states.build());
        ByteBuffer sent = sent(error.duplicate());
        assertEquals(Backend.DIRECT_MARK, sent.get(1));
        assertEquals(error.position(20), sent.position(20));
    }
}
