package carousel.service.satellite.internal;

import static carousel.service.satellite.internal.ParentCluster.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.service.satellite.internal.ParentCluster.Fault;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves, drains and failovers among three parents. Node 1 starts with all satellites. */
class SuccessorChoiceTest {
    private static ParentCluster start(int satellites, Fault fault, Integer... broken) {
        ParentCluster cluster = new ParentCluster(3, satellites);
        cluster.set("satellites.rebalance", "no");
        cluster.faults = (parent, satellite) -> Set.of(broken).contains(parent) ? fault : Fault.NONE;
        cluster.start(1);
        cluster.runSeconds(5);
        cluster.start(2, 3);
        cluster.runSeconds(15);
        return cluster;
    }

    private static List<Integer> loads(ParentCluster cluster) {
        return Stream.of(1, 2, 3).map(id -> cluster.parent(id).admitted.size()).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void rejectsEveryMoveToABrokenParent(int broken) {
        ParentCluster cluster = start(100, Fault.WRONG_SECRET, broken);
        for (int satellite = FIRST; satellite < FIRST + 100; satellite++) {
            int id = satellite;
            assertThrows(CorosyncException.class, () -> cluster.parent(1).submit(Kind.MOVE, broken, id));
        }
        cluster.runSeconds(2);
        assertEquals(0, cluster.disconnects);

        cluster.parent(1).submit(Kind.MOVE, 5 - broken, FIRST);
        cluster.runSeconds(1);
        assertEquals(5 - broken, cluster.parentOf(FIRST));
    }

    @Test
    void rejectionOfAMoveNamesTheCause() {
        ParentCluster cluster = start(1, Fault.WRONG_SECRET, 2);
        cluster.parent(1).submit(Kind.DRAIN, 3);
        cluster.runSeconds(1);
        String broken = rejection(cluster, 2);
        assertTrue(broken.contains("fails to authenticate with satellite 1001 (s)"), broken);
        String drained = rejection(cluster, 3);
        assertTrue(drained.contains("is drained"), drained);
    }

    private static String rejection(ParentCluster cluster, int target) {
        return String.valueOf(assertThrows(
                        CorosyncException.class, () -> cluster.parent(1).submit(Kind.MOVE, target, FIRST))
                .getMessage());
    }

    @Test
    void movesToAHealthyParentThatHasNoSpareConnection() {
        ParentCluster cluster = start(100, Fault.NONE);
        int untested = cluster.parent(2).offer().missingParts().iterator().next();
        cluster.parent(1).submit(Kind.MOVE, 2, untested);
        cluster.runSeconds(1);
        assertEquals(2, cluster.parentOf(untested));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void drainSkipsABrokenParent(int broken) {
        ParentCluster cluster = start(100, Fault.DROPPED, broken);
        cluster.parent(1).submit(Kind.DRAIN, 1);
        cluster.runSeconds(2);
        assertEquals(100, cluster.parent(5 - broken).admitted.size());
    }

    @Test
    void drainOfAHealthyClusterKeepsTheLoadEven() {
        ParentCluster cluster = start(100, Fault.NONE);
        cluster.parent(1).submit(Kind.DRAIN, 1);
        cluster.runSeconds(2);
        assertEquals(List.of(0, 50, 50), loads(cluster));
    }

    @Test
    void drainWaitsForASuccessor() {
        ParentCluster cluster = start(1, Fault.REFUSED, 2, 3);
        cluster.parent(1).submit(Kind.DRAIN, 1);
        cluster.runSeconds(30);
        assertEquals(0, cluster.disconnects);
        assertFalse(cluster.mayStop(1));
        assertTrue(cluster.mayStop(2));

        cluster.faults = (parent, satellite) -> parent == 2 ? Fault.REFUSED : Fault.NONE;
        cluster.runSeconds(15);
        assertEquals(3, cluster.parentOf(FIRST));
        assertTrue(cluster.mayStop(1));
    }

    @Test
    void drainedParentThatKeepsOneSatelliteMustStayAndIsTheOnlySuccessorForOthers() {
        ParentCluster cluster = new ParentCluster(2, 2);
        cluster.faults = (parent, satellite) -> parent == 2 && satellite == FIRST ? Fault.REFUSED : Fault.NONE;
        cluster.start(1, 2);
        cluster.runSeconds(15);
        cluster.parent(1).submit(Kind.DRAIN, 1);
        cluster.runSeconds(1);
        assertEquals(List.of(1, 2), List.of(cluster.parentOf(FIRST), cluster.parentOf(FIRST + 1)));
        assertFalse(cluster.mayStop(1));
        assertTrue(cluster.mayStop(2));
        cluster.crash(2);
        cluster.runSeconds(1);
        assertEquals(1, cluster.parentOf(FIRST + 1));
    }

    @Test
    void spreadMovesNothingToABrokenParent() {
        ParentCluster cluster = start(99, Fault.REFUSED, 2);
        cluster.parent(1).submit(Kind.SPREAD, 0);
        cluster.runSeconds(2);
        assertEquals(List.of(66, 0, 33), loads(cluster));
        assertEquals(33, cluster.disconnects);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void failoverTriesParentsThatLookBroken(int repaired) {
        ParentCluster cluster = start(20, Fault.REFUSED, 2, 3);
        cluster.faults = (parent, satellite) -> parent == repaired ? Fault.NONE : Fault.REFUSED;
        cluster.crash(1);
        cluster.runSeconds(5);
        assertEquals(20, cluster.parent(repaired).admitted.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void parentsKeepTakingTurnsAfterAllHaveFailed(int repaired) {
        ParentCluster cluster = start(20, Fault.REFUSED, 2, 3);
        cluster.crash(1);
        cluster.runSeconds(60);
        cluster.faults = (parent, satellite) -> parent == repaired ? Fault.NONE : Fault.REFUSED;
        cluster.runSeconds(10);
        assertEquals(20, cluster.parent(repaired).admitted.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void satelliteThatStartsLateFindsTheOnlyParentThatReachesIt(int working) {
        ParentCluster cluster = new ParentCluster(3, 1);
        cluster.faults = (parent, satellite) -> Fault.REFUSED;
        cluster.start(1, 2, 3);
        cluster.runSeconds(60);
        cluster.faults = (parent, satellite) -> parent == working ? Fault.NONE : Fault.REFUSED;
        cluster.runSeconds(10);
        assertEquals(working, cluster.parentOf(FIRST));
    }

    @Test
    void satelliteThatStartsLateConnectsToItsPreferredParent() {
        for (int seconds = 30; seconds < 40; seconds++) {
            ParentCluster cluster = new ParentCluster(3, 1);
            cluster.set("satellites.s.parents", "2");
            cluster.faults = (parent, satellite) -> Fault.REFUSED;
            cluster.start(1, 2, 3);
            cluster.runSeconds(seconds);
            cluster.faults = (parent, satellite) -> Fault.NONE;
            cluster.runSeconds(2);
            assertEquals(2, cluster.parentOf(FIRST));
        }
    }
}
