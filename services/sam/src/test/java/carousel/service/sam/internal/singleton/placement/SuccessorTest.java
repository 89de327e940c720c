package carousel.service.sam.internal.singleton.placement;

import static carousel.service.sam.internal.singleton.placement.SimulatedCluster.SETTLE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.sam.SingletonStatus.Phase;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares each node's {@link Candidacy} with the successor that a failover or a move picks. Node 1 owns "web". */
class SuccessorTest {
    private static final Progress LACKING = new Progress(Phase.DOWN, 0, "", "", "That node lacks it.", false);

    enum Spare {
        USABLE(new LocalState(Availability.READY, false)),
        DOUBTFUL(new LocalState(Availability.READY, false, LACKING, 0)),
        UNFIT(new LocalState(Availability.READY, false, LACKING, 0, true)),
        UNAVAILABLE(LocalState.ABSENT),
        EXCLUDED(new LocalState(Availability.READY, false, LACKING, 0, true).excluded());

        @SuppressWarnings("ImmutableEnumChecker")
        final LocalState state;

        Spare(LocalState state) {
            this.state = state;
        }
    }

    private final SimulatedCluster cluster = new SimulatedCluster(3, new Random(1));

    @BeforeEach
    void start() {
        cluster.partition(1, 1, 1);
        cluster.advance(SETTLE_MILLIS);
        for (Spare spare : List.of(Spare.UNAVAILABLE, Spare.USABLE)) {
            set(2, spare);
            set(3, spare);
        }
        assertEquals(List.of(1), cluster.owners("web"));
    }

    private void set(int nodeId, Spare spare) {
        cluster.node(nodeId).exit("web", spare.state);
        cluster.advance(500);
    }

    private String predicted(int nodeId) {
        return Objects.requireNonNull(
                        cluster.node(nodeId).placement().status().candidacies().get("web"))
                .state()
                .name();
    }

    private CompletableFuture<?> request(Action action, int nodeId) {
        return cluster.node(3).request(new MaintenanceRequest(action, "web", nodeId, false));
    }

    private void assertSettlesOn(int ownerId) {
        cluster.advance(SETTLE_MILLIS);
        assertEquals(ownerId == 0 ? List.of() : List.of(ownerId), cluster.owners("web"));
    }

    @ParameterizedTest
    @CsvSource({
        "USABLE, USABLE, 2",
        "DOUBTFUL, USABLE, 3",
        "UNFIT, USABLE, 3",
        "UNAVAILABLE, USABLE, 3",
        "EXCLUDED, USABLE, 3",
        "UNFIT, UNFIT, 2",
        "DOUBTFUL, DOUBTFUL, 2",
        "EXCLUDED, UNFIT, 3",
        "EXCLUDED, EXCLUDED, 0"
    })
    void failoverPrefersAUsableNodeAndOtherwiseTriesOneThatIsNotExcluded(Spare second, Spare third, int ownerId) {
        set(2, second);
        set(3, third);
        assertEquals(List.of("USABLE", second.name(), third.name()), List.of(predicted(1), predicted(2), predicted(3)));
        cluster.partition(0, 1, 1);
        assertSettlesOn(ownerId);
    }

    @Test
    void startWaitsForTheCheckThatTheOwnersStopHasTriggered() {
        cluster.node(2).duringHostCheck = () -> cluster.node(2).exit("web", Spare.UNFIT.state);
        cluster.node(1).exit("web", LocalState.ABSENT);
        assertSettlesOn(3);
    }

    @Test
    void hostsAreNotCheckedAtRestAndOnlyOnceForAFailover() {
        int[] checks = {0};
        cluster.node(2).duringHostCheck = () -> checks[0]++;
        assertSettlesOn(1);
        assertEquals(0, checks[0]);
        cluster.node(1).exit("web", LocalState.ABSENT);
        assertSettlesOn(2);
        assertEquals(1, checks[0]);
    }

    @ParameterizedTest
    @EnumSource(names = "USABLE", mode = EnumSource.Mode.EXCLUDE)
    void moveToAnUnusableNodeIsRejectedAndStopsNothing(Spare spare) {
        set(2, spare);
        long token = cluster.node(1).placement().slot("web").claimToken;
        CompletableFuture<?> move = request(Action.MOVE, 2);
        assertSettlesOn(1);
        assertTrue(assertThrows(CompletionException.class, () -> move.getNow(null))
                .toString()
                .contains("cannot move to n2"));
        assertEquals(token, cluster.node(1).placement().slot("web").claimToken);
    }

    @Test
    void nodeThatIsShuttingDownIsNoSuccessor() {
        cluster.node(2).placement().leave(true);
        cluster.advance(500);
        assertEquals("OUT_OF_SERVICE", predicted(2));
        CompletableFuture<?> move = request(Action.MOVE, 2);
        assertSettlesOn(1);
        assertTrue(assertThrows(CompletionException.class, () -> move.getNow(null))
                .toString()
                .contains("shutting down"));
    }

    @Test
    void moveWaitsForABriefDoubtToEnd() {
        set(2, Spare.DOUBTFUL);
        CompletableFuture<?> move = request(Action.MOVE, 2);
        cluster.advance(2000);
        assertFalse(move.isDone());
        set(2, Spare.USABLE);
        assertSettlesOn(2);
        assertTrue(move.isDone() && !move.isCompletedExceptionally());
    }

    @Test
    void nodeInStandbyOrWithAnActivePartElsewhereIsNoSuccessor() {
        var _ = request(Action.STANDBY, 2);
        assertSettlesOn(1);
        assertEquals(List.of("OUT_OF_SERVICE", "USABLE"), List.of(predicted(2), predicted(3)));
        cluster.node(2).exit("web", new LocalState(Availability.UNCOORDINATED, false));
        cluster.advance(500);
        assertEquals("UNAVAILABLE", predicted(3));
    }
}
