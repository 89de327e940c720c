package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.QuorumConfiguration;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuorumStatusTest {
    private static final Map<Integer, Long> TWO = Map.of(1, 1L, 2, 1L);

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
