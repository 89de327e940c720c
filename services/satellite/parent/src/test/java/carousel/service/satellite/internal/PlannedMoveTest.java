package carousel.service.satellite.internal;

import static carousel.service.satellite.internal.ParentCluster.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.common.log.Futures;
import carousel.service.satellite.internal.ParentCluster.Fault;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves and drains with faults that no spare connection has shown yet. Node 1 starts with all satellites. */
class PlannedMoveTest {
    private static final int COUNT = 60;

    private final ParentCluster cluster = new ParentCluster(3, COUNT);

    @BeforeEach
    void start() {
        cluster.set("satellites.rebalance", "no");
        cluster.start(1);
        cluster.runSeconds(5);
        cluster.start(2, 3);
        cluster.runSeconds(10);
    }

    /** Returns the error message, or "" for success. */
    private String outcome(CompletableFuture<Void> request) {
        for (int second = 0; second < 25 && !request.isDone(); second++) {
            cluster.runSeconds(1);
        }
        assertEquals(COUNT, load(1) + load(2) + load(3));
        return request.handle((nothing, failure) -> failure == null
                        ? ""
                        : String.valueOf(Futures.cause(failure).getMessage()))
                .getNow("still waiting");
    }

    private int load(int parent) {
        return cluster.parent(parent).admitted.size();
    }

    @ParameterizedTest
    @CsvSource({"true, DROPPED", "false, DROPPED", "true, REFUSED", "true, WRONG_SECRET", "false, WRONG_CERTIFICATE"})
    void failedMoveKeepsTheConnectionAndLeavesNoPin(boolean hasSpare, Fault fault) {
        int id = hasSpare && fault == Fault.DROPPED
                ? FIRST
                : cluster.parent(2).offer().missingParts().iterator().next();
        cluster.faults = (parent, satellite) -> parent == 2 && satellite == id ? fault : Fault.NONE;
        String message = outcome(cluster.parent(3).follow(Kind.MOVE, 2, id));
        assertTrue(message.startsWith("1 satellite could not move:\n  " + id + " (s-"), message);
        assertTrue(message.contains("cannot connect to it: "), message);
        assertEquals(0, cluster.disconnects);
        cluster.runSeconds(2);
        assertTrue(cluster.parent(1).connections().overview().satellites().stream()
                .allMatch(satellite -> satellite.pinnedParentId() == 0));
    }

    @Test
    void completesWhenTheSatellitesHaveTheirNewParents() {
        assertEquals("", outcome(cluster.parent(3).follow(Kind.MOVE, 2, FIRST)));
        assertEquals(2, cluster.parentOf(FIRST));
        assertEquals("", outcome(cluster.parent(3).follow(Kind.DRAIN, 1)));
        assertEquals(0, load(1));
        assertEquals(COUNT, cluster.disconnects);
    }

    @Test
    void drainMovesASatelliteThatHasJustRestarted() {
        cluster.faults = (parent, satellite) -> satellite == FIRST ? Fault.REFUSED : Fault.NONE;
        cluster.hangUpSpares(FIRST);
        cluster.runSeconds(4);
        cluster.hangUp(FIRST);
        cluster.faults = (parent, satellite) -> Fault.NONE;
        cluster.runSeconds(2);
        assertEquals("", outcome(cluster.parent(1).follow(Kind.DRAIN, cluster.parentOf(FIRST))));
    }

    @Test
    void spreadCompletesWhenTheLoadsAreEven() {
        assertEquals("", outcome(cluster.parent(3).follow(Kind.SPREAD, 0)));
        List<Integer> loads = Stream.of(1, 2, 3).map(this::load).sorted().toList();
        assertTrue(loads.getLast() - loads.getFirst() <= 1, loads::toString);
    }

    @Test
    void spreadFailsIfAParentCannotTakeItsShare() {
        cluster.faults = (parent, satellite) -> parent == 2 ? Fault.REFUSED : Fault.NONE;
        CompletableFuture<Void> spread = cluster.parent(3).follow(Kind.SPREAD, 0);
        cluster.runSeconds(30);
        assertTrue(outcome(spread).contains("could not move"), spread::toString);
    }

    @Test
    void drainTriesEachParentAndNamesTheSatelliteThatStays() {
        cluster.faults =
                (parent, satellite) -> parent == 2 || (parent == 3 && satellite == FIRST) ? Fault.DROPPED : Fault.NONE;
        String message = outcome(cluster.parent(2).follow(Kind.DRAIN, 1));
        assertTrue(message.startsWith("1 satellite could not move:\n  1001 (s-1): "), message);
        assertEquals(COUNT - 1, load(3));
        assertEquals(COUNT - 1, cluster.disconnects);
        assertFalse(cluster.mayStop(1));

        cluster.faults = (parent, satellite) -> Fault.NONE;
        cluster.runSeconds(15);
        assertEquals(0, load(1));
    }

    @Test
    void rebalancingMovesNoSatelliteOfThePreviousRelease() {
        cluster.set("satellites.rebalance", "yes");
        cluster.set("satellites.rebalance_delay", "1");
        cluster.reload();
        cluster.runSeconds(40);
        assertEquals(0, cluster.disconnects);
    }

    @Test
    void stopWaitsUntilTheSatellitesHaveLeftOrCannot() {
        cluster.faults = (parent, satellite) -> parent != 1 && satellite == FIRST ? Fault.DROPPED : Fault.NONE;
        assertFalse(cluster.parent(1).service.prepareStop());
        for (int second = 0; second < 40 && !cluster.parent(1).service.prepareStop(); second++) {
            cluster.runSeconds(1);
        }
        assertTrue(cluster.parent(1).service.prepareStop());
        assertEquals(1, load(1));
    }

    @Test
    void parentsThatStopTogetherDoNotWaitForEachOther() {
        List.of(1, 2, 3).forEach(id -> cluster.parent(id).service.prepareStop());
        cluster.runSeconds(3);
        assertTrue(Stream.of(1, 2, 3).allMatch(id -> cluster.parent(id).service.prepareStop()));
    }

    @Test
    void drainOfTheLastParentDisconnectsNothing() {
        assertEquals("", outcome(cluster.parent(1).follow(Kind.DRAIN, 2)));
        assertEquals("", outcome(cluster.parent(1).follow(Kind.DRAIN, 3)));
        String message = outcome(cluster.parent(1).follow(Kind.DRAIN, 1));
        assertTrue(message.contains("1001 (s-1): no other parent accepts satellites"), message);
        assertTrue(message.contains("and 40 more"), message);
        assertEquals(0, cluster.disconnects);
    }

    @Test
    void resumeEndsADrain() {
        cluster.respondsToProbes = false;
        CompletableFuture<Void> drain = cluster.parent(1).follow(Kind.DRAIN, 1);
        cluster.runSeconds(1);
        cluster.parent(1).submit(Kind.RESUME, 1);
        assertTrue(outcome(drain).contains("its parent was resumed"));
        cluster.runSeconds(10);
        assertEquals(0, cluster.disconnects);
    }
}
