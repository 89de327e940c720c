package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends the same packets to the XDP program and the memory plane while backends and tables change, and requires
 * identical output. The packets belong to a few hundred flows, and half of them are corrupted. Set {@code
 * -Dcarousel.maglev.packets=20000000} for a longer run, and {@code -Dcarousel.maglev.seed} for other packets.
 */
@Tag("long")
class OracleTest {
    private static final int PACKETS = Integer.getInteger("carousel.maglev.packets", 200_000);
    private static final long SEED = Long.getLong("carousel.maglev.seed", 20);
    private static final int PACKETS_OF_A_STATE = 2000;

    /** Tracing takes longer than forwarding. */
    private static final int PACKETS_OF_A_TRACE = 8;

    /** Both planes restart with the next seed after this time, before a flow can expire in only one of them. */
    private static final int PACKETS_OF_A_LIFE = 10_000;

    private static final int FLOWS = 300;
    private static final int SLOTS = 251;
    private static final int BACKENDS = 8;
    private static final List<Encapsulation> ENCAPSULATIONS =
            Stream.of(Encapsulation.values()).filter(Encapsulation::isTunnel).toList();
    private static final List<State> STATES =
            List.of(State.UP, State.UP, State.UP, State.UP, State.DRAINING, State.DOWN);

    private final Random random = new Random();
    private final int[] actions = new int[TestRun.TX + 1];

    @Test
    void decidesLikeMemoryPlane() throws IOException {
        for (int life = 0; life < PACKETS / PACKETS_OF_A_LIFE; life++) {
            live(SEED + life);
        }
        for (int action : new int[] {TestRun.DROP, TestRun.PASS, TestRun.TX}) {
            assertTrue(actions[action] > PACKETS / 100, "enough packets end with action " + action);
        }
    }

    private void live(long seed) throws IOException {
        random.setSeed(seed);
        MemoryPlane oracle = new MemoryPlane(() -> 0);
        ForwardingState first = state();
        oracle.install(first);
        Kernel kernel = Kernel.with(first);
        for (int i = 1; i <= PACKETS_OF_A_LIFE; i++) {
            ByteBuffer packet = packet();
            String name =
                    "seed " + seed + ", packet " + i + ", " + HexFormat.of().formatHex(Tracer.frame(packet));
            Verdict verdict = i % PACKETS_OF_A_TRACE == 0 ? Tracer.trace(kernel.state, packet) : null;
            TestRun.Result result = kernel.run(packet);
            actions[result.action()]++;
            DropReason dropped = null;
            if (result.action() == TestRun.PASS) {
                assertTrue(isForOthers(packet, oracle), name);
            } else {
                MemoryPlane.Result expected = oracle.accept(packet);
                dropped = expected.dropped();
                assertEquals(hex(expected.packets()), hex(sent(result)), name);
            }
            if (verdict != null) {
                compare(name, verdict, result, dropped);
            }
            if (i % PACKETS_OF_A_STATE == 0 && i < PACKETS_OF_A_LIFE) {
                ForwardingState next = state();
                oracle.install(next);
                kernel.install(next);
            }
        }
        Map<String, Long> counted = Counters.of(kernel.state);
        oracle.counters().forEach((name, count) -> {
            if (name.matches("(vip|backend)\\..*\\.(packets|new_flows|conn_hit|conn_full|no_backend)")) {
                assertEquals(count, counted.get(name), "seed " + seed + ", " + name);
            }
        });
    }

    private static List<ByteBuffer> sent(TestRun.Result result) {
        return result.action() == TestRun.TX ? List.of(Tracer.packet(result.frame())) : List.of();
    }

    /** Compares the trace of a packet with its actual outcome. */
    private static void compare(String name, Verdict verdict, TestRun.Result result, @Nullable DropReason dropped) {
        switch (result.action()) {
            case TestRun.PASS -> assertEquals(new Verdict.Passed(), verdict, name);
            case TestRun.DROP ->
                assertEquals(new Verdict.Dropped(Objects.requireNonNull(dropped, name)), verdict, name);
            default -> {
                Verdict.Forwarded forwarded = assertInstanceOf(Verdict.Forwarded.class, verdict, name);
                assertEquals(hex(sent(result)), hex(List.of(forwarded.packet())), name + ", traced");
            }
        }
    }

    private static List<String> hex(List<ByteBuffer> packets) {
        return packets.stream().map(OracleTest::hex).toList();
    }

    /** Masks the identification and checksum of a fragmentable outer IPv4 header, because the id is a counter. */
    private static String hex(ByteBuffer packet) {
        byte[] bytes = new byte[packet.remaining()];
        packet.get(packet.position(), bytes);
        if (bytes[0] >> 4 == 4 && (bytes[6] & 0x40) == 0) {
            bytes[4] = bytes[5] = bytes[10] = bytes[11] = 0;
        }
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns whether the packet is for another address, or one that the program must pass to the next plane. */
    private static boolean isForOthers(ByteBuffer packet, MemoryPlane oracle) {
        if (packet.capacity() < 20) {
            return true;
        }
        if (oracle.trace(packet) instanceof Verdict.Dropped dropped && dropped.reason() == DropReason.NO_VIP) {
            return true;
        }
        boolean isV6 = (packet.get(0) & 0xf0) == 0x60;
        int address = isV6 ? 24 : 16;
        ByteBuffer ours =
                ByteBuffer.wrap(Packets.address(isV6 ? States.WEB6 : States.WEB).getAddress());
        if (packet.capacity() < address + ours.capacity()
                || !packet.slice(address, ours.capacity()).equals(ours)) {
            return true;
        }
        int protocol = packet.get(isV6 ? 6 : 9) & 0xff;
        boolean isUnusual = List.of(0, 1, 43, 44, 51, 58, 60, 135).contains(protocol);
        return isUnusual || (!isV6 && ((packet.get(0) & 15) > 5 || (packet.getShort(6) & 0x3fff) != 0));
    }

    private ByteBuffer packet() {
        int flow = random.nextInt(FLOWS);
        int[] flags = {Packets.SYN, Packets.ACK, Packets.ACK, Packets.ACK, Packets.FIN | Packets.ACK, Packets.RST};
        int flag = flags[random.nextInt(flags.length)];
        ByteBuffer packet = switch (flow % 10) {
            case 0 -> Packets.tcp("10.9.1." + flow % 7, flow, States.WEB, 80, flag);
            case 1 -> Packets.udp("10.9.1." + flow % 7, flow, States.WEB, 53, random.nextInt(30));
            case 2 -> Packets.tcp("10.9.1." + flow % 7, flow, States.WEB, 8080, flag);
            case 3 -> Packets.udp("2001:db8::" + flow % 7, flow, States.WEB6, 53, random.nextInt(30));
            case 4 -> Packets.udp("10.9.1." + flow % 7, flow, States.WEB, 123, random.nextInt(30));
            case 5 -> Packets.udp("2001:db8::" + flow % 7, flow, States.WEB6, 123, random.nextInt(30));
            case 6 -> Packets.tcp("10.9.1." + flow % 7, flow, States.WEB, 8443, flag);
            case 7 -> Packets.tcp("2001:db8::" + flow % 7, flow, States.WEB6, 8443, flag);
            default -> Packets.tcp("2001:db8::" + flow % 7, flow, States.WEB6, 443, flag);
        };
        if (random.nextBoolean()) {
            return packet;
        }
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
            int at = random.nextInt(packet.capacity());
            packet.put(
                    at, (byte) (random.nextBoolean() ? random.nextInt() : packet.get(at) ^ (1 << random.nextInt(8))));
        }
        if ((packet.get(0) & 0xf0) == 0x40 && random.nextBoolean()) {
            Packets.sealed(packet);
        }
        int length = random.nextInt(8) == 0 ? 1 + random.nextInt(packet.capacity()) : packet.capacity();
        return ByteBuffer.allocate(length).put(0, packet, 0, length);
    }

    private static VirtualAddress withAffinity(String name, String address, int prefixLength) {
        return new VirtualAddress(
                name,
                Packets.address(address),
                6,
                8443,
                "all",
                FlowKey.FIVE_TUPLE,
                true,
                true,
                VirtualAddress.Echo.FORWARD,
                new Affinity(3600, prefixLength),
                false);
    }

    private ForwardingState state() {
        States states = new States()
                .address("web", States.WEB, 6, 80, "all", FlowKey.FIVE_TUPLE)
                .address("dns", States.WEB, 17, 0, "all", FlowKey.THREE_TUPLE)
                .address("any", States.WEB, 0, 0, "some", FlowKey.SOURCE_PORT)
                .address("time", States.WEB, 17, 123, "all", FlowKey.FIVE_TUPLE)
                .address("time6", States.WEB6, 17, 123, "some", FlowKey.FIVE_TUPLE)
                .address("web6", States.WEB6, 6, 443, "all", FlowKey.FIVE_TUPLE)
                .address("dns6", States.WEB6, 17, 53, "some", FlowKey.SOURCE)
                .address(withAffinity("shop", States.WEB, 30))
                .address(withAffinity("shop6", States.WEB6, 127));
        states.connections = 1 << 18; // so that neither connection table fills up
        states.newFlowsPerSecond = Integer.MAX_VALUE;
        for (String pool : List.of("all", "some")) {
            List<String> up = new ArrayList<>();
            for (int i = 0; i < BACKENDS; i++) {
                State state = STATES.get(random.nextInt(STATES.size()));
                String address = i % 4 == 3 ? "2001:db8:77::" + i : "10.77.0." + i;
                states.backend(pool, address, ENCAPSULATIONS.get(i % ENCAPSULATIONS.size()), state);
                if (state == State.UP) {
                    up.add(address);
                }
            }
            if (!up.isEmpty()) {
                states.slots(
                        pool,
                        SLOTS,
                        random.ints(SLOTS, 0, up.size()).mapToObj(up::get).toArray(String[]::new));
            }
        }
        return states.build();
    }
}
