package carousel.service.sam.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cfg.ShutdownMode;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.cmap.StatisticsSource;
import carousel.api.config.ClusterConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.ClusterStop;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.SupervisorDryRun;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.os.HostWatchdog;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.api.os.SuspendClock;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.Votequorum;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.api.totem.Lease;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.HandoverStore;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.report.SamStatistics;
import carousel.service.sam.internal.report.SupervisorReport;
import carousel.service.sam.internal.singleton.MaintenanceService;
import carousel.service.sam.internal.singleton.SingletonAddresses;
import carousel.service.sam.internal.singleton.SupervisorServices;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.placement.RestoredState;
import carousel.service.sam.internal.stop.ClusterShutdown;
import carousel.service.sam.internal.stop.StopWatches;
import carousel.text.value.Booleans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Sam} and connects the supervisor to the node's configuration, quorum and cmap. Each of these
 * services may be replaced while applications run.
 *
 * <p>The {@link Supervision} is created when it is first needed, because most nodes supervise nothing. That happens on
 * the supervisor's event loop, so it never blocks the node's event loop, and requests keep their order.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
@Capability(namespace = "osgi.service", attribute = "objectClass:List<String>=\"carousel.api.sam.Sam\"")
public final class SamComponent implements Sam {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String SECTION = "sam.";
    private static final String RELOAD_KEY = "config.reload_in_progress";

    /** The framework property that creates the supervision at the start if it is {@code false}. */
    private static final String LAZY = "carousel.sam.lazy";

    /** Holds the sockets of applications that run as another user, who cannot enter the state directory. */
    static final Path RUNTIME_DIRECTORY = Path.of("/run/carousel-sam");

    private final Bundle framework;
    private final BundleContext bundleContext;

    /** Supplies the launcher's exit status, which is 0 unless the node has failed. */
    private final IntSupplier exitStatus;

    private final Path directory;
    private final SupervisorLoop loop;
    private final ServiceRegistration<StatisticsSource> statistics;
    private final MaintenanceService maintenance;
    private final ServiceRegistration<Maintenance> maintenanceRegistration;

    /** The component registers these services itself, so that they stay available while the singletons stop. */
    private List<ServiceRegistration<?>> registrations = List.of();

    /** Whether the node has begun to stop, so that no application may start. */
    private volatile boolean isDraining;

    /** Null until it is first needed. Only the event loop writes this field. */
    private volatile @Nullable Supervision supervision;

    /** Whether the component is being deactivated. Confined to the event loop. */
    private boolean isClosing;

    private volatile @Nullable Icmap map;
    private volatile @Nullable Cpg cpg;
    private volatile @Nullable Quorum quorumService;

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Votequorum votes;

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Cfg cfg;

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    private volatile NodeSnapshot.@Nullable Source health;

    /** They run before each start. The load balancer's hook lets the application bind to a floating address. */
    @Reference(target = "(carousel.sam.before-start=true)", policy = ReferencePolicy.DYNAMIC)
    private volatile List<Runnable> startHooks = List.of();

    /** They run on the event loop, and spare the load balancer from polling the applications. */
    @Reference(target = "(carousel.sam.on-change=true)", policy = ReferencePolicy.DYNAMIC)
    private volatile List<Runnable> changeHooks = List.of();

    final NodeLease lease = new NodeLease(System::nanoTime, SuspendClock.system()::suspendedNanos);

    private final QuorumNotifications notifications =
            new QuorumNotifications(this::onLoop, this::currentQuorum, this::applyQuorum);

    /** The tracker that is open on each bound service. */
    private final Map<Object, AutoCloseable> tracks = new ConcurrentHashMap<>();

    private volatile @Nullable SamConfigurationReader configurationReader;

    @Activate
    public SamComponent(
            BundleContext bundle,
            @Reference(target = "(carousel.exit.status=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    IntSupplier exitStatus)
            throws IOException {
        this.exitStatus = exitStatus == null ? () -> 0 : exitStatus;
        bundleContext = bundle;
        framework = bundle.getBundle(Constants.SYSTEM_BUNDLE_ID);
        String state = Objects.requireNonNull(
                bundle.getProperty("carousel.state"),
                "The framework property carousel.state is not set. Set it to the node's state directory.");
        directory = Path.of(state, "sam");
        boolean isLazy = !Booleans.isOff(bundle.getProperty(LAZY));
        loop = new SupervisorLoop();
        maintenance = new MaintenanceService(
                directory, loop, () -> cpg, () -> supervision().singletons(), this::checkHosts);
        loop.execute(maintenance::start);
        loop.execute(() -> {
            if (!isLazy || HandoverStore.hasApplications(framework.getBundleContext()) || hasRunApplications()) {
                startOrLog();
            }
        });
        statistics = bundle.registerService(StatisticsSource.class, new SamStatistics(this::applications), null);
        maintenanceRegistration = bundle.registerService(Maintenance.class, maintenance, null);
    }

    @Activate
    void activate(BundleContext bundle) {
        StopWatches watches =
                new StopWatches(new StopSources(bundle, () -> supervision), System::nanoTime, Thread::sleep);
        registrations = List.of(
                bundle.registerService(Sam.class, this, null),
                bundle.registerService(ServiceReport.Source.class, this::report, null),
                bundle.registerService(
                        Runnable.class,
                        () -> ifStarted(started -> onLoop(started.singletons()::balancerChanged)),
                        FrameworkUtil.asDictionary(Map.of("carousel.maglev.on-change", true))),
                bundle.registerService(ApplicationStops.class, watches, null),
                bundle.registerService(SupervisorDryRun.class, new DryRun(), null),
                bundle.registerService(
                        ClusterStop.class,
                        new ClusterShutdown(
                                () -> loop.call(() -> supervision().singletons().placement()),
                                () -> cpg,
                                () -> cfg,
                                this::drain,
                                watches),
                        null),
                bundle.registerService(
                        LongSupplier.class, this::drain, FrameworkUtil.asDictionary(Map.of("carousel.drain", true))));
    }

    /**
     * Returns whether an application has run with this state directory, so that processes may be left over. Each
     * application has a subdirectory, and the names of all other files start with a dot.
     */
    private boolean hasRunApplications() {
        String[] names = directory.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            if (!name.startsWith(".")) {
                return true;
            }
        }
        return false;
    }

    /** Has all members check their hosts, as they do for each query of the cluster's health. */
    private CompletableFuture<?> checkHosts() {
        NodeSnapshot.Source source = health;
        return source == null ? CompletableFuture.completedFuture(null) : source.take();
    }

    private Supervisor supervisor() {
        return supervision().supervisor();
    }

    /** Returns the supervision, and creates it if necessary. Call it on the event loop. */
    private Supervision supervision() {
        Supervision present = supervision;
        if (present == null) {
            if (isClosing || isDraining) {
                throw new CorosyncException(CorosyncStatus.LIBRARY, "The supervisor has stopped.");
            }
            try {
                present = new Supervision(directory, RUNTIME_DIRECTORY, loop, services());
            } catch (IOException e) {
                throw new CorosyncException(
                        CorosyncStatus.LIBRARY, "Process supervision cannot start in " + directory + ": " + e + ".");
            }
            supervision = present;
            maintenance.attach(present.singletons());
            present.resume(HandoverStore.take(framework.getBundleContext()));
            readConfiguration(); // a singleton that is added through the API needs the nodelist
        }
        return present;
    }

    private SupervisorServices services() {
        return new SupervisorServices(
                () -> map,
                this::currentQuorum,
                notifications::mayStart,
                lease,
                () -> cpg,
                () -> HandoverStore.highestToken(framework.getBundleContext()),
                () -> SingletonAddresses.query(bundleContext),
                () -> votes,
                () -> startHooks.forEach(Runnable::run),
                () -> changeHooks.forEach(Runnable::run),
                this::requestShutdown);
    }

    private void requestShutdown() {
        Cfg service = cfg;
        if (service != null && !isDraining) {
            LOG.info("Shutting down, because an administrator has run \"carousel cluster stop\".");
            Futures.whenDone(service.tryShutdown(ShutdownMode.REQUEST), LOG, "Shutting down", (nothing, failure) -> {
                if (failure != null) {
                    LOG.warn(
                            "This node keeps running: {}",
                            Futures.cause(failure).getMessage());
                }
            });
        }
    }

    private QuorumState currentQuorum() {
        Quorum service = quorumService;
        return service == null ? QuorumState.UNDECIDED : service.state();
    }

    /** Notifies the placement directly, because the supervisor's event loop may be waiting for a disk. */
    private void notifyPlacement() {
        ifStarted(started -> started.singletons().servicesChanged());
    }

    /** Returns the supervision for a request that starts an application. */
    private Supervision supervisionForStart() {
        if (isDraining) {
            throw new CorosyncException(
                    CorosyncStatus.LIBRARY, "No application can start, because the node is stopping.");
        }
        return supervision();
    }

    private void startOrLog() {
        try {
            if (!isClosing && !isDraining) {
                supervisor();
            }
        } catch (CorosyncException e) {
            LOG.error("{} Correct this and restart the bundle carousel.service.sam.", e.getMessage());
        }
    }

    private void ifStarted(Consumer<Supervision> action) {
        Supervision present = supervision;
        if (present != null) {
            action.accept(present);
        }
    }

    private void onLoop(Runnable task) {
        loop.tryExecute(task);
    }

    private boolean isNodeStopping() {
        return framework.getState() == Bundle.STOPPING;
    }

    /** Stops the applications if the node is stopping. Otherwise hands them over to the next supervisor. */
    @Deactivate
    void deactivate() {
        if (isNodeStopping()) {
            drain();
        } else {
            ifStarted(started -> started.plannedStop().beginBundleStop());
        }
        boolean wasInterrupted = awaitPlannedStop();
        registrations.forEach(ServiceRegistration::unregister);
        statistics.unregister();
        maintenanceRegistration.unregister();
        onLoop(() -> {
            isClosing = true;
            ifStarted(Supervision::closeSocket);
        });
        if (isDraining) {
            loop.close(() -> {});
        } else {
            loop.close(() -> ifStarted(started -> HandoverStore.put(
                    framework.getBundleContext(), started.supervisor().handOver())));
        }
        ifStarted(Supervision::close);
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean awaitPlannedStop() {
        Supervision started = supervision;
        return started != null && started.plannedStop().await();
    }

    /**
     * Stops all applications without blocking, because the node is about to stop. The launcher polls this method before
     * it stops any bundle.
     *
     * @return the milliseconds that the stop may still take, or 0 if it is over
     */
    private long drain() {
        isDraining = true;
        Supervision started = supervision;
        if (started == null) {
            return 0;
        }
        started.plannedStop().beginNodeStop(exitStatus.getAsInt() != 0);
        return started.plannedStop().poll();
    }

    // ---- dynamic references

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindNode(Node newNode) {
        configurationReader = new SamConfigurationReader(newNode, loop, this::configure);
        onLoop(this::readConfiguration);
    }

    private void configure(ClusterConfiguration configuration) {
        if (configuration.isWitness()
                || RestoredState.of(configuration.keys()).isPresent()
                || !configuration
                        .keys()
                        .subMap(SECTION, SECTION + Character.MAX_VALUE)
                        .isEmpty()) {
            startOrLog();
        }
        ifStarted(started -> started.configure(configuration));
    }

    /**
     * Unbinds the node. At a shutdown, the node leaves the ring when this method returns, so the applications stop now
     * if no launcher has drained the node. Otherwise they keep running: a new node service follows or the process exits.
     */
    void unbindNode(Node oldNode) {
        SamConfigurationReader present = configurationReader;
        if (present != null && present.belongsTo(oldNode)) {
            configurationReader = null;
        }
        if (isNodeStopping()) {
            drain();
            if (awaitPlannedStop()) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindCpg(Cpg newCpg) {
        cpg = newCpg;
        notifyPlacement();
    }

    void unbindCpg(Cpg oldCpg) {
        if (oldCpg.equals(cpg)) {
            cpg = null;
            notifyPlacement();
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindWatchdog(HostWatchdog watchdog) {
        lease.useWatchdog(watchdog);
    }

    void unbindWatchdog(HostWatchdog watchdog) {
        if (lease.usesWatchdog(watchdog)) {
            lease.useWatchdog(null);
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindLoop(EventLoop nodeLoop) {
        lease.useLoop(nodeLoop);
    }

    void unbindLoop(EventLoop nodeLoop) {
        if (lease.usesLoop(nodeLoop)) {
            lease.useLoop(null);
        }
    }

    private void readConfiguration() {
        SamConfigurationReader present = configurationReader;
        if (present != null) {
            present.read();
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindMap(Icmap newMap) {
        map = newMap;
        onLoop(() -> ifStarted(started -> started.mapChanged()));
        CmapTrack track = newMap.trackAll(
                SECTION, EnumSet.allOf(CmapEvent.Kind.class), this::onLoop, event -> readConfiguration());
        // A reload that changes no key must still retry the applications that could not be started.
        CmapTrack reloads = newMap.trackAll(
                RELOAD_KEY, EnumSet.allOf(CmapEvent.Kind.class), this::onLoop, event -> readConfiguration());
        tracks.put(newMap, () -> {
            try (reloads) {
                track.close();
            }
        });
    }

    void unbindMap(Icmap oldMap) {
        if (oldMap.equals(map)) {
            map = null;
        }
        closeTrack(oldMap);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindQuorum(Quorum newQuorum) {
        quorumService = newQuorum;
        QuorumTrack leaseTrack = newQuorum.trackLease(next -> {
            if (newQuorum.equals(quorumService)) {
                leaseChanged(next);
            }
        });
        QuorumTrack stateTrack = newQuorum.track(state -> {
            notifyPlacement();
            if (newQuorum.equals(quorumService)) {
                notifications.add(state);
            }
        });
        tracks.put(newQuorum, () -> {
            try (leaseTrack) {
                stateTrack.close();
            }
        });
    }

    /** Passes the lease to the guards before it returns. It runs on the node's event loop, so it must not block. */
    private void leaseChanged(Lease next) {
        if (!lease.update(next)) {
            return; // a mere renewal changes nothing for the supervisor
        }
        notifyPlacement();
        ifStarted(started -> onLoop(() -> {
            // A loss arrives as a notification. After a pause, the node first tries to renew its lease.
            if (!isNodeStopping() && currentQuorum().quorate()) {
                started.supervisor().quorumChanged(true);
            }
        }));
    }

    /** Unbinds the quorum service. Until another is bound, the node counts as not quorate. */
    void unbindQuorum(Quorum oldQuorum) {
        if (oldQuorum.equals(quorumService)) {
            quorumService = null;
            lease.end();
            notifyPlacement();
            notifications.add(QuorumState.UNDECIDED);
        }
        closeTrack(oldQuorum);
    }

    private void applyQuorum(boolean isQuorate) {
        if (isNodeStopping()) {
            // The node is shutting down. Stop the applications, because reporting lost quorum would restart them.
            drain();
        } else {
            ifStarted(started -> started.supervisor().quorumChanged(isQuorate));
            changeHooks.forEach(Runnable::run);
        }
    }

    private void closeTrack(Object service) {
        AutoCloseable track = tracks.remove(service);
        try {
            if (track != null) {
                track.close();
            }
        } catch (Exception e) {
            LOG.debug("Cannot close a tracker, because its service has already stopped", e);
        }
    }

    private CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return loop.call(() -> supervision == null
                ? CompletableFuture.completedFuture(new SupervisorReport(query, List.of(), List.of()).build())
                : supervision().report(query));
    }

    // ---- methods of the Sam interface

    private CompletableFuture<Void> runOnLoop(Runnable task) {
        return loop.call(() -> {
            task.run();
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Void> add(Application application) {
        return runOnLoop(() -> supervisionForStart().supervisor().add(application));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return loop.call(() -> supervisor().remove(name));
    }

    @Override
    public CompletableFuture<List<ApplicationStatus>> applications() {
        return loop.call(() -> CompletableFuture.completedFuture(
                supervision == null
                        ? List.<ApplicationStatus>of()
                        : supervision().singletons().status()));
    }

    @Override
    public CompletableFuture<Void> start(String name) {
        return loop.call(() -> supervisionForStart().singletons().start(name, false));
    }

    @Override
    public CompletableFuture<Void> stop(String name) {
        return loop.call(() -> supervisor().stop(name));
    }

    @Override
    public CompletableFuture<Void> markFailed(String name) {
        return loop.call(() -> supervisor().markFailed(name));
    }

    @Override
    public CompletableFuture<Void> restart(String name) {
        return loop.call(() -> supervisionForStart().singletons().start(name, true));
    }

    @Override
    public CompletableFuture<Void> takeOver(String name) {
        return loop.call(() -> supervision().singletons().takeOver(name));
    }

    private final class DryRun implements SupervisorDryRun {
        @Override
        public CompletableFuture<String> change(MaintenanceRequest request) {
            return maintenance.dryRun(request);
        }

        @Override
        public CompletableFuture<Void> start(String name, boolean isRestart) {
            return loop.call(() -> supervisionForStart().singletons().checkStart(name, isRestart));
        }
    }
}
