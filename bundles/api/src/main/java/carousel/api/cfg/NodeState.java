package carousel.api.cfg;

import java.util.List;

/**
 * A node of the nodelist as this node sees it ({@code corosync_cfg_node_status_get}; services reference 7).
 *
 * @param nodeId the node
 * @param local whether it is this node
 * @param reachable whether a link to it is up; true of this node itself
 * @param onwireVersion version of knet's packets that is spoken with it
 * @param links its configured links by their numbers, in ascending order
 * @param ringTransport {@code totem.transport}: {@code knet}, {@code udpu} or {@code udp}
 */
public record NodeState(
        int nodeId, boolean local, boolean reachable, int onwireVersion, List<NodeLink> links, String ringTransport) {
    private static final String KNET = "knet";

    /** Copies the list. */
    public NodeState {
        links = List.copyOf(links);
    }

    /** Creates the state of a node in a ring over knet. */
    public NodeState(int nodeId, boolean local, boolean reachable, int onwireVersion, List<NodeLink> links) {
        this(nodeId, local, reachable, onwireVersion, links, KNET);
    }

    /** Returns whether the ring uses knet. Otherwise a link counts as connected while its node is a member. */
    public boolean usesKnet() {
        return ringTransport.equals(KNET);
    }
}
