package carousel.loop.internal;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.loop.LoopTimer;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A real-time loop shares a CPU with a thread that submits tasks, and can preempt it at any instruction. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class RealTimeLoopTest {
    private static final int INTERRUPTIONS = 5000;
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /**
     * A normal iteration takes under a thousandth of this. One that spins runs until the kernel throttles it, about 900
     * ms.
     */
    private static final long SPIN_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    /** Wakes the loop repeatedly. The result is the highest CPU time that the loop used between two wake-ups. */
    private static final class Interruptions {
        private final CompletableFuture<Long> maxNanos = new CompletableFuture<>();
        private final LoopTimer timer;
        private int count;
        private long lastNanos;
        private long max;

        Interruptions(NodeEventLoop loop) {
            timer = loop.newTimer(this::next);
        }

        void next() {
            long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            max = count == 0 ? 0 : Math.max(max, nanos - lastNanos);
            lastNanos = nanos;
            if (++count == INTERRUPTIONS || max >= SPIN_NANOS) {
                maxNanos.complete(max);
            } else {
                timer.start(PAUSE_NANOS);
            }
        }
    }

    @Test
    void doesNotSpinOnPreemptedProducer() throws Exception {
        try (NodeEventLoop loop = new NodeEventLoop()) {
            String loopThread = CompletableFuture.supplyAsync(RealTimeLoopTest::threadId, loop)
                    .get();
            assumeTrue(
                    pin(loopThread) && succeeds("chrt", "--rr", "--pid", "1", loopThread),
                    "real-time scheduling needs root and util-linux");
            Interruptions interruptions = new Interruptions(loop);
            long maxNanos = onOwnThread(() -> {
                assertTrue(pin(threadId()));
                loop.execute(interruptions::next);
                SingleThreadEventExecutor netty = assertInstanceOf(SingleThreadEventExecutor.class, loop.netty());
                while (!interruptions.maxNanos.isDone()) {
                    netty.lazyExecute(() -> {}); // without waking it, so most of the time is spent in the queue
                }
                return interruptions.maxNanos.get();
            });
            assertTrue(maxNanos < SPIN_NANOS, "the loop spun for " + maxNanos + " ns");
        }
    }

    private static long onOwnThread(Callable<Long> work) throws Exception {
        FutureTask<Long> task = new FutureTask<>(work);
        new Thread(task, "writer").start();
        return task.get();
    }

    private static String threadId() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/thread-self"))
                    .getFileName()
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Pins the thread to the first CPU that the process may use. */
    private static boolean pin(String threadId) throws IOException, InterruptedException {
        String first = Files.readString(Path.of("/proc/self/status"))
                .replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
        return succeeds("taskset", "--cpu-list", "--pid", first, threadId);
    }

    private static boolean succeeds(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
