package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.NodeNames;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingId;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Modes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what node 1, which runs a singleton, concludes about its earlier owners (reservations, rules 5 and 6). */
class EarlierOwnersRulesTest {
    private static final Set<Integer> NODES = Set.of(1, 2, 3);
    private static final RingId RING = new RingId(1, 4);
    private static final Entry IDLE = entry(Availability.READY, false);
    private static final Entry RUNNING = entry(Availability.BUSY, true);

    private final Map<Integer, PlacementReport> reports = new HashMap<>();
    private Set<Integer> members = NODES;
    private boolean isQuorate = true;
    private boolean isDelaying;

    private static Entry entry(Availability availability, boolean isStarted) {
        return new Entry(availability, isStarted ? 7 : 0, isStarted, 7, isStarted, 0);
    }

    private void report(int node, Map<String, Entry> entries, boolean delays) {
        Modes modes = new Modes(MaintenanceModes.NONE, true, true, delays, RING.sequence(), Set.of());
        reports.put(node, TestReports.of(7, false, entries, Set.of(), modes, Map.of(), Map.of()));
    }

    @BeforeEach
    void runOnNode1() {
        report(1, Map.of("db", RUNNING), false);
        report(2, Map.of("db", IDLE), false);
        report(3, Map.of("db", IDLE), false);
    }

    private void loseNode3() {
        members = Set.of(1, 2);
        reports.remove(3);
    }

    private EarlierOwners state() {
        QuorumState quorum = new QuorumState(true, isQuorate, RING, List.copyOf(members));
        PlacementView view = new PlacementView(
                new PlacementSettings(1, NODES, NodeNames.NONE), quorum, members, reports, MaintenanceModes.NONE);
        return EarlierOwners.of("db", view, isDelaying);
    }

    @ParameterizedTest
    @CsvSource({
        "READY, false, RELEASED",
        "UNAVAILABLE, false, RELEASED",
        "BUSY, false, TIMED_OUT",
        "BUSY, true, UNKNOWN",
        "UNAVAILABLE, true, UNKNOWN",
        "UNCOORDINATED, false, UNKNOWN"
    })
    void peerHasReleasedOnlyIfItHasExaminedItsDisksAndHoldsNothing(
            Availability availability, boolean isStarted, EarlierOwners expected) {
        report(3, Map.of("db", entry(availability, isStarted)), false);

        assertEquals(expected, state());
    }

    @Test
    void instanceOfAnotherSingletonIsNoEarlierOwner() {
        report(3, Map.of("db", IDLE, "web", RUNNING), false);

        assertEquals(EarlierOwners.RELEASED, state());
    }

    @Test
    void absentNodeMayWriteUntilTheDelayEndsAndNeverCountsAsReleased() {
        loseNode3();
        isDelaying = true;
        assertEquals(EarlierOwners.UNKNOWN, state());

        isDelaying = false;
        assertEquals(EarlierOwners.TIMED_OUT, state());
    }

    @Test
    void absentNodeMayWriteWhileAPeerStillWaitsForIt() {
        loseNode3();
        report(2, Map.of("db", IDLE), true);

        assertEquals(EarlierOwners.UNKNOWN, state());
    }

    @Test
    void memberMayWriteUntilItHasReported() {
        reports.remove(3);

        assertEquals(EarlierOwners.UNKNOWN, state());
    }

    @Test
    void nodeWithoutQuorumKnowsNothingAboutEarlierOwners() {
        isQuorate = false;

        assertEquals(EarlierOwners.UNKNOWN, state());
    }

    @Test
    void nodeOutsideTheGroupKnowsNothingAboutEarlierOwners() {
        members = Set.of();
        reports.clear();

        assertEquals(EarlierOwners.UNKNOWN, state());
    }
}
