package carousel.totem.internal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/** A set of node ids in ascending unsigned order. It is mutable to avoid allocation. */
public final class NodeSet {
    private static final int INITIAL_CAPACITY = 8;

    private int[] ids = new int[INITIAL_CAPACITY];
    private int size;

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public int get(int index) {
        return ids[index];
    }

    public void clear() {
        size = 0;
    }

    public boolean contains(int id) {
        return indexOf(id) >= 0;
    }

    /** Returns the index of the id, or {@code -(insertion point) - 1} if it is absent. */
    public int indexOf(int id) {
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Integer.compareUnsigned(ids[middle], id);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    public void add(int id) {
        int index = indexOf(id);
        if (index >= 0) {
            return;
        }
        if (size == ids.length) {
            ids = Arrays.copyOf(ids, size * 2);
        }
        int insertion = -index - 1;
        System.arraycopy(ids, insertion, ids, insertion + 1, size - insertion);
        ids[insertion] = id;
        size++;
    }

    public void remove(int id) {
        int index = indexOf(id);
        if (index >= 0) {
            size--;
            System.arraycopy(ids, index + 1, ids, index, size - index);
        }
    }

    public void addAll(NodeSet other) {
        for (int i = 0; i < other.size; i++) {
            add(other.ids[i]);
        }
    }

    public void setTo(NodeSet other) {
        if (ids.length < other.size) {
            ids = new int[other.ids.length];
        }
        System.arraycopy(other.ids, 0, ids, 0, other.size);
        size = other.size;
    }

    public void setTo(int id) {
        ids[0] = id;
        size = 1;
    }

    /** Sets this set to {@code from} minus {@code without}. */
    public void setToDifference(NodeSet from, NodeSet without) {
        ensureCapacity(from.size);
        size = 0;
        for (int i = 0; i < from.size; i++) {
            if (without.size == 0 || !without.contains(from.ids[i])) {
                ids[size++] = from.ids[i];
            }
        }
    }

    /** Sets this set to a list of ids in a datagram. */
    public void setTo(ByteBuffer buffer, int at, int entries) {
        ensureCapacity(entries);
        size = 0;
        for (int i = 0; i < entries; i++) {
            int id = buffer.getInt(at + Integer.BYTES * i);
            if (size == 0 || Integer.compareUnsigned(ids[size - 1], id) < 0) {
                ids[size++] = id; // fast path: members send sorted lists
            } else {
                add(id);
            }
        }
    }

    public boolean containsAll(NodeSet other) {
        if (size < other.size) {
            return false;
        }
        int at = 0;
        for (int i = 0; i < other.size; i++) {
            while (at < size && ids[at] != other.ids[i]) {
                at++;
            }
            if (at == size) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether every id meets the condition; true for an empty set. */
    public boolean allMatch(IntPredicate condition) {
        for (int i = 0; i < size; i++) {
            if (!condition.test(ids[i])) {
                return false;
            }
        }
        return true;
    }

    public boolean sameAs(NodeSet other) {
        return Arrays.equals(ids, 0, size, other.ids, 0, other.size);
    }

    private void ensureCapacity(int entries) {
        if (ids.length < entries) {
            ids = Arrays.copyOf(ids, entries);
        }
    }

    /** Returns the next higher id, wrapping around. The set must not be empty. */
    public int next(int id) {
        int index = indexOf(id);
        int following = index >= 0 ? index + 1 : -index - 1;
        return ids[following == size ? 0 : following];
    }

    public void put(ByteBuffer buffer, int at) {
        for (int i = 0; i < size; i++) {
            buffer.putInt(at + Integer.BYTES * i, ids[i]);
        }
    }

    public List<Integer> toList() {
        List<Integer> list = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            list.add(ids[i]);
        }
        return List.copyOf(list);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < size; i++) {
            text.append(i == 0 ? "" : " ").append(Integer.toUnsignedString(ids[i]));
        }
        return text.toString();
    }
}
