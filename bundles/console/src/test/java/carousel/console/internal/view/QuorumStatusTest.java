package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.QuorumConfiguration;
import carousel.api.node.NodeNames;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuorumStatusTest {
    private static final Map<Integer, Long> TWO = Map.of(1, 1L, 2, 1L);
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "db1", 2, "db2"));

    private static QuorumStatus quorate(
            Map<Integer, Long> members, long device, long needed, long expected, int tieBreaker) {
        return new QuorumStatus(
                QuorumStatus.Basis.VOTES, true, members, device, needed, expected, false, tieBreaker, false);
    }

    private static QuorumStatus ofFive(boolean isQuorate, Map<Integer, Long> members) {
        return new QuorumStatus(QuorumStatus.Basis.VOTES, isQuorate, members, 0, 3, 5, false, 0, false);
    }

    @Test
    void allowsAReloadWithoutQuorumOnlyIfItCannotChangeVotes() {
        assertTrue(ofFive(true, Map.of(1, 3L)).allowsReload(true));
        assertTrue(ofFive(false, Map.of(2, 1L)).allowsReload(false));
        assertFalse(ofFive(false, Map.of(2, 1L)).allowsReload(true));
        assertFalse(ofFive(false, Map.of(2, 1L, 3, 1L)).allowsReload(false));
    }

    @Test
    void predictionUsesEachNodesVotes() {
        QuorumStatus votes = quorate(Map.of(1, 3L, 2, 1L, 3, 1L), 0, 3, 5, 0);
        assertEquals(new Outcome(true, "Quorum would be lost: 2 votes, 3 needed."), votes.without(1, NAMES));
        assertEquals(new Outcome(false, "Quorum would hold: 4 votes, 3 needed."), votes.without(2, NAMES));
    }

    @Test
    void onlyTheHalfWithTheTieBreakerStaysQuorate() {
        QuorumStatus votes = quorate(TWO, 0, 2, 2, 1);
        assertTrue(votes.without(1, NAMES).danger());
        assertEquals(
                new Outcome(
                        false,
                        "Quorum would hold, because the remaining half includes the tie breaker db1: 1 vote, 2 needed."),
                votes.without(2, NAMES));
    }

    @Test
    void deviceKeepsQuorumUnlessNoNodeRemains() {
        assertEquals(
                new Outcome(false, "Quorum would hold while the quorum device votes: 2 votes, 2 needed."),
                quorate(TWO, 1, 2, 3, 0).without(1, NAMES));
        assertEquals(
                new Outcome(true, "No node would be left."),
                quorate(Map.of(1, 1L), 2, 2, 3, 0).without(1, NAMES));
    }

    @Test
    void twoNodeAppliesAgainWhenOneOfThreeMembersLeaves() {
        QuorumStatus votes =
                new QuorumStatus(QuorumStatus.Basis.VOTES, true, Map.of(1, 1L, 2, 1L, 3, 0L), 0, 2, 2, true, 0, false);
        assertEquals(new Outcome(false, "Quorum would hold: 1 vote, 1 needed."), votes.without(1, NAMES));
    }

    @Test
    void warnsWhenVotesAreNotCounted() {
        assertTrue(QuorumStatus.withoutVotes(QuorumStatus.Basis.UNCOUNTED, true)
                .without(1, NAMES)
                .danger());
        assertFalse(QuorumStatus.withoutVotes(QuorumStatus.Basis.NO_PROVIDER, true)
                .without(1, NAMES)
                .danger());
    }

    @Test
    void longerNodelistNeedsMoreVotes() {
        QuorumConfiguration next = QuorumConfiguration.none();
        next.nodeVotes().putAll(Map.of(1, 1L, 2, 1L, 3, 1L));
        assertFalse(quorate(TWO, 0, 2, 2, 0).under(next).danger());
        next.nodeVotes().put(4, 1L);
        assertEquals(
                new Outcome(true, "With the new file, quorum would be lost: 2 votes, 3 needed."),
                quorate(TWO, 0, 2, 2, 0).under(next));
    }
}
