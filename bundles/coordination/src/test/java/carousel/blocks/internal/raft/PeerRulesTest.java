package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.REVISION_BASE;
import static carousel.blocks.internal.raft.ScriptedMember.campaigns;
import static carousel.blocks.internal.raft.ScriptedMember.empty;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.message.RaftMessage.Append;
import carousel.blocks.internal.raft.message.RaftMessage.Chunk;
import carousel.blocks.internal.raft.message.RaftMessage.Fetch;
import carousel.blocks.internal.raft.message.RaftMessage.Pull;
import carousel.blocks.internal.raft.message.RaftMessage.TooOld;
import carousel.blocks.internal.raft.message.RaftMessage.Vote;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules for peers of another release, another cluster or another heap, each on its own. */
class PeerRulesTest {
    private static ScriptedMember storedByThePreviousRelease() {
        return stored(1, 2, new RaftEntry(1, voterIds(3).withRevisions(new Revisions(REVISION_BASE, 0))), entry(1));
    }

    @Test
    void Z16_upgradeWaitsForEveryVoter() {
        ScriptedMember leader = storedByThePreviousRelease().start(2).elect().commitAll();
        assertFalse(leader.replica().isUpgraded());

        leader.setPeers(2, 3);
        leader.commitAll();

        assertTrue(leader.replica().isUpgraded());
    }

    @Test
    void Z16_upgradeWaitsForAMemberThatDoesNotVote() {
        ScriptedMember leader = storedByThePreviousRelease();
        leader.peer(4).isUpgraded = false;
        leader.start(2, 3, 4).elect().commitAll();
        assertFalse(leader.replica().isUpgraded());

        leader.setPeers(2, 3);
        leader.commitAll();

        assertTrue(leader.replica().isUpgraded());
    }

    @Test
    void Z16_memberOfThePreviousReleaseUndoesTheUpgradeAndGetsNoUpgradedEntry() {
        ScriptedMember leader =
                stored(1, 2, first(3), entry(1)).start(2).elect().commitAll();
        long revision = leader.status().revision();
        ScriptedPeer old = leader.peer(3);
        old.isUpgraded = false;

        leader.setPeers(2, 3);
        leader.commitAll();
        old.inTerm(leader.term()).send(new Fetch(old.process, 0));

        assertFalse(leader.replica().isUpgraded());
        assertTrue(leader.status().revision() > revision);
        assertTrue(old.hasReceived(TooOld.class));
    }

    @Test
    void Z22_memberOfAnotherClusterDoesNotCountForABootstrap() {
        ScriptedMember member = empty(voterIds(3).voters());
        member.peer(3).cluster = "other";
        member.start(2, 3).advance(6000);

        assertFalse(campaigns(member));
        assertTrue(String.valueOf(member.status().conflict()).contains("\"other\""), member.status()::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "other"})
    void Z22_onlyAMemberOfTheSameClusterGetsAVoteEntriesOrASnapshot(String cluster) {
        boolean isSame = cluster.isEmpty();
        ScriptedMember leader = stored(1, 2, first(3), entry(1));
        ScriptedPeer peer = leader.peer(3);
        peer.cluster = cluster;
        leader.start(2).elect().commitAll().setPeers(2, 3);
        peer.inbox.clear();

        peer.inTerm(leader.term()).send(new Fetch(peer.process, 0));
        assertEquals(isSame, peer.hasReceived(Append.class));
        peer.send(new Pull(1, leader.process(), true, 1, 1));
        assertEquals(isSame, peer.hasReceived(Chunk.class));
        peer.send(
                new VoteRequest(peer.process, 9, new LogPosition(8, 99), false, List.of(ScriptedMember.identityOf(1))));
        assertEquals(isSame, peer.hasReceived(Vote.class));
    }

    @Test
    void Z22_memberLeavesIfALargerClusterServesInItsRing() {
        ScriptedMember member = empty(voterIds(3).voters());
        List.of(2, 3).forEach(node -> member.peer(node).cluster = "other");
        member.start(2).peer(2).lead(1);
        assertFalse(member.status().state().isFinal());

        member.setPeers(2, 3);

        assertEquals(State.REJECTED, member.status().state());
        assertTrue(member.replica().isInOtherCluster());
    }

    @Test
    void smallestHeapIncludesAnAbsentVoterAcrossARestartButNoOtherMember() {
        ScriptedMember member = stored(1, 2, first(3), entry(1));
        member.peer(3).heapBytes = 32 << 20;
        member.peer(4).heapBytes = 16 << 20;

        member.start(2, 3, 4).setPeers(2, 4);

        assertEquals(32 << 20, member.replica().smallestHeapBytes());
        assertEquals(32 << 20, member.start(2).replica().smallestHeapBytes());
        member.peer(3).heapBytes = 48 << 20;
        member.setPeers(2, 3);
        assertEquals(48 << 20, member.replica().smallestHeapBytes());
    }

    @Test
    void Z16_memberThatNeverReportsIsNamedAfterFiveSeconds() {
        ScriptedMember member =
                ScriptedMember.stored(1, 1, ScriptedMember.first(3)).start(2);
        member.setGroup(List.of(), 2, 3);
        member.advance(4000);
        assertNull(member.status().conflict());
        member.advance(2000);
        String conflict = String.valueOf(member.status().conflict());
        assertTrue(conflict.contains(member.peer(3).address + "] do not respond"), conflict);
    }
}
