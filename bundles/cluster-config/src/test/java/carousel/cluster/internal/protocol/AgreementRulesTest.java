package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.attempt;
import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static carousel.cluster.internal.protocol.SimulatedCluster.setVotes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.protocol.MemberRequest.Kind;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.Revision;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule of the Paxos instance that decides the next revision, among three nodes. */
class AgreementRulesTest {
    /** Ballots are a round in the upper bits, and the proposer's node id. */
    private static final long LOW = (1 << 16) + 2;

    private static final long HIGH = (2 << 16) + 3;
    private static final Revision BASE = nodes(3);
    private static final Revision FIRST = BASE.numbered(BASE.sequence() + 1, 1);
    private static final Revision SECOND = BASE.numbered(BASE.sequence() + 1, 2);
    private static final Revision OWN = BASE.numbered(BASE.sequence() + 1, 3);

    private final SimulatedCluster cluster;

    AgreementRulesTest() throws ClusterException {
        cluster = SimulatedCluster.of(BASE);
    }

    static Revision nodes(int count) {
        try {
            return new SimulatedCluster(count, 1).newest();
        } catch (ClusterException e) {
            throw new AssertionError(e);
        }
    }

    private static MemberRequest request(Kind kind, long ballot, @Nullable Revision revision) {
        return new MemberRequest(kind, BASE.sequence(), ballot, revision, ChangeOptions.NONE);
    }

    private MemberReply send(int node, MemberRequest request) {
        return cluster.node(node).participant.handle("n2", request);
    }

    private MemberReply prepare(int node, long ballot) {
        return send(node, request(Kind.PREPARE, ballot, null));
    }

    private MemberReply accept(int node, long ballot, Revision revision) {
        return send(node, request(Kind.ACCEPT, ballot, revision));
    }

    private void commit(int node, Revision revision) {
        assertTrue(send(node, MemberRequest.of(Kind.COMMIT, revision)).isOk());
    }

    private Revision committed(int node) {
        return cluster.node(node).participant.committed();
    }

    // ---- The acceptor

    @ParameterizedTest
    @CsvSource({"-1, false", "0, false", "1, true"})
    void promiseNeedsAHigherBallotThanThePreviousOne(long offset, boolean isPromised) {
        assertTrue(prepare(1, HIGH).isOk());

        assertEquals(isPromised, prepare(1, HIGH + offset).isOk());
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, true"})
    void acceptorKeepsItsPromise(long offset, boolean isAccepted) {
        assertTrue(prepare(1, HIGH).isOk());

        assertEquals(isAccepted, accept(1, HIGH + offset, FIRST).isOk());
        assertEquals(
                isAccepted ? FIRST : null,
                cluster.node(1).participant.state().vote().accepted());
    }

    @Test
    void acceptanceIsAlsoAPromise() {
        assertTrue(accept(1, HIGH, FIRST).isOk());

        assertFalse(accept(1, LOW, SECOND).isOk());
    }

    @Test
    void everyLaterPromiseReportsTheAcceptedProposalWithItsBallot() {
        accept(1, LOW, FIRST);
        prepare(1, HIGH);

        MemberReply promise = prepare(1, HIGH + 1);

        assertEquals(FIRST, promise.revision());
        assertEquals(LOW, promise.progress().acceptedBallot());
    }

    @Test
    void promiseAndAcceptanceSurviveARestart() {
        prepare(1, HIGH);
        accept(2, LOW, FIRST);

        List.of(1, 2).forEach(id -> cluster.node(id).boot());

        assertFalse(accept(1, LOW, FIRST).isOk());
        assertEquals(FIRST, prepare(2, HIGH).revision());
    }

    @Test
    void nodeThatCannotStoreItsVoteCastsNone() {
        cluster.node(1).unwritable = file -> true;

        assertFalse(prepare(1, LOW).isOk());
        assertFalse(accept(1, HIGH, FIRST).isOk());
    }

    @ParameterizedTest
    @CsvSource({"PREPARE, -1", "PREPARE, 1", "ACCEPT, -1", "ACCEPT, 1", "VALIDATE, -1"})
    void nodeVotesOnlyOnTheSuccessorOfItsCommittedRevision(Kind kind, long offset) {
        MemberReply reply = send(1, new MemberRequest(kind, BASE.sequence() + offset, HIGH, FIRST, ChangeOptions.NONE));

        assertEquals(ChangeParticipant.CONCURRENT_CHANGE, reply.text());
    }

    @Test
    void commitBeginsANewInstanceAndNeverGoesBack() {
        accept(1, HIGH, SECOND);

        commit(1, FIRST);
        commit(1, SECOND);
        commit(1, BASE);

        assertEquals(FIRST, committed(1));
        assertEquals(MemberState.Vote.NONE, cluster.node(1).participant.state().vote());
    }

    @Test
    void repeatedCommitKeepsTheVoteOnTheNextRevision() {
        accept(1, HIGH, FIRST);

        commit(1, BASE);

        assertEquals(FIRST, prepare(1, HIGH + 1).revision());
    }

    @Test
    void nodeOutsideTheCommittedRevisionGetsNeitherAVoteNorTheRevision() {
        for (Kind kind : Kind.values()) {
            MemberReply reply = cluster.node(1)
                    .participant
                    .handle("n4", new MemberRequest(kind, 0, HIGH, FIRST, ChangeOptions.NONE));

            assertEquals(MemberReply.unknownSender(BASE.sequence()), reply);
        }
    }

    @Test
    void nodeCommitsNoRevisionWithoutItself() {
        assertFalse(
                send(1, MemberRequest.of(Kind.COMMIT, FIRST.withoutMember(1))).isOk());

        assertEquals(BASE, committed(1));
    }

    @Test
    void removedNodeNoLongerVotesEvenAfterARestart() throws ClusterException {
        assertTrue(send(1, MemberRequest.of(Kind.RETIRE, BASE)).isOk());

        assertEquals(MemberReply.Result.UNREACHABLE, prepare(1, HIGH).result());
        assertNull(cluster.node(1).store.load());
    }

    // ---- The proposer, which is node 1

    private RevisionAgreement agreement() {
        return new RevisionAgreement(cluster.node(1).participant, cluster.node(1));
    }

    private MemberReplies status() {
        return agreement().send(Kind.STATUS, BASE, BASE.memberIds());
    }

    private Revision propose() throws ClusterException {
        return agreement().decide(status(), OWN, false, (value, reachable) -> {});
    }

    /** Makes these nodes appear to reject all requests of a kind. */
    private void loseReplies(Kind kind, int... nodes) {
        IntStream.of(nodes)
                .forEach(id -> cluster.node(id).replies = (request, reply) ->
                        request.kind() == kind ? MemberReply.unreachable("The reply was lost.") : reply);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 2", "4, 3", "5, 3"})
    void majorityIsMoreThanHalfOfTheVoters(int voters, int majority) {
        Revision revision = BASE;
        for (int id = 1; id <= 6; id++) {
            revision = id <= voters
                    ? revision.with(new ClusterMember(id, "n" + id, ClusterMember.Role.VOTER))
                    : revision.withoutMember(id);
        }

        assertEquals(majority, RevisionAgreement.majority(revision));
    }

    @Test
    void majorityDecides() throws ClusterException {
        cluster.node(3).partition = 1;

        assertEquals(OWN, propose());
    }

    @Test
    void nothingIsProposedWithoutThePromisesOfAMajority() {
        loseReplies(Kind.PREPARE, 2, 3);

        String reason = assertThrows(ClusterException.class, this::propose).reason();

        assertTrue(reason.contains("Nothing was changed"), reason);
        assertNull(cluster.node(1).participant.state().vote().accepted());
    }

    @Test
    void nothingIsDecidedWithoutTheAcceptanceOfAMajorityAndTheOutcomeIsOpen() {
        loseReplies(Kind.ACCEPT, 2, 3);

        String reason = assertThrows(ClusterException.class, this::propose).reason();

        assertTrue(reason.startsWith("The change was interrupted."), reason);
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "3, 2"})
    void proposerAdoptsTheAcceptedProposalWithTheHighestBallot(int earlier, int later) throws ClusterException {
        accept(earlier, LOW, FIRST);
        accept(later, HIGH, SECOND);

        assertEquals(SECOND, propose());
        assertEquals(SECOND, cluster.node(1).participant.state().vote().accepted());
    }

    @Test
    void rejectionWithAHigherBallotHidesNoAcceptedProposal() throws ClusterException {
        accept(2, LOW, FIRST);
        accept(3, HIGH, SECOND);
        cluster.node(3).unwritable = file -> true;

        assertEquals(FIRST, propose());
    }

    @Test
    void votersOfTheBaseDecideUnlessTheChangeIsForced() throws ClusterException {
        Revision removal = Edits.remove(BASE, List.of("n3"), 1).numbered(OWN.sequence(), 4);
        cluster.node(2).partition = 1;

        assertFalse(attempt(() -> agreement().decide(status(), removal, true, (value, reachable) -> {})));
        assertEquals(removal, agreement().decide(status(), removal, false, (value, reachable) -> {}));
    }

    @Test
    void ballotExceedsAllPromisesAndBelongsToItsProposer() throws ClusterException {
        prepare(3, HIGH);

        propose();

        assertEquals((3 << 16) + 1, cluster.node(2).participant.state().vote().acceptedBallot());
    }

    @Test
    void proposerLearnsWhatAnotherNodeHasDecidedMeanwhile() throws ClusterException {
        Revision decided = agreement()
                .decide(
                        status(),
                        OWN,
                        false,
                        (value, reachable) -> List.of(2, 3).forEach(id -> commit(id, FIRST)));

        assertEquals(FIRST, decided);
    }

    @Test
    void laterRevisionIsNotTakenForTheDecision() {
        Revision later = BASE.numbered(BASE.sequence() + 2, 5);

        ClusterException failure = assertThrows(
                ClusterException.class,
                () -> agreement()
                        .decide(
                                status(),
                                OWN,
                                false,
                                (value, reachable) -> List.of(2, 3).forEach(id -> commit(id, later))));

        assertTrue(failure.isUndecided());
    }

    @Test
    void vetoSeesTheAdoptedProposalAndTheReachableNodesAndPreventsTheAcceptance() {
        accept(2, LOW, FIRST);
        loseReplies(Kind.PREPARE, 3);

        ClusterException veto = assertThrows(
                ClusterException.class,
                () -> agreement().decide(status(), OWN, false, (value, reachable) -> {
                    throw new ClusterException(value.id() + " " + reachable);
                }));

        assertTrue(veto.reason().endsWith("must be finished first. 1 [1, 2]"), veto.reason());
        assertNull(cluster.node(1).participant.state().vote().accepted());
    }

    @Test
    void forcedChangeNeedsAllVotersOfTheProposalAndAdoptsAnEarlierOneUnlessItRemovesNodes() throws ClusterException {
        accept(1, LOW, FIRST);
        assertEquals(FIRST, agreement().decide(status(), OWN, true, (value, reachable) -> {}));

        cluster.node(3).partition = 1;
        assertThrows(ClusterException.class, () -> agreement().decide(status(), OWN, true, (value, reachable) -> {}));

        Revision removal = Edits.remove(BASE, List.of("n3"), 1).numbered(OWN.sequence(), 4);
        assertEquals(removal, agreement().decide(status(), removal, true, (value, reachable) -> {}));
    }

    @Test
    void nodeCatchesUpWithTheNewestRevisionAndPassesItOn() throws ClusterException {
        Revision newest = BASE.numbered(BASE.sequence() + 2, 5);
        commit(2, FIRST);
        commit(3, newest);

        assertEquals(newest, agreement().synchronise().revision());
        assertEquals(List.of(newest, newest), List.of(committed(1), committed(2)));
    }

    @Test
    void nodeCountsAsUpToDateOnlyAfterItsReload() throws ClusterException {
        Revision next = FIRST.with(BASE.text().with("totem", "token", "5000").withVersion(99));
        commit(1, next);
        cluster.node(3).host.unloadableSetting = "totem.token: 5000";

        MemberReplies status = agreement().synchronise();

        assertEquals(List.of(1, 2), status.where(reply -> reply.isUpToDate(next)));
        assertEquals(List.of(1, 2, 3), status.succeeded());
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, true"})
    void nodeRetiresOnlyIfAMemberThatIsNotBehindDoesNotKnowIt(long offset, boolean isRetired) {
        cluster.node(2).replies = (request, reply) -> MemberReply.unknownSender(BASE.sequence() + offset);

        assertEquals(!isRetired, attempt(() -> agreement().synchronise()));
        assertEquals(isRetired, cluster.node(1).host.isStopped);
    }

    // ---- The change as a whole

    @Test
    void changeIsBasedOnTheNewestRevisionAndRaisesTheVersion() throws ClusterException {
        commit(3, FIRST);

        Revision next = cluster.node(1).change(setToken(5000));

        assertEquals(
                List.of(FIRST.sequence() + 1, BASE.text().version() + 1),
                List.of(next.sequence(), next.text().version()));
        cluster.node(3).assertHas(next);
    }

    @Test
    void changeOfVotesIsCheckedAgainJustBeforeItIsProposed() {
        cluster.node(2).host.duringValidation = () -> cluster.node(1).host.isQuorate = () -> false;

        assertFalse(attempt(() -> cluster.node(1).change(setVotes(2, 2))));
        assertNull(cluster.node(1).participant.state().vote().accepted());
    }

    @Test
    void nodesThatCouldStayQuorateWithTheOldVotesLearnOfTheDecisionBeforeAnyOther() {
        loseReplies(Kind.COMMIT, 2);

        assertFalse(attempt(() -> cluster.node(1).change(setVotes(1, 3))));
        assertEquals(List.of(BASE, BASE), List.of(committed(1), committed(3)));
    }

    @Test
    void minorityChangesNothingEvenByForce() {
        cluster.node(1).partition = 1;

        assertFalse(attempt(() -> cluster.node(1).change(setToken(5000), new ChangeOptions(false, true, false))));
        assertEquals(MemberState.Vote.NONE, cluster.node(1).participant.state().vote());
    }

    @Test
    void changeThatOneNodeRejectsIsNotProposed() {
        cluster.node(3).host.invalidSetting = "totem.token: 5000";

        assertFalse(attempt(() -> cluster.node(1).change(setToken(5000))));
        assertEquals(MemberState.Vote.NONE, cluster.node(1).participant.state().vote());
    }

    @Test
    void changeThatLosesToAnInterruptedOneFinishesThatAndFails() {
        accept(2, LOW, FIRST);

        assertFalse(attempt(() -> cluster.node(1).change(setToken(5000))));
        assertEquals(List.of(FIRST, FIRST, FIRST), List.of(committed(1), committed(2), committed(3)));
    }

    @Test
    void acceptedProposalIsCommittedOnlyAfterAMajorityHasDecidedIt() {
        accept(1, LOW, FIRST);
        cluster.node(1).partition = 1;
        assertFalse(attempt(cluster.node(1)::recover));
        assertEquals(BASE, committed(1));

        cluster.node(1).partition = 0;
        assertTrue(attempt(cluster.node(1)::recover));
        assertEquals(FIRST, committed(3));
    }

    @Test
    void nodeWithAConflictingRevisionOfTheSameNumberBlocksChanges() {
        cluster.history.clear();
        cluster.install(3, BASE.numbered(BASE.sequence(), BASE.id() + 1));

        String reason = assertThrows(
                        ClusterException.class, () -> cluster.node(1).change(setToken(5000)))
                .reason();

        assertTrue(reason.contains("conflicting configuration on n3"), reason);
    }
}
