package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ForwardingState;
import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the nanoseconds per packet of the XDP program with the kernel's test run, without a network interface. The
 * arguments are the object file of {@code native/maglevbench.bpf.c} and the number of rounds. Prints the name, flows,
 * median, minimum and maximum for each kind of packet.
 */
public final class ProgramBench {
    private static final int PACKETS = 1 << 20;
    private static final int BACKENDS = 1000;
    private static final int MILLION = 1 << 20;
    private static final int ALL_NEW = 1 << 30;
    private static final int NO_LIMIT = Integer.MAX_VALUE;
    private static final int USUAL_LIMIT = 125_000;
    private static final int NEXT_HOP_BYTES = 56;
    private static final int LOOPBACK = 1;
    private static final int PLAN_BYTES = 48;
    private static final int ETHERNET_BYTES = 14;
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final int SYN = 0x02;
    private static final int ACK = 0x10;

    private final Pointer object;
    private final int bench;
    private final int nothing;
    private long next;

    private ProgramBench(byte[] elf) throws IOException {
        Memory bytes = Structs.of(elf);
        Memory name = Structs.of("bench");
        Memory options = Structs.options(16);
        options.setPointer(8, name);
        object = LibBpf.check(LibBpf.bpf_object__open_mem(bytes, elf.length, options));
        LibBpf.check(LibBpf.bpf_object__load(object));
        Reference.reachabilityFence(name);
        bench = program("bench");
        nothing = program("nothing");
    }

    private int program(String name) throws IOException {
        return LibBpf.check(
                LibBpf.bpf_program__fd(LibBpf.check(LibBpf.bpf_object__find_program_by_name(object, name))));
    }

    private int map(String name) throws IOException {
        return LibBpf.check(LibBpf.bpf_map__fd(LibBpf.check(LibBpf.bpf_object__find_map_by_name(object, name))));
    }

    /** Packets of a kind. The source address varies, and for more than 65,536 flows the port. */
    private record Load(String name, byte[] frame, int flows, int newFlowsPerSecond, int overheadBytes) {
        /** Packets that get an outer header of their own family. */
        Load(String name, byte[] frame, int flows, int newFlowsPerSecond) {
            this(name, frame, flows, newFlowsPerSecond, frame[12] == 8 ? 20 : 40);
        }
    }

    /** Measures everything. */
    public static void main(String[] arguments) throws IOException {
        LibBpf.load();
        ProgramBench bench = new ProgramBench(Files.readAllBytes(Path.of(arguments[0])));
        int rounds = Integer.parseInt(arguments[1]);
        ForwardingState state = state(NO_LIMIT);
        try (KernelState kernel =
                new KernelState(state, BenchStates.CONNECTIONS / 8, ProgramBench::clock, null, null)) {
            kernel.install(state);
            kernel.releasePreviousState();
            for (int row : kernel.members().keySet()) {
                cacheNextHop(kernel, row);
            }
            ConnectionTable connections = new ConnectionTable(
                    kernel.program().memory("connections", (long) BenchStates.CONNECTIONS * Long.BYTES));
            for (Load load : loads()) {
                // among the flows of the loads before, some of this one would find no place
                var unused = connections.sweep(row -> false, System.nanoTime());
                if (load.newFlowsPerSecond != state.settings().newFlowsPerSecond()) {
                    state = state(load.newFlowsPerSecond);
                    kernel.install(state);
                    kernel.releasePreviousState();
                }
                int[] nanos = bench.measure(kernel.program().entry("maglev"), load, rounds);
                System.out.printf(
                        "%s;%d;%d;%d;%d%n", load.name, load.flows, nanos[rounds / 2], nanos[0], nanos[rounds - 1]);
            }
        }
    }

    /** Sorted, without what the bench itself takes. */
    private int[] measure(int program, Load load, int rounds) throws IOException {
        int[] nanos = new int[rounds];
        for (int round = -1; round < rounds; round++) { // the first one fills tables and caches
            int own = run(nothing, load, 0);
            int all = run(program, load, load.overheadBytes);
            if (round >= 0) {
                nanos[round] = all - own;
            }
        }
        Arrays.sort(nanos);
        return nanos;
    }

    private int run(int program, Load load, int overhead) throws IOException {
        Memory zero = Structs.of(0);
        LibBpf.check(LibBpf.bpf_map_update_elem(map("target"), zero, Structs.of(program), 0));
        Memory plan = Structs.zeroed(PLAN_BYTES);
        plan.setLong(0, next);
        plan.setInt(16, load.flows);
        plan.setInt(20, overhead);
        plan.write(24, load.frame, 0, ETHERNET_BYTES);
        plan.write(38, load.frame, ETHERNET_BYTES + 10, 2);
        LibBpf.check(LibBpf.bpf_map_update_elem(map("plans"), zero, plan, 0));
        next += PACKETS;
        Memory input = Structs.of(load.frame);
        Memory options = Structs.options(80);
        options.setPointer(8, input);
        options.setInt(24, load.frame.length);
        options.setInt(60, PACKETS);
        LibBpf.check(LibBpf.bpf_prog_test_run_opts(bench, options));
        Reference.reachabilityFence(input);
        LibBpf.check(LibBpf.bpf_map_lookup_elem(map("plans"), zero, plan));
        if (plan.getLong(8) != 0) {
            throw new IllegalStateException(plan.getLong(8) + " packets of \"" + load.name + "\" were not sent.");
        }
        return options.getInt(64);
    }

    /** Two minutes behind, so that the program takes its tables for as old: nobody who only sent a SYN can be known by others. */
    private static long clock() {
        return System.nanoTime() - TimeUnit.MINUTES.toNanos(2);
    }

    private static void cacheNextHop(KernelState kernel, int row) throws IOException {
        int bytes = LibBpf.libbpf_num_possible_cpus() * NEXT_HOP_BYTES;
        Memory nextHop = Structs.zeroed(bytes);
        for (int at = 0; at < bytes; at += NEXT_HOP_BYTES) {
            nextHop.setLong(at + 24, Long.MAX_VALUE);
            nextHop.setInt(at + 32, LOOPBACK);
            nextHop.setInt(at + 36, 1500);
        }
        kernel.program().put("ways", row, nextHop);
    }

    private static List<Load> loads() throws IOException {
        byte[] tcp = frame("10.9.0.0", "192.0.2.10", TCP, 80, ACK);
        byte[] syn = frame("10.9.0.0", "192.0.2.10", TCP, 80, SYN);
        byte[] udp = frame("10.9.0.0", "192.0.2.10", UDP, 53, 0);
        byte[] tcp6 = frame("2001:db8::", "2001:db8:f::10", TCP, 443, ACK);
        byte[] direct = frame("10.9.0.0", "192.0.2.10", TCP, 81, ACK);
        List<Load> loads = new ArrayList<>();
        for (int flows : new int[] {1, 1024, MILLION}) {
            loads.add(new Load("TCP, established", tcp, flows, NO_LIMIT));
            loads.add(new Load("TCP, established, direct routing", direct, flows, NO_LIMIT, 0));
            loads.add(new Load("TCP, SYN repeated", syn, flows, NO_LIMIT));
            loads.add(new Load("UDP", udp, flows, NO_LIMIT));
            loads.add(new Load("TCP over IPv6, established", tcp6, flows, NO_LIMIT));
        }
        loads.add(new Load("flood of SYN, each a new flow", syn, ALL_NEW, NO_LIMIT));
        loads.add(new Load("the same, 125,000 a second remembered", syn, ALL_NEW, USUAL_LIMIT));
        return loads;
    }

    /** One from the middle of a TCP connection, from its IP header on. */
    static byte[] establishedPacket() throws IOException {
        byte[] frame = frame("10.9.0.0", "192.0.2.10", TCP, 80, ACK);
        return Arrays.copyOfRange(frame, ETHERNET_BYTES, frame.length);
    }

    private static byte[] frame(String from, String to, int protocol, int port, int flags) throws IOException {
        byte[] source = InetAddress.getByName(from).getAddress();
        byte[] destination = InetAddress.getByName(to).getAddress();
        boolean isV4 = source.length == 4;
        int header = isV4 ? 20 : 40;
        int length = isV4 ? 32 : 20; // as long as the frame has to be
        ByteBuffer frame = ByteBuffer.allocate(ETHERNET_BYTES + header + length);
        frame.putShort(12, (short) (isV4 ? 0x0800 : 0x86dd)).position(ETHERNET_BYTES);
        if (isV4) {
            frame.putInt(0x4500_0000 | header + length).putInt(0x4000).putInt(64 << 24 | protocol << 16);
        } else {
            frame.putInt(0x6000_0000).putInt(length << 16 | protocol << 8 | 64);
        }
        frame.put(source).put(destination).putShort((short) 0).putShort((short) port);
        if (protocol == UDP) {
            frame.putShort((short) length);
        } else {
            frame.put(frame.position() + 8, (byte) 0x50).put(frame.position() + 9, (byte) flags);
        }
        if (isV4) {
            int sum = 0;
            for (int at = 0; at < header; at += 2) {
                sum += frame.getShort(ETHERNET_BYTES + at) & 0xffff;
            }
            sum = (sum & 0xffff) + (sum >> 16);
            frame.putShort(ETHERNET_BYTES + 10, (short) ~((sum & 0xffff) + (sum >> 16)));
        }
        return frame.array();
    }

    /** A thousand backends of each kind of address, with tables of the usual size. */
    static ForwardingState state(int newFlowsPerSecond) throws IOException {
        return BenchStates.state(
                newFlowsPerSecond,
                List.of(),
                List.of(
                        BenchStates.address("tcp", "192.0.2.10", TCP, 80, "four"),
                        BenchStates.address("direct", "192.0.2.10", TCP, 81, "direct"),
                        BenchStates.address("udp", "192.0.2.10", UDP, 53, "four"),
                        BenchStates.address("tcp6", "2001:db8:f::10", TCP, 443, "six")),
                BenchStates.pool(
                        "four", BACKENDS, Encapsulation.IPIP, i -> String.format("10.1.%d.%d", i / 256, i % 256)),
                BenchStates.pool(
                        "direct", BACKENDS, Encapsulation.DIRECT, i -> String.format("10.2.%d.%d", i / 256, i % 256)),
                BenchStates.pool(
                        "six",
                        BACKENDS,
                        Encapsulation.IPIP,
                        i -> String.format("2001:db8:1::%x:%x", i / 256, i % 256)));
    }
}
