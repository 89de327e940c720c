package carousel.metrics.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.config.ClusterConfiguration;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.itest.doubles.PartialNode;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A node with a fixed ring status. */
final class FixedNode implements PartialNode {
    RingId ring = RingId.NONE;
    boolean synchronised;
    boolean stopped;
    private ConnectivityView connectivity = ConnectivityView.NONE;

    /** Returns a node that loses a quarter of its heartbeats on link 0 to node 2. */
    static FixedNode withLossyLink() {
        PathReport link = new PathReport(0, PathState.UP, 25, 200, 1397, false);
        PeerReport peer = new PeerReport(2, PeerKind.CAROUSEL, Route.DIRECT, 0, 0, false, List.of(link));
        FixedNode node = new FixedNode();
        node.connectivity = new ConnectivityView(1, List.of(new NodeReport(1, 0, 0, 0, 0, 0, 0, List.of(peer))));
        return node;
    }

    @Override
    public CompletableFuture<ConnectivityView> connectivity() {
        return CompletableFuture.completedFuture(connectivity);
    }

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
        throw new AssertionError("unexpected call");
    }
}
