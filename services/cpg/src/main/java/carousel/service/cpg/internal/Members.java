package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The members of a group in ascending order. Who joins or leaves costs a copy, and no listener that is told of all needs another. */
final class Members {
    private static final GroupMember[] NOBODY = {};

    /** Never changed, but replaced. */
    private GroupMember[] sorted = NOBODY;

    /** All of them now; later changes do not show in it. */
    List<GroupMember> list() {
        return Collections.unmodifiableList(Arrays.asList(sorted));
    }

    boolean isEmpty() {
        return sorted.length == 0;
    }

    boolean contains(GroupMember member) {
        return Arrays.binarySearch(sorted, member) >= 0;
    }

    boolean hasOneOn(int nodeId) {
        int place = Arrays.binarySearch(sorted, new GroupMember(nodeId, 0));
        int next = place < 0 ? -place - 1 : place;
        return next < sorted.length && sorted[next].nodeId() == nodeId;
    }

    /** False when it is one already. */
    boolean add(GroupMember member) {
        int place = -Arrays.binarySearch(sorted, member) - 1;
        if (place < 0) {
            return false;
        }
        GroupMember[] more = Arrays.copyOf(sorted, sorted.length + 1);
        System.arraycopy(sorted, place, more, place + 1, sorted.length - place);
        more[place] = member;
        sorted = more;
        return true;
    }

    /** Adds some that are no members yet, with one copy for all. */
    void addAll(List<GroupMember> newcomers) {
        sorted = Stream.concat(Arrays.stream(sorted), newcomers.stream())
                .sorted()
                .toArray(GroupMember[]::new);
    }

    /** False when it is none. */
    boolean remove(GroupMember member) {
        int place = Arrays.binarySearch(sorted, member);
        if (place < 0) {
            return false;
        }
        GroupMember[] fewer = Arrays.copyOf(sorted, sorted.length - 1);
        System.arraycopy(sorted, place + 1, fewer, place, fewer.length - place);
        sorted = fewer;
        return true;
    }

    void clear() {
        sorted = NOBODY;
    }
}
