package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.CLUSTER_ID;
import static carousel.blocks.internal.raft.ScriptedMember.REVISIONS;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload.AddressChange;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.ChangeAddresses;
import carousel.blocks.internal.raft.message.RaftMessage.ChangeVoters;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.RaiseRevisions;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.Voters;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule for changes of the voters and their addresses on its own. */
class MembershipRulesTest {
    private static final ChangeVoters ADD_FOUR = new ChangeVoters(4, true, 0);

    /** Returns the leader of three voters, which has committed its whole log. Node 4 is a learner. */
    private static ScriptedMember leader() {
        return stored(1, 2, first(3), entry(1)).start(2, 3, 4).elect().commitAll();
    }

    /** Describes the configurations after the bootstrap and the raise of the revisions. */
    private static List<String> changes(ScriptedMember leader) {
        return leader.logged(VoterConfiguration.class).stream()
                .skip(2)
                .map(next -> next.voterIds().values() + " of " + next.voters().count()
                        + (next.isChanging() ? " changing" : ""))
                .toList();
    }

    private static NodeAddresses addresses(long version, Integer... nodes) {
        NavigableMap<Integer, List<String>> byNode = new TreeMap<>();
        Stream.of(nodes).forEach(node -> byNode.put(node, List.of("host" + node)));
        return new NodeAddresses(version, byNode);
    }

    @Test
    void Z7_configurationWaitsForACommittedEntryOfTheLeadersTerm() {
        ScriptedMember leader = stored(1, 2, first(3), entry(1)).start(2, 3, 4).elect();

        leader.peer(2).send(ADD_FOUR);

        assertEquals(List.of(voterIds(3)), leader.logged(VoterConfiguration.class));
    }

    @Test
    void Z7_configurationWaitsForTheCommitOfThePreviousOne() {
        ScriptedMember leader = leader();

        leader.peer(2).send(ADD_FOUR);
        leader.peer(2).report();

        assertEquals(List.of("[101, 102, 103] of 3 changing"), changes(leader));
    }

    @Test
    void Z8_additionIsAnnouncedFirst() {
        ScriptedMember leader = leader();

        leader.peer(2).send(ADD_FOUR);

        assertEquals(
                List.of("[101, 102, 103] of 3 changing", "[101, 102, 103, 104] of 4"), changes(leader.commitAll()));
    }

    @Test
    void Z8_changeAffectsOneVoterAndOnlyTheVersionThatItNames() {
        ScriptedMember leader = leader();

        leader.peer(2).send(new ChangeVoters(3, false, 0));
        leader.peer(2).send(ADD_FOUR);

        assertEquals(List.of("[101, 102, 103] of 3 changing", "[101, 102] of 2"), changes(leader.commitAll()));
        assertEquals(1, leader.configuration().version());
    }

    @Test
    void Z8_replacedVoterIsVacatedBeforeItsSuccessorIsPromoted() {
        ScriptedMember leader = leader();
        ScriptedPeer successor = leader.peer(3);

        successor.identity = 1003;
        successor.report();

        assertEquals(List.of("[101, 102] of 3 changing", "[101, 102, 1003] of 3"), changes(leader.commitAll()));
    }

    @Test
    void Z8_vacancyIsFilledOnlyAfterAnAnnouncement() {
        ScriptedMember leader = stored(1, 2, new RaftEntry(1, voterIds(3).withVacancy(3)), entry(1))
                .start(2)
                .elect();

        leader.setPeers(2, 3, 4);
        leader.peer(4).inTerm(2).report();
        assertEquals(List.of(), changes(leader.commitAll()));
        leader.peer(3).inTerm(2).report();

        assertEquals(List.of("[101, 102] of 3 changing", "[101, 102, 103] of 3"), changes(leader.commitAll()));
    }

    @Test
    void Z8_groupWithOnlyASizeReplacesOnlyAnAbsentVoter() {
        VoterConfiguration anyThree = new VoterConfiguration(
                CLUSTER_ID, REVISIONS, Voters.anyNodes(3), voterIds(3).voterIds(), false, 0);
        ScriptedMember leader =
                stored(1, 2, new RaftEntry(1, anyThree), entry(1)).start(2, 3, 4);
        leader.offerElection();
        leader.peer(2).vote();
        IntStream.of(2, 3, 4).forEach(node -> leader.peer(node).inTerm(2).report());
        assertEquals(List.of(), changes(leader.commitAll()));

        leader.peer(4).initialVoters = Voters.NONE;
        leader.peer(4).report();
        leader.setPeers(3, 4);
        assertEquals(List.of(), changes(leader.commitAll()));
        leader.peer(4).initialVoters = anyThree.voters();
        leader.peer(4).report();

        assertEquals(List.of("[101, 103] of 3 changing", "[101, 103, 104] of 3"), changes(leader.commitAll()));
    }

    @ParameterizedTest
    @CsvSource({"false, 2, 1000", "true, 1, 1000", "true, 2, 999"})
    void Z8_memberIsPromotedOnlyAfterItHasCaughtUpWithThisLeader(boolean isCaughtUp, long term, long generation) {
        ScriptedMember leader = leader();
        ScriptedPeer newcomer = leader.peer(4).inTerm(term);
        newcomer.isCaughtUp = isCaughtUp;
        newcomer.clusterId = new ClusterId(CLUSTER_ID.origin(), generation);
        newcomer.report();

        leader.peer(2).send(ADD_FOUR);

        assertEquals(List.of(), changes(leader));
    }

    @Test
    void Z8_followerHasCaughtUpOnlyWithTheLeadersWholeLogOfThisTerm() {
        ScriptedMember member = stored(1, 2, first(3), entry(1)).start(2, 3);
        member.peer(2).last = new LogPosition(1, 3);

        member.peer(2).lead(1);
        assertFalse(member.lastReport().isCaughtUp());
        member.peer(2).append(1, 2, 0, entry(1));
        assertTrue(member.lastReport().isCaughtUp());
        member.peer(3).inTerm(2).report();
        assertFalse(member.lastReport().isCaughtUp());
    }

    @Test
    void Z8_voterIsAvailableOnlyAfterItsPromotion() {
        ScriptedMember member = stored(1, 2, new RaftEntry(1, voterIds(3).withVacancy(1)), entry(1))
                .start(2, 3);
        ScriptedPeer leader = member.peer(2).lead(1);
        member.admit();
        Heartbeat heartbeat = leader.takeLast(Heartbeat.class);
        leader.answer(heartbeat);
        member.peer(3).answer(heartbeat);
        assertFalse(leader.hasReceived(Read.class));

        leader.appendAndCommit(voterIds(3));

        assertTrue(leader.hasReceived(Read.class));
    }

    @Test
    void Z8_changeThatWouldLeaveNoMajorityIsWithdrawn() {
        ScriptedMember leader = leader();
        leader.peer(2).send(new ChangeVoters(2, false, 0));

        leader.setPeers(2);

        assertEquals(List.of("[101, 102, 103] of 3 changing", "[101, 102, 103] of 3"), changes(leader.commitAll()));
    }

    @Test
    void Z8_leaderThatRemovesItselfNoLongerCountsAndResignsAfterTheCommit() {
        ScriptedMember leader = leader();
        leader.peer(2).send(new ChangeVoters(1, false, 0));
        leader.peer(2).acknowledge(leader.log().size());
        long removal = leader.log().size();

        leader.peer(2).acknowledge(removal);
        assertTrue(leader.commitIndex() < removal);
        assertTrue(leader.isLeader());
        leader.peer(3).acknowledge(removal);
        assertFalse(leader.isLeader());
    }

    @Test
    void Z8_configuredVotersMustAgreeWithTheGroupsUntilTheFirstChange() {
        VoterConfiguration anyThree = new VoterConfiguration(
                CLUSTER_ID, REVISIONS, Voters.anyNodes(3), voterIds(3).voterIds(), false, 0);

        assertTrue(voterIds(3).conflictsWith(Voters.of(List.of(1, 2, 4))));
        assertTrue(voterIds(3).conflictsWith(Voters.anyNodes(4)));
        assertTrue(anyThree.conflictsWith(voterIds(4).voters()));
        assertFalse(anyThree.conflictsWith(voterIds(3).voters()));
        assertFalse(voterIds(3).conflictsWith(Voters.anyNodes(3)));
        assertFalse(voterIds(3).conflictsWith(voterIds(4).voters()));
        assertFalse(voterIds(3).conflictsWith(Voters.NONE));
        assertFalse(voterIds(3).withoutVoter(3).conflictsWith(Voters.anyNodes(5)));
    }

    @Test
    void Z10_commitOfAConfigurationReachesTheDisk() {
        ScriptedMember leader = leader();
        leader.peer(2).send(ADD_FOUR);

        leader.commitAll().start();

        assertTrue(leader.lastReport().isConfigurationCommitted());
    }

    @Test
    void Z15_leaderRaisesTheRevisionsAboveARequestedNumber() {
        ScriptedMember leader = leader();
        long requested = leader.configuration().revisions().base() + (1L << 40);

        leader.peer(2).send(new RaiseRevisions(requested));

        assertTrue(leader.commitAll().configuration().revisions().base() > requested);
    }

    @Test
    void Z17_ofTwoAddressListsWithOneVersionTheFirstWins() {
        ScriptedMember leader = leader();

        leader.peer(2).send(new ChangeAddresses(addresses(1, 1, 2, 3)));
        leader.peer(3).send(new ChangeAddresses(addresses(1, 1, 2, 3, 4)));

        assertEquals(addresses(1, 1, 2, 3), leader.commitAll().status().addresses());
    }

    @Test
    void Z17_addressListWaitsUntilTheLeaderKnowsTheLatestOne() {
        RaftEntry inherited = new RaftEntry(1, new AddressChange(addresses(1, 1, 2, 3)));
        ScriptedMember leader = stored(1, 1, first(3), inherited).start(2, 3).elect();

        leader.peer(2).send(new ChangeAddresses(addresses(1, 1, 2, 3, 4)));
        leader.commitAll();
        leader.peer(2).send(new ChangeAddresses(addresses(1, 1, 2, 3, 4)));

        assertEquals(addresses(1, 1, 2, 3), leader.commitAll().status().addresses());
    }

    @Test
    void Z17_everyVoterHasAnAddress() {
        ScriptedMember leader = leader();

        leader.peer(2).send(new ChangeAddresses(addresses(1, 1, 2)));
        leader.peer(2).send(new ChangeAddresses(addresses(1, 1, 2, 3)));
        leader.peer(2).send(ADD_FOUR);

        assertEquals(addresses(1, 1, 2, 3), leader.commitAll().status().addresses());
        assertEquals(List.of(), changes(leader));
    }
}
