package carousel.api.cpg;

import java.util.List;

/**
 * A change in the membership of a process group (services reference 2.4).
 *
 * @param group the name of the group
 * @param members all members after the change, in ascending order
 * @param left the members that left, each with the reason
 * @param joined the members that joined, each with the reason
 */
public record GroupChange(String group, List<GroupMember> members, List<Changed> left, List<Changed> joined) {
    /** The reason why a member joined or left. */
    public enum Reason {
        /** The member joined the group. */
        JOIN(1),
        /** The member left the group. */
        LEAVE(2),
        /** The member's node left the ring. */
        NODEDOWN(3),
        /** The member's node joined the ring, and the process was already in the group. */
        NODEUP(4),
        /** The member's process exited without leaving the group. */
        PROCDOWN(5);

        private final int number;

        Reason(int number) {
            this.number = number;
        }

        /** Returns Corosync's number for this reason. */
        public int number() {
            return number;
        }
    }

    /**
     * A member that joined or left.
     *
     * @param member the member
     * @param reason why it joined or left
     */
    public record Changed(GroupMember member, Reason reason) {}
}
