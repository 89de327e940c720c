package carousel.common.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SpareNodesTest {
    private static int spare(Map<Integer, Long> votes, long deviceVotes, Integer... ring) {
        QuorumPrediction.Rules rules = new QuorumPrediction.Rules(votes, null, deviceVotes, false, false);
        return QuorumPrediction.of(rules, Set.of(ring), deviceVotes > 0).spareNodes();
    }

    @Test
    void assumesThatTheNodesWithMostVotesFail() {
        assertEquals(1, spare(Map.of(1, 1L, 2, 1L, 3, 1L), 0, 1, 2, 3));
        assertEquals(0, spare(Map.of(1, 1L, 2, 3L, 3, 1L), 0, 1, 2, 3));
    }

    @Test
    void oneVotingNodeMustRemain() {
        assertEquals(1, spare(Map.of(1, 1L, 2, 1L, 3, 0L), 5, 1, 2, 3));
    }

    @Test
    void ignoresMembersThatAreNotListed() {
        assertEquals(0, spare(Map.of(1, 1L, 2, 1L, 3, 1L), 0, 1, 2, 4));
    }
}
