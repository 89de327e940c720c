package carousel.service.cpg.internal.members;

import carousel.api.cpg.GroupMember;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The members of one group according to the join lists of a synchronisation. Each is stored as a {@code long} to save
 * memory, because every satellite holds the members of all other satellites during synchronisation.
 */
public final class ListedMembers {
    private long[] numbers = new long[4];
    private int count;
    private boolean isSorted = true;

    public void add(GroupMember member) {
        if (count == numbers.length) {
            numbers = Arrays.copyOf(numbers, 2 * count);
        }
        long number = MemberNumbers.of(member);
        isSorted &= count == 0 || numbers[count - 1] <= number;
        numbers[count++] = number;
    }

    public boolean contains(GroupMember member) {
        sort();
        return Arrays.binarySearch(numbers, 0, count, MemberNumbers.of(member)) >= 0;
    }

    /** Returns the members in ascending order, without duplicates. */
    public List<GroupMember> list() {
        sort();
        List<GroupMember> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            if (i == 0 || numbers[i] != numbers[i - 1]) {
                members.add(MemberNumbers.member(numbers[i]));
            }
        }
        return members;
    }

    private void sort() {
        if (!isSorted) {
            Arrays.sort(numbers, 0, count);
            isSorted = true;
        }
    }
}
