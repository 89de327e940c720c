package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.ChangeRulesTest.numbers;
import static carousel.cluster.internal.protocol.ChangeRulesTest.withVotes;
import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static carousel.cluster.internal.protocol.SimulatedCluster.setVotes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.Failures;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules by which votes change in steps. The simulation checks {@link QuorumInvariant} throughout. */
class VoteStepRulesTest {
    private static final ChangeOptions FORCE = new ChangeOptions(false, true, false);
    private static final Revision THREE = AgreementRulesTest.nodes(3);
    private static final Revision FIVE = AgreementRulesTest.nodes(5);

    private static Revision votes(String description) throws Exception {
        int size = description.replaceAll(" [a-z].*", "").split(" ", -1).length;
        return withVotes(size == 3 ? THREE : size == 5 ? FIVE : AgreementRulesTest.nodes(size), description);
    }

    /** Returns the votes of all revisions after one, with any expected_votes in parentheses. */
    private static String stepsAfter(Revision base, SimulatedCluster cluster) {
        return cluster.history.tailMap(base.sequence() + 1).values().stream()
                .map(step -> ListedNode.all(step.text()).stream()
                                .map(node -> Long.toString(node.votes()))
                                .collect(Collectors.joining())
                        + step.text()
                                .value("quorum", "expected_votes")
                                .map(votes -> "(" + votes + ")")
                                .orElse(""))
                .collect(Collectors.joining(" "));
    }

    private static ChangeCoordinator.Edit edit(String description) throws Exception {
        if (description.startsWith("n")) {
            return base -> Edits.remove(base, List.of(description.split(" ", -1)), 1);
        }
        ConfigText text = votes(description).text();
        return base -> Edits.apply(base, text, "");
    }

    /** The second column has the new votes, or the nodes to remove. The third has the nodes that are cut off. */
    @ParameterizedTest
    @CsvSource({
        "1 1 1, 2 1 1, , 211",
        "1 1 1 1 1, 3 1 1 1 1, , 21111 31111",
        "3 1 1, 1 1 2, , 312 212 112",
        "1 0 0, 0 0 1, , 101 001",
        "1 1 1 expected_votes=3, 3 1 1 expected_votes=5, , 211(4) 311(5)",
        "3 1 1 expected_votes=8, 1 1 1, , 211(4) 111",
        "3 3 3 expected_votes=11, 1 3 3 expected_votes=11, , 233(11) 133(11)",
        "1 1, 1 1 device=1, , 11",
        "1 1 device=1, 2 2 device=1, , 21 22",
        "1 1 1, 2 1 1 device=1, , 211 211",
        "1 1 auto_tie_breaker=1, 1 1 auto_tie_breaker=1 wait_for_all=1, , 11",
        "1 1 1 provider=none, 9 1 1 provider=none, , 911",
        "1 1 3, n3, , 112 111 11",
        "1 1 1 1 1, n4 n5, , 1111 111",
        "1 1 1 1 1, n4 n5, 4 5, 1111 111",
        "1 1 1, n2 n3, 3, 11 1",
        "1 1 1 1 2, n5, 5, 1111",
        "1 1 1 1 3, n5, 5, 1111(7) 1111"
    })
    void changeIsDividedIntoStepsWhoseQuorumsOverlap(String before, String after, @Nullable String absent, String steps)
            throws Exception {
        Revision base = votes(before);
        SimulatedCluster cluster = SimulatedCluster.of(base);
        cluster.checksQuorum = !before.contains("provider=none");
        numbers(absent).forEach(id -> cluster.node(id).partition = 1);

        Revision result = cluster.node(1).change(edit(after));

        assertEquals(steps, stepsAfter(base, cluster));
        assertEquals(result, cluster.healAndCheck());
    }

    @ParameterizedTest
    @CsvSource({
        "1 1 1, 1 1 1 device=2, , The quorum device or its votes change",
        "1 1 1 device=2, 1 1 1, , The quorum device or its votes change",
        "1 1 1 device=, n3, , The quorum device or its votes change",
        "1 1 1 1 auto_tie_breaker=1, n4, , With auto_tie_breaker",
        "1 1 auto_tie_breaker=1, 1 1 auto_tie_breaker=1 auto_tie_breaker_node=2, , With auto_tie_breaker",
        "1 1 1, 3 1 1, 3, with earlier votes: n3",
        "1 1 1, 42 1 1, , more than 40 steps"
    })
    void changeWithoutSafeStepsNeedsForce(String before, String after, @Nullable String absent, String reason)
            throws Exception {
        Revision base = votes(before);
        SimulatedCluster cluster = SimulatedCluster.of(base);
        numbers(absent).forEach(id -> cluster.node(id).partition = 1);
        ChangeCoordinator.Edit edit = edit(after);

        Failures.expect(reason, () -> cluster.node(1).change(edit));
        assertEquals(base, cluster.newest());

        cluster.checksQuorum = false;
        assertEquals(base.sequence() + 1, cluster.node(1).change(edit, FORCE).sequence());
        assertTrue(cluster.output.toString().contains(reason));
    }

    @Test
    void twoDevicesCanVoteForDifferentPartitions() throws Exception {
        Revision base = votes("1 1 device=1");
        ConfigText.Section device = base.text().sections("quorum.device").get(0);
        Machine first = SimulatedCluster.of(base).node(1);

        Failures.expect(
                "The quorum device",
                () -> first.change(
                        current -> current.with(base.text().withChild(device, "net", List.of("host: other")))));
        first.change(current -> current.with(base.text().with(device, "timeout", "20000")));
    }

    @Test
    void simulationNoticesAJump() throws ClusterException {
        Machine first = SimulatedCluster.of(THREE).node(1);

        assertThrows(AssertionError.class, () -> first.change(setVotes(1, 99), FORCE));
    }

    @ParameterizedTest
    @CsvSource({"true, 11112 11111 1111", "false, 1111"})
    void forcedRemovalTakesStepsUnlessTheNodeIsDown(boolean isUp, String steps) throws Exception {
        SimulatedCluster cluster = SimulatedCluster.of(votes("1 1 1 1 3"));
        cluster.node(5).isUp = isUp;

        cluster.node(1).change(edit("n5"), FORCE);

        assertEquals(steps, stepsAfter(FIVE, cluster));
    }

    @Test
    void nextStepWaitsForANodeThatMissedThePreviousOne() throws ClusterException {
        SimulatedCluster cluster = SimulatedCluster.of(FIVE);
        cluster.atStep = () -> cluster.node(5).partition =
                cluster.newest().equals(FIVE) || cluster.node(5).host.isRunning(cluster.newest()) ? 0 : 1;

        Failures.expect("stopped after step 1 of 2", () -> cluster.node(1).change(setVotes(1, 3)));
        Failures.expect("with earlier votes: n5", () -> cluster.node(2).change(setVotes(1, 3)));
        FIVE.nodeIds().forEach(id -> cluster.node(id).boot());
        Failures.expect("with earlier votes: n5", () -> cluster.node(2).change(setVotes(1, 3)));

        cluster.healAndCheck();
        cluster.node(2).change(setVotes(1, 3));
    }

    @Test
    void nextStepWaitsUntilAQuorumHasReloaded() throws Exception {
        Revision base = votes("1 1 1 1");
        Revision next = votes("2 1 1 1");

        assertTrue(
                new VotesInUse(base, List.of(3, 4), List.of(), true).risk(next).isPresent());
        assertFalse(new VotesInUse(base, List.of(4), List.of(), true).risk(next).isPresent());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void absentNodeIsNotSuspectedOfVotesThatItIsKnownToHaveReplaced(boolean isReported) throws ClusterException {
        SimulatedCluster cluster = SimulatedCluster.of(FIVE);
        cluster.node(1).change(setVotes(1, 2));
        cluster.node(5).partition = 1;
        if (!isReported) {
            cluster.node(1).replies = (request, reply) -> new MemberReply(
                    reply.result(), reply.text(), reply.progress().withSettled(0), reply.revision());
        }

        assertEquals(isReported, SimulatedCluster.attempt(() -> cluster.node(2).change(setVotes(1, 3))));
    }

    @Test
    void restartedNodesCanRemoveALostOne() throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(5, 1);
        FIVE.nodeIds().forEach(id -> cluster.node(id).boot());
        cluster.node(2).partition = 1;

        assertEquals(List.of(1, 3, 4, 5), cluster.node(1).change(edit("n2")).nodeIds());
    }

    @Test
    void nodeThatMissedMoreThanTheHistoryBlocksChangesOfVotes() throws ClusterException {
        SimulatedCluster cluster = SimulatedCluster.of(THREE);
        cluster.recoverAll();
        cluster.node(3).partition = 1;
        cluster.node(1).change(setVotes(1, 2));
        for (int count = 0; count < RevisionHistory.CAPACITY; count++) {
            cluster.node(1).change(setToken(5000 + count));
        }

        Failures.expect("with earlier votes: n3", () -> cluster.node(1).change(setVotes(1, 3)));
    }

    private static Change join(String name) {
        return Change.of(
                        base -> Edits.join(base, name, SimulatedCluster.addresses(name), name, Set.of()),
                        ChangeOptions.NONE,
                        "root",
                        "join")
                .with(Change.Condition.SAFE_PROMOTION);
    }

    @Test
    void secondJoinWaitsUntilALostNodeIsRemoved() throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(3, 1);
        cluster.recoverAll();
        cluster.node(3).partition = 1;
        cluster.install(4, cluster.node(1).change(join("n4")).next());
        cluster.install(5, cluster.node(1).change(join("n5")).next());
        cluster.node(4).recover();

        Failures.expect("with earlier votes: n3", cluster.node(5)::recover);
        Failures.expect("with earlier votes: n3", () -> cluster.node(1).change(join("n6")));

        cluster.node(1).change(edit("n3"));
        cluster.node(5).recover();
        assertEquals(List.of(1, 2, 4, 5), cluster.newest().voterIds());
    }

    @Test
    void failedJoinBlocksNoChange() throws ClusterException {
        Machine first = SimulatedCluster.of(THREE).node(1);
        first.change(join("n4"));

        assertEquals(3, first.change(setVotes(1, 3)).node(1).votes());
    }

    @Test
    void joinWithATieBreakerNeedsForceAndThenFinishes() throws Exception {
        SimulatedCluster cluster = SimulatedCluster.of(votes("1 1 auto_tie_breaker=1"));

        Failures.expect("With auto_tie_breaker", () -> cluster.node(1).change(join("n3")));

        cluster.join(cluster.node(1), "n3");
        assertEquals(List.of(1, 2, 3), cluster.healAndCheck().voterIds());
    }

    @Test
    void nodeReloadsItsOwnVotesBeforeAnyOther() throws ClusterException {
        SimulatedCluster cluster = SimulatedCluster.of(THREE);
        cluster.atStep = () -> assertTrue(cluster.node(3).host.isRunning(cluster.newest())
                || !cluster.node(1).host.isRunning(cluster.newest()));

        cluster.node(1).change(setVotes(3, 3));
    }

    @Test
    void interruptedApplyCanBeRepeatedWithTheSameFile() throws Exception {
        SimulatedCluster cluster = SimulatedCluster.of(THREE);
        Machine first = cluster.node(1);
        ConfigText file = votes("4 1 1").text().with("totem", "token", "7000");
        first.host.duringRingReload = () -> {
            throw new ClusterException("The ring does not respond.");
        };

        Failures.expect(
                "stopped after step 1 of 3",
                () -> first.change(base -> first.edits().apply(base, file, false, line -> {})));
        assertEquals(Optional.empty(), cluster.newest().text().value("totem", "token"));

        Machine second = cluster.node(2);
        second.change(base -> second.edits().apply(base, file, false, line -> {}));
        assertEquals("211 311 411", stepsAfter(THREE, cluster));
        Failures.expect(
                "is based on config_version",
                () -> second.edits().apply(cluster.newest(), THREE.text(), false, line -> {}));
    }

    @Test
    void changeBetweenTwoStepsIsNotUndone() throws ClusterException {
        SimulatedCluster cluster = SimulatedCluster.of(THREE);
        Change change = Change.of(setVotes(1, 3), ChangeOptions.NONE, "root", "test");

        Failures.expect(
                "Another change came first",
                () -> cluster.node(1)
                        .coordinator()
                        .change(
                                change,
                                line -> {},
                                line -> SimulatedCluster.attempt(
                                        () -> cluster.node(2).change(setToken(7000)))));

        assertEquals(Optional.of("7000"), cluster.healAndCheck().text().value("totem", "token"));
    }

    @Test
    void rollbackUndoesAllStepsOfACommand() throws ClusterException {
        SimulatedCluster cluster = SimulatedCluster.of(THREE);
        HistoryEdits edits = cluster.node(1).edits();
        cluster.node(1).change(setVotes(1, 4));

        cluster.node(1).change(base -> edits.rollBack(base, edits.beforeLastSettingsChange(base), line -> {}));

        assertEquals("211 311 411 311 211 111", stepsAfter(THREE, cluster));
    }

    @Test
    void failedReloadUndoesAllSteps() throws ClusterException {
        SimulatedCluster cluster = SimulatedCluster.of(THREE);
        cluster.node(2).host.unloadableSetting = "nodelist.node[1].quorum_votes: 4";

        Failures.expect(
                "The earlier steps were rolled back", () -> cluster.node(1).change(setVotes(1, 4)));

        assertEquals("211 311 411 311 211 111", stepsAfter(THREE, cluster));
    }

    @Test
    void previewOfAFileThatWasEditedInPlaceIsAppliedAsShown() throws Exception {
        SimulatedCluster cluster = SimulatedCluster.of(THREE);
        Machine first = cluster.node(1);
        first.files.put(SimulatedCluster.CONFIGURATION, votes("3 1 1").text().bytes());

        ChangeResult preview =
                first.change(Change.of(edit("3 1 1"), new ChangeOptions(true, false, false), "root", "test"));
        assertEquals(THREE, cluster.newest());
        assertTrue(cluster.output.toString().contains("in 2 steps"));

        assertEquals(
                preview.next().text(), first.change(Edits.confirmed(preview)).text());
        assertEquals(THREE.text().version() + 2, cluster.healAndCheck().text().version());
    }
}
