package carousel.deployment.internal;

import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Interrupts a deployed bundle that hangs while starting, because it blocks the thread that deploys all later bundles.
 * This is a synchronous listener so that it is called on the starting thread and can record it.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class StartWatch implements SynchronousBundleListener {
    /** The start timeout, excluding time spent waiting for a CPU. A normal start takes milliseconds. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_MILLIS = 1000;

    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** A bundle that is starting, and the thread that starts it. */
    private record Start(Bundle bundle, Thread starter, long beginNanos) {}

    private final Map<Long, Start> watched = new ConcurrentHashMap<>();
    /** Checks for timeouts. It exists only while bundles start, so that an idle node does not poll. Guarded by this. */
    private @Nullable ScheduledExecutorService timer;

    private final BundleContext context;
    private final LongSupplier loadAwareNanos;

    /**
     * Starts listening for bundle events.
     *
     * @param loadAwareNanos a clock that stops while the process waits for a CPU, so that a busy machine causes no timeout
     */
    @Activate
    public StartWatch(
            BundleContext context,
            @Reference(target = "(carousel.time=own)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    LongSupplier loadAwareNanos) {
        this.context = context;
        this.loadAwareNanos = loadAwareNanos == null ? System::nanoTime : loadAwareNanos;
        context.addBundleListener(this);
    }

    @Deactivate
    public synchronized void close() {
        context.removeBundleListener(this);
        stopPolling();
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        Bundle bundle = event.getBundle();
        long id = bundle.getBundleId();
        if (event.getType() == BundleEvent.STARTING && !bundle.getLocation().startsWith("reference:") && id != 0) {
            watched.put(id, new Start(bundle, Thread.currentThread(), loadAwareNanos.getAsLong()));
            startPolling();
        } else if (event.getType() == BundleEvent.STARTED || event.getType() == BundleEvent.STOPPED) {
            watched.remove(id);
        }
    }

    /** Interrupts each thread whose bundle has not started within the timeout. */
    synchronized void interruptTimedOutStarts() {
        if (watched.isEmpty()) {
            stopPolling();
            return;
        }
        long nowNanos = loadAwareNanos.getAsLong();
        watched.forEach((id, start) -> {
            if (nowNanos - start.beginNanos >= TIMEOUT_NANOS && watched.remove(id, start)) {
                interrupt(start);
            }
        });
    }

    private static void interrupt(Start start) {
        StackTraceElement[] stack = start.starter.getStackTrace();
        LOGGER.error(
                "bundle {} {} did not start within {} s{}: interrupting it; the node continues without"
                        + " this bundle",
                start.bundle.getSymbolicName(),
                start.bundle.getVersion(),
                TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS),
                stack.length == 0 ? "" : ", at " + stack[0]);
        start.starter.interrupt();
    }

    private synchronized void stopPolling() {
        if (timer != null) {
            timer.shutdownNow();
            timer = null;
        }
    }

    private synchronized void startPolling() {
        if (timer == null) {
            timer = ThreadPools.timer("carousel-start-watch");
            Runnable task = Futures.loggingFailure(LOGGER, "Checking bundle starts", this::interruptTimedOutStarts);
            Futures.ignore(timer.scheduleWithFixedDelay(task, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS));
        }
    }
}
