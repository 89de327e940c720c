package carousel.engine.internal.process;

import carousel.api.internal.ServiceReport;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;

/**
 * Looks for {@link HostProblems} periodically and on request, on a thread that may wait for the disk. The same thread
 * notices a blocked event loop.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = ServiceReport.Source.class, immediate = true)
public final class HostWatch implements ServiceReport.Source {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final long INTERVAL_MILLIS = 10_000;

    /** A periodic check and a sample of the problems that are this close share one result. */
    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long BLOCKED_LOOP_SECONDS = 3;
    private static final long DISK_TIMEOUT_MILLIS = 500;

    private final ScheduledExecutorService thread = ThreadPools.timer("carousel-host");
    private final Runnable releaseSharedThread = ThreadPools.reserveSharedThread();
    private final HostProblems host;
    private final BundleContext context;
    private final Map<EventLoop, BlockedLoopReport> loops = new ConcurrentHashMap<>();
    private volatile List<Problem> latest = List.of();
    private volatile long checkedNanos = System.nanoTime() - RECENT_NANOS;

    /**
     * @param replacedFiles the launcher's service; null in an embedded node and in Karaf
     * @param compilerAdvice the launcher's service; null unless it has chosen to run without the optimising compiler
     */
    @Activate
    public HostWatch(
            BundleContext context,
            @Reference(target = "(carousel.replaced=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    Supplier<Map<String, String>> replacedFiles,
            @Reference(target = "(carousel.compiler-advice=true)", cardinality = ReferenceCardinality.OPTIONAL)
                    @Nullable
                    Supplier<Optional<String>> compilerAdvice) {
        this.context = context;
        host = new HostProblems(
                replacedFiles == null ? Map::of : replacedFiles,
                compilerAdvice == null ? Optional::empty : compilerAdvice,
                DaemonThreads::failedStarts,
                System::nanoTime,
                LOG::warn);
        scheduleTick(INTERVAL_MILLIS);
    }

    private void scheduleTick(long delayMillis) {
        Futures.ignore(thread.schedule(
                Futures.loggingFailure(LOG, "Checking the host", this::tick), delayMillis, TimeUnit.MILLISECONDS));
    }

    private void tick() {
        // The node samples its problems at the same instants, so that one wake-up and one check serve both.
        scheduleTick(INTERVAL_MILLIS - System.currentTimeMillis() % INTERVAL_MILLIS);
        loops.values().forEach(BlockedLoopReport::probe);
        try {
            checkUnlessRecent();
        } finally {
            // A loop that works has usually run its probe by now, and then needs no further wake-up.
            loops.values().stream().filter(BlockedLoopReport::isProbing).forEach(this::checkLater);
        }
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindLoop(EventLoop loop) {
        loops.put(loop, new BlockedLoopReport(loop, this::bundleOf, LOG::error));
    }

    void unbindLoop(EventLoop loop) {
        loops.remove(loop);
    }

    private void checkLater(BlockedLoopReport report) {
        Runnable check = Futures.loggingFailure(LOG, "Checking the event loop", report::check);
        Futures.ignore(thread.schedule(check, BLOCKED_LOOP_SECONDS, TimeUnit.SECONDS));
    }

    /** Names the newest bundle that contains a class. A stack trace does not identify the class loader. */
    private Optional<String> bundleOf(String className) {
        return Stream.of(context.getBundles())
                .filter(bundle -> bundle.getEntry(className.replace('.', '/') + ".class") != null)
                .max(Comparator.comparingLong(Bundle::getLastModified))
                .map(bundle -> bundle.getSymbolicName() + " " + bundle.getVersion());
    }

    @Deactivate
    void deactivate() {
        thread.shutdownNow();
        releaseSharedThread.run();
    }

    private List<Problem> check() {
        long beginNanos = System.nanoTime();
        latest = host.check();
        checkedNanos = beginNanos;
        return latest;
    }

    private boolean isRecent() {
        return System.nanoTime() - checkedNanos < RECENT_NANOS;
    }

    private List<Problem> checkUnlessRecent() {
        return isRecent() ? latest : check();
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        if (!query.needsOffers() && isRecent()) {
            return CompletableFuture.completedFuture(ServiceReport.of(latest));
        }
        return CompletableFuture.supplyAsync(query.needsOffers() ? this::check : this::checkUnlessRecent, thread)
                .completeOnTimeout(latest, DISK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(ServiceReport::of);
    }
}
