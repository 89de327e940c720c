package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.satellite.Satellites;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LocalHealthTest implements NodeServices {
    private static final Problem RESTART = new Problem(Problem.Severity.WARNING, "restart_needed", "", "Restart.", "");

    private final List<Found<?>> services = new ArrayList<>();
    private final Map<String, BundleState> bundles = new HashMap<>();
    private final SortedMap<String, String> keys = new TreeMap<>();
    private final LocalHealth health = new LocalHealth(this, Runnable::run, Duration.ZERO, "0.9.0");

    @Override
    public <S> List<Found<S>> all(Class<S> type) {
        return services.stream()
                .filter(found -> type.isInstance(found.service()))
                .map(found -> new Found<>(type.cast(found.service()), found.bundle()))
                .toList();
    }

    @Override
    public BundleState stateOf(String symbolicName) {
        return bundles.getOrDefault(symbolicName, BundleState.ABSENT);
    }

    private void register(String bundle, Supplier<CompletableFuture<List<Problem>>> problems) {
        ServiceReport.Source source = _ -> problems.get().thenApply(ServiceReport::of);
        services.add(new Found<>(source, bundle));
    }

    /** Makes a bundle a provider of services. */
    private void registerSatellites(String bundle) {
        Object satellites = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Satellites.class}, (_, method, _) -> {
                    throw new AssertionError(method);
                });
        services.add(new Found<>(satellites, bundle));
    }

    private NodeHealth health() throws InterruptedException {
        ExpectedVotes votes = new ExpectedVotes(QuorumConfiguration.none(), List.of());
        return health.collect(
                        new ServiceReport.Query(1, NodeNames.NONE, keys, MaintenanceState.NONE, true), votes, false)
                .health();
    }

    private List<String> collect() throws InterruptedException {
        return summary(health().own());
    }

    static List<String> summary(List<Problem> problems) {
        return problems.stream()
                .map(problem -> (problem.severity() + " " + problem.kind() + " " + problem.subject()).strip())
                .toList();
    }

    @Test
    void passesOnTheOffersAndNotesThatSomeAreMissing() throws InterruptedException {
        ServiceOffer offer = ServiceOffer.usable(ServiceId.SATELLITES, 0, false);
        ServiceReport.Source responding = query -> CompletableFuture.completedFuture(
                new ServiceReport(List.of(RESTART), List.of(), query.needsOffers() ? List.of(offer) : List.of()));
        services.add(new Found<>(responding, "responds"));
        registerSatellites("responds");
        assertEquals(new NodeOffers(List.of(offer), true, false), health().offers());
        ServiceReport.Source hanging = query -> new CompletableFuture<>();
        services.add(new Found<>(hanging, "hangs"));
        assertEquals(new NodeOffers(List.of(offer), true, false), health().offers(), "it makes no offers");

        registerSatellites("hangs");
        assertEquals(new NodeOffers(List.of(offer), false, false), health().offers());
        assertEquals(List.of("WARNING bundle_unresponsive hangs", "WARNING restart_needed"), collect());
    }

    @Test
    void aStoppedBundleIsAProblemOnlyIfItIsConfigured() throws InterruptedException {
        bundles.put("carousel.service.sam", BundleState.STOPPED);
        assertEquals(List.of(), collect());
        keys.put("sam.application.0.name", "web");
        keys.put("maglev.floating.web.addr", "192.0.2.9");
        assertEquals(
                List.of("CRITICAL bundle_down carousel.service.sam", "WARNING bundle_down carousel.service.maglev"),
                collect());
        bundles.put("carousel.satellite", BundleState.ACTIVE);
        assertEquals(List.of(), collect());
    }

    @Test
    void aStoppedCommandLineIsAProblem() throws InterruptedException {
        bundles.put("org.apache.felix.gogo.runtime", BundleState.STOPPED);
        assertEquals(List.of("WARNING bundle_down org.apache.felix.gogo.runtime"), collect());
    }

    @Test
    void aSourceThatFailsIsAProblemAndHidesNoOther() throws InterruptedException {
        register("throws", () -> {
            throw new IllegalStateException();
        });
        register("fails", () -> CompletableFuture.failedFuture(new IllegalStateException()));
        register("works", () -> CompletableFuture.completedFuture(List.of(RESTART)));
        assertEquals(
                List.of(
                        "WARNING bundle_unresponsive throws",
                        "WARNING bundle_unresponsive fails",
                        "WARNING restart_needed"),
                collect());
    }

    @Test
    void callsAHungSourceOnlyOnceUntilItResponds() throws InterruptedException {
        CompletableFuture<List<Problem>> response = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        register("hangs", () -> {
            calls.incrementAndGet();
            return response;
        });
        assertEquals(List.of("WARNING bundle_unresponsive hangs"), collect());
        assertEquals(List.of("WARNING bundle_unresponsive hangs"), collect());
        assertEquals(1, calls.get());
        response.complete(List.of());
        assertEquals(List.of(), collect());
        assertEquals(2, calls.get());
    }

    private List<String> sample(LocalHealth sampler) throws InterruptedException {
        ServiceReport.Query query = new ServiceReport.Query(1, NodeNames.NONE, keys, MaintenanceState.NONE, false);
        return summary(sampler.collect(query, new ExpectedVotes(QuorumConfiguration.none(), List.of()), false)
                .health()
                .own());
    }

    @Test
    void everySampleCallsEverySourceInOneTask() throws InterruptedException {
        AtomicInteger tasks = new AtomicInteger();
        LocalHealth sampler = new LocalHealth(
                this,
                task -> {
                    tasks.incrementAndGet();
                    task.run();
                },
                Duration.ZERO,
                "0.9.0");
        List<Problem> problems = new ArrayList<>();
        register("healthy", () -> CompletableFuture.completedFuture(List.of()));
        register("fails later", () -> CompletableFuture.completedFuture(problems));
        assertEquals(List.of(), sample(sampler));

        problems.add(RESTART);
        assertEquals(List.of("WARNING restart_needed"), sample(sampler));
        assertEquals(2, tasks.get());
    }

    @Test
    void aSourceThatBlocksItsThreadDelaysNoLaterSource() throws InterruptedException {
        CompletableFuture<List<Problem>> laterCall = new CompletableFuture<>();
        register("blocks", () -> CompletableFuture.completedFuture(laterCall.join()));
        register("later", () -> {
            laterCall.complete(List.of());
            return CompletableFuture.completedFuture(List.of(RESTART));
        });
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                assertEquals(
                        List.of("WARNING restart_needed"),
                        sample(new LocalHealth(this, threads, Duration.ofSeconds(30), "0.9.0")));
            } finally {
                laterCall.complete(List.of());
            }
        }
    }
}
