package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.totem.FailoverSettings;
import carousel.totem.internal.NodeSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks protocol rule U-2 for a ring of the nodes 1 and 2, in which node 2 falls silent while node 3 joins. */
class NewCandidateTest {
    private static final NodeSet CANDIDATES = LeaseNode.nodes(1, 2, 3);

    private final LeaseNode node = new LeaseNode(3);
    private final PeerMeasurements peers = new PeerMeasurements(node.context);
    private final FailureDetector detector = node.newDetector(peers);

    @BeforeEach
    void waitForBothNodes() {
        peers.configure(FailoverSettings.defaults(3000, CANDIDATES.toList()));
        node.install(10, 1, 2);
        node.note(2, 10, true, 3000, 7);
        detector.track(CANDIDATES);
        node.loop.sleepMillis(2500);
        node.silenceMillis = 3200;
    }

    @Test
    void candidateThatHasNeverRespondedDoesNotDelayTheEviction() {
        assertEquals(List.of(2), detector.failed(CANDIDATES).toList());
    }

    /** This node may be the one that receives nothing, and node 3 would adopt its accusation. */
    @Test
    void candidateThatFallsSilentTooDelaysTheEviction() {
        node.silenceMillisById.put(3, 2300L);
        assertEquals(List.of(), detector.failed(CANDIDATES).toList());

        node.loop.sleepMillis(900);
        node.silenceMillisById.put(3, 3200L);
        assertEquals(List.of(2, 3), detector.failed(CANDIDATES).toList());
    }
}
