package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.ForwardingState;
import carousel.service.maglev.internal.balancer.packet.Forwarder;
import carousel.service.maglev.internal.balancer.packet.PacketBatch;
import carousel.service.maglev.internal.balancer.packet.PacketSender;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/**
 * Times the balancer's user-space operations without a device. The argument is the number of rounds. Prints the name,
 * median, minimum and maximum for each operation.
 */
public final class UserBench {
    private static final int BACKENDS = 1000;
    private static final int LARGE_TABLE = 655_373;
    private static final int PACKETS = 1 << 21;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int CHANGES = 200;

    /** Odd, so that flows come in a scattered order and each once. */
    private static final int FLOW_STRIDE = 0x9e3779b1;

    // Places in a packet.
    private static final int ID = 4;
    private static final int SOURCE_END = 14;
    private static final int SOURCE_PORT = 20;

    private UserBench() {}

    /** Measures everything. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int rounds = Integer.parseInt(arguments[0]);
        var _ = MaglevTable.fill(
                List.of("one"), new int[] {1}, 2); // the search for its classes in dozens of jars is not timed
        print("the first table of the process, ms", 0, 1, () -> tableMillis(BACKENDS, MaglevTable.DEFAULT_SIZE));
        print(
                "a table of 65,537 slots, ms",
                10 * WARM_UP_ROUNDS,
                rounds,
                () -> tableMillis(BACKENDS, MaglevTable.DEFAULT_SIZE));
        print("a table of 655,373 slots, ms", WARM_UP_ROUNDS, rounds, () -> tableMillis(BACKENDS, LARGE_TABLE));
        print(
                "100 tables of 100 backends, ms",
                0,
                rounds,
                () -> IntStream.range(0, 100)
                        .mapToDouble(pool -> tableMillis(100, MaglevTable.DEFAULT_SIZE))
                        .sum());

        Forwarder forwarder = new Forwarder();
        forwarder.install(ProgramBench.state(Integer.MAX_VALUE));
        byte[] packet = ProgramBench.establishedPacket();
        PacketBatch batch = new PacketBatch();
        for (; batch.hasCapacity(); batch.add(packet.length)) {
            batch.bytes().put(batch.nextStart(), packet);
        }
        forwarder.acceptAll(batch, 0, (bytes, start, end) -> true);
        print(
                "a packet of 1,024 flows, ns",
                WARM_UP_ROUNDS,
                rounds,
                () -> packetNanos(forwarder, batch, packet.length, 1 << 10));
        print(
                "a packet of 1,048,576 flows, ns",
                1,
                rounds,
                () -> packetNanos(forwarder, batch, packet.length, 1 << 20));
        printPauses(forwarder, batch, packet.length);
    }

    /** The longest time between two batches while another thread fills a table and installs a state; a collection for their sake is part of it. */
    private static void printPauses(Forwarder forwarder, PacketBatch batch, int length)
            throws IOException, InterruptedException {
        AtomicLong maxNanos = new AtomicLong();
        Thread packets = new Thread(() -> {
            long before = System.nanoTime();
            for (int i = 0; !Thread.currentThread().isInterrupted(); i += fill(batch, length, i, 1 << 10)) {
                forwarder.acceptAll(batch, before, (bytes, start, end) -> true);
                long now = System.nanoTime();
                maxNanos.accumulateAndGet(now - before, Math::max);
                before = now;
            }
        });
        ForwardingState state = ProgramBench.state(Integer.MAX_VALUE);
        packets.start();
        print("longest pause in a change of tables, us", CHANGES, CHANGES, () -> {
            maxNanos.set(0);
            tableMillis(BACKENDS, MaglevTable.DEFAULT_SIZE);
            forwarder.install(state);
            return maxNanos.get() / 1e3;
        });
        packets.interrupt();
        packets.join();
    }

    private static double tableMillis(int backends, int slots) {
        List<String> names = IntStream.range(0, backends)
                .mapToObj(i -> "backend-".concat(Integer.toString(BACKENDS + i)))
                .toList();
        int[] weights = new int[backends];
        Arrays.fill(weights, 1);
        long begin = System.nanoTime();
        var _ = MaglevTable.fill(names, weights, slots);
        return (System.nanoTime() - begin) / 1e6;
    }

    /** @param batch has packets in its memory, which stay as they are when they are wrapped */
    private static double packetNanos(Forwarder forwarder, PacketBatch batch, int length, int flows) {
        int[] sent = {0};
        PacketSender sender = (bytes, start, end) -> ++sent[0] > 0;
        long begin = System.nanoTime();
        for (int i = 0; i < PACKETS; i += fill(batch, length, i, flows)) {
            forwarder.acceptAll(batch, begin, sender);
        }
        forwarder.acceptAll(batch, begin, sender);
        if (sent[0] != PACKETS) {
            throw new IllegalStateException(PACKETS - sent[0] + " packets were dropped.");
        }
        return (double) (System.nanoTime() - begin) / PACKETS;
    }

    private static int fill(PacketBatch batch, int length, int first, int flows) {
        ByteBuffer buffer = batch.bytes();
        for (; batch.hasCapacity(); batch.add(length)) {
            int flow = ((first + batch.size()) * FLOW_STRIDE) & (flows - 1);
            int start = batch.nextStart();
            buffer.putShort(start + SOURCE_PORT, (short) flow);
            if (flows > 1 << Short.SIZE) {
                buffer.putShort(start + SOURCE_END, (short) (flow >> 16));
                buffer.putShort(start + ID, (short) ~(flow >> 16)); // keeps the checksum right
            }
        }
        return batch.size();
    }

    private static void print(String name, int warmUpRounds, int rounds, DoubleSupplier round) {
        double[] values = new double[warmUpRounds + rounds];
        Arrays.setAll(values, i -> round.getAsDouble());
        Arrays.sort(values, warmUpRounds, values.length);
        System.out.printf(
                "%s;%.1f;%.1f;%.1f%n",
                name, values[warmUpRounds + rounds / 2], values[warmUpRounds], values[values.length - 1]);
    }
}
