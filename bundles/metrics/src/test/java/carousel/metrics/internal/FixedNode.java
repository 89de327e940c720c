package carousel.metrics.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.config.ClusterConfiguration;
import carousel.api.knet.KnetStatistics;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A node with a fixed ring status. */
final class FixedNode implements Node {
    RingId ring = RingId.NONE;
    boolean synchronised;
    boolean stopped;

    @Override
    public CompletableFuture<NodeStatus> status() {
        if (stopped) {
            return CompletableFuture.failedFuture(
                    new CorosyncException(CorosyncStatus.LIBRARY, "The node has stopped."));
        }
        RingStatus status = new RingStatus(RingState.OPERATIONAL, ring, List.of(1, 2), 0, 0, 0, 0, 0, 0, 0);
        return CompletableFuture.completedFuture(new NodeStatus(
                "test",
                1,
                "node1",
                new TreeMap<>(),
                status,
                synchronised,
                new TreeMap<>(),
                List.of(),
                KnetStatistics.NONE,
                1400,
                "none",
                "none"));
    }

    @Override
    public CompletableFuture<ClusterConfiguration> configuration() {
        throw new AssertionError("not asked for");
    }
}
