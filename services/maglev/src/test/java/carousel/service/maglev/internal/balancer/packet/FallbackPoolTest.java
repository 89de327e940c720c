package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Pool;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests two clusters with the same virtual address that are each other's fallback. */
class FallbackPoolTest {
    private static final String HERE = "10.99.0.1";
    private static final String REMOTE_ADDRESS = "10.99.1.1";

    private final MemoryPlane here = new MemoryPlane(() -> 1_000_000_000L);
    private final MemoryPlane remotePlane = new MemoryPlane(() -> 1_000_000_000L);

    private static ForwardingState cluster(String own, String other, Backend.State backends) {
        States states = States.usual(Encapsulation.GRE);
        states.tunnel = own;
        for (int i = 11; i <= 13; i++) {
            states.state("10.77.0." + i, backends);
        }
        ForwardingState state = states.build();
        Pool pool = Objects.requireNonNull(state.pools().get("all"));
        Backend balancer = new Backend(other, Packets.address(other), Encapsulation.GRE, Backend.State.UP);
        Pool elsewhere = new Pool("elsewhere", List.of(balancer), new LookupTable(0, 0, 0));
        return new ForwardingState(
                1,
                state.settings(),
                state.addresses(),
                Map.of("all", new Pool("all", pool.backends(), pool.table(), "elsewhere"), "elsewhere", elsewhere),
                state.balancers());
    }

    private static ByteBuffer only(MemoryPlane.Result result) {
        assertNull(result.dropped());
        assertEquals(1, result.packets().size());
        return result.packets().get(0);
    }

    @Test
    void usesOtherClusterWhenAllBackendsAreDown() throws IOException {
        here.install(cluster(HERE, REMOTE_ADDRESS, Backend.State.DOWN));
        remotePlane.install(cluster(REMOTE_ADDRESS, HERE, Backend.State.UP));
        ByteBuffer packet = Packets.tcp("10.9.1.5", 51_000, States.VIP, 80, Packets.SYN);
        ByteBuffer sent = only(here.accept(packet));
        assertEquals(Packets.address(REMOTE_ADDRESS), Packets.address("10.99." + sent.get(18) + "." + sent.get(19)));
        assertEquals(0x0200, sent.getShort(20), "recursion control");
        ByteBuffer arrived = only(remotePlane.accept(sent));
        assertEquals(77, arrived.get(17));
        assertEquals(0, arrived.getShort(20));
        assertEquals(packet, arrived.position(24));

        here.install(cluster(HERE, REMOTE_ADDRESS, Backend.State.UP));
        assertEquals(77, only(here.accept(packet)).get(17), "the flow comes home");
    }

    @Test
    void doesNotLoopBetweenClustersWithoutBackends() throws IOException {
        here.install(cluster(HERE, REMOTE_ADDRESS, Backend.State.DOWN));
        remotePlane.install(cluster(REMOTE_ADDRESS, HERE, Backend.State.DOWN));
        ByteBuffer sent = only(here.accept(Packets.udp("10.9.1.5", 1, States.VIP, 53, 10)));
        assertEquals(DropReason.LOOP, remotePlane.accept(sent).dropped());
        assertEquals(1, remotePlane.counters().get("vip.dns.drop.loop"));
    }

    @Test
    void sendsAllFragmentsToSameFallback() throws IOException {
        here.install(cluster(HERE, REMOTE_ADDRESS, Backend.State.DOWN));
        remotePlane.install(cluster(REMOTE_ADDRESS, HERE, Backend.State.UP));
        ByteBuffer whole = Packets.udp("10.9.1.5", 1, States.VIP, 53, 2000);
        assertEquals(
                List.of(), here.accept(Packets.fragment(whole, 1, 1000, 2008)).packets(), "it waits for the first one");
        List<ByteBuffer> sent = here.accept(Packets.fragment(whole, 1, 0, 1000)).packets();
        assertEquals(2, sent.size());
        int backend = only(remotePlane.accept(sent.get(0))).getInt(16);
        assertEquals(backend, only(remotePlane.accept(sent.get(1))).getInt(16));
    }
}
