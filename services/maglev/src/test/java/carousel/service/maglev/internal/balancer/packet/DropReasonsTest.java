package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every bad packet is dropped for its own reason, and counted once. */
class DropReasonsTest {
    private static final String CLIENT = "10.9.1.5";
    private static final String CLIENT6 = "2001:db8::5";

    private final MemoryPlane plane = new MemoryPlane(() -> 1_000_000_000L);
    private final States states = States.usual(Encapsulation.GRE);

    @BeforeEach
    void install() throws IOException {
        states.service("whole", "192.0.2.11", 17, 53, FlowKey.FIVE_TUPLE, false, Echo.DROP);
        plane.install(states.build());
    }

    private void drops(DropReason reason, ByteBuffer packet) {
        Map<String, Long> before = plane.counters();
        MemoryPlane.Result result = plane.accept(packet);
        assertEquals(reason, result.dropped());
        Map<String, Long> after = plane.counters();
        long counted = after.entrySet().stream()
                .filter(entry -> entry.getKey().endsWith("drop." + reason.text()))
                .mapToLong(entry -> entry.getValue() - before.getOrDefault(entry.getKey(), 0L))
                .sum();
        assertEquals(1, counted, reason.text());
    }

    private static ByteBuffer udp() {
        return Packets.udp(CLIENT, 1, States.VIP, 53, 10);
    }

    private static ByteBuffer tunnel(int protocol, String payload) {
        return Packets.ip("10.77.0.254", "10.99.0.1", protocol, Packets.hex(payload));
    }

    @Test
    void dropsInvalidIpv4Headers() {
        drops(DropReason.SHORT, ByteBuffer.allocate(0));
        drops(DropReason.SHORT, udp().limit(19));
        drops(DropReason.BAD_VERSION, udp().put(0, (byte) 0x55));
        drops(DropReason.BAD_IHL, udp().put(0, (byte) 0x44));
        drops(DropReason.BAD_LENGTH, udp().putShort(2, (short) 19));
        drops(DropReason.TRUNCATED, udp().limit(37));
        drops(DropReason.IP_CHECKSUM, udp().put(8, (byte) 9));
        drops(DropReason.NO_VIP, Packets.udp(CLIENT, 1, States.VIP, 54, 10));
        drops(DropReason.NO_VIP, Packets.udp(CLIENT, 1, "192.0.2.99", 53, 10));
        drops(DropReason.L4_TRUNCATED, Packets.ip(CLIENT, States.VIP, 17, ByteBuffer.allocate(3)));
        drops(DropReason.L4_TRUNCATED, Packets.ip(CLIENT, States.VIP, 6, ByteBuffer.allocate(13)));
        drops(DropReason.L4_TRUNCATED, Packets.withChecksum(udp().putShort(2, (short) 23)), "ports are in the padding");
    }

    private void drops(DropReason reason, ByteBuffer packet, String why) {
        assertEquals(reason, plane.accept(packet).dropped(), why);
    }

    @Test
    void dropsInvalidIpv6Headers() {
        ByteBuffer tcp = Packets.tcp(CLIENT6, 1, States.VIP6, 443, Packets.SYN);
        drops(DropReason.SHORT, tcp.duplicate().limit(39));
        drops(DropReason.TRUNCATED, tcp.duplicate().limit(59));
        drops(DropReason.TRUNCATED, tcp.duplicate().putShort(4, (short) 0xffff));
        drops(DropReason.V6_JUMBO, Packets.ip(CLIENT6, States.VIP6, 0, ByteBuffer.allocate(0)));
        drops(
                DropReason.V6_RH0,
                Packets.ip(CLIENT6, States.VIP6, 43, ByteBuffer.allocate(32).put(0, (byte) 6)));
        ByteBuffer nine = ByteBuffer.allocate(100);
        for (int i = 0; i < 9; i++) {
            nine.put(8 * i, (byte) (i < 8 ? 60 : 6));
        }
        drops(DropReason.V6_EXT_LIMIT, Packets.ip(CLIENT6, States.VIP6, 60, nine));
        drops(
                DropReason.L4_TRUNCATED,
                Packets.ip(CLIENT6, States.VIP6, 60, ByteBuffer.allocate(8).put(1, (byte) 9)));
    }

    @Test
    void dropsInvalidFragments() {
        ByteBuffer tcp = Packets.ip(
                CLIENT,
                States.VIP,
                6,
                ByteBuffer.allocate(100).putShort(2, (short) 80).clear());
        drops(DropReason.TINY_FRAGMENT, Packets.fragment(tcp, 1, 0, 16));
        drops(DropReason.TINY_FRAGMENT, Packets.fragment(tcp, 1, 8, 100));
        drops(DropReason.FRAG_DISALLOWED, Packets.fragment(Packets.udp(CLIENT, 1, "192.0.2.11", 53, 99), 1, 0, 64));
        ByteBuffer gre = tunnel(47, "00000800" + "00".repeat(60));
        drops(DropReason.OUTER_FRAGMENT, Packets.fragment(gre, 1, 0, 32));
    }

    @Test
    void dropsInvalidTunnelPackets() {
        String inner = Packets.hex(udp());
        drops(DropReason.GRE_VERSION, tunnel(47, "00010800" + inner));
        drops(DropReason.GRE_ROUTING, tunnel(47, "40000800" + inner));
        drops(DropReason.GRE_CHECKSUM, tunnel(47, "8000080012345678" + inner));
        drops(DropReason.GRE_PROTO, tunnel(47, "00006558" + inner));
        drops(DropReason.INNER_VERSION, tunnel(47, "000086dd" + inner));
        drops(DropReason.INNER_VERSION, tunnel(41, inner));
        drops(DropReason.L4_TRUNCATED, tunnel(47, "0000"));
        drops(DropReason.LOOP, tunnel(4, Packets.hex(tunnel(4, inner))));
        drops(DropReason.NO_VIP, tunnel(50, inner));
        drops(DropReason.NO_VIP, Packets.udp(CLIENT, 1, "10.99.0.1", 6081, 50));
    }

    @Test
    void dropsInvalidIcmp() {
        drops(DropReason.ICMP_POLICY, Packets.icmp(CLIENT, "192.0.2.11", 8, 0, 1, udp()));
        drops(DropReason.ICMP_POLICY, Packets.icmp(CLIENT, States.VIP, 13, 0, 0, udp()));
        drops(DropReason.ICMP_TRUNCATED, Packets.ip(CLIENT, States.VIP, 1, ByteBuffer.allocate(7)));
        ByteBuffer response = Packets.udp(States.VIP, 53, CLIENT, 1, 10);
        drops(
                DropReason.ICMP_TRUNCATED,
                Packets.icmp(
                        "10.1.1.1", States.VIP, 3, 1, 0, response.duplicate().limit(22)));
        drops(DropReason.ICMP_INNER_MISMATCH, Packets.icmp("10.1.1.1", States.VIP, 3, 1, 0, udp()));
        response.putShort(6, (short) 3);
        drops(DropReason.ICMP_INNER_FRAGMENT, Packets.icmp("10.1.1.1", States.VIP, 3, 1, 0, response));
    }

    @Test
    void dropsPacketsWithoutBackend() throws IOException {
        states.backends.clear();
        plane.install(states.build());
        drops(DropReason.NO_BACKEND, udp());
    }

    @Test
    void dropsPacketsBeforeFirstState() {
        assertEquals(DropReason.NO_VIP, new MemoryPlane(() -> 0).accept(udp()).dropped());
    }
}
