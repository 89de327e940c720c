package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.attempt;
import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static carousel.cluster.internal.protocol.SimulatedCluster.setVotes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import carousel.cluster.internal.Failures;
import carousel.cluster.internal.protocol.MemberRequest.Kind;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule by which a node finishes a change, promotes a member or rolls a change back. */
class CoordinatorRulesTest {
    private static final Revision BASE = AgreementRulesTest.nodes(3);

    private final SimulatedCluster cluster;
    private final Machine first;

    CoordinatorRulesTest() throws ClusterException {
        cluster = SimulatedCluster.of(BASE);
        first = cluster.node(1);
    }

    /** Lets node 1 accept a proposal whose initiator then dies. */
    private Revision interrupt(ChangeCoordinator.Edit edit) throws ClusterException {
        Revision base = cluster.newest();
        Revision edited = edit.apply(base).numbered(base.sequence() + 1, 1);
        Revision proposal = edited.with(edited.text().withVersion(base.text().version() + 1));
        MemberRequest accept = new MemberRequest(Kind.ACCEPT, base.sequence(), 1, proposal, ChangeOptions.NONE);
        assertTrue(first.participant.handle("n2", accept).isOk());
        return proposal;
    }

    @Test
    void oldQuorumGivesWayToAnAbsentNodeThatMayHaveTheNewVotes() throws ClusterException {
        cluster.checksQuorum = false; // Only --force or release 0.5.0 proposes such a jump.
        interrupt(setVotes(3, 3));
        cluster.node(3).partition = 1;

        first.recover();

        assertFalse(first.host.countsQuorum());
        assertFalse(cluster.node(2).host.countsQuorum());
    }

    @Test
    void unchangedFileIsNotConfirmedWhileAnotherProposalMayBeDecided() throws ClusterException {
        interrupt(setToken(5000));

        Failures.expect("was applied first", () -> first.change(base -> base));
    }

    @Test
    void majorityConfirmsAnUnchangedFile() throws ClusterException {
        cluster.node(3).isUp = false;

        assertEquals(BASE, first.change(base -> base));
    }

    @Test
    void minorityNeitherConfirmsNorReturnsItsCopyAsTheNewest() throws ClusterException {
        first.partition = 1;

        Failures.expect("A change needs 2", () -> first.change(base -> base));
        Failures.expect("may be outdated", () -> first.coordinator().newest(false, ""));
        assertEquals(BASE, first.coordinator().newest(true, ""));
    }

    @Test
    void commandForAllNodesFailsWhileAnUnmanagedOneRuns() throws ClusterException {
        Change change =
                Change.of(base -> base, ChangeOptions.NONE, "root", "test").with(Change.Condition.ALL_MANAGED);
        assertEquals(ChangeResult.State.UNCHANGED, first.change(change).state());

        first.change(base -> base.withoutMember(3));

        Failures.expect("not managed: n3", () -> first.change(change));
        Failures.expect("not managed: n3", () -> first.coordinator().newest(false, ""));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void newNodeGetsItsVoteOnlyInARingWithAMajority(int votersInRing, boolean isPromoted) throws ClusterException {
        cluster.join(first, "n4");
        BASE.nodeIds().forEach(id -> cluster.node(id).partition = id <= votersInRing ? 0 : 1);

        cluster.node(4).recover();

        assertEquals(isPromoted, cluster.node(4).participant.isVoter());
    }

    @Test
    void firstReachableServerPromotesAWitnessAndReloadsItFirst() throws ClusterException {
        cluster.joinWitness(first, "n4");
        Revision joined = cluster.newest();
        cluster.node(4).recover();
        cluster.node(2).recover();
        assertEquals(joined, cluster.newest());

        first.isUp = false;
        cluster.atStep = () -> assertTrue(joined.equals(cluster.newest())
                || cluster.node(4).host.isRunning(cluster.newest())
                || !cluster.node(2).host.isRunning(cluster.newest()));
        cluster.node(2).recover();

        assertEquals(List.of(1, 2, 3, 4), cluster.newest().voterIds());
    }

    @Test
    void singletonsDoNotMoveForARemovalThatLacksQuorum() {
        first.host.isQuorate = () -> false;
        first.host.duringEvacuation = id -> fail("node " + id + " was evacuated");

        Failures.expect("has no quorum", () -> first.change(base -> Edits.remove(base, List.of("n3"), 1)));
    }

    @Test
    void versionRisesWithTheFileOrTheKeyButNotWithTheMembersAlone() throws ClusterException {
        long version = BASE.text().version();

        assertEquals(version + 1, first.change(cluster.rotateKey()).text().version());
        assertEquals(
                version + 2,
                first.change(base -> Edits.remove(base, List.of("n3"), 1))
                        .text()
                        .version());
        assertEquals(
                version + 2, first.change(base -> base.withoutMember(2)).text().version());
    }

    @Test
    void initiatorReloadsANewKeyBeforeAnyOtherNode() throws ClusterException {
        Machine last = cluster.node(3);
        cluster.atStep = () -> assertTrue(last.host.isRunning(cluster.newest())
                || cluster.machines.values().stream().noneMatch(machine -> machine.host.isRunning(cluster.newest())));

        last.change(cluster.rotateKey());
    }

    @Test
    void nodeCannotRejectItsOwnRemoval() {
        cluster.node(3).files.remove(SimulatedCluster.CONFIGURATION);

        assertTrue(attempt(() -> first.change(base -> Edits.remove(base, List.of("n3"), 1))));
    }

    @Test
    void removalThatANodeCannotApplyIsNotRolledBack() {
        cluster.node(2).unwritable = SimulatedCluster.CONFIGURATION::equals;

        Failures.expect("They keep trying", () -> first.change(base -> Edits.remove(base, List.of("n3"), 1)));
        assertEquals(List.of(1, 2), cluster.newest().nodeIds());
        assertTrue(cluster.node(3).host.isStopped);
    }

    @Test
    void noNodeReloadsAChangeThatAnotherCannotWrite() {
        cluster.node(2).unwritable = SimulatedCluster.CONFIGURATION::equals;
        cluster.atStep = () -> assertFalse(
                cluster.newest().sequence() == BASE.sequence() + 1 && first.host.isRunning(cluster.newest()));

        Failures.expect("was rolled back", () -> first.change(setToken(5000)));
    }

    @Test
    void votesAreRolledBackEvenWithoutQuorum() {
        cluster.node(3).host.unloadableSetting = "nodelist.node[3].quorum_votes: 2";
        first.host.isQuorate = () -> BASE.equals(cluster.newest());

        Failures.expect("was rolled back", () -> first.change(setVotes(3, 2)));
    }

    @Test
    void votesAreNotRolledBackWithoutANodeThatIsQuorateWithThem() throws ClusterException {
        Revision before = first.change(setVotes(3, 2));
        cluster.node(2).host.unloadableSetting = "nodelist.node[3].quorum_votes: 3";
        cluster.node(3).replies = (request, reply) ->
                request.kind() == Kind.STATUS && request.sequence() > before.sequence()
                        ? MemberReply.unreachable("")
                        : reply;

        Failures.expect("could not be rolled back", () -> first.change(setVotes(3, 3)));
        assertNull(first.participant.state().vote().accepted());
    }
}
