package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.quorum.QuorumState;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.singleton.lease.TakeoverDelay;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on its own each rule for how long node 3 may still run an instance after it has gone. */
class TakeoverRulesTest {
    private static final FailoverTimes LEASED = new FailoverTimes(Guarantee.LEASE, 3000, 4000, 9000, 0, 9000);
    private static final FailoverTimes UNLEASED = new FailoverTimes(Guarantee.TIMEOUTS, 3000, 0, 9000, 0, 8000);
    private static final FailoverTimes TWO_NODE = new FailoverTimes(Guarantee.NONE, 3000, 0, 6000, 0, 9000);
    private static final Set<Integer> ALL = Set.of(1, 2, 3);
    private static final Set<Integer> REST = Set.of(1, 2);

    // Each delay has the stop time of 2 s, 23 % for the clocks, and 250 ms for the kill.
    private static final long AFTER_STOP_MILLIS = 2710;
    private static final long AFTER_LEASE_MILLIS = 7630;
    private static final long AFTER_OVERLAP_MILLIS = 12_550;

    private final ManualLoop loop = new ManualLoop();
    private int signals;
    private final TakeoverDelay delay = new TakeoverDelay(loop, () -> signals++);
    private Set<Integer> configured = ALL;
    private long firstLeasedRing = 4;
    private boolean isQuorate = true;

    private void update(FailoverTimes times, long sequence, Set<Integer> ring, Set<Integer> group) {
        QuorumState quorum =
                new QuorumState(true, isQuorate, new RingId(1, sequence), List.copyOf(new TreeSet<>(ring)));
        delay.update(configured, quorum, new Lease(times, Long.MAX_VALUE / 2, firstLeasedRing), group);
    }

    /** Forms ring 4 of all nodes, and lets all delays of the start pass. */
    private void start(FailoverTimes times) {
        update(times, 4, ALL, ALL);
        loop.advanceMillis(60_000);
    }

    private void assertWaits(long millis) {
        loop.advanceMillis(millis - 1);
        assertEquals(Optional.of(3), delay.awaitedNode());
        int before = signals;
        loop.advanceMillis(1);
        assertEquals(Optional.empty(), delay.awaitedNode());
        assertEquals(before + 1, signals);
    }

    @Test
    void nodeThatTheRingHasLostGetsTheStopTime() {
        start(LEASED);

        update(LEASED, 8, REST, REST);

        assertWaits(AFTER_STOP_MILLIS);
    }

    @Test
    void nodeThatHasLeftOnlyTheGroupAlsoGetsALease() {
        start(LEASED);

        update(LEASED, 4, ALL, REST);

        assertWaits(AFTER_LEASE_MILLIS);
    }

    @Test
    void ringWithoutQuorumDoesNotShowThatALeaseHasEnded() {
        start(LEASED);
        isQuorate = false;

        update(LEASED, 8, REST, REST);

        assertWaits(AFTER_LEASE_MILLIS);
    }

    @Test
    void laterRingNeitherRestartsNorExtendsTheDelay() {
        start(LEASED);
        update(LEASED, 4, ALL, REST);
        loop.advanceMillis(7000);

        update(LEASED, 8, REST, REST);

        assertWaits(AFTER_LEASE_MILLIS - 7000);
    }

    @Test
    void nodeThatReturnsIsNotAwaited() {
        start(UNLEASED);
        update(UNLEASED, 8, REST, REST);

        update(UNLEASED, 12, ALL, ALL);

        assertEquals(Optional.empty(), delay.awaitedNode());
    }

    @ParameterizedTest
    @CsvSource({"true, false, 7630", "false, true, 2710"})
    void newSupervisorWaitsForEveryNodeOfTheRingOrTheConfiguration(
            boolean isInRing, boolean isConfigured, long millis) {
        configured = isConfigured ? ALL : REST;

        update(LEASED, 4, isInRing ? ALL : REST, REST);

        assertWaits(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "group", "lease"})
    void anyGapRestartsTheDelayOfANodeThatHasLongBeenAbsent(String gap) {
        update(LEASED, 4, ALL, REST);
        loop.advanceMillis(60_000);

        isQuorate = !gap.equals("quorum");
        update(LEASED, 4, ALL, gap.equals("group") ? Set.of() : REST);
        isQuorate = true;
        firstLeasedRing += gap.equals("lease") ? 1 : 0;
        update(LEASED, 4, ALL, REST);

        assertWaits(AFTER_LEASE_MILLIS);
    }

    @Test
    void removedNodeIsAwaitedUntilItsDelayIsOverAndThenForgotten() {
        start(LEASED);
        configured = REST;
        update(LEASED, 8, REST, REST);
        update(LEASED, 8, REST, REST);
        assertWaits(AFTER_STOP_MILLIS);

        firstLeasedRing++;
        update(LEASED, 12, REST, REST);

        assertEquals(Optional.empty(), delay.awaitedNode());
    }

    @Test
    void withoutALeaseEveryRingChangeStartsTheOverlapAgain() {
        update(UNLEASED, 4, REST, REST);
        loop.advanceMillis(60_000);
        update(UNLEASED, 4, REST, REST);
        assertEquals(Optional.empty(), delay.awaitedNode());

        update(UNLEASED, 8, REST, REST);

        assertWaits(AFTER_OVERLAP_MILLIS);
    }

    @Test
    void overlapAppliesToTheFirstRingWithALeaseButNotToTheNext() {
        start(UNLEASED);
        update(LEASED, 8, REST, REST);
        assertWaits(AFTER_OVERLAP_MILLIS);

        update(LEASED, 12, REST, REST);

        assertEquals(Optional.empty(), delay.awaitedNode());
    }

    @Test
    void overlapBeginsWhenARingStopsUsingTheLease() {
        update(LEASED, 4, REST, REST);
        loop.advanceMillis(60_000);

        update(UNLEASED, 4, REST, REST);

        assertWaits(AFTER_OVERLAP_MILLIS);
    }

    @Test
    void shorterOverlapOfLaterRingsDoesNotEndAnEarlierOne() {
        FailoverTimes shorter = new FailoverTimes(Guarantee.TIMEOUTS, 3000, 0, 9000, 0, 1000);
        update(UNLEASED, 4, REST, REST);
        loop.advanceMillis(60_000);

        update(shorter, 8, REST, REST);
        update(shorter, 12, REST, REST);

        assertWaits(AFTER_OVERLAP_MILLIS);
    }

    @Test
    void withTwoNodeThePeerGetsTheTimeToDetectAPartition() {
        start(TWO_NODE);

        update(TWO_NODE, 8, REST, REST);

        assertWaits(10_090);
    }

    @Test
    void resetTimeThatIsReportedAfterTheStopTimeIsSignalledToo() {
        start(LEASED);
        update(LEASED, 8, REST, REST);
        loop.advanceMillis(AFTER_STOP_MILLIS);

        delay.setResetTimes(Set.of(12_000L));

        assertWaits(12_300);
    }

    @ParameterizedTest
    @CsvSource({"true, 12000, 15010", "false, 6000, 24850", "true, 1000, 2710"})
    void watchdogsResetTimeReplacesTheStopTimeAndCountsTwiceWithoutALease(
            boolean isLeased, long resetMillis, long millis) {
        FailoverTimes times = isLeased ? LEASED : UNLEASED;
        start(times);
        update(times, 8, REST, REST);
        loop.advanceMillis(2709);

        delay.setResetTimes(Set.of(resetMillis));

        assertWaits(millis - 2709);
    }

    private void rejoin(FailoverTimes times, long hostId) {
        delay.joined(Set.of(3));
        update(times, 12, ALL, ALL);
        update(times, 12, ALL, ALL);
        delay.reported(3, hostId);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 7630", "false, 0, 12550", "true, 6000, 12550", "false, 6000, 24850"})
    void idThatReturnsOnAnotherHostKeepsItsDelayEvenIfThatHostLeavesCleanly(
            boolean isLeased, long resetMillis, long millis) {
        start(isLeased ? LEASED : UNLEASED);
        delay.setResetTimes(Set.of(resetMillis));
        delay.reported(3, 7);
        rejoin(isLeased ? LEASED : UNLEASED, 8);
        delay.leftCleanly(3);
        rejoin(isLeased ? LEASED : UNLEASED, 8);
        assertWaits(millis);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void delayOfAReplacedHostCountsFromTheLastReplacement(int replacements) {
        start(LEASED);
        delay.reported(3, 7);

        for (int replacement = 1; replacement <= replacements; replacement++) {
            loop.advanceMillis(5000);
            rejoin(LEASED, 7L + replacement);
        }

        assertWaits(AFTER_LEASE_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"same host", "clean leave", "long absence"})
    void idThatReturnsIsNotAwaitedIfItsEarlierProcessHasEnded(String proof) {
        start(LEASED);
        delay.reported(3, 7);
        if (proof.equals("clean leave")) {
            delay.leftCleanly(3);
        }
        update(LEASED, 8, REST, REST);
        loop.advanceMillis(proof.equals("long absence") ? AFTER_STOP_MILLIS : 0);
        rejoin(LEASED, proof.equals("same host") ? 7 : 8);
        assertEquals(Optional.empty(), delay.awaitedNode());
    }
}
