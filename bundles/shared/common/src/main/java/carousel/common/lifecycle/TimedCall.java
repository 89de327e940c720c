package carousel.common.lifecycle;

import carousel.api.internal.ServiceReport;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadStartException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;

/**
 * Interrupts the current thread if a deployed bundle blocks it for too long. Open it around each call that can start or
 * stop bundles or components, and close it on the same thread.
 *
 * <p>One call can run the code of several bundles, because a new service activates the components that need it. So each
 * deployed bundle gets the whole timeout, and the thread's stack shows which of them is running. The distribution's code
 * is never interrupted: it has timeouts of its own, and a planned stop of applications may take minutes.
 */
public final class TimedCall implements AutoCloseable {
    /** A normal start takes milliseconds. */
    public static final long START_SECONDS = 10;

    /** A stop may have to finish its work first. */
    public static final long STOP_SECONDS = 25;

    private static final long POLL_MILLIS = 500;

    /** A file in the data area of a distribution's bundle, which exists while an update has replaced its content. */
    private static final String REPLACED = "carousel.replaced";

    private static final Logger LOG = SubsystemLog.of("MAIN");

    private final BundleContext framework;
    private final @Nullable Bundle subject;
    private final String verb;
    private final long timeoutSeconds;
    private final LongSupplier clockNanos;
    private final Thread caller = Thread.currentThread();

    /** The frames of the caller itself, which may belong to a deployed bundle too. */
    private final int callerFrames = caller.getStackTrace().length;

    // These fields are guarded by this.
    private final Map<Bundle, Long> usedNanos = new HashMap<>();
    private final Set<Bundle> timedOut = new HashSet<>();
    private long polledNanos;
    private @Nullable ServiceRegistration<ServiceReport.Source> report;
    private boolean isClosed;

    private TimedCall(BundleContext context, @Nullable Bundle subject, String verb, long timeoutSeconds) {
        framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID).getBundleContext();
        this.subject = subject;
        this.verb = verb;
        this.timeoutSeconds = timeoutSeconds;
        clockNanos = loadAwareClock(framework);
        polledNanos = clockNanos.getAsLong();
    }

    /**
     * Times a call that starts a bundle or components.
     *
     * @param subject the bundle that is started, or null if the call only registers a service or passes settings
     */
    public static TimedCall start(BundleContext context, @Nullable Bundle subject) {
        return new TimedCall(context, subject, "start", START_SECONDS).open();
    }

    /** Times a call that stops a bundle or components. See {@link #start}. */
    public static TimedCall stop(BundleContext context, @Nullable Bundle subject) {
        return new TimedCall(context, subject, "stop", STOP_SECONDS).open();
    }

    /** Times a call that stops components and starts them again. */
    public static TimedCall restart(BundleContext context) {
        return new TimedCall(context, null, "restart", STOP_SECONDS).open();
    }

    /** Records whether a bundle of the distribution has other content now, whose calls must be timed. */
    public static void setReplaced(Bundle bundle, boolean isReplaced) throws IOException {
        File marker = bundle.getDataFile(REPLACED);
        if (marker != null && isReplaced) {
            Files.write(marker.toPath(), new byte[0]);
        } else if (marker != null) {
            Files.deleteIfExists(marker.toPath());
        }
    }

    /** Returns the launcher's clock, which stops while the process waits for a CPU or a disk. */
    private static LongSupplier loadAwareClock(BundleContext framework) {
        try {
            for (ServiceReference<LongSupplier> reference :
                    framework.getServiceReferences(LongSupplier.class, "(carousel.time=own)")) {
                LongSupplier clock = framework.getService(reference);
                framework.ungetService(reference);
                if (clock != null) {
                    return clock;
                }
            }
            return System::nanoTime;
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("The filter is a constant.", e);
        }
    }

    private TimedCall open() {
        try {
            DaemonThreads.start("carousel-timed-call", this::watch);
        } catch (ThreadStartException e) {
            LOG.warn("The {} of a bundle has no timeout: {}", verb, e.getMessage());
        }
        return this;
    }

    private synchronized void watch() {
        try {
            while (!isClosed) {
                wait(POLL_MILLIS);
                if (!isClosed) {
                    poll();
                }
            }
        } catch (InterruptedException | IllegalStateException e) {
            LOG.debug("The framework has stopped during the {} of a bundle", verb, e);
        }
    }

    private void poll() {
        long nowNanos = clockNanos.getAsLong();
        long elapsedNanos = nowNanos - polledNanos;
        polledNanos = nowNanos;
        StackTraceElement[] stack = caller.getStackTrace();
        Bundle running = deployedBundleIn(stack);
        if (running == null
                || usedNanos.merge(running, elapsedNanos, Long::sum) < TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
            return;
        }
        if (timedOut.add(running)) {
            LOG.error(
                    "bundle {} {} did not {} within {} s, at {}: interrupting it",
                    running.getSymbolicName(),
                    running.getVersion(),
                    verb,
                    timeoutSeconds,
                    stack.length == 0 ? "an unknown place" : stack[0]);
            reportStuck(String.valueOf(running.getSymbolicName()));
        }
        // Each poll repeats the interrupt, because the bundle's next component may block too.
        caller.interrupt();
    }

    /** Returns the deployed bundle whose activator or component is running, or else the subject if that is deployed. */
    private @Nullable Bundle deployedBundleIn(StackTraceElement[] stack) {
        List<Bundle> candidates = Stream.of(framework.getBundles())
                .filter(bundle -> (bundle.getState() & (Bundle.STARTING | Bundle.ACTIVE | Bundle.STOPPING)) != 0)
                .filter(bundle -> hasLifecycle(bundle) && isDeployed(bundle))
                // Copies of a bundle have the same classes.
                .sorted((one, other) -> Boolean.compare(other.equals(subject), one.equals(subject)))
                .toList();
        for (int frame = 0; frame < stack.length - callerFrames; frame++) {
            String entry = stack[frame].getClassName().replace('.', '/') + ".class";
            for (Bundle bundle : candidates) {
                if (hasEntry(bundle, entry)) {
                    return bundle;
                }
            }
        }
        return subject != null && isDeployed(subject) ? subject : null;
    }

    private static boolean hasLifecycle(Bundle bundle) {
        return bundle.getHeaders().get(Constants.BUNDLE_ACTIVATOR) != null
                || bundle.getHeaders().get("Service-Component") != null;
    }

    private static boolean isDeployed(Bundle bundle) {
        try {
            return bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID
                    && (!bundle.getLocation().startsWith("reference:")
                            || Objects.requireNonNullElse(bundle.getDataFile(REPLACED), new File(""))
                                    .exists());
        } catch (IllegalStateException e) {
            return false; // The bundle has been uninstalled.
        }
    }

    private static boolean hasEntry(Bundle bundle, String entry) {
        try {
            return bundle.getEntry(entry) != null;
        } catch (IllegalStateException e) {
            return false; // The bundle has been uninstalled.
        }
    }

    private void reportStuck(String name) {
        Problem problem = new Problem(
                Problem.Severity.WARNING,
                "bundle_stuck",
                name,
                "The bundle " + name + " hangs in its " + verb + ", which blocks further deployments.",
                "Remove its jar, and restart the node. The log shows where it hangs.");
        withdrawReport();
        report = framework.registerService(
                ServiceReport.Source.class,
                _ -> CompletableFuture.completedFuture(ServiceReport.of(List.of(problem))),
                null);
    }

    private void withdrawReport() {
        ServiceRegistration<ServiceReport.Source> registered = report;
        report = null;
        try {
            if (registered != null) {
                registered.unregister();
            }
        } catch (IllegalStateException e) {
            LOG.debug("The framework has stopped during the {} of a bundle", verb, e);
        }
    }

    /** Returns whether the subject's own code was interrupted. */
    public synchronized boolean hasTimedOut() {
        return timedOut.contains(subject);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
        if (!timedOut.isEmpty()) {
            Thread.interrupted(); // The interrupt was meant for the bundle, and not for the caller's next step.
            withdrawReport();
        }
    }
}
