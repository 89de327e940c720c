package carousel.benchmarks;

import carousel.benchmarks.knet.KnetPathBenchmark;
import carousel.benchmarks.totem.TotemRingBenchmark;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Detects a change that makes the ring or the links several times slower. Each benchmark alternates with a fixed
 * workload on the same thread and is compared by CPU time, so that the machine's speed and load cancel out. Exits with
 * status 1 if a benchmark exceeds its limit in every round.
 */
public final class SpeedGuard {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long ROUND_NANOS = 100_000_000;

    /** Rounds go on until the code is compiled, which a busy machine delays. */
    private static final int MAX_ROUNDS = 100;

    private static final int MIN_ROUNDS = 8;
    private static final int BATCH = TotemRingBenchmark.BATCH;
    private static final ByteBuffer PACKET = ByteBuffer.allocateDirect(1400);
    private static final ByteBuffer COPY = ByteBuffer.allocateDirect(PACKET.capacity());

    /**
     * Something to guard.
     *
     * @param limit for the time of a message, in baselines: about four times what it takes
     */
    private record Work(String name, Runnable batch, double limit) {}

    private SpeedGuard() {}

    /** Takes no arguments. */
    public static void main(String[] arguments) {
        boolean holds = true;
        for (Work work : List.of(
                new Work("ring of three, 64 B", ring(64), 2.5),
                new Work("ring of three, 1400 B", ring(1400), 8),
                new Work("link in clear, 1400 B", link(1400), 2))) {
            double baselineNanos = Double.MAX_VALUE;
            double workNanos = Double.MAX_VALUE;
            for (int round = 0; round < (workNanos / baselineNanos <= work.limit ? MIN_ROUNDS : MAX_ROUNDS); round++) {
                baselineNanos = Math.min(baselineNanos, nanos(SpeedGuard::baseline));
                workNanos = Math.min(workNanos, nanos(work.batch));
            }
            double best = workNanos / baselineNanos;
            System.out.printf(
                    "%-24s %6.2f baselines a message, at most %.1f are allowed%n", work.name, best, work.limit);
            holds &= best <= work.limit;
        }
        System.exit(holds ? 0 : 1);
    }

    private static double nanos(Runnable batch) {
        long begin = THREADS.getCurrentThreadCpuTime();
        long spent;
        int batches = 0;
        do {
            batch.run();
            batches++;
            spent = THREADS.getCurrentThreadCpuTime() - begin;
        } while (spent < ROUND_NANOS);
        return (double) spent / batches;
    }

    /** Copies and hashes packets. A change here changes all limits. */
    private static void baseline() {
        for (int i = 0; i < BATCH; i++) {
            COPY.put(0, PACKET, 0, PACKET.capacity());
            long hash = i;
            for (int at = 0; at < COPY.capacity(); at += Long.BYTES) {
                hash = hash * 0x100_0000_01b3L ^ COPY.getLong(at);
            }
            PACKET.putLong(0, hash);
        }
    }

    private static Runnable ring(int messageBytes) {
        TotemRingBenchmark ring = new TotemRingBenchmark();
        ring.messageBytes = messageBytes;
        ring.senders = 1;
        ring.form();
        return ring::orderAndDeliver;
    }

    private static Runnable link(int messageBytes) {
        KnetPathBenchmark link = new KnetPathBenchmark();
        link.messageBytes = messageBytes;
        link.crypto = "clear";
        link.connect();
        return () -> {
            for (int i = 0; i < BATCH; i++) {
                link.sendAndReceive();
            }
        };
    }
}
