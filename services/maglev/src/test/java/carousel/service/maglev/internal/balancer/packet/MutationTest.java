package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DropReason;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests randomly corrupted packets. Set {@code -Dcarousel.maglev.mutations=10000000} for a longer run. */
class MutationTest {
    private static final int BUFFER_BYTES = 2048;
    private static final List<ByteBuffer> SEEDS = seeds();

    private static Forwarder forwarder() {
        States states = States.usual(Encapsulation.GRE).service("any", "192.0.2.12", 0, 0);
        states.backend("2001:db8:77::1", Encapsulation.GUE, Backend.State.UP);
        states.backend("10.77.0.12", Encapsulation.IPIP, Backend.State.UP);
        Forwarder forwarder = new Forwarder();
        forwarder.install(states.build());
        return forwarder;
    }

    private static List<ByteBuffer> seeds() {
        ByteBuffer syn = Packets.tcp("10.9.1.5", 1, States.VIP, 80, Packets.SYN);
        ByteBuffer datagram = Packets.udp("10.9.1.5", 1, States.VIP, 53, 600);
        ByteBuffer syn6 = Packets.tcp("2001:db8::5", 1, States.VIP6, 443, Packets.SYN);
        return List.of(
                syn,
                datagram,
                syn6,
                Packets.fragment(datagram, 5, 0, 256),
                Packets.fragment(datagram, 5, 256, 512),
                Packets.icmp("10.1.1.1", States.VIP, 3, 4, 1400, Packets.udp(States.VIP, 53, "10.9.1.5", 1, 8)),
                Packets.icmp("2001:db8::1", States.VIP6, 128, 0, 7, syn6),
                Packets.ip("10.1.1.1", "10.99.0.1", 47, Packets.hex("00000800" + Packets.hex(syn))),
                Packets.ip("10.1.1.1", "10.99.0.1", 17, Packets.hex("c35017c000300000" + Packets.hex(syn))),
                Packets.ip(
                        "2001:db8::5",
                        States.VIP6,
                        0,
                        Packets.hex(
                                "3c00000000000000" + "0600000000000000" + "0001005000000000000000005002000000000000")));
    }

    /** Writes a mutated packet after the buffer's headroom, and returns its end offset. */
    private static int mutate(Random random, ByteBuffer buffer) {
        ByteBuffer seed = SEEDS.get(random.nextInt(SEEDS.size()));
        int length = seed.capacity();
        buffer.put(Forwarder.HEADROOM, seed, 0, length);
        for (int changes = random.nextInt(5); changes > 0; changes--) {
            int place = Forwarder.HEADROOM + random.nextInt(random.nextBoolean() ? Math.min(length, 64) : length);
            buffer.put(place, (byte)
                    (random.nextBoolean() ? random.nextInt() : buffer.get(place) ^ 1 << random.nextInt(8)));
        }
        int headerBytes = (buffer.get(Forwarder.HEADROOM) & 15) * 4;
        if (buffer.get(Forwarder.HEADROOM) >> 4 == 4 && headerBytes <= length && random.nextInt(8) != 0) {
            buffer.putShort(Forwarder.HEADROOM + 10, (short) 0);
            int sum = Packets.sum(buffer, Forwarder.HEADROOM, Forwarder.HEADROOM + headerBytes, 0);
            buffer.putShort(Forwarder.HEADROOM + 10, (short) ~sum);
        }
        return Forwarder.HEADROOM + (random.nextInt(8) == 0 ? random.nextInt(length + 1) : length);
    }

    @Test
    void nothingIsThrownAndEachPacketIsAccountedFor() {
        int rounds = Integer.getInteger("carousel.maglev.mutations", 300_000);
        Forwarder forwarder = forwarder();
        Random random = new Random(20);
        ByteBuffer buffer = ByteBuffer.allocate(Forwarder.HEADROOM + BUFFER_BYTES);
        long dropped = 0;
        long[] sent = new long[1];
        Set<DropReason> reasons = new HashSet<>();
        for (int round = 0; round < rounds; round++) {
            int end = mutate(random, buffer);
            DropReason reason =
                    forwarder.accept(buffer, Forwarder.HEADROOM, end, round * 1000L, (bytes, start, stop) -> {
                        assertTrue(start >= 0 && stop <= bytes.capacity() && start < stop);
                        sent[0]++;
                        return true;
                    });
            dropped += reason == null ? 0 : 1;
            if (reason != null) {
                reasons.add(reason);
            }
        }
        Map<String, Long> counters = forwarder.counters(0);
        long counted = counters.entrySet().stream()
                .filter(entry -> entry.getKey().matches("(vip\\.\\w+\\.)?drop\\..*"))
                .filter(entry -> !entry.getKey().endsWith("frag_expired"))
                .mapToLong(Map.Entry::getValue)
                .sum();
        assertEquals(dropped, counted);
        assertTrue(sent[0] > rounds / 10, sent[0] + " sent");
        assertTrue(reasons.size() > 15, reasons::toString);
    }

    @Test
    void batchesGiveSameResultsAsSinglePackets() {
        Forwarder oneByOne = forwarder();
        Forwarder inBatches = forwarder();
        Random random = new Random(21);
        ByteBuffer buffer = ByteBuffer.allocate(Forwarder.HEADROOM + BUFFER_BYTES);
        PacketBatch batch = new PacketBatch();
        long nowNanos = 0;
        for (int round = 0; round < 5000; round++) {
            nowNanos += 10_000_000;
            List<ByteBuffer> expected = new ArrayList<>();
            for (int left = random.nextInt(40); left > 0 && batch.hasCapacity(); left--) {
                int end = mutate(random, buffer);
                batch.bytes().put(batch.nextStart(), buffer, Forwarder.HEADROOM, end - Forwarder.HEADROOM);
                batch.add(end - Forwarder.HEADROOM);
                oneByOne.accept(buffer, Forwarder.HEADROOM, end, nowNanos, into(expected));
            }
            List<ByteBuffer> sent = new ArrayList<>();
            inBatches.acceptAll(batch, nowNanos, into(sent));
            assertEquals(expected, sent, "round " + round);
        }
        assertEquals(oneByOne.counters(nowNanos), inBatches.counters(nowNanos));
    }

    @Test
    void batchWithCapacityFitsLargestPacket() {
        Random random = new Random(22);
        for (int round = 0; round < 100; round++) {
            PacketBatch batch = new PacketBatch();
            for (int end = 0; batch.hasCapacity(); ) {
                assertTrue(batch.nextStart() - end >= Forwarder.HEADROOM);
                assertTrue(batch.nextStart() + PacketBatch.MAX_PACKET_BYTES
                        <= batch.bytes().capacity());
                int length = 1 + random.nextInt(PacketBatch.MAX_PACKET_BYTES >> random.nextInt(12));
                end = batch.nextStart() + length;
                batch.add(length);
            }
        }
    }

    private static PacketSender into(List<ByteBuffer> sent) {
        return (bytes, start, end) -> sent.add(ByteBuffer.allocate(end - start).put(0, bytes, start, end - start));
    }
}
