package carousel.service.cpg.internal.members;

import carousel.api.cpg.GroupMember;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group in ascending order. Listeners receive the full list with each change and may keep it. Members
 * are therefore stored in immutable pages that the lists share, and a join or leave copies only one page.
 */
public final class Members {
    private static final int MAX_PAGE_SIZE = 64;
    private static final long[][] NO_PAGES = {};

    private final IntConsumer onGrowth;

    /** Pages of {@link MemberNumbers}. No page is empty. Neither the pages nor this array are ever modified. */
    private long[][] pages = NO_PAGES;

    private int size;

    /**
     * The node for which {@link #hasMemberOn} last returned true, or 0. This cache saves a search, because consecutive
     * messages usually come from the same node.
     */
    private int presentNodeId;

    /** @param onGrowth receives each change of the number of members, which is negative if members were removed */
    public Members(IntConsumer onGrowth) {
        this.onGrowth = onGrowth;
    }

    /** Returns a snapshot that does not reflect later changes. */
    public List<GroupMember> list() {
        return new Snapshot(pages, size);
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public boolean contains(GroupMember member) {
        long number = MemberNumbers.of(member);
        return !isEmpty() && Arrays.binarySearch(pages[pageOf(number)], number) >= 0;
    }

    public boolean hasMemberOn(int nodeId) {
        boolean isPresent = (nodeId != 0 && nodeId == presentNodeId) || searchNode(nodeId);
        presentNodeId = isPresent ? nodeId : 0;
        return isPresent;
    }

    private boolean searchNode(int nodeId) {
        if (isEmpty()) {
            return false;
        }
        long lowest = MemberNumbers.of(nodeId, 0);
        long[] page = pages[pageOf(lowest)];
        int index = Arrays.binarySearch(page, lowest);
        int next = index < 0 ? -index - 1 : index;
        return next < page.length && MemberNumbers.nodeId(page[next]) == nodeId;
    }

    /** Adds a member. Returns false if it is already present. */
    public boolean add(GroupMember member) {
        long number = MemberNumbers.of(member);
        if (isEmpty()) {
            fill(new long[] {number});
            return true;
        }
        int at = pageOf(number);
        long[] page = pages[at];
        int index = -Arrays.binarySearch(page, number) - 1;
        if (index < 0) {
            return false;
        }
        long[] more = Arrays.copyOf(page, page.length + 1);
        System.arraycopy(page, index, more, index + 1, page.length - index);
        more[index] = number;
        replace(at, more);
        return true;
    }

    /** Adds several members, rebuilding the pages only once. None of them may be present already. */
    public void addAll(List<GroupMember> added) {
        long[] all = new long[size + added.size()];
        int count = 0;
        for (long[] page : pages) {
            System.arraycopy(page, 0, all, count, page.length);
            count += page.length;
        }
        for (GroupMember member : added) {
            all[count++] = MemberNumbers.of(member);
        }
        Arrays.sort(all);
        fill(all);
    }

    /** Removes a member. Returns false if it is not present. */
    public boolean remove(GroupMember member) {
        if (isEmpty()) {
            return false;
        }
        long number = MemberNumbers.of(member);
        int at = pageOf(number);
        long[] page = pages[at];
        int index = Arrays.binarySearch(page, number);
        if (index < 0) {
            return false;
        }
        long[] fewer = Arrays.copyOf(page, page.length - 1);
        System.arraycopy(page, index + 1, fewer, index, fewer.length - index);
        replace(at, fewer);
        presentNodeId = 0;
        return true;
    }

    public void clear() {
        pages = NO_PAGES;
        resize(0);
        presentNodeId = 0;
    }

    /** Returns the first page whose last entry is at least {@code number}, or else the last page. */
    private int pageOf(long number) {
        int low = 0;
        int high = pages.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            long[] page = pages[middle];
            if (page[page.length - 1] < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void fill(long[] numbers) {
        pages = paginate(numbers);
        resize(numbers.length);
    }

    private void resize(int newSize) {
        onGrowth.accept(newSize - size);
        size = newSize;
    }

    private void replace(int at, long[] numbers) {
        long[][] made = paginate(numbers);
        long[][] next = new long[pages.length - 1 + made.length][];
        System.arraycopy(pages, 0, next, 0, at);
        System.arraycopy(made, 0, next, at, made.length);
        System.arraycopy(pages, at + 1, next, at + made.length, pages.length - at - 1);
        resize(size + numbers.length - pages[at].length);
        pages = next;
    }

    /** Distributes the members, encoded as numbers, evenly over as few pages as possible. */
    private static long[][] paginate(long[] numbers) {
        long[][] made = new long[(numbers.length + MAX_PAGE_SIZE - 1) / MAX_PAGE_SIZE][];
        int from = 0;
        for (int i = 0; i < made.length; i++) {
            int to = from + (numbers.length - from) / (made.length - i);
            made[i] = made.length == 1 ? numbers : Arrays.copyOfRange(numbers, from, to);
            from = to;
        }
        return made;
    }

    /** An immutable, thread-safe view of the pages. */
    private static final class Snapshot extends AbstractList<GroupMember> implements RandomAccess {
        private final long[][] pages;
        private final int size;

        /** The index of each page's first member, computed on first access. */
        private volatile int @Nullable [] starts;

        Snapshot(long[][] pages, int size) {
            this.pages = pages;
            this.size = size;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public GroupMember get(int index) {
            int[] known = starts();
            int found = Arrays.binarySearch(known, Objects.checkIndex(index, size));
            int at = found < 0 ? -found - 2 : found;
            return MemberNumbers.member(pages[at][index - known[at]]);
        }

        private int[] starts() {
            int[] known = starts;
            if (known == null) {
                known = new int[pages.length];
                for (int i = 1; i < known.length; i++) {
                    known[i] = known[i - 1] + pages[i - 1].length;
                }
                starts = known;
            }
            return known;
        }
    }
}
