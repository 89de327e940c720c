package carousel.api.knet;

import java.util.List;

/**
 * An immutable snapshot of the connectivity between all nodes, as far as one node knows it.
 *
 * @param localNodeId the node that took the snapshot
 * @param reports the local node's report, followed by the last report of each peer that sends reports, in id order
 */
public record ConnectivityView(int localNodeId, List<NodeReport> reports) {
    /** The view of a node whose links have no heartbeats. */
    public static final ConnectivityView NONE = new ConnectivityView(0, List.of());

    /** Copies the list. */
    public ConnectivityView {
        reports = List.copyOf(reports);
    }
}
