package carousel.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import carousel.loop.internal.NodeEventLoop;
import carousel.satellite.link.Frame;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class SatelliteVotesTest {
    private static Frame quorum(int sequence) {
        return new Frame.Quorum(new QuorumState(true, true, new RingId(1, sequence), List.of(1)));
    }

    /** {@code corosync-quorumtool -m} would otherwise fall behind, and show an earlier quorum. */
    @Test
    void reportsTheRingOnceForEachQuorumChange() throws Exception {
        BlockingQueue<Long> rings = new LinkedBlockingQueue<>();
        try (NodeEventLoop loop = NodeEventLoop.onNio()) {
            SatelliteVotes votes = new SatelliteVotes(loop, new SatelliteRingFactory());
            var _ = votes.track(new VotequorumListener() {
                @Override
                public void nodesChanged(RingId ring, List<Integer> members) {
                    rings.add(ring.sequence());
                }
            });
            assertEquals(RingId.NONE.sequence(), rings.take());

            Frame membership =
                    new Frame.Membership(new MembershipChange(new RingId(1, 3), List.of(1), List.of(), List.of()));
            loop.execute(() -> List.of(quorum(1), quorum(2), membership, quorum(3), quorum(4))
                    .forEach(votes::frameReceived));

            for (long sequence = 1; sequence <= 4; sequence++) {
                assertEquals(sequence, rings.take());
            }
        }
    }
}
