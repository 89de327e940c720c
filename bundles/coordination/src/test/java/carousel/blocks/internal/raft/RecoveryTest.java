package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.SimulatedCluster.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.SimulatedDisk;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Voters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests bootstrap, restarts, lost state and changes of the voters. */
class RecoveryTest {
    private static final Voters THREE = voters(1, 2, 3);
    private static final int SEEDS = 5;

    private static void forEachSeed(Consumer<SimulatedCluster> scenario) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            scenario.accept(new SimulatedCluster(seed, 5));
        }
    }

    private static boolean stepOrWait(SimulatedCluster cluster) {
        return cluster.group.step() || cluster.group.threads().runNextTimer(cluster.group.clockMillis() + 1000);
    }

    private static long lastRevision(SimulatedCluster cluster, int node) {
        List<Journal.Event> events = cluster.run(node).journal().events;
        return events.get(events.size() - 1).revision();
    }

    @Test
    void majorityBootstrapsGroupOnRequestAndLateVoterCounts() {
        forEachSeed(cluster -> {
            cluster.group.crash(3);
            cluster.start(THREE, 1);
            cluster.expect(State.NO_MAJORITY, 1);
            cluster.start(THREE, 2);
            cluster.group.advance(60_000);
            cluster.expect(State.NO_MAJORITY, 1, 2);
            assertTrue(cluster.replica(1).status().reason().contains("may have one"));
            assertEquals("INVALID", cluster.outcome(cluster.replica(1).continueAfterLoss()));
            assertEquals("done", cluster.recover(cluster.replica(1).startEmpty()));
            cluster.group.restart(3);
            cluster.write(2, 50);
            cluster.start(THREE, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.kill(1);
            cluster.write(3, 1);
            assertEquals(51, cluster.commands(3).size());
        });
    }

    @Test
    void restartedMemberDoesNotHelpStaleOne() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.isolate(3);
            long acknowledged = cluster.write(1, 1);
            cluster.kill(2);
            cluster.isolate(1);
            cluster.start(THREE, 2);
            cluster.group.advance(60_000);
            cluster.expect(State.NO_MAJORITY, 1, 2, 3);
            cluster.isolate();
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.running().forEach(node -> assertEquals(List.of(acknowledged), cluster.commands(node)));
        });
    }

    @Test
    void rollingRestartKeepsStateAndRaisesIncarnations() {
        for (Voters voters : List.of(THREE, Voters.anyNodes(3), voters(1, 2))) {
            for (int[] nodes : List.of(new int[] {1, 2}, new int[] {1, 2, 3})) {
                forEachSeed(cluster -> restartInTurn(cluster, voters, nodes));
            }
        }
    }

    private static void restartInTurn(SimulatedCluster cluster, Voters voters, int[] nodes) {
        cluster.start(voters, nodes);
        cluster.group.advance(6000); // Without node 3, which is in the ring and runs no member.
        cluster.expect(State.AVAILABLE, nodes);
        for (int node : nodes) {
            cluster.write(node, 20);
            long revision = lastRevision(cluster, node);
            cluster.kill(node);
            cluster.start(voters, node);
            cluster.expect(State.AVAILABLE, nodes);
            assertTrue(Objects.requireNonNull(cluster.replica(node).status().self())
                            .incarnation()
                    > revision);
        }
        assertEquals(20 * nodes.length, cluster.commands(1).size());
    }

    @Test
    void restartedMemberNamesTheWaitForItsOldLease() {
        forEachSeed(cluster -> {
            startWithDisks(cluster);
            cluster.kill(3);
            cluster.start(THREE, 3);
            cluster.group.advance(1500);
            assertTrue(
                    cluster.replica(3).status().reason().contains("lease of its previous session"), cluster::describe);
        });
    }

    @Test
    void lossOfMajorityIsReportedAndNeedsExplicitCall() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            long kept = cluster.write(1, 1);
            cluster.isolate(1);
            cluster.write(2, 1);
            long revision = lastRevision(cluster, 2);
            cluster.kill(2, 3);
            cluster.isolate();
            cluster.expect(State.NO_MAJORITY, 1);
            assertEquals("INVALID", cluster.outcome(cluster.replica(1).continueAfterLoss()));
            cluster.start(THREE, 2, 3);
            cluster.group.advance(60_000);
            cluster.expect(State.STATE_LOST, 1, 2, 3);
            assertEquals("NOT_APPLIED", cluster.outcome(cluster.submit(2, cluster.nextCommand())));

            cluster.isolate(1);
            cluster.group.advance(60_000);
            cluster.expect(State.STATE_LOST, 2, 3);
            cluster.isolate();
            cluster.group.settle();
            assertEquals("done", cluster.recover(cluster.replica(3).continueAfterLoss()));
            long next = cluster.write(2, 1);
            assertEquals(List.of(kept, next), cluster.commands(3));
            assertTrue(lastRevision(cluster, 3) > revision);
        });
    }

    @Test
    void memberThatMissedTheExplicitCallAdoptsTheChosenState() {
        forEachSeed(cluster -> {
            cluster.newDisk(1);
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.isolate(3);
            cluster.write(1, 30);
            cluster.kill(2);
            cluster.isolate(1);
            cluster.start(THREE, 2);
            cluster.group.settle();
            assertEquals("done", cluster.recover(cluster.replica(2).continueAfterLoss()));
            long only = cluster.write(2, 1);
            cluster.isolate();
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            assertEquals(List.of(only), cluster.commands(1));
        });
    }

    @Test
    void stateSurvivesIfTheLeaderOfANewGenerationFailsAtAnyStep() {
        for (Voters voters : List.of(voters(1, 2), THREE)) {
            for (int steps = 0; steps < 200; steps += 4) {
                failLeaderOfNewGeneration(new SimulatedCluster(steps, 4), voters, steps);
            }
        }
    }

    private static void killLeaderOfNewGeneration(SimulatedCluster cluster, int caller, int leader, int steps) {
        var _ = cluster.replica(caller).continueAfterLoss();
        while (cluster.replica(leader).status().leader() != leader) {
            assertTrue(stepOrWait(cluster), cluster::describe);
        }
        for (int i = 0; i < steps && cluster.group.step(); i++) {}
        cluster.kill(leader);
    }

    /** Node 4 has no vote and the newest log, so it leads. Node 3 has the only other copy. */
    private static void failLeaderOfNewGeneration(SimulatedCluster cluster, Voters voters, int steps) {
        cluster.start(voters, 1, 2, 3, 4);
        cluster.expect(State.AVAILABLE, 1, 2, 3, 4);
        long kept = cluster.write(3, 1);
        cluster.isolate(3);
        cluster.write(4, 1);
        cluster.kill(1, 2);
        cluster.isolate();
        cluster.start(voters, 1, 2);
        cluster.expect(State.STATE_LOST, 1, 2, 3, 4);

        killLeaderOfNewGeneration(cluster, 4, 4, steps);
        cluster.group.advance(20_000);
        cluster.recover(cluster.replica(3).continueAfterLoss());

        cluster.expect(State.AVAILABLE, 1, 2, 3);
        assertTrue(cluster.commands(1).contains(kept), () -> voters + ", after " + steps + " steps");
    }

    @Test
    void stateSurvivesIfTheLeaderOfABareMajorityIsLostAtAnyStep() {
        Voters five = voters(1, 2, 3, 4, 5);
        for (int steps = 0; steps < 200; steps += 4) {
            SimulatedCluster cluster = new SimulatedCluster(steps, 5);
            cluster.start(five, 1, 2, 3, 4, 5);
            cluster.expect(State.AVAILABLE, 1, 2, 3, 4, 5);
            cluster.write(1, 60);
            cluster.kill(3, 4, 5);
            cluster.start(five, 3);
            cluster.expect(State.NO_MAJORITY, 1, 2, 3);

            killLeaderOfNewGeneration(cluster, 3, 1, steps);
            cluster.start(five, 1, 4, 5);
            cluster.group.advance(60_000);
            cluster.recover(cluster.replica(3).continueAfterLoss());

            cluster.expect(State.AVAILABLE, 1, 2, 3, 4, 5);
            assertEquals(60, cluster.commands(1).size(), "After " + steps + " steps");
        }
    }

    @Test
    void callThatBeganWithACopyNeverBeginsAnEmptyState() {
        forEachSeed(cluster -> {
            cluster.newDisk(1);
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            long kept = cluster.write(1, 1);
            cluster.kill(2, 3);
            cluster.start(THREE, 2, 3);
            cluster.expect(State.STATE_LOST, 1, 2, 3);
            CompletableFuture<Void> call = cluster.replica(2).continueAfterLoss();
            while (cluster.replica(2).status().leader() != 1
                    || cluster.replica(3).status().leader() != 1) {
                assertTrue(stepOrWait(cluster), cluster::describe);
            }

            cluster.kill(1);
            cluster.group.advance(60_000);
            assertEquals("OUTCOME_UNKNOWN", cluster.outcome(call));
            cluster.expect(State.STATE_LOST, 2, 3);

            cluster.start(THREE, 1);
            cluster.group.settle();
            cluster.recover(cluster.replica(2).continueAfterLoss());
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            assertEquals(List.of(kept), cluster.commands(2));
        });
    }

    @Test
    void fullRestartWithoutDisksBeginsEmptyWithHigherRevisions() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.group.settle();
            cluster.write(1, 30);
            long revision = lastRevision(cluster, 1);
            cluster.kill(1, 2, 3);
            cluster.group.advance(1);
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            assertEquals(List.of(), cluster.commands(2));
            assertTrue(cluster.run(2).journal().events.get(0).revision() > revision);
        });
    }

    @Test
    void powerLossOfAllMembersKeepsAcknowledgedCommands() {
        forEachSeed(cluster -> {
            List.of(1, 2, 3).forEach(cluster::newDisk);
            cluster.start(THREE, 1, 2, 3);
            cluster.group.settle();
            cluster.write(1, 200);
            assertTrue(Objects.requireNonNull(cluster.disk(2)).entryCount() < 100, "the log is compacted");
            cluster.kill(1, 2, 3);
            cluster.start(THREE, 2, 3);
            cluster.expect(State.AVAILABLE, 2, 3);
            assertEquals(200, cluster.commands(3).size());
        });
    }

    @Test
    void separatelyBootstrappedStatesAreReportedAndKept() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.group.settle();
            long older = cluster.write(1, 1);
            cluster.isolate(1);
            cluster.kill(2, 3);
            cluster.group.advance(1000);
            cluster.start(THREE, 2, 3);
            cluster.group.advance(60_000);
            cluster.expect(State.NO_MAJORITY, 2, 3);
            assertEquals("done", cluster.recover(cluster.replica(2).startEmpty()));
            long younger = cluster.write(2, 1);
            cluster.isolate();
            cluster.expect(State.CONFLICT, 1);
            assertNotNull(cluster.replica(2).status().conflict());
            assertEquals(List.of(older), cluster.commands(1));
            assertEquals(List.of(younger), cluster.commands(2));
        });
    }

    @Test
    void youngerOfTwoWorkingStatesStops() {
        forEachSeed(cluster -> {
            cluster.isolate(1, 2);
            cluster.start(voters(1, 2), 1, 2);
            cluster.group.advance(1000);
            cluster.start(voters(3, 4, 5), 3, 4, 5);
            cluster.expect(State.AVAILABLE, 1, 2, 3, 4, 5);
            cluster.isolate();
            cluster.expect(State.AVAILABLE, 1, 2);
            cluster.expect(State.CONFLICT, 3, 4, 5);
        });
    }

    @Test
    void rejectsConflictingConfigurationWithReason() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2);
            cluster.group.advance(6000);
            cluster.start(voters(3, 4, 5), 3);
            cluster.start(Voters.anyNodes(5), 4);
            cluster.expect(State.REJECTED, 3, 4);
            assertEquals("NOT_APPLIED", cluster.outcome(cluster.replica(3).ready()));
            String reason = cluster.replica(3).status().reason();
            assertTrue(reason.contains("[3, 4, 5]") && reason.contains("[1, 2, 3]"), reason);
            cluster.write(1, 1);
        });
    }

    @Test
    void votersAreAddedAndRemovedAtRunTime() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.group.settle();
            CompletableFuture<Void> early = cluster.replica(1).addVoter(4);
            assertEquals("pending", cluster.outcome(early));
            cluster.start(voters(1, 2, 3, 4, 5), 4);
            cluster.start(Voters.NONE, 5);
            assertEquals("done", cluster.outcome(early));
            cluster.write(5, 1);
            assertEquals("done", cluster.outcome(cluster.replica(5).addVoter(5)));

            cluster.isolate(1, 2);
            cluster.expect(State.NO_MAJORITY, 1, 2);
            assertEquals("INVALID", cluster.outcome(cluster.replica(3).removeVoter(3)));
            cluster.isolate();
            cluster.expect(State.AVAILABLE, 1, 2, 3, 4, 5);
            for (int node = 1; node <= 4; node++) {
                assertEquals("done", cluster.outcome(cluster.replica(node).removeVoter(node)));
            }
            assertEquals("INVALID", cluster.outcome(cluster.replica(1).removeVoter(5)));
            cluster.kill(1, 2, 3, 4);
            cluster.write(5, 1);
        });
    }

    private static void startWithDisks(SimulatedCluster cluster) {
        List.of(1, 2, 3).forEach(cluster::newDisk);
        cluster.start(THREE, 1, 2, 3);
        cluster.expect(State.AVAILABLE, 1, 2, 3);
    }

    private static SimulatedDisk copyOfDisk(SimulatedCluster cluster, int node) {
        return Objects.requireNonNull(cluster.disk(node)).copy();
    }

    @Test
    void membersWithDisksWaitForAVoterWhoseNodeRunsNoMember() {
        forEachSeed(cluster -> {
            List.of(1, 2).forEach(cluster::newDisk);
            cluster.start(THREE, 1, 2);
            cluster.group.advance(60_000);
            cluster.expect(State.NO_MAJORITY, 1, 2);
        });
    }

    /** The numbers of writes decide whether the logs still overlap, and which side has the longer one. */
    @Test
    void memberStopsIfARevertedDiskMadeTheOthersForgetItsEntries() {
        for (int lost : List.of(3, 100)) {
            for (int later : List.of(0, 3, 200)) {
                for (int restarts : List.of(0, 2)) {
                    forEachSeed(cluster -> revertOneDisk(cluster, lost, later, restarts));
                }
            }
        }
    }

    private static void revertOneDisk(SimulatedCluster cluster, int lost, int later, int restarts) {
        startWithDisks(cluster);
        cluster.write(1, 2);
        SimulatedDisk copy = copyOfDisk(cluster, 2);
        cluster.kill(3);
        for (int i = 0; i < restarts; i++) { // Node 1 then returns with a higher term than the others have.
            cluster.kill(1, 2);
            cluster.start(THREE, 1, 2);
            cluster.expect(State.AVAILABLE, 1, 2);
        }
        cluster.write(1, lost);
        cluster.kill(1, 2);
        cluster.setDisk(2, copy);
        cluster.start(THREE, 2, 3);
        cluster.expect(State.AVAILABLE, 2, 3);
        cluster.write(2, later);
        cluster.start(THREE, 1);
        cluster.run(1).journal().onDeparture = member -> {}; // Its own history has sessions with the same numbers.
        cluster.expect(State.FAILED, 1);
        assertTrue(cluster.replica(1).status().reason().contains("older copy"));
        cluster.write(3, 1);
        assertEquals(2 + later + 1, cluster.commands(3).size());
    }

    @Test
    void revisionsRiseAfterAllDisksWereReverted() {
        forEachSeed(cluster -> {
            startWithDisks(cluster);
            cluster.write(1, 2);
            List<SimulatedDisk> copies =
                    List.of(copyOfDisk(cluster, 1), copyOfDisk(cluster, 2), copyOfDisk(cluster, 3));
            cluster.write(1, 50);
            cluster.kill(1, 2, 3);
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.write(1, 1);
            long revision = lastRevision(cluster, 1);
            cluster.kill(1, 2, 3);
            cluster.group.advance(1000);
            List.of(1, 2, 3).forEach(node -> cluster.setDisk(node, copies.get(node - 1)));
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.write(2, 1);
            assertTrue(lastRevision(cluster, 2) > revision);
            assertEquals("done", cluster.outcome(cluster.replica(3).raiseRevisions(revision + (1L << 50))));
            cluster.write(2, 1);
            assertTrue(lastRevision(cluster, 2) > revision + (1L << 50));
            assertEquals("INVALID", cluster.outcome(cluster.replica(3).raiseRevisions(Long.MAX_VALUE)));
        });
    }

    @Test
    void singleSurvivorContinuesByForceAndGrowsAgain() {
        forEachSeed(cluster -> {
            startWithDisks(cluster);
            long kept = cluster.write(1, 1);
            assertEquals("INVALID", cluster.outcome(cluster.replica(1).forceRecovery()));
            cluster.isolate(1);
            cluster.write(2, 1);
            long revision = lastRevision(cluster, 2);
            cluster.kill(2, 3);
            cluster.isolate();
            cluster.expect(State.NO_MAJORITY, 1);
            assertEquals("done", cluster.recover(cluster.replica(1).forceRecovery()));
            long next = cluster.write(1, 1);
            assertTrue(lastRevision(cluster, 1) > revision);
            assertEquals(List.of(1), cluster.replica(1).status().voters());
            cluster.newDisk(2);
            cluster.start(THREE, 2, 3);
            assertEquals("done", cluster.outcome(cluster.replica(1).addVoter(2)));
            assertEquals("done", cluster.outcome(cluster.replica(1).addVoter(3)));
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            assertEquals(List.of(kept, next), cluster.commands(3));
        });
    }

    @Test
    void addressesSurviveSnapshotsAndRestartsAndCoverAllVoters() {
        forEachSeed(cluster -> {
            startWithDisks(cluster);
            NodeAddresses three =
                    new NodeAddresses(2, new TreeMap<>(Map.of(1, List.of("a"), 2, List.of("b"), 3, List.of("c"))));
            NodeAddresses two = new NodeAddresses(4, three.byNode().headMap(2, true));
            assertEquals("done", cluster.outcome(cluster.replica(2).changeAddresses(three)));
            assertEquals("INVALID", cluster.outcome(cluster.replica(2).changeAddresses(two)));
            assertEquals("INVALID", cluster.outcome(cluster.replica(2).addVoter(4)));
            cluster.write(1, 200);
            cluster.kill(1, 2, 3);
            cluster.start(THREE, 1, 2, 3, 4);
            cluster.expect(State.AVAILABLE, 1, 2, 3, 4);
            cluster.running()
                    .forEach(node ->
                            assertEquals(three, cluster.replica(node).status().addresses()));
        });
    }

    @Test
    void memberReturnsWhenItsDiskHasSpaceAgain() {
        for (int full = 1; full <= 3; full++) {
            SimulatedCluster cluster = new SimulatedCluster(full, 3);
            startWithDisks(cluster);
            SimulatedDisk disk = Objects.requireNonNull(cluster.disk(full));
            cluster.run(full).process().block("disk");
            disk.reportFull(true);
            cluster.expect(State.FAILED, full);
            cluster.write(full % 3 + 1, 100);
            cluster.run(full).process().unblockAll();
            disk.reportFull(false);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.kill(full % 3 + 1);
            cluster.write(full, 1);
            assertEquals(101, cluster.commands(full).size());
        }
    }
}
