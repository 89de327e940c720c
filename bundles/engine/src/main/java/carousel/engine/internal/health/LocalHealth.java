package carousel.engine.internal.health;

import static carousel.api.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.diagnosis.Problem.Severity.WARNING;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.ProblemSource;
import carousel.api.internal.TakeoverCheck;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maglev.LoadBalancer;
import carousel.api.maintenance.Maintenance;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.node.NodeNames;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.Satellites;
import carousel.common.log.Futures;
import carousel.engine.internal.health.NodeServices.BundleState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Queries the services of this node. A configured service that is absent, fails or does not respond is a problem, so
 * an empty list means that every service has confirmed its health. Thread-safe.
 */
final class LocalHealth {
    private static final String SAM = "carousel.service.sam";
    private static final String MAGLEV = "carousel.service.maglev";

    /** A satellite runs none of the services that the cluster's configuration describes. */
    private static final String SATELLITE = "carousel.satellite";

    /** The bundles that serve the clients of every node that has them. */
    private static final List<String> FOR_CLIENTS =
            List.of("carousel.ipc", "carousel.service.cfg", "carousel.service.cmap", "carousel.service.cpg");

    /** The bundles without which a node would miss deployments or send no notifications. */
    private static final List<String> FOR_OPERATION = List.of(
            "carousel.administration",
            "carousel.deployment",
            "org.apache.felix.fileinstall",
            "carousel.service.notify");

    /** The state of this node's services, and the problems that follow from it. */
    record Snapshot(
            List<ApplicationStatus> applications,
            BalancerStatus balancer,
            MaintenanceState maintenance,
            NodeHealth health) {
        boolean reliesOnLease() {
            return !balancer.floating().isEmpty()
                    || applications.stream().anyMatch(application -> application.singleton() != null);
        }

        Snapshot with(NodeHealth other) {
            return new Snapshot(applications, balancer, maintenance, other);
        }
    }

    private record Call<T>(String bundle, CompletableFuture<T> result) {}

    /** Has at most one call in flight to each service of a type, so that calls to a hung service do not pile up. */
    private final class Calls<S, T> {
        private final Class<S> type;
        private final Function<S, CompletionStage<T>> method;
        private Map<S, CompletableFuture<T>> latest = new HashMap<>();

        Calls(Class<S> type, Function<S, CompletionStage<T>> method) {
            this.type = type;
            this.method = method;
        }

        List<Call<T>> start() {
            return start(services.all(type));
        }

        private synchronized List<Call<T>> start(List<NodeServices.Found<S>> all) {
            Map<S, CompletableFuture<T>> current = new HashMap<>();
            List<Call<T>> calls = new ArrayList<>();
            for (NodeServices.Found<S> found : all) {
                CompletableFuture<T> result = latest.get(found.service());
                if (result == null || result.isDone()) {
                    result = CompletableFuture.completedFuture(found.service()).thenComposeAsync(method, threads);
                }
                current.put(found.service(), result);
                calls.add(new Call<>(found.bundle(), result));
            }
            latest = current;
            return calls;
        }
    }

    private final NodeServices services;
    private final Executor threads;
    private final Duration timeout;
    private final String release;
    private final Calls<Sam, List<ApplicationStatus>> supervisors = new Calls<>(Sam.class, Sam::applications);
    private final Calls<LoadBalancer, BalancerStatus> balancers = new Calls<>(LoadBalancer.class, LoadBalancer::status);
    private final Calls<Votequorum, VotequorumInfo> counters = new Calls<>(Votequorum.class, votes -> votes.info(0));
    private final Calls<Satellites, SatelliteOverview> parents = new Calls<>(Satellites.class, Satellites::overview);
    private final Calls<TakeoverCheck, Map<String, String>> takeovers =
            new Calls<>(TakeoverCheck.class, TakeoverCheck::obstacles);
    private final Calls<ProblemSource, List<Problem>> sources =
            new Calls<>(ProblemSource.class, source -> source.problems().thenApply(List::copyOf));

    /** @param timeout the time that all services together have to respond */
    LocalHealth(NodeServices services, Executor threads, Duration timeout, String release) {
        this.release = release;
        this.services = services;
        this.threads = threads;
        this.timeout = timeout;
    }

    /**
     * Blocks until all services have responded, or until the timeout.
     *
     * @param keys those of corosync.conf
     * @param examinesHost whether to test that the singletons could start, which is too costly for a periodic sample
     */
    Snapshot collect(
            int localId,
            NodeNames names,
            SortedMap<String, String> keys,
            Set<Integer> witnessIds,
            ExpectedVotes votes,
            boolean examinesHost)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        List<Call<List<ApplicationStatus>>> samCalls = supervisors.start();
        List<Call<BalancerStatus>> balancerCalls = balancers.start();
        List<Call<List<Problem>>> sourceCalls = sources.start();
        boolean isSatellite = isSatellite();
        List<Call<VotequorumInfo>> voteCalls = votes.areCounted() && !isSatellite ? counters.start() : List.of();
        List<Call<SatelliteOverview>> parentCalls = hasSatellites(keys) && !isSatellite ? parents.start() : List.of();
        List<Call<Map<String, String>>> takeoverCalls = examinesHost ? takeovers.start() : List.of();
        MaintenanceState maintenance = services.first(Maintenance.class)
                .map(service -> withoutStandby(service.state(), witnessIds))
                .orElse(MaintenanceState.NONE);
        ServiceProblems problems = new ServiceProblems(localId, names, keys, maintenance);
        Optional<Quorum> quorum = services.first(Quorum.class);
        boolean lacksQuorum = quorum.isPresent() && !quorum.get().state().quorate();
        if (lacksQuorum) {
            problems.addShared(new Problem(
                    CRITICAL,
                    "no_quorum",
                    "",
                    "This partition has no quorum.",
                    "Start or reconnect the missing nodes. \"carousel quorumtool\" shows the votes."));
        }
        for (VotequorumInfo info : await(voteCalls, deadlineNanos, problems)) {
            votes.deviceProblem(info).ifPresent(problems::addOwn);
            if (!lacksQuorum) {
                votes.otherProblem(info).ifPresent(problems::addShared);
            }
        }
        if (!isSatellite) {
            Sections sections = new Sections(keys, problems);
            sections.require("quorum.provider", "carousel.service.quorum", quorum.isPresent());
            sections.require("sam.", SAM, !samCalls.isEmpty());
            sections.require("maglev.", MAGLEV, !balancerCalls.isEmpty());
            sections.requireIfInstalled("nozzle.", "carousel.service.nozzle");
            sections.requireIfInstalled("resources.", "carousel.service.mon");
            sections.requireIfInstalled("satellites.", "carousel.service.satellite");
        }
        addStopped(FOR_CLIENTS, CRITICAL, problems);
        addStopped(FOR_OPERATION, WARNING, problems);
        Optional<List<ApplicationStatus>> applications =
                await(samCalls, deadlineNanos, problems).stream().findFirst();
        applications.ifPresent(problems::addApplications);
        Optional<BalancerStatus> balancer =
                await(balancerCalls, deadlineNanos, problems).stream().findFirst();
        balancer.ifPresent(problems::addBalancer);
        await(sourceCalls, deadlineNanos, problems).forEach(list -> list.forEach(problems::addOwn));
        LocalOffers offers = new LocalOffers(
                localId, keys, maintenance, applications.orElse(List.of()), balancer.orElse(BalancerStatus.NONE));
        for (SatelliteOverview overview : await(parentCalls, deadlineNanos, problems)) {
            problems.addSatellites(overview);
            offers.addSatellites(overview);
        }
        if (examinesHost) {
            Map<String, String> obstacles = new HashMap<>();
            await(takeoverCalls, deadlineNanos, problems).forEach(obstacles::putAll);
            offers.addSingletons(obstacles).forEach(problems::addUnexplained);
        }
        NodeHealth health = isSatellite
                ? problems.health()
                : problems.health().withDigests(SectionDigests.of(keys, witnessIds.contains(localId)));
        return new Snapshot(
                applications.orElse(List.of()),
                balancer.orElse(BalancerStatus.NONE),
                maintenance,
                health.withOffers(release, offers.list(health.own())));
    }

    boolean isSatellite() {
        return services.stateOf(SATELLITE) != BundleState.ABSENT;
    }

    static boolean hasSatellites(SortedMap<String, String> keys) {
        return keys.subMap("satellites.", "satellites/").keySet().stream().anyMatch(key -> key.endsWith(".nodeid"));
    }

    private void addStopped(List<String> bundles, Problem.Severity severity, ServiceProblems problems) {
        for (String bundle : bundles) {
            if (services.stateOf(bundle) == BundleState.STOPPED) {
                problems.addOwn(new Problem(
                        severity,
                        "bundle_down",
                        bundle,
                        "The bundle " + bundle + " is not running.",
                        "Run \"carousel bundle:start " + bundle + "\" there."));
            }
        }
    }

    /** Hides the standby mode that a node had before it became a witness, because it no longer has an effect. */
    private static MaintenanceState withoutStandby(MaintenanceState state, Set<Integer> witnessIds) {
        Set<Integer> standby = new HashSet<>(state.standbyNodeIds());
        standby.removeAll(witnessIds);
        return new MaintenanceState(standby, state.disabled(), state.frozen(), state.preferredNodeIds());
    }

    private <T> List<T> await(List<Call<T>> calls, long deadlineNanos, ServiceProblems problems)
            throws InterruptedException {
        List<T> results = new ArrayList<>();
        for (Call<T> call : calls) {
            try {
                results.add(call.result().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException e) {
                problems.addOwn(unresponsive(call.bundle(), "did not report its state in time"));
            } catch (ExecutionException e) {
                problems.addOwn(unresponsive(call.bundle(), "cannot report its state (" + Futures.cause(e) + ")"));
            }
        }
        return results;
    }

    private static Problem unresponsive(String bundle, String predicate) {
        return new Problem(
                WARNING,
                "bundle_unresponsive",
                bundle,
                "The bundle " + bundle + " " + predicate + ", so its services may be down.",
                "If this lasts, check the node's disk and log, and restart the node.");
    }

    /** Checks that the bundles run which the sections of corosync.conf need. */
    private final class Sections {
        private final SortedMap<String, String> keys;
        private final ServiceProblems problems;

        Sections(SortedMap<String, String> keys, ServiceProblems problems) {
            this.keys = keys;
            this.problems = problems;
        }

        void requireIfInstalled(String prefix, String bundle) {
            require(prefix, bundle, services.stateOf(bundle) != BundleState.STOPPED);
        }

        void require(String prefix, String bundle, boolean isRunning) {
            if (isRunning || keys.subMap(prefix, prefix + Character.MAX_VALUE).isEmpty()) {
                return;
            }
            BundleState state = services.stateOf(bundle);
            problems.addOwn(new Problem(
                    state == BundleState.ABSENT ? WARNING : CRITICAL,
                    "bundle_down",
                    bundle,
                    "The section " + prefix.substring(0, prefix.indexOf('.')) + " needs the bundle " + bundle
                            + ", which is not " + (state == BundleState.ABSENT ? "installed." : "running."),
                    switch (state) {
                        case ABSENT -> "Deploy it, or install the distribution full.";
                        case STOPPED -> "Run \"carousel bundle:start " + bundle + "\" there.";
                        case ACTIVE -> "\"carousel bundle:diag " + bundle + "\" there shows why.";
                    }));
        }
    }
}
