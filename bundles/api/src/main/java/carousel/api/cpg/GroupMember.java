package carousel.api.cpg;

/**
 * A member of a process group.
 *
 * @param nodeId the node that the member runs on
 * @param processId the member's process id on that node. If a JVM joins the same group more than once, each further
 *     session gets a synthetic id above 2<sup>22</sup>, which no real process has
 */
public record GroupMember(int nodeId, int processId) implements Comparable<GroupMember> {
    /** Compares by node id and then by process id, both unsigned. Corosync lists members in this order. */
    @Override
    public int compareTo(GroupMember other) {
        int byNode = Integer.compareUnsigned(nodeId, other.nodeId);
        return byNode != 0 ? byNode : Integer.compareUnsigned(processId, other.processId);
    }

    /**
     * Compares both ids. This is written explicitly because listeners call it for every message, and the generated
     * record method is slow until it is fully JIT-compiled.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof GroupMember that && nodeId == that.nodeId && processId == that.processId;
    }

    @Override
    public int hashCode() {
        return 31 * nodeId + processId;
    }

    /** Returns the node id and the process id, for example {@code 2:4711}. */
    @Override
    public String toString() {
        return Integer.toUnsignedString(nodeId) + ":" + Integer.toUnsignedString(processId);
    }
}
