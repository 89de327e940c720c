package carousel.service.cpg.internal.limit;

import java.util.Optional;

/**
 * Limits the groups and memberships that applications can make the nodes hold. Every ring node holds all of them, so the
 * limits do not depend on one node's heap. A group needs up to 2 KiB while a ring forms, and a member 500 bytes.
 */
public final class MembershipLimits {
    /** The memberships of one node or satellite. One leak therefore leaves places for the other nodes. */
    public static final int MAX_NODE_MEMBERSHIPS = 10_000;

    public static final int MAX_GROUPS = 30_000;
    public static final int MAX_MEMBERSHIPS = 100_000;

    private MembershipLimits() {}

    /** Returns why a node with this many memberships must not join a group, or nothing. */
    public static Optional<String> checkNode(int memberships) {
        return memberships >= MAX_NODE_MEMBERSHIPS
                ? Optional.of("This node has reached its limit of " + MAX_NODE_MEMBERSHIPS
                        + " memberships in process groups. Close unused sessions; \"carousel cpg\" lists them.")
                : Optional.empty();
    }

    /** Returns why a cluster with this many groups and memberships has no place for a further member, or nothing. */
    public static Optional<String> checkCluster(boolean isNewGroup, int groups, int memberships) {
        if (isNewGroup && groups >= MAX_GROUPS) {
            return Optional.of(clusterIsFull(MAX_GROUPS + " process groups"));
        }
        return memberships >= MAX_MEMBERSHIPS
                ? Optional.of(clusterIsFull(MAX_MEMBERSHIPS + " memberships in process groups"))
                : Optional.empty();
    }

    private static String clusterIsFull(String limit) {
        return "The cluster has reached its limit of " + limit + ". Leave unused groups; \"carousel cpg\" lists them.";
    }
}
