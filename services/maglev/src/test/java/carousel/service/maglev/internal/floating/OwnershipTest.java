package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Seeds;
import carousel.service.maglev.internal.floating.Ownership.Condition;
import carousel.service.maglev.internal.floating.TestServers.Server;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the election and the probes of several servers together, in simulated time. */
class OwnershipTest {
    private static final int SEEDS = 20;
    private static final String TWO_ADDRESSES = "addr: 192.0.2.10 192.0.2.11";

    /** Starts a pair that needs no quorum, and waits until server 1 is the owner. */
    private static TestServers pair(String... lines) {
        TestServers lab = new TestServers(
                1,
                2,
                Stream.concat(Stream.of("quorum: no", "priority.1: 101"), Stream.of(lines))
                        .toArray(String[]::new));
        lab.start(1, 2);
        lab.run(10_000);
        assertEquals(List.of(1), lab.masters());
        lab.history.clear();
        return lab;
    }

    @Test
    void cutRingKeepsOneOwnerAndStillFailsOverInBothDirections() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.cutRing();
        lab.run(20_000);
        assertTrue(lab.server(2).decision.isWaiting(), "waiting is no fault");
        lab.server(1).check = Condition.BROKEN;
        lab.run(700);
        assertEquals(Set.of(0, 1), lab.server(2).addresses);
        lab.server(1).check = Condition.READY;
        lab.run(10_000);
        lab.powerOff(2);
        lab.run(700);
        assertEquals(List.of(List.of(1), List.of(), List.of(2), List.of(), List.of(1)), lab.history);
    }

    @Test
    void ownerRepeatsItsCommandsWhenThoseOfAFormerOwnerFinishLate() {
        TestServers lab = pair(TWO_ADDRESSES);
        long claims = lab.server(1).ownership.claims();
        lab.server(1).node.elector.claimed("a");
        lab.run(1000);
        assertEquals(claims, lab.server(1).ownership.claims());
        lab.routedTo = 2;
        lab.server(2).node.elector.claimed("a");
        lab.run(1000);
        assertEquals(1, lab.routedTo);
    }

    @Test
    void nodeOfAnotherRingIsNoContenderSoonAfterItHasStopped() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.cutRing();
        lab.run(10_000);
        assertTrue(lab.server(1).ownership.hasContender(lab.ring.loop.nanoTime()));
        lab.powerOff(2);
        lab.run(2500);
        assertFalse(lab.server(1).ownership.hasContender(lab.ring.loop.nanoTime()));
    }

    @Test
    void mergeDoesNotMoveAddressToNodeThatHasOnlyWaited() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.stop(1);
        lab.run(1000);
        lab.history.clear();
        lab.cutRing();
        lab.start(1);
        lab.run(10_000);
        lab.ring.group.heal();
        lab.run(10_000);
        assertEquals(List.of(List.of(2)), lab.history);
        assertEquals(2, lab.server(1).decision.usable());
    }

    @Test
    void loneServerServesOnlyIfItsSectionNeedsNoQuorum() {
        for (String quorum : List.of("yes", "no")) {
            TestServers lab = new TestServers(1, 2, TWO_ADDRESSES, "quorum: " + quorum);
            lab.start(2);
            lab.run(4000);
            assertEquals(quorum.equals("no") ? List.of(2) : List.of(), lab.masters());
        }
    }

    @Test
    void serversThatStartTogetherWithoutRingNeverBothOwn() {
        for (int delayMillis = 0; delayMillis < 500; delayMillis += TestServers.TICK_MILLIS) {
            TestServers lab = new TestServers(delayMillis, 2, TWO_ADDRESSES, "quorum: no");
            lab.cutRing();
            lab.start(2);
            lab.run(delayMillis);
            lab.start(1);
            lab.run(10_000);
            assertEquals(2, lab.history.size(), lab.history::toString);
            assertEquals(1, lab.masters().size());
        }
    }

    @Test
    void ownersThatHaveNeverMetResolveConflictAndWinnerClaimsAgain() {
        TestServers lab = new TestServers(1, 2, TWO_ADDRESSES, "quorum: no", "priority.2: 101");
        lab.cutRing();
        lab.setConnected(1, false);
        lab.start(2);
        lab.run(5000);
        lab.start(1);
        lab.run(15_000);
        assertEquals(List.of(1, 2), lab.masters());
        assertEquals(1, lab.routedTo);
        lab.setConnected(1, true);
        lab.run(2000);
        assertEquals(List.of(2), lab.masters());
        assertEquals(2, lab.routedTo);
    }

    @Test
    void winnerOfMergeClaimsAgainAlsoWithoutProbesOrAddresses() {
        for (TestServers lab : List.of(pair(), pair(TWO_ADDRESSES, "verify_link: no"))) {
            lab.foreign.add(0);
            lab.cutRing();
            lab.run(1000);
            assertEquals(2, lab.routedTo);
            lab.ring.group.heal();
            lab.run(1000);
            assertEquals(List.of(1), lab.masters());
            assertEquals(1, lab.routedTo);
            assertEquals(List.of(), lab.server(1).probeNanos);
        }
    }

    @Test
    void nodeWithoutProbesWaitsForItsRingAfterStart() {
        TestServers lab = pair();
        lab.powerOff(2);
        lab.cutRing();
        lab.start(2);
        lab.run(5000);
        lab.ring.group.heal();
        lab.run(5000);
        assertEquals(List.of(List.of(1)), lab.history);
    }

    @Test
    void handoverWithinRingAndCleanStopNeedNoProbes() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.server(1).check = Condition.BROKEN;
        lab.run(2 * TestServers.TICK_MILLIS);
        assertEquals(List.of(2), lab.masters());
        lab.server(1).check = Condition.READY;
        lab.run(10_000);
        lab.stop(2);
        lab.run(TestServers.TICK_MILLIS);
        assertEquals(List.of(1), lab.masters());
    }

    @Test
    void probesBeforeEvictionLetTakeoverFollowImmediately() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.setConnected(1, false);
        lab.server(2).missesNode = true;
        lab.run(2500);
        lab.powerOff(1);
        lab.ring.settle();
        lab.run(TestServers.TICK_MILLIS);
        assertEquals(List.of(2), lab.masters());
    }

    @Test
    void successorWaitsForFrozenOwnersKernelWhichThenWaitsItself() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.server(1).isPaused = true;
        lab.cutRing();
        lab.run(3000);
        assertEquals(Set.of(), lab.server(2).addresses);
        lab.server(1).addresses.clear();
        lab.run(700);
        assertEquals(Set.of(0, 1), lab.server(2).addresses);
        lab.server(1).isPaused = false;
        lab.run(5000);
        assertEquals(List.of(2), lab.masters());
        assertEquals(2, lab.routedTo);
    }

    @Test
    void restoredAddressIsClaimedAgainWithoutChangeOfState() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.routedTo = 0;
        lab.server(1).addresses.clear();
        lab.run(500);
        assertEquals(Set.of(0, 1), lab.server(1).addresses);
        assertEquals(List.of(List.of(1)), lab.history);
        assertEquals(1, lab.routedTo);
    }

    @Test
    void failingWeightedCheckMovesAddressAcrossCutRing() {
        TestServers lab = pair(TWO_ADDRESSES, "preempt: yes", "check: one", "weight.one: -20");
        lab.cutRing();
        lab.run(5000);
        lab.server(1).priorityChange = -20;
        lab.run(20_000);
        assertEquals(List.of(List.of(1), List.of(), List.of(2)), lab.history);
    }

    @Test
    void nodeThatOnlyReceivesLeavesAddressToOwner() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.mute.add(2);
        lab.cutRing();
        lab.run(5000);
        lab.history.clear();
        lab.run(20_000);
        assertEquals(List.of(List.of(1)), lab.history);
    }

    @Test
    void responseOfNodeForOneAddressKeepsAllWithIt() {
        TestServers lab = pair(TWO_ADDRESSES);
        lab.cutRing();
        lab.run(1000);
        lab.server(1).conditions.put(0, Condition.BROKEN);
        lab.run(10_000);
        assertEquals(List.of(List.of(1)), lab.history);
    }

    @Test
    void wholeSectionIsNeverServedInPart() {
        TestServers lab = pair(TWO_ADDRESSES, "whole: yes");
        lab.server(2).conditions.put(1, Condition.BROKEN);
        lab.server(1).conditions.put(0, Condition.BROKEN);
        lab.run(5000);
        assertEquals(List.of(), lab.masters());
        assertFalse(lab.server(1).decision.isWaiting(), "it is a fault");
        lab.server(2).conditions.clear();
        lab.run(1000);
        assertEquals(Set.of(0, 1), lab.server(2).addresses);
    }

    @Test
    void otherProgramBlocksOnlyItsAddressAndIsNoFault() {
        TestServers lab = new TestServers(1, 1, TWO_ADDRESSES);
        lab.foreign.add(0);
        lab.start(1);
        lab.server(1).conditions.put(1, Condition.TAKEN);
        lab.run(10_000);
        assertEquals(List.of(), lab.masters());
        assertTrue(lab.server(1).decision.isWaiting());
        lab.server(1).conditions.clear();
        lab.run(1000);
        assertEquals(Set.of(1), lab.server(1).addresses);
        lab.foreign.clear();
        lab.run(1000);
        assertEquals(Set.of(0, 1), lab.server(1).addresses);
    }

    @Test
    void ownerKeepsAddressAgainstHostThatIsNoNode() {
        TestServers lab = pair(TWO_ADDRESSES, "whole: yes");
        lab.foreign.add(0);
        lab.run(30_000);
        assertEquals(List.of(List.of(1)), lab.history);
    }

    /** A cut of the ring, or of a server's port, may coincide with any other fault. */
    @Test
    void settlesOnOneOwnerAndFewProbesUnderRandomFaults() {
        for (int seed : Seeds.range(0, SEEDS)) {
            Random random = new Random(seed);
            int count = 2 + seed % 3;
            String addresses = IntStream.rangeClosed(1, seed % 4 == 0 ? 12 : 1 + random.nextInt(2))
                    .mapToObj(host -> "192.0.2." + host)
                    .collect(Collectors.joining(" "));
            TestServers lab = new TestServers(
                    seed,
                    count,
                    "addr: " + addresses,
                    "quorum: no",
                    "priority.2: " + (99 + random.nextInt(3)),
                    "preempt: " + (random.nextBoolean() ? "yes" : "no"),
                    "whole: " + (random.nextBoolean() ? "yes" : "no"));
            lab.start(IntStream.rangeClosed(1, count).toArray());
            for (int step = 0; step < 12; step++) {
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                    disturb(lab, 1 + random.nextInt(count), random);
                    lab.run(random.nextInt(5000));
                }
                lab.mute.clear();
                lab.deaf.clear();
                lab.run(12_000);
                assertSettled(lab, "seed " + seed + ", step " + step);
            }
        }
    }

    private static void disturb(TestServers lab, int id, Random random) {
        Server server = lab.servers.get(id);
        if (server == null) {
            lab.start(id);
            return;
        }
        switch (random.nextInt(9)) {
            case 0 -> lab.powerOff(id);
            case 1 -> lab.stop(id);
            case 2 -> lab.cutRing();
            case 3 -> lab.ring.group.partition(Set.of(id));
            case 4 -> lab.ring.group.heal();
            case 5 -> lab.setConnected(id, false);
            case 6 -> lab.mute.add(id);
            default -> server.check = server.check == Condition.READY ? Condition.BROKEN : Condition.READY;
        }
    }

    private static void assertSettled(TestServers lab, String when) {
        lab.history.clear();
        lab.servers.values().forEach(server -> server.probeNanos.clear());
        lab.run(3000);
        boolean hasCandidate = lab.servers.values().stream().anyMatch(server -> server.check == Condition.READY);
        assertEquals(List.of(lab.masters()), lab.history, when);
        assertEquals(hasCandidate ? 1 : 0, lab.masters().size(), when);
        lab.servers.values().forEach(server -> ProbeBudgetTest.assertRate(5, server.probeNanos, when));
    }
}
