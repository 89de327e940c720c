package carousel.engine.internal.process;

import carousel.api.internal.ServiceReport;
import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    private final ScheduledExecutorService thread = ThreadPools.timer("carousel-host");
    private final Runnable releaseSharedThread = ThreadPools.reserveSharedThread();
    private final HostChecks checks;
    private final BundleContext context;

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
        HostProblems host = new HostProblems(
                replacedFiles == null ? Map::of : replacedFiles,
                compilerAdvice == null ? Optional::empty : compilerAdvice,
                DaemonThreads::failedStarts,
                System::nanoTime,
                LOG::warn);
        checks = new HostChecks(host::check, this::schedule, System::nanoTime, System::currentTimeMillis);
        checks.start();
    }

    private void schedule(Runnable task, long delayNanos) {
        Futures.ignore(thread.schedule(
                Futures.loggingFailure(LOG, "Checking the host", task), delayNanos, TimeUnit.NANOSECONDS));
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindLoop(EventLoop loop) {
        checks.watch(loop, new BlockedLoopReport(loop, this::bundleOf, LOG::error));
    }

    void unbindLoop(EventLoop loop) {
        checks.unwatch(loop);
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

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return (query.needsOffers() ? checks.checkNow() : checks.sample()).thenApply(ServiceReport::of);
    }
}
