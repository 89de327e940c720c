package carousel.satellite.link;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import java.net.InetAddress;
import java.util.List;
import java.util.NavigableMap;

/** The result of a {@link Call}. */
public sealed interface Result {
    /** The parent's service rejected the call, with this status and reason. */
    record Failed(CorosyncStatus status, String reason) implements Result {}

    /** The call succeeded and has no return value. */
    record Done() implements Result {}

    /** The value of a cmap key. */
    record Value(CmapValue value) implements Result {}

    /** Several cmap keys with their values. */
    record Keys(NavigableMap<String, CmapValue> entries) implements Result {}

    /** The votes of a node and of the cluster. */
    record Votes(VotequorumInfo info) implements Result {}

    /** The votes of all nodes. */
    record Nodes(List<NodeVotes> nodes) implements Result {}

    /** The addresses of a node. */
    record Addresses(List<InetAddress> addresses) implements Result {}
}
