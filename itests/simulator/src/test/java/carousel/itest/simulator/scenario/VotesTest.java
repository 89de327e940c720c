package carousel.itest.simulator.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.VoteFile;
import carousel.itest.simulator.check.Violation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** V-1. */
class VotesTest extends Scenario {
    private static final Map<Integer, Long> VOTES = Map.of(1, 1L, 2, 1L, 3, 1L);

    private List<Integer> quorate() {
        return simulation.nodes().stream()
                .filter(SimulatedNode::isQuorate)
                .map(SimulatedNode::id)
                .toList();
    }

    @Test
    void onlyTheMajorityIsQuorate() {
        simulation.countVotes(new VoteFile(() -> VoteFile.votes(new TreeMap<>(VOTES), null, false, false)));
        cluster(3);
        assertEquals(List.of(1, 2, 3), quorate());
        simulation.network.partition(1, 3);
        awaitRing(CRASH_BOUND_MILLIS, 3);
        awaitRing(CRASH_BOUND_MILLIS, 1, 2);
        assertEquals(List.of(1, 2), quorate());
        simulation.network.heal();
        awaitRing(CRASH_BOUND_MILLIS, 1, 2, 3);
        assertEquals(List.of(1, 2, 3), quorate());
        finish();
    }

    /** Nothing checks that a cluster with {@code two_node} has two nodes. */
    @Test
    void detectsTwoQuoratePartitions() {
        simulation.countVotes(new VoteFile(() -> VoteFile.votes(new TreeMap<>(VOTES), null, true, true)));
        cluster(3);
        simulation.network.partition(1, 3);
        Violation violation = assertThrows(Violation.class, () -> simulation.runMillis(CRASH_BOUND_MILLIS));
        assertTrue(String.valueOf(violation.getMessage()).startsWith("V-1: rings 1."), violation::toString);
    }
}
