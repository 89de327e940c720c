package carousel.console.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cpg.Cpg;
import carousel.api.node.Node;
import carousel.api.quorum.QuorumListener;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * The console without its web server. It responds to queries about this node and queries the other nodes. It activates
 * when the node is ready, so it does not delay startup.
 */
@Component(service = ClusterConsole.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ClusterConsole {
    private static final int ANSWERING_THREADS = 3;
    private static final int MAX_WAITING_CALLS = 64;
    private static final byte[] NOTHING = {};

    private record Fetched(long revision, long epochSecond, Future<byte[]> details) {}

    private final InstantSource clock = InstantSource.system();
    private final Timeline timeline = new Timeline(clock);
    private final Sampler sampler = new Sampler(timeline);
    private final Feed feed = new Feed();
    private final Semaphore collecting = new Semaphore(1);
    private final Map<Cmap, CmapTrack> reloads = new ConcurrentHashMap<>();
    private final Map<Integer, Fetched> fetched = new ConcurrentHashMap<>();
    private final ExecutorService answering = new ThreadPoolExecutor(
            ANSWERING_THREADS,
            ANSWERING_THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_CALLS),
            Waiting.threads("answers"));
    private final NodeServices services;
    private final Acts acts;
    private final Evidence evidence;
    private final Peers peers;
    private final Lookout lookout;
    private final List<ServiceRegistration<QuorumListener>> listening;

    @Activate
    public ClusterConsole(
            BundleContext context, @Reference(target = "(" + Node.READY + "=true)") Node node, @Reference Cpg cpg) {
        services = new NodeServices(context, node, cpg);
        acts = new Acts(act -> Plans.of(act, services), timeline);
        evidence = new Evidence(services, this::ownDetails);
        peers = new Peers(new Answers(), answering, TimeUnit.MILLISECONDS.toMicros(clock.millis()));
        lookout = new Lookout(services, sampler, peers, feed, clock);
        peers.join(cpg);
        listening = Stream.<QuorumListener>of(timeline, state -> lookout.hurry())
                .map(listener -> context.registerService(QuorumListener.class, listener, null))
                .toList();
        context.addBundleListener(timeline);
        lookout.start();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindCmap(Cmap cmap) {
        reloads.put(cmap, timeline.followReloads(cmap));
    }

    void unbindCmap(Cmap cmap) {
        Optional.ofNullable(reloads.remove(cmap)).ifPresent(CmapTrack::close);
    }

    @Deactivate
    void deactivate() {
        services.context().removeBundleListener(timeline);
        listening.forEach(ServiceRegistration::unregister);
        lookout.close();
        peers.close();
        answering.shutdown();
    }

    void endStreams() {
        feed.endStreams();
    }

    /** Streams views to a page. The first view is sent without waiting for the next tick. */
    void stream(OutputStream page, BooleanSupplier wanted) throws IOException, InterruptedException {
        feed.stream(page, wanted, lookout::hurry);
    }

    Path stateFolder() {
        return services.stateFolder();
    }

    /**
     * Returns a node's {@link NodeReport.Details} as JSON. All pages request them at the same moment, so they share one
     * request over the ring.
     */
    byte[] details(int nodeId) {
        FutureTask<byte[]> call = new FutureTask<>(() -> peers.call(nodeId, Peers.Kind.DETAILS, NOTHING));
        Fetched fresh = new Fetched(
                lookout.revisionOf(nodeId).orElseGet(timeline::revision),
                clock.instant().getEpochSecond(),
                call);
        fetched.values().removeIf(old -> old.epochSecond() != fresh.epochSecond());
        Fetched shared = fetched.merge(nodeId, fresh, (old, next) -> old.revision() == next.revision() ? old : next);
        if (fresh.equals(shared)) {
            call.run();
        }
        return Waiting.result(shared.details());
    }

    /** Returns the {@link Act.Forecast} of an action as JSON. */
    byte[] forecast(Act act) {
        return peers.call(act.node(), Peers.Kind.FORECAST, JsonBytes.of(act));
    }

    void perform(Act.Confirmed confirmed, String who) {
        peers.call(confirmed.act().node(), Peers.Kind.PERFORM, JsonBytes.of(new Act.Signed(confirmed, who)));
    }

    Incident.Summary collect(Path file) {
        if (!collecting.tryAcquire()) {
            throw new Refusal("This node is collecting an incident already.");
        }
        try {
            return Incident.collect(
                    ClusterView.names(services.status()),
                    (nodeId, offset) -> peers.call(nodeId, Peers.Kind.EVIDENCE, JsonBytes.of(offset)),
                    file);
        } finally {
            collecting.release();
        }
    }

    private NodeReport.Details ownDetails() {
        return new NodeReport.Details(
                Stream.of(services.context().getBundles())
                        .map(InstalledBundle::of)
                        .toList(),
                timeline.events(),
                sampler.traffic());
    }

    private final class Answers implements Peers.Local {
        @Override
        public void heard(int nodeId, Peers.Kind kind, byte[] body) {
            if (kind == Peers.Kind.LOOK) {
                lookout.lookedAt();
            } else if (feed.isWatched()) {
                lookout.reported(nodeId, JsonBytes.read(body, NodeReport.class));
            }
        }

        @Override
        public byte[] answer(int nodeId, Peers.Kind kind, byte[] body) {
            return switch (kind) {
                case DETAILS -> JsonBytes.of(ownDetails());
                case FORECAST -> JsonBytes.of(acts.forecast(JsonBytes.read(body, Act.class)));
                case EVIDENCE -> evidence.piece(nodeId, JsonBytes.read(body, Integer.class));
                case PERFORM -> {
                    acts.perform(JsonBytes.read(body, Act.Signed.class), nodeId);
                    yield NOTHING;
                }
                default -> throw new Refusal(kind + " is no call.");
            };
        }
    }
}
