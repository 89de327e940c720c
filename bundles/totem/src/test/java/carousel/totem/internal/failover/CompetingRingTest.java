package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.totem.internal.NodeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks protocol rule U-4 for a peer that reports a ring with the sequence of this node's committed ring. */
class CompetingRingTest {
    private static final NodeSet ALL = LeaseNode.nodes(1, 2, 3);

    private final LeaseNode node = LeaseNode.inRing(3);
    private final PeerMeasurements peers = new PeerMeasurements(node.context);
    private final FailureDetector detector = node.newDetector(peers);

    @BeforeEach
    void commitARingWhoseSequenceAPeerHasInstalled() {
        node.commit(14, 1, 2, 3);
        node.note(2, 14, true, 3000, 7);
    }

    @Test
    void nodeIsEvictedIfItHasNotEnteredRecovery() {
        assertTrue(detector.isEvicted(ALL));
    }

    @Test
    void peerMayInstallTheSameRingFirst() {
        node.context.recoveredRingId = node.context.ringId;

        assertFalse(detector.isEvicted(ALL));
    }
}
