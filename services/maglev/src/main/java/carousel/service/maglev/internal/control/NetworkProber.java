package carousel.service.maglev.internal.control;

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
    private static final int PINGS_AT_ONCE = 32;

    private final Executor loop;
    private final Selector selector;
    private final Queue<Inquiry> begun = new ConcurrentLinkedQueue<>();
    private final ExecutorService pings =
            Executors.newFixedThreadPool(PINGS_AT_ONCE, task -> background(task, "maglev-ping"));
    private volatile boolean closed;

    /** Starts the selector thread. Results are delivered on {@code loop}. */
    NetworkProber(Executor loop) throws IOException {
        this.loop = loop;
        selector = Selector.open();
        background(this::run, "maglev-health").start();
    }

    private static Thread background(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void ask(Probe probe, Consumer<Boolean> answer) {
        Consumer<Boolean> onLoop = lives -> loop.execute(() -> answer.accept(lives));
        if (probe.check().type() != CheckType.ICMP) {
            begun.add(new Inquiry(probe, System.nanoTime(), onLoop));
            selector.wakeup();
            return;
        }
        try {
            pings.execute(() -> onLoop.accept(isReachable(probe)));
        } catch (RejectedExecutionException e) {
            LOG.debug("Health checks have ended", e);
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
                for (Inquiry inquiry = begun.poll(); inquiry != null; inquiry = begun.poll()) {
                    Inquiry next = inquiry;
                    take(next, () -> next.begin(selector));
                }
                List<SelectionKey> ready = new ArrayList<>(selector.selectedKeys());
                selector.selectedKeys().clear();
                for (SelectionKey key : ready) {
                    if (key.isValid() && key.attachment() instanceof Inquiry inquiry) {
                        take(inquiry, () -> inquiry.advance(key));
                    }
                }
                long now = System.nanoTime();
                open().stream().filter(inquiry -> inquiry.leftNanos(now) <= 0).forEach(inquiry -> inquiry.end(false));
            }
            open().forEach(Inquiry::abandon);
        } catch (IOException e) {
            LOG.error("Backends are not asked any more, and stay what they are; restart the node: {}", e.getMessage());
        }
    }

    /** One I/O step of a check. */
    private interface Step {
        void run() throws IOException;
    }

    /**
     * Runs a step. If it fails, for example without a route or support for the address family, this node counts the
     * check as failed. Other checks continue.
     */
    private static void take(Inquiry inquiry, Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            LOG.debug("A health check has failed", e);
            inquiry.end(false);
        }
    }

    private List<Inquiry> open() {
        List<Inquiry> open = new ArrayList<>();
        for (SelectionKey key : selector.keys()) {
            if (key.isValid() && key.attachment() instanceof Inquiry inquiry) {
                open.add(inquiry);
            }
        }
        return open;
    }

    /** Returns the time until the next check times out, or 0 (wait indefinitely) if no check is pending. */
    private long millisToWait() {
        long now = System.nanoTime();
        return open().stream()
                .mapToLong(inquiry -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(inquiry.leftNanos(now))) + 1)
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
