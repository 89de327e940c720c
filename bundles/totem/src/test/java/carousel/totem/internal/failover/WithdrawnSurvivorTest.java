package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.totem.FailoverSettings;
import carousel.totem.internal.NodeSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that U-2 keeps the time for new candidates after a withdrawal, unless a survivor has only repeated them. */
class WithdrawnSurvivorTest {
    private static final NodeSet ALL = LeaseNode.nodes(1, 2, 3);

    private final LeaseNode node = new LeaseNode(3);
    private final PeerMeasurements peers = new PeerMeasurements(node.context);
    private final FailureDetector detector = node.newDetector(peers);

    @BeforeEach
    void withdraw() {
        peers.configure(FailoverSettings.defaults(3000, ALL.toList()));
        node.install(10, 1, 2, 3);
        node.silenceMillis = 3200;
        detector.withdrawing();
        node.install(18, 1);
    }

    /** A join message can arrive before the first pong when the network recovers. */
    @Test
    void formerMembersGetTheirTimeWhileNoCandidateResponds() {
        detector.track(ALL);
        assertEquals(List.of(), detector.failed(ALL).toList());

        node.loop.sleepMillis(3000);
        assertEquals(List.of(2, 3), detector.failed(ALL).toList());
    }
}
