package carousel.service.sam.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.cmap.StatisticsSource;
import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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

/** The bundle's face: {@link Sam}, and the way of corosync.conf, quorum and the map to the supervisor. All of them may come and go while applications run. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = Sam.class, immediate = true)
public final class SamComponent implements Sam {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String SECTION = "sam.";

    /** Less than what bundles have when the node ends. */
    private static final long LAST_PATIENCE_MILLIS = 5000;

    /** The system bundle. */
    private final Bundle framework;

    private final LocalHost host;
    private final SupervisorLoop loop;
    private final LocalProbes probes;
    private final Surroundings surroundings;
    private final Supervisor supervisor;
    private final ChildServer server;
    private final ServiceRegistration<StatisticsSource> statistics;

    private volatile @Nullable Icmap map;
    private volatile @Nullable Quorum deciding;
    private volatile QuorumState quorum = QuorumState.UNDECIDED;

    /** Guarded by itself. */
    private final Map<Object, AutoCloseable> tracks = new HashMap<>();

    private volatile @Nullable ConfigurationReading reading;

    /** Called by DS. */
    @Activate
    public SamComponent(BundleContext bundle) throws IOException {
        framework = bundle.getBundle(Constants.SYSTEM_BUNDLE_ID);
        String state = Objects.requireNonNull(
                bundle.getProperty("carousel.state"),
                "The framework property carousel.state is not set; expected the folder where applications run.");
        host = new LocalHost(Path.of(state, "sam"));
        loop = new SupervisorLoop();
        probes = new LocalProbes(host);
        surroundings = new Surroundings(loop, host, probes, () -> map, () -> quorum.quorate());
        supervisor = new Supervisor(surroundings, host::javaCommand);
        try {
            server = new ChildServer(host.folder(), loop, supervisor);
        } catch (IOException e) {
            loop.close(() -> {});
            probes.close();
            throw e;
        }
        loop.execute(() -> supervisor.resume(Estate.take(framework.getBundleContext())));
        statistics = bundle.registerService(StatisticsSource.class, new SamStatistics(this::applications), null);
    }

    private boolean isNodeEnding() {
        return framework.getState() == Bundle.STOPPING;
    }

    /** Called by DS: with the node applications end, with this bundle alone they wait for the next one. */
    @Deactivate
    void deactivate() throws InterruptedException {
        statistics.unregister();
        server.close();
        if (isNodeEnding()) {
            endApplications();
            loop.close(() -> {});
        } else {
            loop.close(() -> Estate.leave(framework.getBundleContext(), supervisor.leave()));
        }
        probes.close();
    }

    private void endApplications() throws InterruptedException {
        try {
            loop.ask(() -> supervisor.stopAll(LAST_PATIENCE_MILLIS))
                    .get(LAST_PATIENCE_MILLIS + 1000, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Applications do not end; their guards kill them now: {}", e.toString());
        }
    }

    // ---- what comes and goes

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindNode(Node newNode) {
        reading = new ConfigurationReading(
                newNode,
                surroundings,
                configuration -> supervisor.configure(ConfigurationSection.read(configuration, host::javaCommand)));
        surroundings.onLoop(this::readConfiguration);
    }

    /** Applications go on without: another node comes, or the process ends. */
    void unbindNode(Node oldNode) {
        ConfigurationReading present = reading;
        if (present != null && present.isOf(oldNode)) {
            reading = null;
        }
    }

    private void readConfiguration() {
        ConfigurationReading present = reading;
        if (present != null) {
            present.begin();
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindMap(Icmap newMap) {
        map = newMap;
        surroundings.onLoop(supervisor::mapChanged);
        CmapTrack track = newMap.trackAll(
                SECTION, EnumSet.allOf(CmapEvent.Kind.class), surroundings::onLoop, event -> readConfiguration());
        keep(newMap, track);
    }

    void unbindMap(Icmap oldMap) {
        if (oldMap.equals(map)) {
            map = null;
        }
        release(oldMap);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindQuorum(Quorum newQuorum) {
        deciding = newQuorum;
        QuorumTrack track = newQuorum.track(new QuorumListener() {
            @Override
            public void quorumChanged(QuorumState state) {
                surroundings.onLoop(() -> followQuorum(state));
            }
        });
        keep(newQuorum, track);
    }

    /** With nobody to decide, nobody may go on who needs it. */
    void unbindQuorum(Quorum oldQuorum) {
        release(oldQuorum);
        if (oldQuorum.equals(deciding)) {
            deciding = null;
            surroundings.onLoop(() -> followQuorum(QuorumState.UNDECIDED));
        }
    }

    private void followQuorum(QuorumState state) {
        if (isNodeEnding()) {
            var unused =
                    supervisor.stopAll(LAST_PATIENCE_MILLIS); // it has left its ring, and they shall not start again
        } else {
            quorum = state;
            supervisor.quorumChanged(state.quorate());
        }
    }

    private void keep(Object service, AutoCloseable track) {
        synchronized (tracks) {
            tracks.put(service, track);
        }
    }

    private void release(Object service) {
        AutoCloseable track;
        synchronized (tracks) {
            track = tracks.remove(service);
        }
        try {
            if (track != null) {
                track.close();
            }
        } catch (Exception e) {
            LOG.debug("A service was gone already", e);
        }
    }

    // ---- Sam

    private CompletableFuture<Void> tell(Runnable order) {
        return loop.ask(() -> {
            order.run();
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Void> add(Application application) {
        return tell(() -> supervisor.add(application));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return loop.ask(() -> supervisor.remove(name));
    }

    @Override
    public CompletableFuture<List<ApplicationStatus>> applications() {
        return loop.ask(() -> CompletableFuture.completedFuture(supervisor.status()));
    }

    @Override
    public CompletableFuture<Void> start(String name) {
        return tell(() -> supervisor.start(name));
    }

    @Override
    public CompletableFuture<Void> stop(String name) {
        return loop.ask(() -> supervisor.stop(name));
    }

    @Override
    public CompletableFuture<Void> markFailed(String name) {
        return loop.ask(() -> supervisor.markFailed(name));
    }
}
