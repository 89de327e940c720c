package carousel.service.sam.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.cmap.StatisticsSource;
import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.service.sam.internal.application.SupervisorContext;
import carousel.service.sam.internal.config.ConfigurationSection;
import carousel.service.sam.internal.host.LocalHost;
import carousel.service.sam.internal.host.LocalProbes;
import carousel.service.sam.internal.io.ChildServer;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.text.log.Futures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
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
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = Sam.class, immediate = true)
public final class SamComponent implements Sam {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String SECTION = "sam.";

    /** How long applications have to stop at node shutdown. The launcher's timeout for all bundles is longer. */
    private static final long SHUTDOWN_TIMEOUT_MILLIS = 5000;

    private final Bundle framework;

    private final LocalHost host;
    private final SupervisorLoop loop;
    private final LocalProbes probes;
    private final SupervisorContext context;
    private final Supervisor supervisor;
    private final ChildServer server;
    private final ServiceRegistration<StatisticsSource> statistics;

    private volatile @Nullable Icmap map;
    private volatile @Nullable Quorum quorumService;
    private volatile QuorumState quorum = QuorumState.UNDECIDED;

    /** The tracker that is open on each bound service. */
    private final Map<Object, AutoCloseable> tracks = new ConcurrentHashMap<>();

    private volatile @Nullable ConfigurationReader configurationReader;

    @Activate
    public SamComponent(BundleContext bundle) throws IOException {
        framework = bundle.getBundle(Constants.SYSTEM_BUNDLE_ID);
        String state = Objects.requireNonNull(
                bundle.getProperty("carousel.state"),
                "The framework property carousel.state is not set. Set it to the node's state directory.");
        host = new LocalHost(Path.of(state, "sam"));
        loop = new SupervisorLoop();
        probes = new LocalProbes(host);
        context = new SupervisorContext(loop, host, probes, () -> map, () -> quorum.quorate());
        supervisor = new Supervisor(context, host::javaCommand);
        try {
            server = new ChildServer(host.directory(), loop, supervisor);
        } catch (IOException e) {
            loop.close(() -> {});
            probes.close();
            throw e;
        }
        loop.execute(() -> supervisor.resume(HandoverStore.take(framework.getBundleContext())));
        statistics = bundle.registerService(StatisticsSource.class, new SamStatistics(this::applications), null);
    }

    private boolean isNodeStopping() {
        return framework.getState() == Bundle.STOPPING;
    }

    /** Stops the applications if the node is stopping. Otherwise hands them over to the next supervisor. */
    @Deactivate
    void deactivate() throws InterruptedException {
        statistics.unregister();
        server.close();
        if (isNodeStopping()) {
            stopApplications();
            loop.close(() -> {});
        } else {
            loop.close(() -> HandoverStore.put(framework.getBundleContext(), supervisor.handOver()));
        }
        probes.close();
    }

    private void stopApplications() throws InterruptedException {
        try {
            loop.call(() -> supervisor.stopAll(SHUTDOWN_TIMEOUT_MILLIS))
                    .get(SHUTDOWN_TIMEOUT_MILLIS + 1000, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "Some applications did not stop in time and will be killed by their guard processes: {}",
                    e.toString());
        }
    }

    // ---- dynamic references

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindNode(Node newNode) {
        configurationReader = new ConfigurationReader(
                newNode,
                context,
                configuration -> supervisor.configure(ConfigurationSection.read(configuration, host::javaCommand)));
        context.onLoop(this::readConfiguration);
    }

    /** Unbinds the node. Applications keep running: either a new node service follows or the process exits. */
    void unbindNode(Node oldNode) {
        ConfigurationReader present = configurationReader;
        if (present != null && present.belongsTo(oldNode)) {
            configurationReader = null;
        }
    }

    private void readConfiguration() {
        ConfigurationReader present = configurationReader;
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
        context.onLoop(supervisor::mapChanged);
        CmapTrack track = newMap.trackAll(
                SECTION, EnumSet.allOf(CmapEvent.Kind.class), context::onLoop, event -> readConfiguration());
        tracks.put(newMap, track);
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
        tracks.put(newQuorum, newQuorum.track(state -> context.onLoop(() -> applyQuorum(state))));
    }

    /** Unbinds the quorum service. Until another is bound, the node counts as not quorate. */
    void unbindQuorum(Quorum oldQuorum) {
        closeTrack(oldQuorum);
        if (oldQuorum.equals(quorumService)) {
            quorumService = null;
            context.onLoop(() -> applyQuorum(QuorumState.UNDECIDED));
        }
    }

    private void applyQuorum(QuorumState state) {
        if (isNodeStopping()) {
            // The node is shutting down. Stop the applications, because reporting lost quorum would restart them.
            Futures.logFailure(supervisor.stopAll(SHUTDOWN_TIMEOUT_MILLIS), LOG, "Stopping the applications");
        } else {
            quorum = state;
            supervisor.quorumChanged(state.quorate());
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

    // ---- methods of the Sam interface

    private CompletableFuture<Void> runOnLoop(Runnable task) {
        return loop.call(() -> {
            task.run();
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Void> add(Application application) {
        return runOnLoop(() -> supervisor.add(application));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return loop.call(() -> supervisor.remove(name));
    }

    @Override
    public CompletableFuture<List<ApplicationStatus>> applications() {
        return loop.call(() -> CompletableFuture.completedFuture(supervisor.status()));
    }

    @Override
    public CompletableFuture<Void> start(String name) {
        return runOnLoop(() -> supervisor.start(name));
    }

    @Override
    public CompletableFuture<Void> stop(String name) {
        return loop.call(() -> supervisor.stop(name));
    }

    @Override
    public CompletableFuture<Void> markFailed(String name) {
        return loop.call(() -> supervisor.markFailed(name));
    }
}
