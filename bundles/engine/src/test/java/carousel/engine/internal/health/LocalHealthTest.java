package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.QuorumConfiguration;
import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.ProblemSource;
import carousel.api.node.NodeNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LocalHealthTest implements NodeServices {
    private static final Problem RESTART = new Problem(Problem.Severity.WARNING, "restart_needed", "", "Restart.", "");

    private final List<Found<?>> services = new ArrayList<>();
    private final Map<String, BundleState> bundles = new HashMap<>();
    private final SortedMap<String, String> keys = new TreeMap<>();
    private final LocalHealth health = new LocalHealth(this, Runnable::run, Duration.ZERO, "0.7.0");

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

    private void register(String bundle, ProblemSource source) {
        services.add(new Found<>(source, bundle));
    }

    private List<String> collect() throws InterruptedException {
        return ServiceProblemsTest.summary(ServiceProblemsTest.all(health.collect(
                        1,
                        NodeNames.NONE,
                        keys,
                        Set.of(),
                        new ExpectedVotes(QuorumConfiguration.none(), List.of()),
                        true)
                .health()));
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
}
