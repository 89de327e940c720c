package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.SimulatedCluster.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Restriction;
import carousel.blocks.internal.replication.Voters;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests the rules that keep a group at one state. */
class BootstrapTest {
    private static final Voters THREE = voters(1, 2, 3);

    private static void forEachSeed(Consumer<SimulatedCluster> scenario) {
        for (int seed = 1; seed <= 5; seed++) {
            scenario.accept(new SimulatedCluster(seed, 5));
        }
    }

    @Test
    void countedGroupsWaitForAllNodesAndTheSmallerSizeWins() {
        forEachSeed(cluster -> {
            cluster.isolate(1, 2);
            cluster.start(Voters.anyNodes(3), 1, 2);
            cluster.start(Voters.anyNodes(5), 3, 4, 5);
            cluster.group.advance(60_000);
            cluster.expect(State.NO_MAJORITY, 1, 2, 3, 4, 5);
            cluster.isolate();
            cluster.group.advance(2000);
            cluster.expect(State.AVAILABLE, 1, 2);
            cluster.expect(State.REJECTED, 3, 4, 5);
        });
    }

    @Test
    void restrictedMemberVotesButDoesNotServe() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.replica(3).restrict(new Restriction(null, false, "Waiting."));
            cluster.expect(State.AVAILABLE, 1, 2);
            assertEquals("Waiting.", cluster.replica(3).status().reason());
            assertNotEquals(ClusterId.NONE, cluster.replica(3).clusterId());
            assertEquals("The member is available.", cluster.replica(1).status().reason());
            cluster.kill(2);
            cluster.group.advance(10_000);
            cluster.write(1, 1);
            assertTrue(cluster.replica(1).status().reason().contains("one more failure"));

            cluster.replica(1).restrict(Restriction.yielding("Another state."));
            cluster.expect(State.CONFLICT, 1);
            assertEquals("NOT_APPLIED", cluster.outcome(cluster.submit(1, cluster.nextCommand())));
            List.of(1, 3).forEach(node -> cluster.replica(node).restrict(Restriction.NONE));
            cluster.group.advance(5000);
            cluster.expect(State.AVAILABLE, 1, 3);
        });
    }

    @Test
    void continuesByItselfOnlyAfterTheLeasesOfUnknownSessions() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.replica(1).enableAutoContinue();
            long kept = cluster.write(1, 1);
            cluster.isolate(1);
            cluster.start(Voters.NONE, 4); // The survivor never learns of this session.
            cluster.group.advance(10_000);
            cluster.expect(State.AVAILABLE, 4);
            cluster.group.cutLinks(List.of(Set.of(1), Set.of(2, 3), Set.of(4, 5)));
            cluster.kill(2, 3);
            cluster.group.change(List.of(Set.of(1, 2, 3), Set.of(4, 5)));
            cluster.start(THREE, 2, 3);
            cluster.expect(State.STATE_LOST, 1);
            cluster.group.advance(2500); // The shortest lease.
            cluster.expect(State.STATE_LOST, 1, 2, 3);
            cluster.group.advance(30_000);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            assertFalse(cluster.run(4).journal().period().getAsBoolean());
            assertEquals(List.of(kept), cluster.commands(3));
        });
    }

    @Test
    void membersWithoutStateNeverContinueByThemselves() {
        forEachSeed(cluster -> {
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.kill(2, 3);
            cluster.start(THREE, 2, 3);
            List.of(2, 3).forEach(node -> cluster.replica(node).enableAutoContinue());
            cluster.expect(State.STATE_LOST, 1, 2, 3);
            cluster.isolate(1);
            cluster.group.advance(60_000);
            cluster.expect(State.STATE_LOST, 2, 3);
        });
    }

    @Test
    void majorityKeepsACopyOfWhatAForcedRecoveryDiscards() {
        forEachSeed(cluster -> {
            List.of(1, 2, 3).forEach(cluster::newDisk);
            cluster.start(THREE, 1, 2, 3);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.isolate(1);
            cluster.group.advance(10_000);
            long discarded = cluster.write(2, 1);
            // The operator errs, so leases do overlap.
            cluster.running().forEach(node -> cluster.run(node).journal().onDeparture = member -> {});
            assertEquals("done", cluster.outcome(cluster.replica(1).forceRecovery()));
            cluster.isolate();
            cluster.group.advance(10_000);
            assertEquals(List.of(), cluster.commands(2));

            cluster.kill(1, 2, 3);
            List.of(2, 3)
                    .forEach(node -> cluster.setDisk(
                            node, Objects.requireNonNull(cluster.disk(node)).keptCopy()));
            cluster.start(THREE, 2, 3);
            cluster.group.advance(10_000);
            assertEquals(List.of(discarded), cluster.commands(2));
        });
    }
}
