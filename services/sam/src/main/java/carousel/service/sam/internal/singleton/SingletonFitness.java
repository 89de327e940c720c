package carousel.service.sam.internal.singleton;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.disk.SingletonDisks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Judges whether this node can provide the service of a singleton, by its host, its disks and its floating addresses.
 * Use only on the supervisor's event loop.
 */
record SingletonFitness(
        Supervisor supervisor,
        HostChecks host,
        SingletonDisks disks,
        SingletonAddresses addresses,
        SingletonRecords records) {
    /** How long a start waits for the check of the host. The check usually ends while the last owner stops. */
    static final long START_WAIT_MILLIS = 500;

    /** How long a query waits for that check. The engine waits 3 s for the whole report. */
    static final long QUERY_WAIT_MILLIS = 2500;

    Fitness of(String name) {
        return ofHost(name).worse(disks.fitness(name)).worse(addresses.fitness(name));
    }

    /** An instance that runs, or may still become healthy, is better evidence than the check of the host. */
    private Fitness ofHost(String name) {
        return supervisor
                .named(name)
                .filter(singleton -> singleton.fencingToken() == 0 || singleton.cannotBecomeReady())
                .map(singleton -> host.problem(singleton.settings()))
                .filter(problem -> !problem.isEmpty())
                .map(problem -> new Fitness(Fitness.Level.UNFIT, "cannot run it, because " + problem))
                .orElse(Fitness.FIT);
    }

    boolean isExcluded(String name) {
        return addresses.isExcluded(name);
    }

    private List<Application> checked() {
        return supervisor.applications().stream()
                .map(SupervisedApplication::settings)
                .filter(settings -> settings.isSingleton() && !isExcluded(settings.name()))
                .toList();
    }

    /** Forgets the checks of singletons that have been changed, removed or excluded. */
    void applicationsChanged() {
        host.retain(checked());
    }

    /** Checks the host for one singleton, because this node may be about to start it. */
    CompletableFuture<Void> checkBeforeStart(String name) {
        return check(checked().stream().filter(settings -> settings.name().equals(name)), START_WAIT_MILLIS);
    }

    /** Checks the host and the addresses of all singletons, so that an offer does not lag behind the problems. */
    CompletableFuture<Void> checkForQuery() {
        return CompletableFuture.allOf(check(checked().stream(), QUERY_WAIT_MILLIS), addresses.refresh());
    }

    private CompletableFuture<Void> check(Stream<Application> singletons, long timeoutMillis) {
        return CompletableFuture.allOf(singletons
                .map(settings -> host.refresh(settings, timeoutMillis))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns a sentence for each singleton whose host has not passed a recent check. */
    Map<String, String> hostProblems() {
        Map<String, String> problems = new HashMap<>();
        for (Application settings : checked()) {
            String problem = host.problem(settings);
            if (!problem.isEmpty()) {
                problems.put(settings.name(), Character.toUpperCase(problem.charAt(0)) + problem.substring(1) + ".");
            } else if (!host.hasRecentResult(settings)) {
                problems.put(settings.name(), "The check of its host has not ended in time.");
            }
        }
        return problems;
    }

    /**
     * Returns a failure of this node that only a new instance can show to be over. It does not make the node unfit,
     * because an administrator tests the repair by moving the singleton here.
     */
    Optional<Problem> earlierFailure(String name) {
        return records.problem(name)
                .or(() -> disks.reservationProblems(name).stream().findFirst());
    }
}
