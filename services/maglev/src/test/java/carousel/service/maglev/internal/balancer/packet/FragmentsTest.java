package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests fragmented datagrams in any order, with one balancer and with several. */
class FragmentsTest {
    private long nowNanos = 1_000_000_000_000L;
    private final MemoryPlane plane = new MemoryPlane(() -> nowNanos);
    private final States states = States.usual(Encapsulation.GRE);

    @BeforeEach
    void install() throws IOException {
        plane.install(states.build());
    }

    private static List<ByteBuffer> fragments(String client, int port, int identification) {
        ByteBuffer whole = Packets.udp(client, port, States.VIP, 53, 3000);
        List<ByteBuffer> fragments = new ArrayList<>();
        for (int from = 0; from < 3008; from += 1000) {
            fragments.add(Packets.fragment(whole, identification, from, from + 1000));
        }
        return fragments;
    }

    private long count(String name) {
        return plane.counters().getOrDefault(name, 0L);
    }

    /** Routers choose a path by that port, and fragments on different paths would be reordered. */
    @Test
    void allFragmentsUseOuterPortOfTheirFlow() throws IOException {
        plane.install(States.usual(Encapsulation.GUE).build());
        List<ByteBuffer> packets = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            packets.addAll(fragments("10.9.1." + i, i, 1));
            packets.add(Packets.udp("10.9.1." + i, i, States.VIP, 53, 10));
        }
        Collections.shuffle(packets, new Random(5));
        Map<Integer, Set<Short>> ports = new HashMap<>();
        for (ByteBuffer packet : packets) {
            for (ByteBuffer sent : plane.accept(packet).packets()) {
                ports.computeIfAbsent(sent.getInt(28 + 12), client -> new HashSet<>())
                        .add(sent.getShort(20));
            }
        }
        assertEquals(
                Collections.nCopies(20, 1),
                ports.values().stream().map(Set::size).toList());
    }

    /** Datagrams of many clients with equal identifications, mixed. */
    @Test
    void allFragmentsGoToBackendOfTheirFlow() {
        List<ByteBuffer> packets = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            packets.addAll(fragments("10.9.1." + i, i, i % 3));
        }
        Collections.shuffle(packets, new Random(4));
        Map<Integer, Set<Integer>> backends = new HashMap<>();
        Map<Integer, Integer> arrived = new HashMap<>();
        for (ByteBuffer packet : packets) {
            MemoryPlane.Result result = plane.accept(packet);
            assertNull(result.dropped());
            for (ByteBuffer sent : result.packets()) {
                int client = sent.getInt(24 + 12);
                backends.computeIfAbsent(client, key -> new HashSet<>()).add(sent.getInt(16));
                arrived.merge(client, 1, Integer::sum);
            }
        }
        assertEquals(100, backends.size());
        for (int i = 0; i < 100; i++) {
            int client = 0x0a090100 | i;
            assertEquals(4, arrived.get(client));
            ByteBuffer bare = plane.accept(Packets.udp("10.9.1." + i, i, States.VIP, 53, 10))
                    .packets()
                    .get(0);
            assertEquals(Set.of(bare.getInt(16)), backends.get(client));
        }
        assertEquals(100, count("vip.dns.frag_first"));
        assertEquals(300, count("vip.dns.frag_later"));
        assertEquals(500, count("vip.dns.packets"));
    }

    @Test
    void dropsOrphanedFragmentsAfterOneSecond() {
        List<ByteBuffer> fragments = fragments("10.9.1.5", 1, 7);
        assertEquals(List.of(), plane.accept(fragments.get(1)).packets());
        assertEquals(List.of(), plane.accept(fragments.get(2)).packets());
        nowNanos += 1_000_000_000;
        assertEquals(1, plane.accept(fragments.get(0)).packets().size());
        assertEquals(2, count("vip.dns.frag_expired"));
        assertEquals(2, count("vip.dns.drop.frag_expired"));
        assertEquals(1, plane.accept(fragments.get(3)).packets().size());
        nowNanos += 30_000_000_000L;
        assertEquals(List.of(), plane.accept(fragments.get(3)).packets(), "the datagram is forgotten");
    }

    @Test
    void limitsQueuedFragments() {
        ByteBuffer whole = Packets.udp("10.9.1.5", 1, States.VIP, 53, 60_000);
        for (int i = 1; i <= FragmentInput.MAX_PACKETS; i++) {
            assertNull(
                    plane.accept(Packets.fragment(whole, 1, 8 * i, 8 * i + 8)).dropped());
        }
        assertEquals(
                DropReason.FRAG_OVERFLOW,
                plane.accept(Packets.fragment(whole, 1, 800, 808)).dropped());
        int held = 0;
        while (plane.accept(Packets.fragment(whole, 2 + held, 8, 50_008)).dropped() == null) {
            held++;
        }
        assertTrue(Math.abs(FragmentInput.MAX_BYTES / 50_020 - held) <= 1, held + " are held");
        nowNanos += 1_000_000_000;
        for (int i = 0; i < FragmentInput.MAX_DATAGRAMS; i++) {
            assertNull(plane.accept(Packets.fragment(whole, i, 8, 16)).dropped());
        }
        assertEquals(
                DropReason.FRAG_LIMIT,
                plane.accept(Packets.fragment(whole, 5000, 8, 16)).dropped());
    }

    @Test
    void dropsFragmentsAfterBackendDied() throws IOException {
        List<ByteBuffer> fragments = fragments("10.9.1.5", 1, 7);
        int backend = plane.accept(fragments.get(0)).packets().get(0).get(19);
        plane.install(states.state("10.77.0." + backend, Backend.State.DOWN).build());
        assertEquals(DropReason.NO_BACKEND, plane.accept(fragments.get(1)).dropped());
    }

    /** The router spreads the fragments over the nodes. Each is redirected once, to the owner of its address pair. */
    @Test
    void redirectsFragmentsToOneBalancer() throws IOException {
        List<MemoryPlane> planes = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            States own = States.usual(Encapsulation.GRE);
            own.tunnel = "10.99.0." + i;
            for (int k = 1; k <= 3; k++) {
                own.balancers.add(
                        new Backend("" + k, Packets.address("10.99.0." + k), Encapsulation.GRE, Backend.State.UP));
            }
            MemoryPlane node = new MemoryPlane(() -> nowNanos);
            node.install(own.build());
            planes.add(node);
        }
        Random random = new Random(2);
        Set<Integer> owners = new HashSet<>();
        for (int client = 1; client <= 50; client++) {
            Set<Integer> backends = new HashSet<>();
            int arrived = 0;
            List<ByteBuffer> fragments = fragments("10.9.1." + client, client, 1);
            Collections.shuffle(fragments, random);
            for (ByteBuffer fragment : fragments) {
                List<ByteBuffer> sent =
                        planes.get(random.nextInt(3)).accept(fragment).packets();
                if (!sent.isEmpty() && sent.get(0).get(17) == 99) {
                    assertEquals(0x0100, sent.get(0).getShort(20), "recursion control");
                    owners.add((int) sent.get(0).get(19));
                    sent = planes.get(sent.get(0).get(19) - 1)
                            .accept(sent.get(0))
                            .packets();
                }
                for (ByteBuffer packet : sent) {
                    assertEquals(77, packet.get(17));
                    backends.add(packet.getInt(16));
                    arrived++;
                }
            }
            assertEquals(4, arrived);
            assertEquals(1, backends.size());
        }
        assertEquals(3, owners.size());
        assertTrue(planes.get(0).counters().containsKey("vip.dns.frag_redirect"));
    }

    /** The ping is fragmented, and its virtual address accepts only TCP. */
    @Test
    void sendsFragmentedPingToSameBackend() throws IOException {
        states.addresses.clear();
        states.service("web", States.VIP, 6, 80);
        plane.install(states.build());
        ByteBuffer whole = Packets.icmp("10.9.1.5", States.VIP, 8, 0, 1, ByteBuffer.allocate(3000));
        int backend = plane.accept(Packets.icmp("10.9.1.5", States.VIP, 8, 0, 1, ByteBuffer.allocate(10)))
                .packets()
                .get(0)
                .getInt(16);
        for (int from = 0; from < 3008; from += 1000) {
            MemoryPlane.Result result = plane.accept(Packets.fragment(whole, 7, from, from + 1000));
            assertNull(result.dropped());
            assertEquals(backend, result.packets().get(0).getInt(16));
        }
        ByteBuffer other = Packets.icmp("10.9.1.5", States.VIP, 13, 0, 1, ByteBuffer.allocate(3000));
        assertEquals(
                DropReason.ICMP_POLICY,
                plane.accept(Packets.fragment(other, 8, 0, 1000)).dropped());
        states.addresses.clear();
        states.service("web", States.VIP, 6, 80, FlowKey.FIVE_TUPLE, true, Echo.DROP);
        plane.install(states.build());
        assertEquals(
                DropReason.ICMP_POLICY,
                plane.accept(Packets.fragment(whole, 9, 1000, 2000)).dropped());
    }

    /** A whole datagram with a fragment header, as translators make them (RFC 6946). */
    @Test
    void atomicFragmentIsAWholePacket() throws IOException {
        states.service("dns6", States.VIP6, 17, 53);
        plane.install(states.build());
        ByteBuffer bare = Packets.udp("2001:db8::5", 7, States.VIP6, 53, 10);
        ByteBuffer payload = ByteBuffer.allocate(26).put(0, (byte) 17).put(8, bare, 40, 18);
        ByteBuffer atomic = Packets.ip("2001:db8::5", States.VIP6, 44, payload);
        assertEquals(
                plane.accept(bare).packets().get(0).getInt(16),
                plane.accept(atomic).packets().get(0).getInt(16));
        assertEquals(1, count("vip.dns6.conn_hit"));
    }

    /** The fragments are as long as the path allows, so a tunnel header no longer fits. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void redirectsFragmentsOfFullSize(boolean isV6) throws IOException {
        states.service("dns6", States.VIP6, 17, 53);
        states.balancers.add(new Backend("2", Packets.address("10.99.0.2"), Encapsulation.GRE, Backend.State.UP));
        plane.install(states.build());
        MemoryPlane owner = new MemoryPlane(() -> nowNanos);
        states.tunnel = "10.99.0.2";
        owner.install(states.build());

        ByteBuffer whole = isV6
                ? Packets.udp("2001:db8::5", 1, States.VIP6, 53, 3000)
                : Packets.udp("10.9.1.5", 1, States.VIP, 53, 3000);
        int headerBytes = isV6 ? 48 : 20;
        int stepBytes = (1500 - headerBytes) & ~7;
        ByteBuffer payload = ByteBuffer.allocate(3008);
        int lastFragments = 0;
        for (int from = 0; from < 3008; from += stepBytes) {
            ByteBuffer fragment = isV6
                    ? fragment6(whole, from, from + stepBytes)
                    : Packets.fragment(whole, 7, from, from + stepBytes);
            for (ByteBuffer redirected : plane.accept(fragment).packets()) {
                assertTrue(redirected.capacity() <= 1500);
                ByteBuffer sent = owner.accept(redirected).packets().get(0);
                int field = sent.getShort(24 + (isV6 ? 42 : 6));
                int dataBytes = sent.capacity() - 24 - headerBytes;
                payload.put(isV6 ? field & ~7 : (field & 0x1fff) * 8, sent, 24 + headerBytes, dataBytes);
                lastFragments += (field & (isV6 ? 1 : 0x2000)) == 0 ? 1 : 0;
            }
        }
        assertEquals(whole.position(isV6 ? 40 : 20), payload);
        assertEquals(1, lastFragments);
    }

    private static ByteBuffer fragment6(ByteBuffer whole, int from, int to) {
        int end = Math.min(to, whole.capacity() - 40);
        ByteBuffer data = ByteBuffer.allocate(8 + end - from).put(0, (byte) 17).putInt(4, 7);
        data.putShort(2, (short) (from | (end == to ? 1 : 0))).put(8, whole, 40 + from, end - from);
        return Packets.ip("2001:db8::5", States.VIP6, 44, data);
    }
}
