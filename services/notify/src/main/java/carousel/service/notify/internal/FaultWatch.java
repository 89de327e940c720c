package carousel.service.notify.internal;

import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.node.Node;
import carousel.api.process.DaemonThreads;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the node's diagnosis on a dedicated thread, and reports the faults that appear and disappear. */
final class FaultWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");
    private static final long POLL_INTERVAL_MILLIS = 2000;

    private final Thread thread;

    /** Starts polling. The listener must not block. */
    FaultWatch(Node node, LocalNode local, BiConsumer<ClusterEvent, Instant> listener) {
        thread = DaemonThreads.create("carousel-notify-faults", () -> poll(node, new FaultTracker(local), listener));
        DaemonThreads.startWhenPossible(thread);
    }

    private static void poll(Node node, FaultTracker tracker, BiConsumer<ClusterEvent, Instant> listener) {
        try {
            while (true) {
                try {
                    tracker.update(Diagnosis.of(node).get()).forEach(event -> listener.accept(event, Instant.now()));
                } catch (ExecutionException e) {
                    LOG.debug("Cannot diagnose the node, which may be stopping", e);
                } catch (RuntimeException e) {
                    LOG.error("Fault events have stopped because of an internal error.", e);
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
