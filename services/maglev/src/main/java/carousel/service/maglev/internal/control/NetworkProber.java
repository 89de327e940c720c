package carousel.service.maglev.internal.control;

import carousel.api.process.DaemonThreads;
import carousel.service.maglev.internal.control.Configuration.CheckType;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs health checks over the network. One selector thread handles all sockets. Java has no non-blocking ping, so each
 * ping occupies a thread of a small pool.
 */
final class NetworkProber implements Prober, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final int MAX_CONCURRENT_PINGS = 32;

    private final Executor loop;
    private final Selector selector;
    private final Queue<HealthCheckAttempt> submitted = new ConcurrentLinkedQueue<>();
    private final ExecutorService pings =
            Executors.newFixedThreadPool(MAX_CONCURRENT_PINGS, DaemonThreads.named("maglev-ping"));
    private volatile boolean closed;

    /** Starts the selector thread. Results are delivered on {@code loop}. */
    NetworkProber(Executor loop) throws IOException {
        this.loop = loop;
        selector = Selector.open();
        DaemonThreads.start("maglev-health", this::run);
    }

    @Override
    public void check(Probe probe, Consumer<Boolean> callback) {
        Consumer<Boolean> onLoop = isAlive -> loop.execute(() -> callback.accept(isAlive));
        if (probe.check().type() != CheckType.ICMP) {
            submitted.add(new HealthCheckAttempt(probe, System.nanoTime(), onLoop));
            selector.wakeup();
            return;
        }
        try {
            pings.execute(() -> onLoop.accept(isReachable(probe)));
        } catch (RejectedExecutionException e) {
            LOG.debug("Health checks have stopped", e);
        }
    }

    private static boolean isReachable(Probe probe) {
        try {
            return probe.address().isReachable(probe.check().timeoutMillis());
        } catch (IOException e) {
            return false;
        }
    }

    private void run() {
        try (selector) {
            while (!closed) {
                selector.select(millisToWait());
                for (HealthCheckAttempt attempt = submitted.poll(); attempt != null; attempt = submitted.poll()) {
                    HealthCheckAttempt next = attempt;
                    runStep(next, () -> next.start(selector));
                }
                List<SelectionKey> ready = new ArrayList<>(selector.selectedKeys());
                selector.selectedKeys().clear();
                for (SelectionKey key : ready) {
                    if (key.isValid() && key.attachment() instanceof HealthCheckAttempt attempt) {
                        runStep(attempt, () -> attempt.advance(key));
                    }
                }
                long now = System.nanoTime();
                open().stream()
                        .filter(attempt -> attempt.remainingNanos(now) <= 0)
                        .forEach(attempt -> attempt.finish(false));
            }
            open().forEach(HealthCheckAttempt::abandon);
        } catch (IOException e) {
            LOG.error(
                    "Health checks have stopped, so backends keep their current state: {}. Restart the node.",
                    e.getMessage());
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /**
     * Runs one step of a health check. If the step throws, for example because there is no route to the backend, only
     * that check fails.
     */
    private static void runStep(HealthCheckAttempt attempt, Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            LOG.debug("A health check has failed", e);
            attempt.finish(false);
        }
    }

    private List<HealthCheckAttempt> open() {
        List<HealthCheckAttempt> open = new ArrayList<>();
        for (SelectionKey key : selector.keys()) {
            if (key.isValid() && key.attachment() instanceof HealthCheckAttempt attempt) {
                open.add(attempt);
            }
        }
        return open;
    }

    /** Returns the time until the next check times out, or 0 (wait indefinitely) if no check is pending. */
    private long millisToWait() {
        long now = System.nanoTime();
        return open().stream()
                .mapToLong(attempt -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(attempt.remainingNanos(now))) + 1)
                .min()
                .orElse(0);
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        pings.shutdownNow();
    }
}
