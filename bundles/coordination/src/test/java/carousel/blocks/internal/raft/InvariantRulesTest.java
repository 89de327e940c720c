package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.REVISION_BASE;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.SimulatedThreads;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.Invariants;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Voters;
import java.lang.reflect.Proxy;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member stops before it stores something that violates an invariant. */
class InvariantRulesTest {
    private final ScriptedMember member = stored(2, 1, first(3), entry(2)).start(2, 3);

    private void assertStopped(String fact, String terms) {
        assertEquals(State.FAILED, member.status().state());
        String reason = member.status().reason();
        assertTrue(reason.contains("an invariant of Raft is violated: " + fact + "."), reason);
        assertEquals(terms, member.terms());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 4})
    void termsNeitherFallAlongTheLogNorExceedTheCurrentOne(long term) {
        member.peer(2).lead(3).append(2, 2, 3, entry(term));

        assertStopped("entry 3 has the term " + term + ", expected 2 to 3", "1 2");
    }

    @Test
    void fencingTokensNeverFall() {
        member.peer(2).lead(3).appendAndCommit(voterIds(3).withRevisions(new Revisions(7, 0)));

        assertStopped("entry 3 would lower the base of the fencing tokens from " + REVISION_BASE + " to 7", "1 2");
    }

    @Test
    void termHasOneLeader() {
        member.elect();

        member.peer(2).append(2, 2, 0, entry(3));

        assertStopped("node 2 also leads the term 3", "1 2 3");
    }

    /** No message can cause the remaining violations, so this test calls the methods as a bug would. */
    private static void assertRejected(String fact, Consumer<Consensus> bug) {
        Environment environment = new SimulatedThreads(new Random(1)).newProcess(1 << 20);
        ReplicaSettings settings = ReplicaSettings.of("rules", Voters.NONE, Runnable::run);
        Consensus consensus = new Consensus(
                settings,
                new Journal(rule -> {}),
                environment,
                idle(ReplicaHost.class),
                idle(Consensus.Listener.class));
        consensus.enterTerm(2, () -> {});
        consensus.append(entry(1));
        consensus.append(entry(2));

        String message = String.valueOf(assertThrows(Invariants.Violation.class, () -> bug.accept(consensus))
                .getMessage());
        assertTrue(message.contains(fact), message);
    }

    private static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> null));
    }

    @Test
    void termNeverGoesBack() {
        assertRejected("the term would go back from 2 to 1", consensus -> consensus.enterTerm(1, () -> {}));
    }

    @Test
    void candidateLeadsOnlyAfterItsOwnVote() {
        assertRejected("would lead the term 2 without its own vote", Consensus::becomeLeader);
    }

    private static Consensus elected(Consensus consensus) {
        consensus.useVote(3, () -> {});
        consensus.becomeLeader();
        return consensus;
    }

    private RaftPeers.Peer leaderOf(long term) {
        return new RaftPeers.Peer(member.peer(2).address, ClusterId.NONE, term, member.lastReport());
    }

    @Test
    void leaderKeepsItsLogAndFollowsNoOtherMember() {
        assertRejected(
                "of the term 3 would remove entries",
                consensus -> elected(consensus).truncate(2));
        assertRejected(
                "of the term 3 would follow another leader",
                consensus -> elected(consensus).follow(leaderOf(3)));
        assertRejected(
                "of the term 3 would replace its log",
                consensus -> elected(consensus)
                        .install(
                                new CommittedState(new LogPosition(2, 5)),
                                consensus.disk().newDraft(),
                                consensus.applier().newRestore()));
    }

    @Test
    void memberFollowsOnlyTheLeaderOfItsTerm() {
        assertRejected("the leader of the term 1 in the term 2", consensus -> consensus.follow(leaderOf(1)));
    }

    @Test
    void matchedEntriesAreNeverRemoved() {
        assertRejected("the matched index 2 is after the last kept index 1", consensus -> consensus.truncate(2));
    }

    @Test
    void onlyMatchedEntriesAreCommitted() {
        assertRejected("the commit index 3 is after the matched index 2", consensus -> consensus.commit(3));
    }

    @Test
    void onlyEntriesInTheLogAreAcknowledged() {
        assertRejected("the matched index 3 is after the last index 2", consensus -> {
            consensus.matched(3);
            consensus.syncAndAcknowledge();
        });
    }
}
