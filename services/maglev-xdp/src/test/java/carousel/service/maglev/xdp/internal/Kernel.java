package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.SharedFlows.Phase;
import carousel.api.internal.os.SystemCallException;
import carousel.itest.doubles.FakeNextHop;
import com.sun.jna.Memory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Loads the XDP program without an interface, with next hops for all backends. Loading is slow, so tests with the same
 * connection capacity share a program, which is reset for each test.
 */
final class Kernel {
    private static final int ADDRESS_BYTES = 64;
    private static final int PROCESSOR_BYTES = 16;

    private static final Map<Integer, Kernel> LOADED = new HashMap<>();

    final KernelState state;
    final ConnectionTable connections;
    private final ByteBuffer table;
    private final AffinityTable affinities;

    private Kernel(KernelState state, int buckets) throws IOException {
        this.state = state;
        table = state.program().memory("connections", (long) buckets * ConnectionTable.BUCKET_BYTES);
        connections = new ConnectionTable(table);
        affinities = new AffinityTable(
                state.program().memory("affinities", (long) AffinityTable.buckets(buckets) * BucketTable.BUCKET_BYTES));
    }

    /** Returns the program with this state. Skips the test if BPF programs cannot be loaded. */
    static Kernel with(ForwardingState first) throws IOException {
        int buckets = first.settings().connections() / ConnectionTable.CONNECTIONS_PER_BUCKET;
        Kernel kernel = LOADED.get(buckets);
        if (kernel == null) {
            kernel = new Kernel(load(first, buckets), buckets);
            LOADED.put(buckets, kernel);
        }
        kernel.install(first);
        kernel.forget();
        return kernel;
    }

    private static KernelState load(ForwardingState first, int buckets) throws IOException {
        try {
            LibBpf.load();
            return new KernelState(first, buckets, System::nanoTime, null, null);
        } catch (LinkageError e) {
            return abort("libbpf1 is not installed: " + e.getMessage());
        } catch (SystemCallException e) {
            if (e.errno() == LibC.EPERM || e.errno() == LibC.ENOSYS) {
                return abort("no BPF program can be loaded here: " + e.getMessage());
            }
            throw e;
        }
    }

    void install(ForwardingState next) throws IOException {
        assertTrue(state.install(next), "there is room");
        state.releasePreviousState();
        markAllReachable(state);
    }

    private static void markAllReachable(KernelState state) throws IOException {
        int bytes = LibBpf.libbpf_num_possible_cpus() * KernelState.NEXT_HOP_BYTES;
        for (int row : state.members().keySet()) {
            Memory nextHop = state.program().get("ways", row, bytes);
            FakeNextHop.markReachable(nextHop.getByteBuffer(0, bytes), KernelState.NEXT_HOP_BYTES);
            state.program().put("ways", row, nextHop);
        }
    }

    /** Clears the connections and counters of earlier tests. */
    private void forget() throws IOException {
        XdpProgram program = state.program();
        assertEquals(0, connections.sweep(row -> false, System.nanoTime()), "connections that are left");
        assertEquals(0, affinities.sweep(row -> false, System.nanoTime()), "affinities that are left");
        state.setLocalBackends(address -> false);
        for (int row : state.members().keySet()) {
            program.clear("ways", row, KernelState.NEXT_HOP_BYTES);
        }
        markAllReachable(state);
        for (int row : state.addressNames().keySet()) {
            program.clear("service_counters", row, ADDRESS_BYTES);
        }
        for (int row = 0; row < Outcome.ALL.size(); row++) {
            program.clear("outcomes", row, Long.BYTES);
        }
        program.clear("processors", 0, PROCESSOR_BYTES);
    }

    /** Moves the expiry of all affinities into the past. */
    void expireAffinities() {
        long now = System.nanoTime();
        affinities.forEach(now, (key, entry) -> affinities.put(key, BucketTable.row(entry), Phase.DATAGRAM, -3, now));
    }

    /** Ages all flows. Their timestamps are in units of 2^32 ns. */
    void age(Duration time) {
        long seenBits = 0x1ffL << 16;
        long older = (time.toNanos() >> 32) << 16;
        for (int at = 0; at < table.capacity(); at += Long.BYTES) {
            long connection = table.getLong(at);
            if (connection != 0) {
                table.putLong(at, (connection & ~seenBits) | ((connection - older) & seenBits));
            }
        }
    }

    TestRun.Result run(ByteBuffer packet) throws IOException {
        return TestRun.once(state.program().entry("maglev"), Tracer.frame(packet));
    }

    /** The packet that is sent, in hexadecimal digits. */
    String sent(ByteBuffer packet) throws IOException {
        TestRun.Result result = run(packet);
        assertEquals(TestRun.TX, result.action(), "the packet is sent");
        ByteBuffer sent = Tracer.packet(result.frame());
        byte[] bytes = new byte[sent.remaining()];
        sent.get(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** The last number of the IPv4 address that the packet is sent to. */
    int backend(ByteBuffer packet) throws IOException {
        return Integer.parseInt(sent(packet).substring(38, 40), 16);
    }

    long outcome(Outcome outcome) throws IOException {
        return state.program().sums("outcomes", Outcome.ALL.indexOf(outcome), Long.BYTES, 1)[0];
    }
}
