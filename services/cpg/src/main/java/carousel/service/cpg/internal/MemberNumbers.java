package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;

/** Packs a group member into a {@code long} that sorts like the member. Every satellite stores thousands of members. */
final class MemberNumbers {
    private MemberNumbers() {}

    static long of(GroupMember member) {
        return of(member.nodeId(), member.processId());
    }

    /** Flips the highest bit so that signed comparison gives the order of the unsigned ids. */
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
