package carousel.engine.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.LoggingConfiguration;
import carousel.api.internal.ExitStatus;
import carousel.api.internal.ServiceAttachments.Attachment;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.config.ConfigurationDraft;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.internal.knet.DirectLinksFactory;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.log.Priority;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import carousel.common.log.Futures;
import carousel.common.log.LogLimiter;
import carousel.engine.internal.process.ProcessExit;
import carousel.engine.internal.process.StateDirectorySelector;
import carousel.engine.internal.ring.RingIdFile;
import carousel.engine.internal.service.ServiceTable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;

/** Starts and stops the node, and exits the process after a fatal error. */
final class NodeLifecycle implements NodeEngine.Owner {
    /** The lifecycle state. The node never returns to an earlier state. */
    private enum State {
        /** The node has not been created yet, and may be waiting for bundles. */
        STARTING,
        /** The node has been created. */
        RUNNING,
        /** OSGi is deactivating the node's component, so the node leaves the ring and stops. */
        LEAVING,
        /** The node failed or was killed, and the process exits with the corresponding status. */
        ENDED
    }

    private static final Logger LOG = SubsystemLog.of("MAIN");

    /** The features listed in Corosync's "built-in features" log line. "systemd" means {@code sd_notify} support. */
    private static final String FEATURES = "systemd";

    private final BundleContext bundle;
    private final NodeRegistration registration;
    private final DeployedBundles deployed;
    private final EventLoop loop;
    private final KnetFactory knet;

    /** Provides the udp and udpu transports; null if no bundle offers them. */
    volatile @Nullable ServiceReference<DirectLinksFactory> directLinks;

    private volatile boolean hasBeenReady;

    private final TotemFactory totem;
    private final ConfigurationReader reader;
    private final ProcessEnvironment environment;
    private final ProcessExit process;
    private final AtomicReference<State> state = new AtomicReference<>(State.STARTING);

    /** Null until the node starts. */
    private @Nullable RingIdFile ringIdFile;

    /** Null until the node starts. */
    private volatile @Nullable Path stateDirectory;

    /** The running node. Accessed only on the event loop. */
    private @Nullable NodeEngine node;

    /** The registered services with their bundles' ids. They may arrive before the node. Accessed only on the event loop. */
    private final Map<ClusterService, Long> services = new LinkedHashMap<>();

    private final LogLimiter hostNameLog = LogLimiter.every(Duration.ofSeconds(30));

    private final StartupProgress steps = new StartupProgress(this::componentsReady, this::ready);

    NodeLifecycle(
            BundleContext bundle,
            NodeRegistration registration,
            EventLoop loop,
            KnetFactory knet,
            TotemFactory totem,
            ConfigurationReader reader,
            ProcessEnvironment environment,
            ProcessExit process) {
        this.bundle = bundle;
        this.registration = registration;
        this.deployed = new DeployedBundles(bundle);
        this.loop = loop;
        this.knet = knet;
        this.totem = totem;
        this.reader = reader;
        this.environment = environment;
        this.process = process;
    }

    /** Starts the node, or exits the process if that fails. It may return first, to wait for deployed bundles. */
    void start(Path file) {
        deployed.afterStoredProviders(() -> attemptStart(file));
    }

    private void attemptStart(Path file) {
        if (state.get() != State.STARTING) {
            return;
        }
        try {
            ClusterConfiguration configuration = reader.read(file, bundle.getProperty("carousel.node"));
            if (state.get() != State.STARTING) {
                return; // The component was deactivated while host names were resolved.
            }
            KnetFactory links = links(configuration);
            if (!startLog(configuration.logging())) {
                return;
            }
            LOG.info(
                    Priority.NOTICE,
                    "Corosync Cluster Engine (Carousel {}) starting up",
                    bundle.getBundle().getVersion());
            LOG.info("Corosync built-in features: {}", FEATURES);
            configuration.warnings().forEach(LOG::warn);
            Path directory = StateDirectorySelector.open(configuration, bundle.getProperty("carousel.state"));
            stateDirectory = directory;
            environment.applySystemSettings(configuration.system());
            RingIdFile ringId = new RingIdFile(directory, configuration.local().nodeId());
            ringIdFile = ringId;
            LoopWait.run(loop, () -> createEngine(configuration, links, ringId));
            registration.register(() -> state.get() == State.RUNNING);
            onLoop(steps::componentStarted);
            if (!PendingBundleStarts.await(bundle, this::bundlesStarted)) {
                bundlesStarted();
            }
        } catch (ConfigurationException e) {
            if (state.get() != State.STARTING) {
                return;
            }
            if (e.isAwaitingHostName()) {
                awaitHostName(file, e);
                return;
            }
            if (e.isAwaitingProvider() && deployed.retries(() -> attemptStart(file))) {
                return;
            }
            state.set(State.ENDED);
            process.exit(e);
        } catch (IOException e) {
            LOG.error("{}", e.getMessage());
            terminate(ExitStatus.STATE_DIRECTORY);
        } catch (RuntimeException | Error e) {
            LOG.error("The node cannot start: {}", e.getMessage(), e);
            stop(() -> {}); // the node may be partly started, or its creation may still be queued on the loop
            terminate(ExitStatus.FATAL);
        }
    }

    /** Returns the link implementation that {@code totem.transport} selects. */
    private KnetFactory links(ClusterConfiguration configuration) throws ConfigurationException {
        String transport = configuration.keys().getOrDefault("totem.transport", "knet");
        if (transport.equals("knet")) {
            return knet;
        }
        // The framework releases the service when either bundle stops.
        ServiceReference<DirectLinksFactory> offered = directLinks;
        DirectLinksFactory direct = offered == null ? null : bundle.getService(offered);
        if (direct == null) {
            String text = "totem.transport is " + transport
                    + ", but no installed bundle provides it (install carousel.totemudp)";
            throw new ConfigurationException(
                    ExitStatus.CONFIGURATION,
                    List.of(new ConfigurationProblem(configuration.file().toString(), 0, text, "")),
                    true);
        }
        return (settings, nodeLoop, listener) -> direct.open(configuration, nodeLoop, listener);
    }

    /** Creates and starts the node. Call it on the event loop. */
    private void createEngine(ClusterConfiguration configuration, KnetFactory links, RingIdFile ringId) {
        if (!state.compareAndSet(State.STARTING, State.RUNNING)) {
            return; // the component was deactivated in the meantime
        }
        NodeEngine engine = new NodeEngine(configuration, loop, links, totem, ringId, this);
        node = engine;
        engine.start();
        services.keySet().forEach(engine::attach);
    }

    /** Repeats the start after a second, on a thread of its own, so that the framework can be stopped meanwhile. */
    private void awaitHostName(Path file, ConfigurationException problem) {
        if (hostNameLog.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "The node waits for its own address: {}",
                    String.valueOf(problem.getMessage()).replace("\n", "; "));
        }
        CompletableFuture.delayedExecutor(
                        1, TimeUnit.SECONDS, task -> ThreadPools.startWhenPossible("carousel-start", task))
                .execute(() -> attemptStart(file));
    }

    /** Opens the log targets. This can fail although the configuration was checked, because files may have changed. */
    private boolean startLog(LoggingConfiguration settings) {
        try {
            log(settings);
            return true;
        } catch (IOException e) {
            LOG.error("parse error in config: {}.", e.getMessage());
            terminate(ExitStatus.LOGGING);
            return false;
        }
    }

    /** Makes a running node leave the ring cleanly, and waits until it has left. */
    void leave() {
        boolean processEnds = bundle.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING;
        if (processEnds) {
            environment.stopping();
        }
        state.updateAndGet(before -> before == State.ENDED ? before : State.LEAVING);
        registration.unregister();
        if (processEnds) {
            Thread.interrupted(); // The launcher may have interrupted a component that has just been deactivated.
        }
        CountDownLatch done = new CountDownLatch(1);
        boolean leaves = stop(done::countDown);
        if (leaves) {
            LoopWait.await(loop, done, "The stopping node could not leave the ring cleanly");
        } else if (stateDirectory != null) {
            // the event loop has died, so save the flight recorder for diagnosis
            environment.writeFlightData(stateDirectory);
        }
        if (ringIdFile != null) {
            ringIdFile.close();
        }
        if (leaves && processEnds && state.get() == State.LEAVING) {
            LOG.info(Priority.NOTICE, "Corosync Cluster Engine exiting normally");
        }
    }

    /** Stops the node if it is running. Returns false if the event loop has already terminated. */
    private boolean stop(Runnable done) {
        return loop.tryExecute(() -> {
            NodeEngine running = node;
            node = null;
            if (running == null) {
                done.run();
            } else {
                running.stop(done);
            }
        });
    }

    /** Attaches a service to the node. If the node does not exist yet, the service is attached when it is created. */
    void attach(ClusterService service, long bundleId) {
        CountDownLatch done = new CountDownLatch(1);
        boolean accepted = loop.tryExecute(() -> {
            try {
                services.put(service, bundleId);
                NodeEngine running = node;
                if (running != null) {
                    running.attach(service);
                }
            } finally {
                done.countDown();
            }
        });
        // The service's component publishes its API next. While the node is ready, other components use that at once.
        if (accepted && hasBeenReady) {
            LoopWait.await(loop, done, "Service " + ServiceTable.nameOf(service) + " was not loaded");
        }
    }

    /** Detaches a service and waits until the node no longer uses it. */
    void detach(ClusterService service) {
        CountDownLatch done = new CountDownLatch(1);
        boolean accepted = loop.tryExecute(() -> {
            try {
                services.remove(service);
                NodeEngine running = node;
                if (running != null) {
                    running.detach(service);
                }
            } finally {
                done.countDown();
            }
        });
        if (accepted) {
            LoopWait.await(loop, done, "Service " + ServiceTable.nameOf(service) + " was not unloaded");
        }
    }

    CompletableFuture<List<Attachment>> attachmentsOf(long bundleId) {
        return query(engine -> services.entrySet().stream()
                .filter(service -> service.getValue() == bundleId)
                .map(service -> engine.attachment(service.getKey()))
                .toList());
    }

    void delayStartUntil(CompletionStage<?> prerequisite) {
        onLoop(steps::componentStarting);
        Futures.whenDone(
                prerequisite,
                LOG,
                "Continuing the startup",
                (nothing, failure) -> onLoop(() -> componentStarted(failure)));
    }

    private void componentStarted(@Nullable Throwable failure) {
        if (state.get() == State.ENDED) {
            return; // An earlier failure has decided the exit status.
        }
        NodeEngine engine = node;
        if (engine != null
                && failure != null
                && hasStatus(failure, CorosyncStatus.FAILED_OPERATION)
                && !steps.isComplete()) {
            LOG.error("The node cannot start: {}", Futures.cause(failure).getMessage());
            stop(() -> {});
            terminate(ExitStatus.SERVICE);
            return;
        }
        String taken = engine != null && hasStatus(failure, CorosyncStatus.EXIST) ? engine.addressInUse() : null;
        if (taken == null) {
            steps.componentStarted();
            return;
        }
        LOG.error("Another Corosync instance is already running: {}", taken);
        stop(() -> {});
        terminate(ExitStatus.ALREADY_RUNNING);
    }

    private static boolean hasStatus(@Nullable Throwable failure, CorosyncStatus status) {
        return failure != null
                && Futures.cause(failure) instanceof CorosyncException exception
                && exception.status() == status;
    }

    private void componentsReady() {
        NodeEngine engine = node;
        if (engine != null) {
            engine.componentsReady();
        }
    }

    private void bundlesStarted() {
        environment.loadCode();
        onLoop(() -> {
            steps.bundlesStarted();
            synchronised();
        });
    }

    /**
     * Publishes that the node is ready, as a property of its OSGi service. Uses another thread, because OSGi calls
     * service listeners synchronously and they may block.
     */
    private void ready() {
        hasBeenReady = true;
        Futures.logFailure(
                CompletableFuture.runAsync(registration::publishReady, ThreadPools.shared()),
                LOG,
                "Publishing that the node is ready");
    }

    /** Runs a query against the running node on the event loop. */
    <T> CompletableFuture<T> query(Function<NodeEngine, T> query) {
        try {
            // Complete the result on another thread, because the caller's continuations may block.
            return CompletableFuture.supplyAsync(
                            () -> {
                                NodeEngine running = node;
                                if (running == null) {
                                    throw notRunning();
                                }
                                return query.apply(running);
                            },
                            loop)
                    .thenApplyAsync(Function.identity(), ThreadPools.shared());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(notRunning());
        }
    }

    private static CorosyncException notRunning() {
        return new CorosyncException(CorosyncStatus.LIBRARY, "The node is not running.");
    }

    @Override
    public ConfigurationDraft draft(ClusterConfiguration running) throws ConfigurationException {
        return reader.draft(running, bundle.getProperty("carousel.node"));
    }

    @Override
    public ConfigurationDraft draft(ClusterConfiguration running, String key, @Nullable CmapValue value)
            throws ConfigurationException {
        return reader.draft(running, bundle.getProperty("carousel.node"), key, value);
    }

    @Override
    public CompletableFuture<List<InetAddress>> lookUp(String hostName) {
        return reader.lookUp(hostName);
    }

    @Override
    public Path stateDirectory() {
        return Objects.requireNonNull(stateDirectory, "The state directory was requested before it was set.");
    }

    @Override
    public void log(LoggingConfiguration settings) throws IOException {
        environment.log(settings);
    }

    /** Reports to systemd that the node is ready. Like Corosync, repeats this after every ring change. */
    @Override
    public void synchronised() {
        NodeEngine running = node;
        if (state.get() != State.ENDED && steps.update(running != null && running.isUpToDate())) {
            environment.ready();
        }
    }

    @Override
    public void shutDown() {
        process.shutDown();
    }

    @Override
    public void exit(int status) {
        try {
            process.exitAtDeadline(status);
            closed();
        } finally {
            terminate(status);
        }
    }

    @Override
    public void failing(Throwable cause) {
        state.set(State.ENDED);
        process.exitAtDeadline(exitStatus(cause));
    }

    @Override
    public void failed(Throwable cause) {
        try {
            boolean isDiskAtFault = cause instanceof IOException;
            if (isDiskAtFault) {
                // A stack trace would not help with a disk error.
                LOG.error("The node stopped: {}", cause.getMessage());
            } else {
                LOG.error("The node stopped: {}", cause.getMessage(), cause);
            }
            closed();
            Path directory = stateDirectory;
            if (!isDiskAtFault && directory != null) {
                environment.writeFlightData(directory);
            }
        } finally {
            terminate(exitStatus(cause));
        }
    }

    private static int exitStatus(Throwable cause) {
        return cause instanceof IOException ? ExitStatus.RING_ID : ExitStatus.FATAL;
    }

    /** Records that the engine has stopped by itself, so that no further call is passed to it. */
    private void closed() {
        node = null;
        state.set(State.ENDED);
        registration.unregister();
    }

    private void terminate(int status) {
        state.set(State.ENDED);
        process.exit(status);
    }

    /** Runs a task on the event loop, or drops it if the loop has terminated. */
    private void onLoop(Runnable task) {
        loop.tryExecute(task);
    }
}
