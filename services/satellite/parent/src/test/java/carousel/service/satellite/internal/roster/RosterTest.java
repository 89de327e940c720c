package carousel.service.satellite.internal.roster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.reach.ReachTable;
import carousel.service.satellite.internal.reach.Successors;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RosterTest {
    private static final int FIRST = 1001;

    private static SortedMap<Integer, Satellite> satellites(int count, Integer... parents) {
        SortedMap<Integer, Satellite> satellites = new TreeMap<>();
        for (int id = FIRST; id < FIRST + count; id++) {
            satellites.put(id, new Satellite(id, "s" + id, new InetSocketAddress(0), List.of(parents), List.of()));
        }
        return satellites;
    }

    /** These are parents, and have what the roster says they have. */
    private static void meet(Roster roster, Integer... parents) {
        roster.parents(List.of(parents), true);
        SortedMap<Integer, Integer> holders = roster.holders();
        for (int parent : parents) {
            roster.state(
                    parent,
                    false,
                    holders.keySet().stream()
                            .filter(satellite -> holders.getOrDefault(satellite, 0) == parent)
                            .toList());
        }
    }

    private static Set<Satellite> spares(Roster roster, int parent) {
        return new TreeSet<>(new Successors(parent, roster, new ReachTable(parent, roster)).neededSpares());
    }

    private static void connectAll(Roster roster, Integer... parents) {
        for (int parent : parents) {
            roster.of(parent).forEach(satellite -> roster.held(parent, satellite));
        }
    }

    @Test
    void spreadsSatellitesEvenly() {
        Roster roster = new Roster(satellites(10));
        meet(roster, 1, 2, 3);
        SortedSet<Integer> all = new TreeSet<>();
        for (int parent = 1; parent <= 3; parent++) {
            SortedSet<Integer> its = roster.of(parent);
            assertTrue(its.size() == 3 || its.size() == 4, its.toString());
            all.addAll(its);
        }
        assertEquals(10, all.size(), "each has one");
    }

    /** Else a parent that is quicker than others would take over what they are about to reach. */
    @Test
    void assignmentIsStableWhileOthersConnect() {
        Roster roster = new Roster(satellites(10));
        meet(roster, 1, 2);
        SortedSet<Integer> second = roster.of(2);
        roster.of(1).forEach(satellite -> roster.held(1, satellite));
        assertEquals(second, roster.of(2));
    }

    @Test
    void reportsOnlyTheSatellitesThatAMessageAffects() {
        Roster roster = new Roster(satellites(100));
        meet(roster, 1, 2);
        connectAll(roster, 1, 2);
        assertEquals(100, roster.takeChanged().size());
        roster.released(1, FIRST, 2);
        roster.chooseConnectors();
        assertEquals(List.of(FIRST), List.copyOf(roster.takeChanged()));
        assertTrue(roster.isAssigned(FIRST, 2));
        assertEquals(49, roster.heldCount(1));
    }

    @Test
    void assignsNothingUntilAllParentsReportState() {
        Roster roster = new Roster(satellites(2));
        roster.parents(List.of(1, 2), true);
        roster.state(1, false, List.of());
        assertFalse(roster.isComplete());
        assertEquals(0, roster.of(1).size());
        roster.state(2, false, List.of(FIRST, FIRST + 1));
        assertTrue(roster.isComplete());
        assertEquals(0, roster.of(1).size());
        assertEquals(2, roster.of(2).size());
    }

    @Test
    void reassignsOrphansToRemainingParents() {
        Roster roster = new Roster(satellites(9));
        meet(roster, 1, 2, 3);
        connectAll(roster, 1, 2, 3);
        SortedSet<Integer> before = roster.of(1);
        roster.parents(List.of(1, 2), false);
        assertTrue(roster.of(1).containsAll(before), "assigned satellites keep their parent");
        assertEquals(9, roster.of(1).size() + roster.of(2).size());
        assertTrue(Math.abs(roster.of(1).size() - roster.of(2).size()) <= 1);
        connectAll(roster, 1, 2);
        meet(roster, 1, 2, 3);
        assertEquals(0, roster.of(3).size(), "no satellite moves without a request");
        roster.spread().forEach((satellite, parent) -> roster.held(parent, satellite));
        for (int parent = 1; parent <= 3; parent++) {
            assertEquals(3, roster.of(parent).size());
        }
        assertEquals(0, roster.spread().size());
    }

    @Test
    void usesPreferredParentWhileAvailable() {
        Roster roster = new Roster(satellites(4, 3));
        meet(roster, 1, 2, 3);
        assertEquals(4, roster.of(3).size());
        connectAll(roster, 3);
        assertEquals(0, roster.spread().size(), "it stays where it is to be");
        roster.parents(List.of(1, 2), false);
        assertEquals(2, roster.of(1).size());
    }

    @Test
    void triesAnotherParentAfterFailure() {
        Roster roster = new Roster(satellites(1));
        meet(roster, 1, 2);
        assertEquals(1, roster.of(1).size());
        roster.markUnable(1, FIRST);
        assertEquals(1, roster.of(2).size());
        roster.markUnable(2, FIRST);
        assertEquals(1, roster.of(1).size() + roster.of(2).size(), "one parent keeps trying");
        assertEquals(0, roster.of(3).size());
    }

    /** Its state is from before it lost them; another parent has had them since. */
    @Test
    void staleMessageDoesNotUndoAnotherClaim() {
        Roster roster = new Roster(satellites(2));
        roster.parents(List.of(1, 2), true);
        roster.state(1, false, List.of(FIRST, FIRST + 1));
        roster.state(2, false, List.of(FIRST, FIRST + 1));
        assertEquals(2, roster.holder(FIRST));
        roster.released(2, FIRST, 0);
        assertEquals(1, roster.holder(FIRST));
        roster.state(2, false, List.of());
        assertEquals(1, roster.holder(FIRST + 1));
        roster.parents(List.of(2), false);
        assertEquals(0, roster.holder(FIRST));
    }

    @Test
    void movesSatelliteToRequestedParent() {
        Roster roster = new Roster(satellites(2));
        meet(roster, 1, 2, 3);
        connectAll(roster, 1, 2);
        roster.released(1, FIRST, 3);
        assertEquals(new TreeSet<>(List.of(FIRST)), roster.of(3));
        roster.held(3, FIRST);
        assertEquals(3, roster.holders().get(FIRST));
        roster.released(3, FIRST, 7);
        assertEquals(1, roster.of(1).size() + roster.of(3).size(), "assigned although 7 is not a parent");
    }

    @Test
    void drainingParentGetsNoSatellites() {
        Roster roster = new Roster(satellites(4));
        meet(roster, 1, 2);
        roster.state(1, true, List.of());
        assertEquals(0, roster.of(1).size());
        assertEquals(4, roster.of(2).size());
        roster.parents(List.of(1), false);
        assertEquals(4, roster.of(1).size(), "better one that is to be emptied than none");
    }

    @Test
    void assignsOrphansToStandbysAndKeepsLoadEven() {
        Roster roster = new Roster(satellites(1000));
        meet(roster, 1, 2, 3);
        connectAll(roster, 1, 2, 3);
        Set<Integer> unprepared = roster.of(3);
        List<Set<Satellite>> inherited = List.of(spares(roster, 1), spares(roster, 2), spares(roster, 3));
        assertEquals(1000, inherited.stream().mapToInt(Set::size).sum());
        roster.parents(List.of(1, 2), false);
        for (int parent = 1; parent <= 2; parent++) {
            Set<Integer> its = roster.of(parent);
            assertEquals(500, its.size());
            inherited.get(parent - 1).stream()
                    .map(Satellite::nodeId)
                    .filter(its::contains)
                    .forEach(unprepared::remove);
        }
        assertTrue(unprepared.size() < 20, unprepared::toString);
    }

    @Test
    void oldAndNewRostersAgreeIfAParentLeavesBeforeItReportsItsState() {
        Roster old = new Roster(satellites(20));
        meet(old, 1, 2);
        connectAll(old, 1, 2);
        List<Integer> ofFirst = List.copyOf(old.of(1));
        Roster fresh = new Roster(satellites(20));
        for (Roster roster : List.of(old, fresh)) {
            roster.parents(List.of(1, 2, 3, 4), true);
            roster.state(1, false, ofFirst);
            roster.state(3, false, List.of());
            roster.state(4, false, List.of());
            roster.parents(List.of(1, 3, 4), false);
        }
        assertEquals(old.of(3), fresh.of(3));
    }

    @Test
    void standbyIsPreferredParentThatIsNotDraining() {
        Roster roster = new Roster(satellites(20, 2, 3));
        meet(roster, 1, 2, 3);
        connectAll(roster, 1, 2, 3);
        assertEquals(0, spares(roster, 1).size());
        roster.drain(3, true);
        assertEquals(
                List.copyOf(roster.of(2)),
                spares(roster, 1).stream().map(Satellite::nodeId).toList());
    }
}
