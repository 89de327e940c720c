package carousel.cluster.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
    private static boolean isSettled(SimulatedCluster cluster, Integer... ringMembers) {
        Revision current = cluster.newest();
        MemberRequest request = MemberRequest.of(MemberRequest.Kind.STATUS, current);
        MemberReplies replies = cluster.node(1).call(current, current.memberIds(), request);
        return new ClusterStatus(replies, 1, new NodeRuntime.Ring(Set.of(ringMembers), false), 0, List.of())
                .isSettled();
    }

    @Test
    void waitsForTheVoteOfANewMemberOnceItIsInTheRing() throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(1, 1);
        cluster.join(cluster.node(1), "new");
        assertTrue(isSettled(cluster, 1));
        assertFalse(isSettled(cluster, 1, 2));
        cluster.node(2).recover();
        assertTrue(isSettled(cluster, 1, 2));
    }
}
