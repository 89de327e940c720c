package carousel.service.sam.internal.singleton;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.BalancerStatus;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.application.WakeUps;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner that has served its address for a minute. */
class SingletonAddressesTest {
    private final ManualLoop loop = new ManualLoop();
    private CompletableFuture<BalancerStatus> response = status(BalancerStatus.Role.OWNER);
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

    private static CompletableFuture<BalancerStatus> status(BalancerStatus.Role role) {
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
        response = status(BalancerStatus.Role.BLOCKED);
        addresses.balancerChanged();
        loop.advanceMillis(1000 + AddressFitness.BLOCKED_MILLIS);
        assertEquals(Fitness.Level.UNFIT, addresses.fitness("db").level());
    }

    @Test
    void refreshSeesAnObstacleImmediatelyAndEndsEvenIfTheBalancerHangs() {
        response = status(BalancerStatus.Role.BLOCKED);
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
    void wakesOnlyForItsQueries() {
        assertEquals(12, WakeUps.inAMinute(loop));
    }

    @Test
    void queriesAtTheTicksOfTheOtherTimersAfterARefresh() {
        loop.advanceMillis(1300);
        var _ = addresses.refresh();
        loop.run();
        assertTrue(loop.expireNext(TimeUnit.SECONDS.toNanos(5)));
        assertEquals(0, loop.nanoTime() % TimeUnit.SECONDS.toNanos(1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2500, 4999})
    void noticesABalancerThatHangsWithoutAReport(long sinceQueryMillis) {
        awaitQuery();
        loop.advanceMillis(sinceQueryMillis);
        response = new CompletableFuture<>();
        loop.advanceMillis(6000 - sinceQueryMillis);
        assertEquals(Fitness.Level.DOUBTFUL, addresses.fitness("db").level());
        loop.advanceMillis(AddressFitness.UNSERVED_MILLIS - 6000);
        assertEquals(Fitness.Level.UNFIT, addresses.fitness("db").level());
    }

    @Test
    void seesAnUnreportedObstacleFiveSecondsAfterTheLastQueryAlsoIfThatWasSlow() {
        CompletableFuture<BalancerStatus> slow = new CompletableFuture<>();
        response = slow;
        awaitQuery();
        loop.advanceMillis(2500);
        slow.complete(status(BalancerStatus.Role.OWNER).join());
        response = status(BalancerStatus.Role.BLOCKED);
        loop.advanceMillis(2500);
        assertEquals(Fitness.Level.DOUBTFUL, addresses.fitness("db").level());
    }

    @Test
    void queriesWithinASecondForANewSection() {
        awaitQuery();
        addresses.configure(Map.of("maglev.floating.www.application", "db", "maglev.floating.new.application", "db"));
        addresses.setRoles(Map.of("db", AddressFitness.Role.SERVING));
        queries = 0;
        loop.advanceMillis(1000);
        assertTrue(queries > 0);
    }

    @Test
    void pauseAtRestDoesNotCountAsAFailureToServe() {
        awaitQuery();
        response = new CompletableFuture<>();
        loop.sleepMillis(600_000);
        loop.advanceMillis(AddressFitness.UNSERVED_MILLIS - 7000);
        assertEquals(Fitness.Level.DOUBTFUL, addresses.fitness("db").level());
    }

    private void awaitQuery() {
        for (int before = queries; queries == before; ) {
            assertTrue(loop.expireNext(TimeUnit.SECONDS.toNanos(5)));
        }
        loop.run();
    }
}
