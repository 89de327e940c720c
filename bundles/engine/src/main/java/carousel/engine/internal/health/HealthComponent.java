package carousel.engine.internal.health;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ParentStatus;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.knet.LinkStatus;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.Satellites;
import carousel.common.concurrent.SerialExecutor;
import carousel.common.log.Futures;
import carousel.common.quorum.RemainingQuorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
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

/**
 * Takes the {@link NodeSnapshot}s. It has no timer, and holds threads only during and shortly after a query.
 *
 * <p>The node joins the {@link HealthGroup} only once it uses a feature that Corosync lacks. A node that merely
 * replaces a Corosync daemon therefore has the same process groups as that daemon.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {NodeSnapshot.Source.class, HealthComponent.class},
        immediate = true)
public final class HealthComponent implements NodeSnapshot.Source {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    private static final String MANAGED_KEY = "runtime.config.cluster_managed";

    /** The prefixes of the cmap keys that make the node join the group. */
    private static final List<String> FEATURES = List.of("sam.", "maglev.", "satellites.", MANAGED_KEY);

    private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(3);

    /** Leaves a peer the time to report a service that does not respond. A scrape of the metrics waits for 5 s. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(4);

    /** The time for a satellite's parent to return the votes. */
    private static final Duration PARENT_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(10);

    private final ExecutorService threads = ThreadPools.cached("carousel-health");
    private final Executor events = new SerialExecutor(threads, failure -> LOG.warn("Cannot join a group", failure));
    private final Map<Icmap, List<CmapTrack>> tracks = new ConcurrentHashMap<>();
    private final Node node;
    private final OsgiServices services;
    private final LocalHealth local;
    private final HealthGroup group;
    private final Bundle framework;
    private @Nullable ServiceRegistration<LongSupplier> drain;

    /** Whether the launcher has begun to stop the node. It can wait for applications for minutes. */
    private volatile boolean isDraining;

    // Guarded by this.
    private @Nullable Cpg cpg;
    private boolean exchangesReports;
    private boolean isClosed;
    private @Nullable CompletableFuture<NodeHealth> forPeers;

    @Activate
    public HealthComponent(BundleContext context, @Reference Node node) {
        this.node = node;
        framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID);
        services = new OsgiServices(context);
        context.addServiceListener(services);
        local = new LocalHealth(
                services,
                threads,
                SERVICE_TIMEOUT,
                context.getBundle().getVersion().toString());
        group = new HealthGroup(
                this::collectForPeers,
                (task, delayNanos) -> CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, events)
                        .execute(task));
    }

    /** Takes part in the launcher's drain, only to learn that it has begun. */
    @Activate
    void activate(BundleContext context) {
        LongSupplier remainingMillis = () -> {
            isDraining = true;
            return 0;
        };
        drain = context.registerService(
                LongSupplier.class, remainingMillis, FrameworkUtil.asDictionary(Map.of("carousel.drain", true)));
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMap(Icmap map) {
        tracks.put(
                map,
                FEATURES.stream()
                        .map(prefix -> map.trackAll(prefix, Set.of(CmapEvent.Kind.ADD), events, event -> takePart()))
                        .toList());
        // A witness has none of the services' keys, even if the servers use them.
        if (FEATURES.stream().anyMatch(prefix -> !map.entries(prefix).isEmpty())
                || map.entries("nodelist.node.").keySet().stream().anyMatch(key -> key.endsWith(".witness"))) {
            takePart();
        }
    }

    void unbindMap(Icmap map) {
        List<CmapTrack> open = tracks.remove(map);
        if (open != null) {
            open.forEach(CmapTrack::close);
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void bindCpg(Cpg newCpg) {
        cpg = newCpg;
        rejoin();
    }

    synchronized void unbindCpg(Cpg oldCpg) {
        if (oldCpg.equals(cpg)) {
            cpg = null;
            rejoin();
        }
    }

    private synchronized void takePart() {
        if (!exchangesReports) {
            exchangesReports = true;
            rejoin();
        }
    }

    private synchronized boolean exchangesReports() {
        return exchangesReports;
    }

    private synchronized void rejoin() {
        group.close();
        // The ring nodes ignore a satellite in this group, and thousands of satellites would overfill it.
        if (cpg != null && exchangesReports && !isClosed && !local.isSatellite()) {
            group.join(cpg);
        }
    }

    @Deactivate
    synchronized void deactivate(BundleContext context) {
        context.removeServiceListener(services);
        isClosed = true;
        if (drain != null) {
            drain.unregister();
        }
        group.close();
        threads.shutdownNow();
    }

    /** Lets concurrent queries share one collection, so that a peer cannot make this node start many threads. */
    private synchronized CompletableFuture<NodeHealth> collectForPeers() {
        if (forPeers == null || forPeers.isDone()) {
            forPeers = submit(() -> collect(true).health());
        }
        return forPeers;
    }

    private LocalHealth.Result collect(boolean needsOffers) throws InterruptedException {
        CompletableFuture<ClusterConfiguration> loaded = node.configuration(); // Both queries share a wake-up.
        NodeStatus status = await(node.status());
        ClusterConfiguration configuration = await(loaded);
        Set<Integer> witnessIds = configuration.witnessIds();
        int localId = configuration.local().nodeId();
        ServiceReport.Query query = new ServiceReport.Query(
                localId, NodeNames.of(configuration), configuration.keys(), local.maintenance(witnessIds), needsOffers);
        LocalHealth.Result result = local.collect(
                query,
                new ExpectedVotes(configuration.quorum(), status.ring().members()),
                witnessIds.contains(localId));
        List<Problem> problems = new ArrayList<>();
        if (DetectionProblems.mayRelay(configuration) && await(hasMembers(DetectionProblems.DLM_GROUP))) {
            problems.add(DetectionProblems.relayUnderDlm());
        }
        boolean mayLackAddress = needsOffers || !status.links().stream().allMatch(LinkStatus::connected);
        Optional<Problem> lost = mayLackAddress && !local.isSatellite()
                ? NetworkProblems.lostAddress(configuration.local(), isManaged())
                : Optional.empty();
        List<Problem> own = new ArrayList<>(lost.stream().toList());
        if (node instanceof ServiceReport.Source ring) {
            own.addAll(await(ring.report(query)).own());
        }
        NodeHealth health = result.health().plus(own, problems);
        boolean isStopping = isDraining || framework.getState() == Bundle.STOPPING;
        return result.with(isStopping ? health.whileStopping() : health);
    }

    private boolean isManaged() {
        return tracks.keySet().stream()
                .anyMatch(map -> !map.entries(MANAGED_KEY).isEmpty());
    }

    /** The query fails while the cpg service is not running, and its clients then exit too. */
    private synchronized CompletableFuture<Boolean> hasMembers(String groupName) {
        return cpg == null
                ? CompletableFuture.completedFuture(false)
                : cpg.members(groupName).handle((members, failure) -> failure == null && !members.isEmpty());
    }

    @Override
    public CompletableFuture<NodeSnapshot> takeWithoutServices() {
        return submit(this::describeRing);
    }

    @Override
    public CompletableFuture<NodeSnapshot> take() {
        return submit(this::assemble);
    }

    private NodeSnapshot describeRing() throws InterruptedException {
        Diagnosis diagnosis = await(Diagnosis.of(node));
        Optional<Votequorum> counter = services.first(Votequorum.class);
        // The queries fail if votequorum is not the provider.
        Duration timeout = local.isSatellite() ? PARENT_TIMEOUT : NODE_TIMEOUT;
        Optional<VotequorumInfo> votes = tryAwait(counter.map(service -> service.info(0)), timeout);
        List<NodeVotes> nodeVotes = tryAwait(votes.flatMap(_ -> counter).map(Votequorum::nodes), timeout)
                .orElse(List.of());
        return new NodeSnapshot(
                await(node.configuration()),
                await(node.status()),
                diagnosis,
                services.first(Quorum.class).map(Quorum::state).orElse(null),
                votes.orElse(null),
                nodeVotes,
                services.first(ParentStatus.Source.class)
                        .map(ParentStatus.Source::parentStatus)
                        .orElse(null),
                NodeSnapshot.Services.UNKNOWN);
    }

    private NodeSnapshot assemble() throws InterruptedException {
        // The query fails on a node that is no parent.
        Optional<CompletableFuture<SatelliteOverview>> satellites =
                services.first(Satellites.class).map(Satellites::overview);
        long deadlineNanos = System.nanoTime() + PEER_TIMEOUT.toNanos();
        try (HealthGroup.Query query = group.ask()) {
            LocalHealth.Result own = collect(true);
            HealthGroup.Responses responses = query.await(Duration.ofNanos(deadlineNanos - System.nanoTime()));
            NodeSnapshot ring = describeRing();
            Diagnosis diagnosis = ring.diagnosis();
            boolean isManaged = isManaged();
            List<Integer> obliged = NetworkProblems.carouselPeers(diagnosis).stream()
                    .filter(id -> isManaged
                            || group.hasLeftOnlyTheGroup(
                                    id, diagnosis.failover().recentDepartures()))
                    .toList();

            return new Evidence(ring, own, responses.expecting(obliged), exchangesReports())
                    .assess(
                            nodeIds -> RemainingQuorum.without(nodeIds, ring),
                            new RequiredBundles(services, ring.configuration().keys()).needsParent()
                                    && !local.isSatellite(),
                            tryAwait(satellites, Duration.ofNanos(deadlineNanos - System.nanoTime()))
                                    .orElse(null),
                            await(hasMembers(DetectionProblems.PACEMAKER_GROUP)));
        }
    }

    /**
     * Blocks for the problems that this node sees by itself, without the diagnosis's notes about the past. It queries
     * the other nodes only if it cannot serve a virtual address, to learn whether one of them does.
     */
    List<Problem> localProblems() throws InterruptedException {
        NodeHealth own = collect(false).health();
        Diagnosis diagnosis = await(Diagnosis.of(node));
        List<Problem> problems = new ArrayList<>(diagnosis.problems(List.of()));
        problems.removeIf(problem -> !problem.isFault());
        problems.addAll(ProblemList.of(
                new NodeNames(diagnosis.nodeNames()),
                diagnosis.localNodeId(),
                new NodeHealth(own.own(), own.shared(), List.of(), List.of()),
                HealthGroup.Responses.NONE,
                List.of()));
        if (!own.unserved().isEmpty()) {
            assemble().services().problems().stream()
                    .filter(problem -> problem.kind().equals(ProblemList.ADDRESS_DOWN))
                    .forEach(problems::add);
        }
        return problems;
    }

    private static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        return Futures.await(
                future,
                NODE_TIMEOUT,
                cause -> new CorosyncException(CorosyncStatus.LIBRARY, String.valueOf(cause.getMessage())),
                () -> new CorosyncException(
                        CorosyncStatus.TRY_AGAIN,
                        "The node did not respond within " + NODE_TIMEOUT.toSeconds() + " seconds."));
    }

    /** Returns nothing if the service is absent, fails or does not respond. */
    private static <T> Optional<T> tryAwait(Optional<CompletableFuture<T>> query, Duration timeout)
            throws InterruptedException {
        return query.isEmpty() ? Optional.empty() : Futures.tryAwait(query.get(), timeout);
    }

    private <T> CompletableFuture<T> submit(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    result.complete(task.call());
                } catch (Exception | LinkageError e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new CorosyncException(CorosyncStatus.LIBRARY, "The node has stopped."));
        }
        return result;
    }
}
