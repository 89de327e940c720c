package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static carousel.cluster.internal.protocol.SimulatedCluster.setVotes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.Failures;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Changes votes and members in a cluster of three nodes. */
class VoteChangeTest {
    private static final ChangeOptions FORCE = new ChangeOptions(false, true, false);
    private static final ChangeCoordinator.Edit REMOVE_FIRST = base -> Edits.remove(base, List.of("n1"), 2);

    private final SimulatedCluster cluster;
    private final Machine second;

    VoteChangeTest() throws ClusterException {
        cluster = new SimulatedCluster(3, 1);
        second = cluster.node(2);
    }

    private static ChangeCoordinator.Edit setQuorum(String key, String value) {
        return base -> Edits.apply(base, base.text().with("quorum", key, value), "");
    }

    private static ConfigText withDevice(ConfigText text, String algorithm) throws IOException {
        return ConfigText.parse(Bytes.of(new String(text.bytes().array(), UTF_8)
                .replace("quorum {", "quorum {\ndevice {\nmodel: net\nnet {\nalgorithm: " + algorithm + "\n}\n}")));
    }

    @Test
    void majorityOfTheNodesWithoutQuorumChangesOnlyOtherSettings() throws Exception {
        Revision equal = cluster.newest();
        ConfigText device = withDevice(second.change(setVotes(1, 3)).text(), "lms");
        cluster.node(1).partition = 1;
        for (ChangeCoordinator.Edit edit : List.of(
                REMOVE_FIRST,
                setVotes(2, 5),
                setQuorum("expected_votes", "3"),
                setQuorum("last_man_standing", "1"),
                base -> Edits.apply(base, device, ""),
                base -> second.edits().rollBack(base, equal, notice -> {}))) {
            Failures.expect("has no quorum", () -> second.change(edit));
        }
        Failures.expect("has no quorum", () -> cluster.join(second, "n4"));
        Failures.expect("has no quorum", () -> cluster.replace(second, "n1"));
        second.change(setToken(7000));
        second.change(cluster.rotateKey());
        cluster.checksQuorum = false;
        second.change(REMOVE_FIRST, FORCE);
        assertTrue(cluster.output.toString().contains("Warning: --force overrides"));
        assertEquals(List.of(2, 3), cluster.healAndCheck().nodeIds());
    }

    @Test
    void checksQuorumAgainAfterMovingTheSingletons() throws ClusterException {
        Revision before = cluster.newest();
        second.host.duringEvacuation = id -> second.host.isQuorate = () -> false;
        Failures.expect("has no quorum", () -> second.change(REMOVE_FIRST));
        assertEquals(before, cluster.healAndCheck());
    }

    @Test
    void interruptedChangeOfVotesWaitsForQuorumAndThenFinishes() throws ClusterException {
        Revision before = second.change(setVotes(1, 3));
        cluster.atStep = () -> {
            if (second.participant.state().vote().accepted() != null) {
                cluster.node(1).partition = 1;
                second.isUp = false;
            }
        };
        assertFalse(SimulatedCluster.attempt(() -> second.change(setVotes(1, 2))));
        cluster.atStep = () -> {};
        second.boot();
        Failures.expect("has no quorum", second::recover);
        Failures.expect("An interrupted change", () -> second.change(setToken(7000)));
        assertEquals(before, cluster.newest());
        assertEquals(2, cluster.healAndCheck().node(1).votes());
    }

    @Test
    void interruptedRemovalOfTheNodeWithMostVotesFinishesByItself() throws ClusterException {
        second.change(setVotes(1, 3));
        cluster.atStep = () -> second.isUp &= !cluster.node(1).host.isStopped;
        assertFalse(SimulatedCluster.attempt(() -> second.change(REMOVE_FIRST)));
        cluster.atStep = () -> {};
        second.boot();
        assertEquals(List.of(2, 3), cluster.healAndCheck().nodeIds());
    }

    @Test
    void rollsBackVotesThatANodeCannotLoad() throws ClusterException {
        cluster.node(1).host.unloadableSetting = "nodelist.node[1].quorum_votes: 9";
        Failures.expect("was rolled back", () -> second.change(setVotes(1, 9)));
        assertEquals(1, cluster.healAndCheck().node(1).votes());
    }

    @Test
    void quorateSideMovesTheMajorityOnlyWhileAllNodesRespond() throws ClusterException {
        cluster.node(3).isUp = false;
        Failures.expect("with earlier votes: n3", () -> second.change(setVotes(1, 3)));
        second.change(setVotes(1, 2));
        second.change(base -> Edits.remove(base, List.of("n3"), 2));
    }

    @Test
    void rejectsExpectedVotesThatTwoPartitionsCanReach() throws ClusterException {
        Failures.expect("so far below", () -> second.change(setQuorum("expected_votes", "1")));
        second.change(setQuorum("expected_votes", "3"));
    }

    @Test
    void absentNodeCanBeQuorateWithTheDevice() throws Exception {
        Revision base = cluster.newest().with(withDevice(cluster.newest().text(), "lms"));
        for (Revision next : List.of(cluster.newest(), Edits.remove(base, List.of("n3"), 1))) {
            VoteChange change = new VoteChange(base, next);
            Failures.expect("(n3) could be quorate", () -> change.check(List.of(1, 2), () -> true));
            change.check(List.of(1, 2, 3), () -> true);
        }
    }

    @Test
    void warnsOfFfsplitForAnOddNumberOfNodes() throws Exception {
        Revision three = cluster.newest().with(withDevice(cluster.newest().text(), "ffsplit"));
        assertTrue(ConfiguredVotes.advice(three.text()).orElseThrow().contains("even number of nodes"));
        assertTrue(ConfiguredVotes.advice(Edits.remove(three, List.of("n3"), 1).text())
                .isEmpty());
    }

    @Test
    void statusReportsAnUnreachableNodeOnlyWhileItIsInTheRing() throws ClusterException {
        cluster.node(3).isUp = false;
        MemberReplies replies = second.coordinator().recover();
        assertEquals(List.of(), new ClusterStatus(replies, 2, second.host.ring(), 0, List.of()).messages());
        assertEquals(
                List.of("n3: Not reachable."),
                new ClusterStatus(replies, 2, new NodeRuntime.Ring(Set.of(1, 2, 3), false), 0, List.of()).messages());
    }
}
