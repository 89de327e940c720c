package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.maglev.BalancerStatus;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.application.Fitness;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An owner that has served its address for a minute. */
class SingletonAddressesTest {
    private final ManualLoop loop = new ManualLoop();
    private CompletableFuture<BalancerStatus> response = status("owner");
    private int queries;
    private final SingletonAddresses addresses = new SingletonAddresses(
            loop,
            () -> {
                queries++;
                return response;
            },
            () -> {});

    SingletonAddressesTest() {
        addresses.configure(Map.of("maglev.floating.www.application", "db"));
        addresses.setRoles(Map.of("db", AddressFitness.Role.SERVING));
        loop.advanceMillis(60_000);
    }

    private static CompletableFuture<BalancerStatus> status(String role) {
        return CompletableFuture.completedFuture(new BalancerStatus(
                List.of(),
                List.of(),
                List.of(),
                List.of(new BalancerStatus.Floating("www", List.of("192.0.2.8"), 1, role, List.of()))));
    }

    @Test
    void queriesRarelyAtRest() {
        queries = 0;
        loop.advanceMillis(60_000);
        assertEquals(12, queries);
        assertEquals(Fitness.FIT, addresses.fitness("db"));
    }

    @Test
    void seesAReportedObstacleWithinASecond() {
        response = status("blocked");
        addresses.balancerChanged();
        loop.advanceMillis(1000 + AddressFitness.BLOCKED_MILLIS);
        assertEquals(Fitness.Level.UNFIT, addresses.fitness("db").level());
    }

    @Test
    void refreshSeesAnObstacleImmediatelyAndEndsEvenIfTheBalancerHangs() {
        response = status("blocked");
        CompletableFuture<Void> refreshed = addresses.refresh();
        loop.run();
        assertEquals(
                List.of(true, Fitness.Level.DOUBTFUL),
                List.of(refreshed.isDone(), addresses.fitness("db").level()));
        response = new CompletableFuture<>();
        refreshed = addresses.refresh();
        loop.advanceMillis(2000);
        assertTrue(refreshed.isDone());
    }

    @Test
    void noticesABalancerThatHangsWithoutAReport() {
        response = new CompletableFuture<>();
        loop.advanceMillis(AddressFitness.UNSERVED_MILLIS);
        assertEquals(Fitness.Level.UNFIT, addresses.fitness("db").level());
    }
}
