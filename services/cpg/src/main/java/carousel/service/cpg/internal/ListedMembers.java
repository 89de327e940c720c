package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import java.util.Arrays;
import java.util.List;

/** Who is in one group by the lists of a synchronisation. A number each, since every satellite keeps those of all others meanwhile. */
final class ListedMembers {
    private long[] numbers = new long[4];
    private int count;
    private boolean isSorted = true;

    void add(GroupMember member) {
        if (count == numbers.length) {
            numbers = Arrays.copyOf(numbers, 2 * count);
        }
        numbers[count++] = number(member);
        isSorted = false;
    }

    boolean contains(GroupMember member) {
        sort();
        return Arrays.binarySearch(numbers, 0, count, number(member)) >= 0;
    }

    /** Ascending; who was listed twice is there twice. */
    List<GroupMember> list() {
        sort();
        return Arrays.stream(numbers, 0, count).mapToObj(ListedMembers::member).toList();
    }

    private void sort() {
        if (!isSorted) {
            Arrays.sort(numbers, 0, count);
            isSorted = true;
        }
    }

    /** With the highest bit turned, signed numbers have the order of the unsigned ids. */
    private static long number(GroupMember member) {
        return (((long) member.nodeId() << Integer.SIZE) | Integer.toUnsignedLong(member.processId())) ^ Long.MIN_VALUE;
    }

    private static GroupMember member(long number) {
        return new GroupMember((int) ((number ^ Long.MIN_VALUE) >>> Integer.SIZE), (int) number);
    }
}
