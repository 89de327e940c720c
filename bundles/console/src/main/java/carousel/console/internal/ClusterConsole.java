package carousel.console.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.ProblemListener;
import carousel.api.node.Node;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.QuorumListener;
import carousel.common.log.Futures;
import carousel.console.internal.action.Action;
import carousel.console.internal.action.ActionPlanner;
import carousel.console.internal.action.ActionRunner;
import carousel.console.internal.action.PendingActions;
import carousel.console.internal.action.PendingActions.Progress;
import carousel.console.internal.incident.IncidentArchive;
import carousel.console.internal.incident.NodeDiagnostics;
import carousel.console.internal.query.NodeQueries;
import carousel.console.internal.query.Query;
import carousel.console.internal.query.Topic;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.ConsolePeers;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.support.SharedCalls;
import carousel.console.internal.view.ActionHistory;
import carousel.console.internal.view.ClusterPoller;
import carousel.console.internal.view.ClusterView;
import carousel.console.internal.view.ConsoleReport;
import carousel.console.internal.view.InstalledBundle;
import carousel.console.internal.view.Sampler;
import carousel.console.internal.view.ServiceHistory;
import carousel.console.internal.view.Timeline;
import carousel.console.internal.view.ViewFeed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console without its web server. It responds to queries about this node and queries the other nodes. It activates
 * when the node is ready, so it does not delay startup.
 */
@Component(service = ClusterConsole.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ClusterConsole {
    private static final int HANDLER_THREADS = 3;
    private static final int MAX_QUEUED_REQUESTS = 64;
    private static final byte[] EMPTY = {};

    /** A stop or a drain can take minutes. After this time, the page polls for the result. */
    private static final Duration ACTION_WAIT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");

    private final InstantSource clock = InstantSource.system();
    private final Timeline timeline = new Timeline(clock);
    private final Sampler sampler;
    private final ViewFeed feed = new ViewFeed();
    private final Semaphore collecting = new Semaphore(1);
    private final Map<Cmap, List<CmapTrack>> tracks = new ConcurrentHashMap<>();
    private final SharedCalls sharedCalls = new SharedCalls(System::nanoTime);
    private final Set<Integer> invalidReporters = ConcurrentHashMap.newKeySet();
    private final ExecutorService handlerThreads =
            ThreadPools.withQueueLimit(HANDLER_THREADS, "carousel-console-requests", MAX_QUEUED_REQUESTS);
    private final PendingActions pending = new PendingActions(ACTION_WAIT);
    private final NodeServices services;
    private final ServiceHistory serviceHistory;
    private final ServiceRegistration<ProblemListener> problemListener;
    private final NodeQueries queries;
    private final ActionHistory history;
    private final ActionRunner actions;
    private final NodeDiagnostics diagnostics;
    private final ConsolePeers peers;
    private final ClusterPoller poller;
    private final List<ServiceRegistration<QuorumListener>> quorumListeners;

    @Activate
    public ClusterConsole(
            BundleContext context, @Reference(target = "(" + Node.READY + "=true)") Node node, @Reference Cpg cpg) {
        services = new NodeServices(context, node, cpg);
        // The version is read now, because an upgrade replaces the file while the old release still runs.
        sampler = new Sampler(timeline, services.readVersion());
        queries = new NodeQueries(services);
        history = new ActionHistory(timeline, stateDirectory().resolve("console-actions.json"), ThreadPools.shared());
        actions = new ActionRunner(action -> ActionPlanner.of(action, services), this::names, history);
        diagnostics = new NodeDiagnostics(services, this::localDetails);
        peers = new ConsolePeers(new RequestHandler(), handlerThreads);
        poller = new ClusterPoller(services, sampler, timeline, peers, feed, () -> queries.secrets()::masked, clock);
        peers.join(cpg);
        quorumListeners = Stream.<QuorumListener>of(timeline, poller)
                .map(listener -> context.registerService(QuorumListener.class, listener, null))
                .toList();
        serviceHistory =
                new ServiceHistory(timeline, this::names, services.status().nodeId(), ThreadPools.shared());
        problemListener = context.registerService(ProblemListener.class, serviceHistory, null);
        context.addBundleListener(timeline);
        poller.start();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindCmap(Cmap cmap) {
        tracks.put(
                cmap,
                Stream.concat(Stream.of(timeline.trackReloads(cmap)), serviceHistory.trackOwners(cmap).stream())
                        .toList());
    }

    void unbindCmap(Cmap cmap) {
        Optional.ofNullable(tracks.remove(cmap)).ifPresent(open -> open.forEach(CmapTrack::close));
    }

    @Deactivate
    void deactivate() {
        services.context().removeBundleListener(timeline);
        quorumListeners.forEach(ServiceRegistration::unregister);
        problemListener.unregister();
        poller.close();
        peers.close();
        handlerThreads.shutdown();
    }

    void closeStreams() {
        feed.closeStreams();
    }

    /** Streams cluster views to an open browser page. The first view is sent without waiting for the next poll. */
    void stream(OutputStream page, BooleanSupplier wanted) throws IOException, InterruptedException {
        feed.stream(page, wanted, poller::publishSoon);
    }

    Path stateDirectory() {
        return services.stateDirectory();
    }

    /** Returns a node's {@link ConsoleReport.Details} as JSON. */
    byte[] details(int nodeId) {
        long revision = poller.revisionOf(nodeId).orElseGet(timeline::revision);
        return sharedCalls.get(
                Map.entry(nodeId, revision),
                () -> JsonBytes.of(JsonBytes.readComplete(
                        call(nodeId, ConsolePeers.Kind.DETAILS, EMPTY), ConsoleReport.Details.class)));
    }

    /** Returns a node's data for one page as JSON. */
    byte[] query(Query query) {
        Topic topic = query.topic();
        return sharedCalls.get(
                query,
                () -> query.node() == peers.self()
                        ? queries.respond(topic)
                        : topic.validate(call(query.node(), ConsolePeers.Kind.DETAILS, JsonBytes.of(topic))));
    }

    private byte[] call(int nodeId, ConsolePeers.Kind kind, byte[] body) {
        if (nodeId != peers.self() && !peers.nodes().contains(nodeId)) {
            throw new ConsoleException(
                    services.status().ring().members().contains(nodeId)
                            ? "The node runs Corosync, Carousel 0.8.0, or Carousel without the console bundle."
                            : "The node is not in the ring.");
        }
        return peers.call(nodeId, kind, body);
    }

    /** Returns the {@link Action.Preview} of an action as JSON. */
    byte[] preview(Action action) {
        if (action.kind().isMaintenance()) {
            return JsonBytes.of(actions.preview(action));
        }
        return JsonBytes.of(JsonBytes.readComplete(
                call(action.node(), ConsolePeers.Kind.PREVIEW, JsonBytes.of(action)), Action.Preview.class));
    }

    /** Starts an action, waits a few seconds for it, and returns its {@link Progress}. */
    Progress perform(Action.Confirmed confirmed, String user) {
        Action action = confirmed.action();
        Action.Signed signed = new Action.Signed(confirmed, user);
        int nodeId = action.kind().isMaintenance() ? peers.self() : action.node();

        byte[] response = call(nodeId, ConsolePeers.Kind.PERFORM, JsonBytes.of(signed));
        sharedCalls.clear();
        if (action.kind() == Action.Kind.STOP_NODE && nodeId != peers.self()) {
            // The stopped node cannot show its own record of the action.
            Futures.ignore(history.add(false, confirmed.preview().title() + signed.origin(nameOf(peers.self()))));
        }
        return JsonBytes.readComplete(response, Progress.class);
    }

    /** Returns the present state of an action that was still running. */
    Progress progress(Progress known) {
        Progress progress = JsonBytes.readComplete(
                call(known.node(), ConsolePeers.Kind.PROGRESS, JsonBytes.of(known)), Progress.class);
        if (progress.state() != PendingActions.State.RUNNING) {
            sharedCalls.clear();
        }
        return progress;
    }

    private String nameOf(int nodeId) {
        return names().name(nodeId);
    }

    NodeNames names() {
        return NodeNames.of(services.status());
    }

    IncidentArchive.Summary collect(Path file) {
        if (!collecting.tryAcquire()) {
            throw new ConsoleException("This node is already collecting an incident archive. Try again later.");
        }
        try {
            return IncidentArchive.collect(
                    ClusterView.names(services.status()),
                    (nodeId, offset) -> call(nodeId, ConsolePeers.Kind.DIAGNOSTICS, JsonBytes.of(offset)),
                    file);
        } finally {
            collecting.release();
        }
    }

    private ConsoleReport.Details localDetails() {
        return new ConsoleReport.Details(
                Stream.of(services.context().getBundles())
                        .map(InstalledBundle::of)
                        .toList(),
                timeline.events(),
                sampler.traffic());
    }

    private final class RequestHandler implements ConsolePeers.Handler {
        @Override
        public void broadcastReceived(int nodeId, ConsolePeers.Kind kind, byte[] body) {
            if (kind == ConsolePeers.Kind.POLL) {
                poller.pollReceived();
            } else if (feed.isWatched()) {
                reportReceived(nodeId, body);
            }
        }

        private void reportReceived(int nodeId, byte[] body) {
            try {
                poller.reportReceived(nodeId, JsonBytes.readComplete(body, ConsoleReport.class));
            } catch (ConsoleException e) {
                if (invalidReporters.add(nodeId)) {
                    LOG.warn("The console ignores malformed reports from node {}: {}", nodeId, e.getMessage());
                }
            }
        }

        @Override
        public byte[] handle(int nodeId, ConsolePeers.Kind kind, byte[] body) {
            return switch (kind) {
                case DETAILS ->
                    body.length == 0
                            ? JsonBytes.of(queries.secrets().maskEvents(localDetails()))
                            : queries.respond(JsonBytes.read(body, Topic.class));
                case PREVIEW -> JsonBytes.of(actions.preview(JsonBytes.read(body, Action.class)));
                case DIAGNOSTICS -> diagnostics.chunk(nodeId, JsonBytes.read(body, Integer.class));
                case PERFORM ->
                    JsonBytes.of(pending.add(
                            peers.self(), actions.perform(JsonBytes.read(body, Action.Signed.class), nameOf(nodeId))));
                case PROGRESS -> JsonBytes.of(pending.poll(JsonBytes.read(body, Progress.class)));
                default -> throw new ConsoleException("The message type " + kind + " is not a request.");
            };
        }
    }
}
