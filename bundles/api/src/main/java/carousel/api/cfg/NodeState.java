package carousel.api.cfg;

import java.util.List;

/**
 * This node's view of a node in the nodelist ({@code corosync_cfg_node_status_get}; services reference 7).
 *
 * @param nodeId the id of the node that is described
 * @param local whether it is this node
 * @param reachable whether a link to the node is up; always true for this node
 * @param onwireVersion the version of the knet packet format that is used with the node
 * @param links the configured links to the node, sorted by link number
 * @param ringTransport the value of {@code totem.transport}: {@code knet}, {@code udpu} or {@code udp}
 */
public record NodeState(
        int nodeId, boolean local, boolean reachable, int onwireVersion, List<NodeLink> links, String ringTransport) {
    private static final String KNET = "knet";

    /** Makes an immutable copy of {@code links}. */
    public NodeState {
        links = List.copyOf(links);
    }

    /** Creates the state of a node in a ring over knet. */
    public NodeState(int nodeId, boolean local, boolean reachable, int onwireVersion, List<NodeLink> links) {
        this(nodeId, local, reachable, onwireVersion, links, KNET);
    }

    /** Returns whether the ring uses knet. Without knet, a link counts as connected while its peer is in the ring. */
    public boolean usesKnet() {
        return ringTransport.equals(KNET);
    }
}
