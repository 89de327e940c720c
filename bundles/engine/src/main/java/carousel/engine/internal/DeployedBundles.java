package carousel.engine.internal;

import carousel.api.internal.StoredDeployments;
import carousel.api.process.ThreadPools;
import carousel.common.lifecycle.TimedCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * Delays the node's start until the deployed bundles and their settings are in place, because corosync.conf may name
 * their providers. Its methods are called one at a time, and run each further attempt on another thread.
 */
final class DeployedBundles {
    private static final String THREAD = "carousel-start";
    private static final long RETRY_MILLIS = 250;

    /** The applications start before the node only if a provider is still missing after this time. */
    private static final long START_ALL_AFTER_MILLIS = 12 * RETRY_MILLIS;

    private interface Step {
        void run() throws InterruptedException;
    }

    private final BundleContext context;
    private volatile boolean hasWaited;

    /** A bundle may register its provider on a thread of its own, so it gets the time of a start for that. */
    private volatile long waitedMillis;

    DeployedBundles(BundleContext context) {
        this.context = context;
    }

    /** Returns whether any bundle came from the directory deploy or from "carousel deploy". */
    static boolean exist(BundleContext context) {
        return Stream.of(context.getBundles())
                .map(bundle -> bundle.getLocation())
                .anyMatch(location -> location.startsWith("file:") || location.startsWith("cluster:"));
    }

    /** Runs the first attempt after the stored providers have started, which may replace the distribution's. */
    void afterStoredProviders(Runnable attempt) {
        StoredDeployments stored = stored();
        runBefore(stored == null ? () -> {} : stored::startProviders, attempt);
    }

    /** Returns true, and runs the attempt later, if a missing provider can still arrive. */
    boolean retries(Runnable attempt) {
        if (awaitBundles(attempt)) {
            return true;
        }
        if (waitedMillis >= TimeUnit.SECONDS.toMillis(TimedCall.START_SECONDS) || !exist(context)) {
            return false;
        }
        long totalMillis = waitedMillis + RETRY_MILLIS;
        waitedMillis = totalMillis;
        StoredDeployments stored = totalMillis == START_ALL_AFTER_MILLIS ? stored() : null;
        CompletableFuture.delayedExecutor(
                        RETRY_MILLIS, TimeUnit.MILLISECONDS, task -> ThreadPools.startWhenPossible(THREAD, task))
                .execute(stored == null ? attempt : () -> runBefore(stored::startAll, attempt));
        return true;
    }

    /** The last bundle reads the local settings and the directory deploy. The shared settings depend on those. */
    private boolean awaitBundles(Runnable attempt) {
        if (hasWaited) {
            return false;
        }
        hasWaited = true;
        return PendingBundleStarts.await(context, () -> {
            StoredDeployments stored = stored();
            if (stored == null) {
                attempt.run();
            } else {
                // A deployment may wait for a refresh, whose end the framework announces on this thread.
                ThreadPools.startWhenPossible(THREAD, () -> runBefore(stored::applySettings, attempt));
            }
        });
    }

    private static void runBefore(Step step, Runnable attempt) {
        try {
            step.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            attempt.run();
        }
    }

    /** The framework releases the service when either bundle stops. */
    private @Nullable StoredDeployments stored() {
        ServiceReference<StoredDeployments> reference = context.getServiceReference(StoredDeployments.class);
        return reference == null ? null : context.getService(reference);
    }
}
