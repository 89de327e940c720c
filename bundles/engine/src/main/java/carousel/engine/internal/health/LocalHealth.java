package carousel.engine.internal.health;

import static carousel.api.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.diagnosis.Problem.Severity.WARNING;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.ProblemSource;
import carousel.api.internal.ParentStatus;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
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
import carousel.common.log.Futures;
import carousel.engine.internal.health.NodeServices.BundleState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
    /** A satellite runs none of the services that the cluster's configuration describes. */
    private static final String SATELLITE = "carousel.satellite";

    /** The state of this node's services, and the problems that follow from it. */
    record Snapshot(
            List<ApplicationStatus> applications,
            BalancerStatus balancer,
            MaintenanceState maintenance,
            NodeHealth health) {
        Snapshot with(NodeHealth other) {
            return new Snapshot(applications, balancer, maintenance, other);
        }
    }

    private record Call<T>(String bundle, CompletableFuture<T> result) {}

    /** Has at most one call in flight to each service of a type, so that calls to a hung service do not pile up. */
    private final class Calls<S, T> {
        private final Class<S> type;
        private Map<S, CompletableFuture<T>> latest = new HashMap<>();

        Calls(Class<S> type) {
            this.type = type;
        }

        List<Call<T>> start(Function<S, CompletionStage<T>> method) {
            return start(services.all(type), method);
        }

        private synchronized List<Call<T>> start(
                List<NodeServices.Found<S>> all, Function<S, CompletionStage<T>> method) {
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
    private final Calls<Sam, List<ApplicationStatus>> supervisors = new Calls<>(Sam.class);
    private final Calls<LoadBalancer, BalancerStatus> balancers = new Calls<>(LoadBalancer.class);
    private final Calls<Votequorum, VotequorumInfo> counters = new Calls<>(Votequorum.class);
    private final Calls<ProblemSource, List<Problem>> sources = new Calls<>(ProblemSource.class);

    // A query for offers must not share a call that may omit them.
    private final Calls<ServiceReport.Source, ServiceReport> withOffers = new Calls<>(ServiceReport.Source.class);
    private final Calls<ServiceReport.Source, ServiceReport> withoutOffers = new Calls<>(ServiceReport.Source.class);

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
     * @param needsOffers whether the services examine the host for their offers, which is too costly for a sample
     */
    Snapshot collect(
            int localId,
            NodeNames names,
            SortedMap<String, String> keys,
            Set<Integer> witnessIds,
            ExpectedVotes votes,
            boolean needsOffers)
            throws InterruptedException {
        Round round = new Round();
        boolean isSatellite = isSatellite();
        MaintenanceState maintenance = services.first(Maintenance.class)
                .map(service -> withoutStandby(service.state(), witnessIds))
                .orElse(MaintenanceState.NONE);
        ServiceReport.Query query = new ServiceReport.Query(localId, names, keys, maintenance, needsOffers);
        List<Call<ServiceReport>> reportCalls =
                (needsOffers ? withOffers : withoutOffers).start(source -> source.report(query));
        List<Call<List<ApplicationStatus>>> samCalls = supervisors.start(Sam::applications);
        List<Call<BalancerStatus>> balancerCalls = balancers.start(LoadBalancer::status);
        List<Call<List<Problem>>> sourceCalls =
                sources.start(source -> source.problems().thenApply(List::copyOf));
        List<Call<VotequorumInfo>> voteCalls =
                votes.areCounted() && !isSatellite ? counters.start(counter -> counter.info(0)) : List.of();

        // Without a parent, a satellite knows nothing about quorum. It reports the missing parent instead.
        if (services.first(ParentStatus.Source.class)
                .filter(source -> source.parentStatus().parentId() == 0)
                .isEmpty()) {
            round.addQuorum(votes, voteCalls);
        }
        RequiredBundles required = new RequiredBundles(services, keys);
        if (!isSatellite) {
            round.own.addAll(required.ofSections(servingBundles(reportCalls)));
        }
        round.own.addAll(required.stopped());
        List<ServiceReport> reports = round.await(reportCalls);
        reports.forEach(round::add);
        round.await(sourceCalls).forEach(round.own::addAll);
        List<ApplicationStatus> applications =
                round.await(samCalls).stream().findFirst().orElse(List.of());
        BalancerStatus balancer =
                round.await(balancerCalls).stream().findFirst().orElse(BalancerStatus.NONE);

        NodeHealth health = round.health()
                .withDigests(isSatellite ? Map.of() : SectionDigests.of(keys, witnessIds.contains(localId)))
                .withOffers(release, new NodeOffers(round.offers, reports.size() == reportCalls.size(), false));
        return new Snapshot(applications, balancer, maintenance, health);
    }

    private Set<String> servingBundles(List<Call<ServiceReport>> reportCalls) {
        Set<String> serving = new HashSet<>();
        reportCalls.forEach(call -> serving.add(call.bundle()));
        services.first(Quorum.class).ifPresent(quorum -> serving.add(RequiredBundles.QUORUM));
        return serving;
    }

    boolean isSatellite() {
        return services.stateOf(SATELLITE) != BundleState.ABSENT;
    }

    /** Hides the standby mode that a node had before it became a witness, because it no longer has an effect. */
    private static MaintenanceState withoutStandby(MaintenanceState state, Set<Integer> witnessIds) {
        Set<Integer> standby = new HashSet<>(state.standbyNodeIds());
        standby.removeAll(witnessIds);
        return new MaintenanceState(standby, state.disabled(), state.frozen(), state.preferredNodeIds());
    }

    /** The responses to one query. */
    private final class Round {
        final List<Problem> own = new ArrayList<>();
        final List<ServiceOffer> offers = new ArrayList<>();
        private final List<Problem> shared = new ArrayList<>();
        private final List<String> served = new ArrayList<>();
        private final List<String> unserved = new ArrayList<>();
        private final Set<String> unresponsive = new HashSet<>();
        private final long deadlineNanos = System.nanoTime() + timeout.toNanos();

        void addQuorum(ExpectedVotes votes, List<Call<VotequorumInfo>> calls) throws InterruptedException {
            boolean lacksQuorum = services.first(Quorum.class)
                    .filter(quorum -> !quorum.state().quorate())
                    .isPresent();
            if (lacksQuorum) {
                shared.add(new Problem(
                        CRITICAL,
                        "no_quorum",
                        "",
                        "This partition has no quorum.",
                        "Start or reconnect the missing nodes. \"carousel quorumtool\" shows the votes."));
            }
            for (VotequorumInfo info : await(calls)) {
                votes.deviceProblem(info).ifPresent(own::add);
                if (!lacksQuorum) {
                    votes.otherProblem(info).ifPresent(shared::add);
                }
            }
        }

        void add(ServiceReport report) {
            own.addAll(report.own());
            shared.addAll(report.shared());
            offers.addAll(report.offers());
            served.addAll(report.servedAddresses());
            unserved.addAll(report.unservedAddresses());
        }

        NodeHealth health() {
            return new NodeHealth(own, shared, served, unserved);
        }

        /** Returns the results of the calls that succeed in time. */
        <T> List<T> await(List<Call<T>> calls) throws InterruptedException {
            List<T> results = new ArrayList<>();
            for (Call<T> call : calls) {
                try {
                    results.add(call.result().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
                } catch (TimeoutException e) {
                    addUnresponsive(call.bundle(), "did not report its state in time");
                } catch (ExecutionException e) {
                    addUnresponsive(call.bundle(), "cannot report its state (" + Futures.cause(e) + ")");
                }
            }
            return results;
        }

        private void addUnresponsive(String bundle, String predicate) {
            if (unresponsive.add(bundle)) {
                own.add(new Problem(
                        WARNING,
                        "bundle_unresponsive",
                        bundle,
                        "The bundle " + bundle + " " + predicate + ", so its services may be down.",
                        "If this lasts, check the node's disk and log, and restart the node."));
            }
        }
    }
}
