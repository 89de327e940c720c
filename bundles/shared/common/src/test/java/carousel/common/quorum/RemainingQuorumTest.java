package carousel.common.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.NodeNames;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RemainingQuorumTest {
    private static final Map<Integer, Long> TWO = Map.of(1, 1L, 2, 1L);

    private static RemainingQuorum without(int nodeId, QuorumPrediction votes) {
        return RemainingQuorum.without(Set.of(nodeId), votes, true, false, new NodeNames(Map.of(1, "db1", 2, "db2")));
    }

    @Test
    void usesEachNodesVotes() {
        QuorumPrediction votes = new QuorumPrediction(Map.of(1, 3L, 2, 1L, 3, 1L), 0, 5, 3, false, 0);
        assertEquals(new RemainingQuorum(false, "Quorum would be lost: 2 votes, 3 needed."), without(1, votes));
        assertEquals(new RemainingQuorum(true, "Quorum would hold: 4 votes, 3 needed."), without(2, votes));
    }

    @Test
    void onlyTheHalfWithTheTieBreakerStaysQuorate() {
        QuorumPrediction votes = new QuorumPrediction(TWO, 0, 2, 2, false, 1);
        assertEquals(new RemainingQuorum(false, "Quorum would be lost: 1 vote, 2 needed."), without(1, votes));
        assertEquals(
                new RemainingQuorum(
                        true,
                        "Quorum would hold, because the remaining half includes the tie breaker db1: 1 vote, 2 needed."),
                without(2, votes));
    }

    @Test
    void deviceKeepsQuorumUnlessNoNodeRemains() {
        assertEquals(
                new RemainingQuorum(true, "Quorum would hold while the quorum device votes: 2 votes, 2 needed."),
                without(1, new QuorumPrediction(TWO, 1, 3, 2, false, 0)));
        assertEquals(
                new RemainingQuorum(false, "No node would be left."),
                without(1, new QuorumPrediction(Map.of(1, 1L), 2, 3, 2, false, 0)));
    }

    @Test
    void twoNodeAppliesAgainWhenOneOfThreeMembersLeaves() {
        assertEquals(
                new RemainingQuorum(true, "Quorum would hold: 1 vote, 1 needed."),
                without(1, new QuorumPrediction(Map.of(1, 1L, 2, 1L, 3, 0L), 0, 2, 2, true, 0)));
    }
}
