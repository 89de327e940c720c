package carousel.deployment.internal;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.ProblemSource;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
 * Interrupts a deployed bundle that hangs while starting or stopping, because it blocks the thread that deploys all later
 * bundles. This is a synchronous listener so that it is called on that thread and can record it.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = ProblemSource.class, immediate = true)
public final class StartWatch implements SynchronousBundleListener, ProblemSource {
    /** The start timeout, excluding time spent waiting for a CPU. A normal start takes milliseconds. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A stop may have to finish its work first. */
    static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(25);

    private static final long POLL_MILLIS = 1000;

    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** A start or a stop in progress, and the thread that runs it. */
    private record Call(Bundle bundle, String verb, Thread thread, long beginNanos, long timeoutNanos) {}

    private final Map<Long, Call> watched = new ConcurrentHashMap<>();

    /** The calls that have been interrupted, and have not returned. */
    private final Map<Long, Call> stuck = new ConcurrentHashMap<>();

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
        boolean isStart = event.getType() == BundleEvent.STARTING;
        if ((isStart || event.getType() == BundleEvent.STOPPING)
                && !bundle.getLocation().startsWith("reference:")
                && id != 0) {
            watched.put(
                    id,
                    new Call(
                            bundle,
                            isStart ? "start" : "stop",
                            Thread.currentThread(),
                            loadAwareNanos.getAsLong(),
                            isStart ? TIMEOUT_NANOS : STOP_TIMEOUT_NANOS));
            startPolling();
        } else if (event.getType() == BundleEvent.STARTED || event.getType() == BundleEvent.STOPPED) {
            returned(id);
        }
    }

    private synchronized void returned(long bundleId) {
        watched.remove(bundleId);
        if (stuck.remove(bundleId) != null) {
            Thread.interrupted(); // The interrupt was meant for the bundle, and not for the rest of its update.
        }
    }

    @Override
    public CompletionStage<List<Problem>> problems() {
        return CompletableFuture.completedFuture(stuck.values().stream()
                .map(call -> new Problem(
                        Problem.Severity.WARNING,
                        "bundle_stuck",
                        String.valueOf(call.bundle.getSymbolicName()),
                        "The bundle " + call.bundle.getSymbolicName() + " hangs in its " + call.verb
                                + ", which blocks further deployments.",
                        "Remove its jar, and restart the node. The log shows where it hangs."))
                .toList());
    }

    /** Interrupts each thread whose bundle has not started or stopped within the timeout. */
    synchronized void interruptTimedOutStarts() {
        if (watched.isEmpty()) {
            stopPolling();
            return;
        }
        long nowNanos = loadAwareNanos.getAsLong();
        watched.forEach((id, call) -> {
            if (nowNanos - call.beginNanos >= call.timeoutNanos && watched.remove(id, call)) {
                stuck.put(id, call);
                interrupt(call);
            }
        });
    }

    private static void interrupt(Call call) {
        StackTraceElement[] stack = call.thread.getStackTrace();
        LOGGER.error(
                "bundle {} {} did not {} within {} s{}: interrupting it; the node continues without this bundle",
                call.bundle.getSymbolicName(),
                call.bundle.getVersion(),
                call.verb,
                TimeUnit.NANOSECONDS.toSeconds(call.timeoutNanos),
                stack.length == 0 ? "" : ", at " + stack[0]);
        call.thread.interrupt();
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
