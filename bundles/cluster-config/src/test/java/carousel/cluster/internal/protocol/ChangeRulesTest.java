package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.attempt;
import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.protocol.MemberRequest.Kind;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule that keeps a change from making two partitions quorate, or from undoing another change. */
class ChangeRulesTest {
    private static final Revision BASE = AgreementRulesTest.nodes(3);

    static List<Integer> numbers(@Nullable String list) {
        return list == null
                ? List.of()
                : Stream.of(list.split(" ", -1)).map(Integer::valueOf).toList();
    }

    /** Returns a revision of three nodes with these votes, followed by settings of the section quorum as KEY=VALUE. */
    private static Revision votes(String description) throws Exception {
        return withVotes(BASE, description);
    }

    static Revision withVotes(Revision base, String description) throws Exception {
        List<String> words = List.of(description.split(" ", -1));
        ConfigText text = base.text();
        for (int id : base.nodeIds()) {
            text = text.with(ListedNode.find(text, id).orElseThrow().section(), "quorum_votes", words.get(id - 1));
        }
        for (String setting : words.subList(base.nodeIds().size(), words.size())) {
            String[] parts = setting.split("=", -1);
            text = parts[0].equals("device")
                    ? ConfigText.parse(Bytes.of(new String(text.bytes().array(), UTF_8)
                            .replace(
                                    "quorum {",
                                    "quorum {\ndevice {\nmodel: net\n"
                                            + (parts[1].isEmpty() ? "" : "votes: " + parts[1]) + "\n}")))
                    : text.with("quorum", parts[0], parts[1]);
        }
        return base.with(text);
    }

    private static void assertBegins(@Nullable String expected, Optional<String> actual) {
        assertEquals(expected != null, actual.isPresent(), actual::toString);
        assertTrue(expected == null || actual.orElseThrow().startsWith(expected), actual::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "1 1 1, 1 1 1, ",
        "1 1 1, 2 1 1, This partition has no quorum",
        "1 1 1, 1 1 1 wait_for_all=1, This partition has no quorum",
        "1 1 1 provider=none, 2 1 1 provider=none, "
    })
    void votesChangeOnlyInAQuoratePartition(String before, String after, @Nullable String risk) throws Exception {
        assertBegins(risk, new VoteChange(votes(before), votes(after)).risk(List.of(1, 2, 3), () -> false));
    }

    @Test
    void nodeWithoutAVoteIsRemovedOnlyInAQuoratePartition() throws Exception {
        VoteChange change = new VoteChange(votes("1 1 0"), Edits.remove(votes("1 1 0"), List.of("n3"), 1));

        assertThrows(ClusterException.class, () -> change.check(List.of(1, 2), () -> false));
        change.check(List.of(1, 2), () -> true);
    }

    @Test
    void removingANodeWithoutAVoteChangesNoVotes() throws Exception {
        Revision base = votes("1 1 0 expected_votes=1");

        assertBegins(null, new VoteChange(base, Edits.remove(base, List.of("n3"), 1)).risk(List.of(1), () -> true));
    }

    @ParameterizedTest
    @CsvSource({
        "1 1 1 device=2, 1 1 1 device=3, The nodes that do not respond",
        "1 1 3, 1 1 4, The nodes that do not respond",
        "1 1 1 device=2, 1 1 1, The nodes that do not respond",
        "1 1 1 device=2, 2 2 1 device=2, The nodes that do not respond",
        "1 1 1 device=2, 1 1 1 device=2 wait_for_all=1, ",
        "1 1 1, 3 1 1, The old and the new votes",
        "1 1 1, 2 1 1, ",
        "1 1 1, 2 1 1 auto_tie_breaker=1, The old and the new votes",
        "2 1 0, 1 2 0, ",
        "2 2 1, 2 2 2, ",
        "2 2 1, 4 2 1, The old and the new votes"
    })
    void absentNodeMustNotBeAbleToFormASecondQuorum(String before, String after, @Nullable String risk)
            throws Exception {
        assertBegins(risk, new VoteChange(votes(before), votes(after), true).risk(List.of(1, 2), () -> true));
    }

    @ParameterizedTest
    @CsvSource({"2 1 1 expected_votes=3, quorum.expected_votes", "2 1 1 expected_votes=4, ", "1 1 1 expected_votes=2, "
    })
    void expectedVotesMustNotBeReachableTwice(String after, @Nullable String risk) throws Exception {
        assertBegins(risk, new VoteChange(votes("1 1 1"), votes(after)).risk(List.of(1, 2, 3), () -> true));
    }

    @ParameterizedTest
    @CsvSource({"1 1 3, true, ", "3 1 1, false, ", "3 1 1, true, The old and the new votes"})
    void partitionFinishesAnInterruptedChangeThatMayHaveMadeTheAbsentNodesQuorate(
            String after, boolean isInterrupted, @Nullable String risk) throws Exception {
        assertBegins(risk, new VoteChange(votes("1 1 1"), votes(after), isInterrupted).risk(List.of(1, 2), () -> true));
    }

    private static Revision withNewMachine(Revision base, int id) {
        return base.with(new ClusterMember(id, "new", ClusterMember.Role.VOTER));
    }

    @ParameterizedTest
    @CsvSource({
        "1 1 3, 3, false, This partition has no quorum",
        "1 1 3, 3, true, ",
        "1 1 1, 3, false, ",
        "1 1 3, 2, false, "
    })
    void machineThatMayBeQuorateIsReplacedOnlyInAQuoratePartition(
            String votes, int id, boolean hasQuorum, @Nullable String risk) throws Exception {
        assertBegins(
                risk,
                new VoteChange(votes(votes), withNewMachine(votes(votes), id)).risk(List.of(1, 2), () -> hasQuorum));
    }

    /** Returns why a change cannot begin if these nodes respond and those are in the ring. */
    private static Optional<String> obstacle(
            Revision base, Revision next, String responding, String ring, boolean isForced) {
        SortedMap<Integer, MemberReply> replies = new TreeMap<>();
        MemberReply.Progress progress = new MemberReply.Progress(base.sequence(), base.id(), 0, 0, 0, true);
        base.memberIds()
                .forEach(id -> replies.put(
                        id,
                        numbers(responding).contains(id)
                                ? new MemberReply(MemberReply.Result.OK, "", progress, null)
                                : MemberReply.unreachable("")));
        try {
            new Preflight(
                            new MemberReplies(base, replies),
                            next,
                            new NodeRuntime.Ring(Set.copyOf(numbers(ring)), false),
                            new ChangeOptions(false, isForced, false))
                    .check();
            return Optional.empty();
        } catch (ClusterException e) {
            return Optional.of(e.reason());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1 2, 1 2, ",
        "1, 1, A change needs 2 of the 3",
        "1 2, 1 2 3, 'Nothing was changed, because these members of the ring do not respond'",
        "1 2 3, 1 2 3 4, 'Nothing was changed, because the ring has members that the agreed nodelist does not'"
    })
    void changeNeedsAMajorityAndEveryMemberOfTheRing(String responding, String ring, @Nullable String reason)
            throws Exception {
        assertBegins(reason, obstacle(BASE, votes("2 1 1"), responding, ring, true));
    }

    @Test
    void changeNeedsEveryListedNodeToBeManaged() throws Exception {
        assertBegins(
                "Nothing was changed, because these nodes are not managed",
                obstacle(BASE.withoutMember(3), votes("2 1 1").withoutMember(3), "1 2", "1 2", false));
    }

    @ParameterizedTest
    @CsvSource({"1 2, ", "1 2 3, 'Nothing was changed, because these nodes are not managed'"})
    void unmanagedNodeIsRemovedOnlyOutsideTheRing(String ring, @Nullable String reason) throws Exception {
        Revision base = BASE.withoutMember(3);

        assertBegins(reason, obstacle(base, Edits.remove(base, List.of("n3"), 1), "1 2", ring, false));
    }

    @ParameterizedTest
    @CsvSource({"1 1 0, false, ", "1 1 1, true, ", "1 1 1, false, 'Nothing was changed, because these members'"})
    void silentMemberOfTheRingIsRemovedOnlyIfItHasNoVoteOrIsAWitness(
            String votes, boolean isWitness, @Nullable String reason) throws Exception {
        Revision base = Edits.withRole(votes(votes), "n3", isWitness);

        assertBegins(reason, obstacle(base, Edits.remove(base, List.of("n3"), 1), "1 2", "1 2 3", false));
    }

    @ParameterizedTest
    @CsvSource({
        "n2 n3, true, 1, ",
        "n2 n3, false, 1, A change needs",
        "n3, true, 1, A change needs",
        "n2 n3, true, 1 3, Nothing was changed"
    })
    void minorityCanOnlyRemoveAllOtherVotersByForce(
            String names, boolean isForced, String ring, @Nullable String reason) throws Exception {
        assertBegins(reason, obstacle(BASE, Edits.remove(BASE, List.of(names.split(" ", -1)), 1), "1", ring, isForced));
    }

    @Test
    void runningMachineIsNotReplaced() {
        assertBegins(Edits.stillRunning("n3"), obstacle(BASE, withNewMachine(BASE, 3), "1 2 3", "1 2 3", false));
    }

    @Test
    void onlyOneOfTwoVotersReplacesTheOtherWithoutAMajority() throws Exception {
        Revision two = Edits.remove(BASE, List.of("n3"), 1);

        assertBegins(null, obstacle(two, Edits.replace(two, "n2", List.of(), "new", Set.of(1)), "1", "1", false));
        assertBegins("A change needs", obstacle(two, two.withKey(Bytes.EMPTY), "1", "1", false));
        assertBegins(
                "A change needs",
                obstacle(BASE, Edits.replace(BASE, "n2", List.of(), "new", Set.of(1)), "1", "1", false));
    }

    private static HistoryEdits edits() throws ClusterException {
        return new SimulatedCluster(1, 1).node(1).edits();
    }

    @ParameterizedTest
    @CsvSource({"-1, false, false", "-2, false, false", "0, false, true", "1, false, true", "-1, true, true"})
    void fileOfAnEarlierVersionIsAppliedOnlyByForce(long offset, boolean isForced, boolean isApplied) throws Exception {
        ConfigText file = votes("2 1 1").text().withVersion(BASE.text().version() + offset);

        assertEquals(
                isApplied,
                attempt(() -> assertEquals(
                        file, edits().apply(BASE, file, isForced, warning -> {}).text())));
    }

    @Test
    void editIsRejectedIfTheConfigurationHasChangedSinceItWasOpened() throws Exception {
        ConfigText file = votes("2 1 1").text();

        assertEquals(file, edits().edit(BASE, BASE, file).text());
        assertThrows(ClusterException.class, () -> edits().edit(votes("1 2 1"), BASE, file));
    }

    @Test
    void rollbackRestoresVotesOnlyForTheSameMachines() throws Exception {
        Revision now = votes("2 1 1");
        Revision moved = now.with(now.text().with(now.node(3).section(), "ring0_addr", "elsewhere"));
        Revision joining = now.with(new ClusterMember(3, "n3", ClusterMember.Role.JOINING));
        Revision smaller = Edits.remove(now, List.of("n3"), 1);

        assertEquals(1, edits().rollBack(now, BASE, notice -> {}).node(1).votes());
        for (Revision base : List.of(moved, joining, smaller)) {
            assertEquals(2, edits().rollBack(base, BASE, notice -> {}).node(1).votes());
        }
    }

    /** Returns a cluster of three in which node 3 is a witness. */
    private static SimulatedCluster withWitness() throws Exception {
        return SimulatedCluster.of(Edits.withRole(BASE, "n3", true));
    }

    @Test
    void witnessVotesButProposesNothing() throws Exception {
        SimulatedCluster cluster = withWitness();
        MemberRequest prepare = new MemberRequest(Kind.PREPARE, BASE.sequence(), 9, null, ChangeOptions.NONE);

        assertFalse(cluster.node(1).participant.handle("n3", prepare).isOk());
        assertTrue(cluster.node(3).participant.handle("n1", prepare).isOk());
        String reason = assertThrows(
                        ClusterException.class, () -> cluster.node(3).change(setToken(5000)))
                .reason();
        assertTrue(reason.startsWith("n3 is a witness"), reason);
    }

    @ParameterizedTest
    @CsvSource({"2, 1, true", "3, 1, false", "2, 0, false"})
    void witnessPassesOnOnlyANewerRevisionThatAServerHasSigned(int signer, long offset, boolean isUsed)
            throws Exception {
        SimulatedCluster cluster = withWitness();
        Revision base = cluster.newest();
        Revision offered = WitnessRules.sign(base, base.numbered(base.sequence() + offset, 1), cluster.node(signer));
        cluster.node(3).replies = (request, reply) -> new MemberReply(reply.result(), "", reply.progress(), offered);

        MemberReplies status =
                new RevisionAgreement(cluster.node(1).participant, cluster.node(1)).send(Kind.STATUS, base, List.of(3));

        assertEquals(isUsed, status.succeeded().contains(3));
    }

    @Test
    void proposalIsSignedIfAWitnessVotesOnItOrIsListedInIt() throws Exception {
        SimulatedCluster cluster = withWitness();
        Revision witnessed = cluster.newest();
        Bytes none = BASE.signature();

        assertNotEquals(
                none, WitnessRules.sign(BASE, witnessed, cluster.node(1)).signature());
        assertNotEquals(
                none, WitnessRules.sign(witnessed, BASE, cluster.node(1)).signature());
    }

    @Test
    void serverAndWitnessDecideAndTheOtherServerFetchesThatFromTheWitness() throws Exception {
        SimulatedCluster cluster = withWitness();
        cluster.node(2).partition = 1;
        Revision next = cluster.node(1).change(setToken(5000));

        cluster.node(3).partition = 1;
        cluster.node(2).recover();

        cluster.node(2).assertHas(next);
    }

    @Test
    void witnessCatchesUpByItself() throws Exception {
        SimulatedCluster cluster = withWitness();
        cluster.node(3).partition = 1;
        Revision next = cluster.node(1).change(setToken(5000));

        cluster.node(3).partition = 0;
        cluster.node(3).recover();

        cluster.node(3).assertHas(next);
    }

    @Test
    void witnessCannotRetireAServer() throws Exception {
        SimulatedCluster cluster = withWitness();
        cluster.node(3).replies = (request, reply) -> MemberReply.unknownSender(Long.MAX_VALUE);

        cluster.node(1).recover();

        assertFalse(cluster.node(1).host.isStopped);
    }

    @Test
    void witnessStoresAProposalOnlyAfterAServer() throws Exception {
        SimulatedCluster cluster = withWitness();
        Stream.of(1, 2)
                .forEach(id -> cluster.node(id).replies =
                        (request, reply) -> request.kind() == Kind.ACCEPT ? MemberReply.unreachable("") : reply);

        assertFalse(attempt(() -> cluster.node(1).change(setToken(5000))));
        assertNull(cluster.node(3).participant.state().vote().accepted());
    }

    @Test
    void witnessIsAddedOnlyWhileAllServersLearnItsRole() throws Exception {
        Revision next = Edits.withRole(BASE, "n3", true);

        assertBegins(null, obstacle(BASE, next, "1 2", "1 2", false));
        assertBegins("All servers must run", obstacle(BASE, next, "1 3", "1 3", false));
    }
}
