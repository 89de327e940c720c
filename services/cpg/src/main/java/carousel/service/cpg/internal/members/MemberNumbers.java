package carousel.service.cpg.internal.members;

import carousel.api.cpg.GroupMember;

/**
 * Packs a group member into a {@code long} with the same sort order. This saves memory, because every satellite stores
 * thousands of members.
 */
final class MemberNumbers {
    private MemberNumbers() {}

    static long of(GroupMember member) {
        return of(member.nodeId(), member.processId());
    }

    /** Packs a member's ids. The highest bit is flipped, so that a signed comparison sorts by the unsigned ids. */
    static long of(int nodeId, int processId) {
        return (((long) nodeId << Integer.SIZE) | Integer.toUnsignedLong(processId)) ^ Long.MIN_VALUE;
    }

    static int nodeId(long number) {
        return (int) ((number ^ Long.MIN_VALUE) >>> Integer.SIZE);
    }

    static GroupMember member(long number) {
        return new GroupMember(nodeId(number), (int) number);
    }
}
