package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.LEASE_MILLIS;
import static carousel.blocks.internal.raft.ScriptedMember.REVISIONS;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.HeartbeatReply;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.raft.message.RaftMessage.TooOld;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each part of the rule for the leases of sessions on its own, first at a holder and then at the leader. */
class LeaseRulesTest {
    /** A lease plus 23 %. */
    private static final long WAIT_MILLIS = 3075;

    /** Returns a follower of node 2 that has a session, but no lease. */
    private static ScriptedMember follower(int voters) {
        ScriptedMember member = stored(1, 2, first(voters), entry(1)).start(2, 3, 4, 5);
        member.peer(2).lead(1);
        return member.admit();
    }

    private static void assertAvailableFor(long millis, ScriptedMember member) {
        member.advance(millis - 1);
        assertTrue(member.isAvailable());
        member.advance(1);
        assertFalse(member.isAvailable());
    }

    /** Returns the last heartbeat of an available follower that has had its lease for a second. */
    private static Heartbeat heartbeatAfterASecond(ScriptedMember member) {
        member.activate().advance(1000);
        return member.peer(2).takeLast(Heartbeat.class);
    }

    @Test
    void Z18_leaseCountsFromTheSendingOfTheHeartbeat() {
        ScriptedMember member = follower(3);
        Heartbeat heartbeat = heartbeatAfterASecond(member);
        member.advance(500);

        member.peer(2).answer(heartbeat);

        assertAvailableFor(LEASE_MILLIS - 500, member);
    }

    @ParameterizedTest
    @CsvSource({"2 3, 2500", "2, 1500", "2 2, 1500", "3 4 5, 1500"})
    void Z18_renewalNeedsTheLeaderAndAMajority(String nodes, long remainingMillis) {
        ScriptedMember member = follower(5);
        Heartbeat heartbeat = heartbeatAfterASecond(member);

        Stream.of(nodes.split(" ", -1))
                .forEach(node -> member.peer(Integer.parseInt(node)).answer(heartbeat));

        assertAvailableFor(remainingMillis, member);
    }

    @Test
    void Z18_repliesToDifferentHeartbeatsDoNotAddUp() {
        ScriptedMember member = follower(5);
        Heartbeat heartbeat = heartbeatAfterASecond(member);

        member.peer(3).answer(new Heartbeat(heartbeat.number() - 1, heartbeat.incarnation()));
        member.peer(2).answer(heartbeat);

        assertAvailableFor(1500, member);
    }

    @Test
    void Z18_repliesOfDifferentTermsDoNotAddUp() {
        ScriptedMember member = follower(5);
        Heartbeat heartbeat = heartbeatAfterASecond(member);

        member.peer(2).answer(heartbeat);
        member.peer(3).inTerm(2).answer(heartbeat);

        assertAvailableFor(1500, member);
    }

    @Test
    void Z18_replyWithoutAGrantRenewsNothing() {
        ScriptedMember member = follower(3);
        Heartbeat heartbeat = heartbeatAfterASecond(member);

        member.peer(2).leaseMillis = 0;
        member.peer(2).answer(heartbeat);

        assertAvailableFor(1500, member);
    }

    @Test
    void Z18_leaseEndsEvenIfNoThreadOfTheMemberRuns() {
        ScriptedMember member = follower(3).activate();

        member.stall("replication");

        assertAvailableFor(LEASE_MILLIS, member);
    }

    @Test
    void Z18_renewalReachesTheApplicationWithoutAFurtherTask() {
        ScriptedMember member = follower(3);
        member.peer(2).answer(heartbeatAfterASecond(member));

        member.stall("replication");

        assertAvailableFor(LEASE_MILLIS, member);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void Z18_onlyALeaseKeepsAMemberAvailableWhileItNeedsASnapshot(boolean hasLease) {
        ScriptedMember member = follower(3).activate();
        member.peer(3).hasDatagrams = hasLease;
        member.peer(3).report();

        member.peer(2).send(new TooOld(member.process(), 9));

        assertEquals(hasLease, member.isAvailable());
    }

    @Test
    void Z18_lateRenewalDoesNotReviveALease() {
        ScriptedMember member = follower(3);
        Heartbeat heartbeat = heartbeatAfterASecond(member);
        BooleanSupplier handle = member.replica().availability();
        member.stall("replication");
        member.peer(2).answer(heartbeat);

        member.advance(1500);
        member.resume();

        assertFalse(handle.getAsBoolean());
        assertEquals(State.JOINING, member.status().state());
    }

    @Test
    void Z18_grantForAnEarlierSessionIsNoLease() {
        ScriptedMember member = follower(3);
        ScriptedPeer leader = member.peer(2);
        Heartbeat earlier = heartbeatAfterASecond(member);
        leader.appendAndCommit(new Members(new TreeMap<>()));
        member.admit();

        leader.answer(earlier);

        assertFalse(leader.hasReceived(Read.class));
        assertFalse(member.isAvailable());
    }

    @Test
    void Z18_memberBecomesAvailableOnlyAfterALeaseAndARead() {
        ScriptedMember member = follower(3);
        ScriptedPeer leader = member.peer(2);
        assertFalse(leader.hasReceived(Read.class));

        leader.answer(leader.takeLast(Heartbeat.class));
        assertFalse(member.isAvailable());
        leader.answer(leader.takeLast(Read.class));
        assertTrue(member.isAvailable());
    }

    @Test
    void Z18_readThatOutlastsTheLeaseMakesNoMemberAvailable() {
        ScriptedMember member = follower(3);
        ScriptedPeer leader = member.peer(2);
        leader.answer(leader.takeLast(Heartbeat.class));
        member.advance(LEASE_MILLIS);

        leader.answer(leader.takeLast(Read.class));

        assertFalse(member.journal().hasBeenAvailable);
    }

    @Test
    void Z18_endOfTheSessionEndsTheAvailabilityBeforeTheStateMachineLearnsOfIt() {
        ScriptedMember member = follower(3).activate();
        member.stall("machine");

        member.peer(2).appendAndCommit(new Members(new TreeMap<>()));
        assertFalse(member.isAvailable());

        member.resume();
        assertEquals(State.JOINING, member.status().state());
    }

    @Test
    void Z18_sessionsOfOtherMembersDoNotAffectTheAvailability() {
        ScriptedMember member = follower(3).activate();

        member.peer(2)
                .appendAndCommit(
                        new Members(new TreeMap<>(Map.of(member.replica().address(), member.process()))));

        assertTrue(member.isAvailable());
    }

    @Test
    void Z18_lossOfTheMajorityEndsTheAvailability() {
        ScriptedMember member = follower(5).activate();

        member.setPeers(2);

        assertFalse(member.isAvailable());
    }

    @Test
    void Z18_memberEndsItsAvailabilityWhenItLeavesAndReturnsAsANewProcess() {
        ScriptedMember member = follower(3).activate();
        long process = member.process();

        member.replica().withdraw("test");
        member.settle();
        assertFalse(member.isAvailable());
        assertEquals(
                Heartbeat.FAREWELL, member.peer(3).takeLast(Heartbeat.class).incarnation());

        member.replica().rejoin();
        member.settle();
        member.setPeers(2, 3);
        assertNotEquals(process, member.process());
    }

    @Test
    void Z18_availabilityFromTheRingNeedsALeaseOnceDatagramsAreInUse() {
        ScriptedMember member = follower(3).activate();
        member.peer(3).hasDatagrams = false;
        member.peer(3).report();
        member.advance(4000);
        assertTrue(member.isAvailable());

        member.setPeers(2);

        assertAvailableFor(LEASE_MILLIS, member);
    }

    // ---- The leader

    /** Returns a leader that has committed the sessions of the nodes 1 to 3. */
    private static ScriptedMember leader() {
        return stored(1, 2, first(3), entry(1)).start(2, 3).elect().commitAll();
    }

    private static long incarnation(ScriptedMember leader) {
        return leader.journal().events.get(0).revision();
    }

    private static long grant(ScriptedPeer holder, long incarnation) {
        holder.send(new Heartbeat(1, incarnation));
        return holder.takeLast(HeartbeatReply.class).leaseMillis();
    }

    /** Returns whether the leader's last list of members has the first process of node 3. */
    private static boolean keepsSession(ScriptedMember leader) {
        leader.peer(2).report();
        List<Members> lists = leader.logged(Members.class);
        return lists.get(lists.size() - 1).processes().containsValue(203L);
    }

    private static void assertKeepsSessionFor(long millis, ScriptedMember leader) {
        leader.advance(millis - 1);
        assertTrue(keepsSession(leader));
        leader.advance(1);
        assertFalse(keepsSession(leader));
    }

    /** Returns a log in which node 3 has a session. Its incarnation is {@code REVISIONS.at(2)}. */
    private static ScriptedMember withEarlierSession(long commitIndex) {
        Members earlier = new Members(new TreeMap<>(Map.of(new GroupMember(3, 1), 203L)));
        return stored(1, commitIndex, first(3), new RaftEntry(1, earlier));
    }

    @Test
    void Z18_onlyTheLeaderGrantsALeaseAndOnlyToTheCurrentSession() {
        ScriptedMember leader = leader();

        assertEquals(LEASE_MILLIS, grant(leader.peer(3), incarnation(leader)));
        assertEquals(0, grant(leader.peer(3), incarnation(leader) - 1));
        assertEquals(0, grant(withEarlierSession(2).start(2, 3).peer(3), REVISIONS.at(2)));
    }

    @Test
    void Z18_leaseOutlastsThePauseThatTheRingTolerates() {
        ScriptedMember leader = leader();

        leader.toleratedPauseMillis = 3000;

        assertEquals(3600, grant(leader.peer(3), incarnation(leader)));
    }

    @Test
    void Z18_leaderGrantsNothingBeforeItHasCommittedAnEntryOfItsTerm() {
        ScriptedMember leader = withEarlierSession(2).start(2, 3).elect();

        assertEquals(0, grant(leader.peer(3), REVISIONS.at(2)));
        leader.peer(2).acknowledge(3);
        assertEquals(LEASE_MILLIS, grant(leader.peer(3), REVISIONS.at(2)));
    }

    @Test
    void Z18_leaderGrantsNothingAfterItHasAppendedTheEndOfTheSession() {
        ScriptedMember leader = leader();
        leader.setPeers(2);
        leader.advance(WAIT_MILLIS);
        assertFalse(keepsSession(leader));

        leader.setPeers(2, 3);

        assertEquals(0, grant(leader.peer(3), incarnation(leader)));
    }

    @Test
    void Z18_sessionOutlastsTheLastGrantAndTheDriftMargin() {
        ScriptedMember leader = leader();
        leader.advance(1000);
        assertEquals(LEASE_MILLIS, grant(leader.peer(3), incarnation(leader)));

        leader.setPeers(2);

        assertKeepsSessionFor(WAIT_MILLIS, leader);
    }

    @Test
    void Z18_shorterGrantDoesNotReplaceALongerOne() {
        ScriptedMember leader = leader();
        leader.toleratedPauseMillis = 3400;
        assertEquals(4000, grant(leader.peer(3), incarnation(leader)));
        leader.toleratedPauseMillis = 0;
        assertEquals(LEASE_MILLIS, grant(leader.peer(3), incarnation(leader)));

        leader.setPeers(2);

        assertKeepsSessionFor(4920, leader);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void Z18_newLeaderWaitsForTheLeasesOfEarlierLeaders(long commitIndex) {
        assertKeepsSessionFor(
                WAIT_MILLIS, withEarlierSession(commitIndex).start(2).elect());
    }

    @Test
    void Z18_newLeaderWaitsForTheLongestLeaseOfAnyVoter() {
        ScriptedMember member = withEarlierSession(2);
        member.peer(2).leaseMillis = 4000;

        assertKeepsSessionFor(4920, member.start(2).elect());
    }

    @Test
    void Z18_leaderAssumesLeasesWhenTheGroupLeavesTheRing() {
        ScriptedMember leader = leader();
        leader.peer(3).hasDatagrams = false;
        leader.peer(3).report();
        leader.advance(4000);

        leader.setPeers(2);

        assertKeepsSessionFor(WAIT_MILLIS, leader);
    }

    @Test
    void Z18_replacementAtTheSameAddressDoesNotEndASessionEarly() {
        ScriptedMember leader = leader();

        leader.peer(3).process++;
        leader.peer(3).report();

        assertKeepsSessionFor(WAIT_MILLIS, leader);
    }

    @Test
    void Z18_memberThatIsPresentKeepsItsSessionWithoutAReport() {
        ScriptedMember leader = leader();
        leader.setPeers(2);

        leader.setGroup(List.of(), 2, 3);
        leader.advance(WAIT_MILLIS);

        assertTrue(keepsSession(leader));
    }

    @ParameterizedTest
    @CsvSource({"203, true", "999, false"})
    void Z18_processThatIsPresentKeepsItsSessionWhateverClusterIdItReports(long process, boolean isKept) {
        ScriptedMember leader = leader();
        leader.peer(3).process = process;
        leader.peer(3).forgetClusterId().report();

        leader.advance(WAIT_MILLIS);

        assertEquals(isKept, keepsSession(leader));
    }

    @ParameterizedTest
    @CsvSource({"LEAVE, 3, false", "LEAVE, 4, true", "PROCDOWN, 3, true", "NODEDOWN, 3, true"})
    void Z18_onlyTheOwnLeaveOfARingMemberEndsItsSessionAtOnce(GroupChange.Reason reason, int ringNode, boolean isKept) {
        ScriptedMember leader = leader();
        leader.setRing(2, ringNode);

        leader.setGroup(List.of(new GroupChange.Changed(leader.peer(3).address, reason)), 2);

        assertEquals(isKept, keepsSession(leader));
    }

    @Test
    void Z18_farewellEndsASessionAtOnce() {
        ScriptedMember leader = leader();

        leader.peer(3).send(new Heartbeat(1, Heartbeat.FAREWELL));
        leader.setPeers(2);

        assertFalse(keepsSession(leader));
    }

    @ParameterizedTest
    @CsvSource({"1, 1, false", "1, 3, true", "3, 1, true"})
    void Z18_onlyTheOnlyVoterEndsAnEarlierSessionOfItsNodeAtOnce(int voters, int node, boolean isKept) {
        Members earlier = new Members(new TreeMap<>(Map.of(new GroupMember(node, 9), 203L)));
        ScriptedMember member =
                stored(1, 2, first(voters), new RaftEntry(1, earlier)).start(2);

        assertEquals(isKept, keepsSession(voters == 1 ? member : member.elect()));
    }
}
