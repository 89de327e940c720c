package carousel.engine.internal.health;

import static carousel.api.internal.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.internal.diagnosis.Problem.Severity.WARNING;

import carousel.api.internal.ParentStatus;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.VoterGroup;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maglev.LoadBalancer;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.api.satellite.Satellites;
import carousel.common.log.Futures;
import carousel.engine.internal.health.NodeServices.BundleState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries the services of this node. A configured service that is absent, fails or does not respond is a problem, so
 * an empty list means that every service has confirmed its health. Thread-safe.
 */
final class LocalHealth {
    /** A satellite runs none of the services that the cluster's configuration describes. */
    private static final String SATELLITE = "carousel.satellite";

    /** The state of this node's services, and the problems that follow from it. */
    record Result(
            List<ApplicationStatus> applications,
            BalancerStatus balancer,
            MaintenanceState maintenance,
            List<VoterGroup> voterGroups,
            NodeHealth health) {
        Result with(NodeHealth other) {
            return new Result(applications, balancer, maintenance, voterGroups, other);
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

        List<Call<T>> start(Function<S, CompletionStage<T>> method, CallBatch batch) {
            return start(services.all(type), method, batch);
        }

        private synchronized List<Call<T>> start(
                List<NodeServices.Found<S>> all, Function<S, CompletionStage<T>> method, CallBatch batch) {
            Map<S, CompletableFuture<T>> current = new HashMap<>();
            List<Call<T>> calls = new ArrayList<>();
            for (NodeServices.Found<S> found : all) {
                CompletableFuture<T> result = latest.get(found.service());
                if (result == null || result.isDone()) {
                    result = CompletableFuture.completedFuture(found.service()).thenComposeAsync(method, batch);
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
     * Blocks until all services have responded, or until the timeout. For a sample, which needs no offers, the result
     * also lacks the applications and the digests.
     */
    Result collect(ServiceReport.Query query, ExpectedVotes votes, boolean isWitness) throws InterruptedException {
        Round round = new Round();
        boolean isSatellite = isSatellite();
        Set<String> providers = providerBundles();

        CallBatch batch = new CallBatch();
        List<Call<ServiceReport>> reportCalls;
        List<Call<List<ApplicationStatus>>> samCalls;
        List<Call<BalancerStatus>> balancerCalls;
        List<Call<VotequorumInfo>> voteCalls;
        try {
            reportCalls =
                    (query.needsOffers() ? withOffers : withoutOffers).start(source -> source.report(query), batch);
            samCalls = query.needsOffers() ? supervisors.start(Sam::applications, batch) : List.of();
            // Even a sample needs this call, because only it notices a data plane that hangs.
            balancerCalls = balancers.start(LoadBalancer::status, batch);
            voteCalls =
                    votes.areCounted() && !isSatellite ? counters.start(counter -> counter.info(0), batch) : List.of();
        } finally {
            batch.runOn(threads); // Later queries wait for these calls instead of repeating them.
        }

        round.awaitAll(
                Stream.of(reportCalls, samCalls, balancerCalls, voteCalls).flatMap(List::stream));

        // Without a parent, a satellite knows nothing about quorum. It reports the missing parent instead.
        if (services.first(ParentStatus.Source.class)
                .filter(source -> source.parentStatus().parentId() == 0)
                .isEmpty()) {
            round.addQuorum(votes, voteCalls);
        }
        RequiredBundles required = new RequiredBundles(services, query.keys());

        if (!isSatellite) {
            Set<String> serving = new HashSet<>(providers);
            services.first(Quorum.class).ifPresent(quorum -> serving.add(RequiredBundles.QUORUM));
            round.own.addAll(required.ofSections(serving));
        }
        round.own.addAll(required.stopped());
        // Among problems of one severity, those of the cluster's services come first.
        Map<Boolean, List<Call<ServiceReport>>> byProvider =
                reportCalls.stream().collect(Collectors.partitioningBy(call -> providers.contains(call.bundle())));
        round.await(byProvider.getOrDefault(true, List.of())).forEach(round::add);
        boolean hasAllOffers = Collections.disjoint(providers, round.unresponsive);
        round.await(byProvider.getOrDefault(false, List.of())).forEach(round::add);
        List<ApplicationStatus> applications =
                round.await(samCalls).stream().findFirst().orElse(List.of());
        BalancerStatus balancer =
                round.await(balancerCalls).stream().findFirst().orElse(BalancerStatus.NONE);

        NodeHealth health = round.health()
                .withDigests(
                        isSatellite || !query.needsOffers() ? Map.of() : SectionDigests.of(query.keys(), isWitness))
                .withOffers(release, new NodeOffers(round.offers, hasAllOffers, false));
        return new Result(applications, balancer, query.maintenance(), round.voterGroups, health);
    }

    /** Returns the bundles that provide services of the cluster, and so make offers. */
    private Set<String> providerBundles() {
        return Stream.of(Sam.class, LoadBalancer.class, Satellites.class)
                .flatMap(type -> services.all(type).stream())
                .map(NodeServices.Found::bundle)
                .collect(Collectors.toSet());
    }

    boolean isSatellite() {
        return services.stateOf(SATELLITE) != BundleState.ABSENT;
    }

    /** Returns the modes, without the standby that a node had before it became a witness, which has no effect. */
    MaintenanceState maintenance(Set<Integer> witnessIds) {
        MaintenanceState state =
                services.first(Maintenance.class).map(Maintenance::state).orElse(MaintenanceState.NONE);
        Set<Integer> standby = new HashSet<>(state.standbyNodeIds());
        standby.removeAll(witnessIds);
        return new MaintenanceState(standby, state.disabled(), state.frozen(), state.preferredNodeIds());
    }

    /** The responses to one query. */
    private final class Round {
        final List<Problem> own = new ArrayList<>();
        final List<ServiceOffer> offers = new ArrayList<>();
        final List<VoterGroup> voterGroups = new ArrayList<>();
        private final List<Problem> shared = new ArrayList<>();
        private final List<String> served = new ArrayList<>();
        private final List<String> unserved = new ArrayList<>();
        final Set<String> unresponsive = new HashSet<>();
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
            voterGroups.addAll(report.voterGroups());
            served.addAll(report.servedAddresses());
            unserved.addAll(report.unservedAddresses());
        }

        NodeHealth health() {
            return new NodeHealth(own, shared, served, unserved);
        }

        /** Waits until all calls have completed or the time is up, so that this thread wakes up only once for them. */
        void awaitAll(Stream<Call<?>> calls) throws InterruptedException {
            CompletableFuture<?> all =
                    CompletableFuture.allOf(calls.map(Call::result).toArray(CompletableFuture<?>[]::new));
            Futures.tryAwait(all, Duration.ofNanos(deadlineNanos - System.nanoTime()));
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
