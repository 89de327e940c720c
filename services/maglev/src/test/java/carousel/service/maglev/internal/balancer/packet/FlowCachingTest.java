package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a forwarder with one whose flow cache is cleared before each packet. The results must be equal. */
class FlowCachingTest {
    private static final int[] FLAGS = {Packets.SYN, Packets.SYN | Packets.ACK, Packets.FIN | Packets.ACK, Packets.RST};

    /** Delays below one second, and beyond the lifetimes of closed connections, datagram flows and open connections. */
    private static final long[] DELAYS_MILLIS = {300, 700, 6_000, 40_000, 500_000};

    private static final List<Backend.State> STATES = List.of(Backend.State.values());
    private static final String BY_SOURCE = "192.0.2.11";

    private static ForwardingState state(Random random) {
        States states =
                States.usual(Encapsulation.GUE).service("sticky", BY_SOURCE, 6, 80, FlowKey.SOURCE, true, Echo.FORWARD);
        for (int i = 12; i <= 15; i++) {
            states.backend("10.77.0." + i, Encapsulation.GUE, STATES.get(random.nextInt(STATES.size())));
        }
        return states.build();
    }

    private static ByteBuffer packet(Random random) {
        int port = 1 + random.nextInt(2);
        int flags = random.nextInt(6) == 0 ? FLAGS[random.nextInt(FLAGS.length)] : Packets.ACK;
        return switch (random.nextInt(5)) {
            case 0 -> Packets.tcp("10.9.1.5", port, States.VIP, 80, flags);
            case 1 -> Packets.tcp("10.9.1.5", port, BY_SOURCE, 80, flags);
            case 2 -> Packets.tcp("2001:db8::5", port, States.VIP6, 443, flags);
            case 3 -> Packets.tcp("2001:db8::5", port, "2001:db8:e::10", 443, flags);
            default -> Packets.udp("10.9.1.5", port, States.VIP, 53, 10);
        };
    }

    private static PacketSender into(List<String> sent) {
        return (bytes, start, end) ->
                sent.add(Packets.hex(ByteBuffer.allocate(end - start).put(0, bytes, start, end - start)));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void cacheDoesNotChangePacketsOrCounters(long seed) {
        Random random = new Random(seed);
        Forwarder uncached = new Forwarder();
        Forwarder cached = new Forwarder();
        ByteBuffer buffer = ByteBuffer.allocate(Forwarder.HEADROOM + 100);
        PacketBatch batch = new PacketBatch();
        long nowNanos = 0;
        for (int change = 0; change < 40; change++) {
            ForwardingState state = state(random);
            cached.install(state);
            for (int round = 0; round < 10; round++) {
                nowNanos += random.nextBoolean() ? 0 : DELAYS_MILLIS[random.nextInt(DELAYS_MILLIS.length)] * 1_000_000;
                List<String> expected = new ArrayList<>();
                for (int left = random.nextInt(20); left > 0; left--) {
                    ByteBuffer packet = packet(random);
                    int length = packet.capacity();
                    batch.bytes().put(batch.nextStart(), packet, 0, length);
                    batch.add(length);
                    uncached.install(state);
                    buffer.put(Forwarder.HEADROOM, packet, 0, length);
                    uncached.accept(buffer, Forwarder.HEADROOM, Forwarder.HEADROOM + length, nowNanos, into(expected));
                }
                List<String> sent = new ArrayList<>();
                cached.acceptAll(batch, nowNanos, into(sent));
                assertEquals(expected, sent, "change " + change + ", round " + round);
            }
        }
        assertEquals(uncached.counters(nowNanos), cached.counters(nowNanos));
    }
}
