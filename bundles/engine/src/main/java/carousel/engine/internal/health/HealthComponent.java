package carousel.engine.internal.health;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.diagnosis.ClusterHealth;
import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.HealthReport;
import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.ProblemSource;
import carousel.api.internal.ClusterAssessment;
import carousel.api.internal.SubsystemLog;
import carousel.api.knet.LinkStatus;
import carousel.api.node.Node;
import carousel.api.node.NodeNames;
import carousel.api.node.NodeStatus;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.Votequorum;
import carousel.common.concurrent.SerialExecutor;
import carousel.common.log.Futures;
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
 * Provides {@link ClusterHealth}. It has no timer, and holds threads only during and shortly after a query.
 *
 * <p>The node joins the {@link HealthGroup} only once it uses a feature that Corosync lacks. A node that merely
 * replaces a Corosync daemon therefore has the same process groups as that daemon.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ClusterHealth.class, ClusterAssessment.Source.class, HealthComponent.class},
        immediate = true)
public final class HealthComponent implements ClusterHealth, ClusterAssessment.Source {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    private static final String MANAGED_KEY = "runtime.config.cluster_managed";

    /** The prefixes of the cmap keys that make the node join the group. */
    private static final List<String> FEATURES = List.of("sam.", "maglev.", "satellites.", MANAGED_KEY);

    private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(3);

    /** Leaves a peer the time to report a service that does not respond. A scrape of the metrics waits for 5 s. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(10);

    private final ExecutorService threads = ThreadPools.cached("carousel-health");
    private final Executor events = new SerialExecutor(threads, failure -> LOG.warn("Cannot join a group", failure));
    private final Map<Icmap, List<CmapTrack>> tracks = new ConcurrentHashMap<>();
    private final Node node;
    private final NodeServices services;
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
        local = new LocalHealth(
                services,
                threads,
                SERVICE_TIMEOUT,
                context.getBundle().getVersion().toString());
        group = new HealthGroup(
                this::collectForPeers,
                (task, delayNanos) -> CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, events)
                        .execute(task),
                TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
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
    synchronized void deactivate() {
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

    private LocalHealth.Snapshot collect(boolean needsOffers) throws InterruptedException {
        ClusterConfiguration configuration = await(node.configuration());
        NodeStatus status = await(node.status());
        LocalHealth.Snapshot snapshot = local.collect(
                configuration.local().nodeId(),
                NodeNames.of(configuration),
                configuration.keys(),
                configuration.witnessIds(),
                new ExpectedVotes(configuration.quorum(), status.ring().members()),
                needsOffers);
        List<Problem> problems = new ArrayList<>();
        if (DetectionProblems.mayRelay(configuration) && await(hasMembers(DetectionProblems.DLM_GROUP))) {
            problems.add(DetectionProblems.relayUnderDlm());
        }
        boolean mayLackAddress = needsOffers || !status.links().stream().allMatch(LinkStatus::connected);
        Optional<Problem> lost = mayLackAddress && !local.isSatellite()
                ? NetworkProblems.lostAddress(configuration.local(), isManaged())
                : Optional.empty();
        List<Problem> own = new ArrayList<>(lost.stream().toList());
        if (node instanceof ProblemSource ring) {
            own.addAll(await(ring.problems().toCompletableFuture()));
        }
        NodeHealth health = snapshot.health().plus(own, problems);
        boolean isStopping = isDraining || framework.getState() == Bundle.STOPPING;
        return snapshot.with(isStopping ? health.whileStopping() : health);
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
    public CompletableFuture<HealthReport> report() {
        return submit(() -> assemble().report());
    }

    @Override
    public CompletableFuture<ClusterAssessment> assess() {
        return submit(this::assemble);
    }

    private ClusterAssessment assemble() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + PEER_TIMEOUT.toNanos();
        try (HealthGroup.Query query = group.ask()) {
            LocalHealth.Snapshot own = collect(true);
            Futures.tryAwait(query.completion(), Duration.ofNanos(deadlineNanos - System.nanoTime()));
            Diagnosis diagnosis = await(Diagnosis.of(node));
            ClusterConfiguration configuration = await(node.configuration());
            boolean isManaged = isManaged();
            List<Integer> obliged = NetworkProblems.carouselPeers(diagnosis).stream()
                    .filter(id -> isManaged
                            || group.hasLeftOnlyTheGroup(
                                    id, diagnosis.failover().recentDepartures()))
                    .toList();
            Optional<Votequorum> votes = local.isSatellite() ? Optional.empty() : services.first(Votequorum.class);
            ClusterAssessment assessment = new Evidence(
                            diagnosis, own, query.responses().expecting(obliged), exchangesReports())
                    .assess(
                            await(new ExpectedVotes(configuration.quorum(), diagnosis.members())
                                    .remainingQuorum(votes, NodeNames.of(configuration))),
                            new RequiredBundles(services, configuration.keys()).needsParent() && !local.isSatellite(),
                            await(node.status()));
            return await(hasMembers(DetectionProblems.PACEMAKER_GROUP))
                    ? DetectionProblems.underPacemaker(assessment)
                    : assessment;
        }
    }

    /**
     * Blocks for the problems that this node sees by itself, without the diagnosis's notes about the past. It queries
     * the other nodes only if it cannot serve a virtual address, to learn whether one of them does.
     */
    List<Problem> localProblems() throws InterruptedException {
        NodeHealth own = collect(false).health();
        Diagnosis diagnosis = await(Diagnosis.of(node));
        List<Problem> problems =
                new ArrayList<>(HealthReport.of(diagnosis, List.of()).problems());
        problems.removeIf(problem -> !problem.isFault());
        problems.addAll(ProblemList.of(
                new NodeNames(diagnosis.nodeNames()),
                diagnosis.localNodeId(),
                new NodeHealth(own.own(), own.shared(), List.of(), List.of()),
                HealthGroup.Responses.NONE,
                List.of()));
        if (!own.unserved().isEmpty()) {
            assemble().report().serviceProblems().stream()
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
