package carousel.blocks.internal.objects;

import java.util.Arrays;

/**
 * An immutable node of a {@link Tree}: a list of slots that is sorted by their keys. The slots of a leaf have values.
 * The slots of any other node have its children, each under the first key of that child.
 */
final class TreeNode {
    static final TreeNode EMPTY = new TreeNode(new String[0], new Object[0]);

    private final String[] keys;
    private final Object[] slots;

    private TreeNode(String[] keys, Object[] slots) {
        this.keys = keys;
        this.slots = slots;
    }

    static TreeNode leaf(String key, Object value) {
        return new TreeNode(new String[] {key}, new Object[] {value});
    }

    /** Returns the parent of nodes that are in order and not empty. */
    static TreeNode parent(TreeNode... children) {
        String[] keys = new String[children.length];
        Arrays.setAll(keys, index -> children[index].key(0));
        return new TreeNode(keys, Arrays.copyOf(children, children.length, Object[].class));
    }

    int size() {
        return slots.length;
    }

    String key(int index) {
        return keys[index];
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // A tree stores only values of its own type.
    <V> V value(int index) {
        return (V) slots[index];
    }

    TreeNode child(int index) {
        return (TreeNode) slots[index];
    }

    /** Returns the index of a key. For an absent key, returns the bitwise complement of the index that it would get. */
    int search(String key) {
        int low = 0;
        int high = keys.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = key.compareTo(keys[middle]);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return ~low;
    }

    /** Returns the index of the child in which a key belongs. */
    int childIndex(String key) {
        int index = search(key);
        return index >= 0 ? index : Math.max(0, ~index - 1);
    }

    /** Returns a node with other content in one slot. It shares the keys with this node. */
    TreeNode withSlot(int index, Object content) {
        Object[] changed = slots.clone();
        changed[index] = content;
        return new TreeNode(keys, changed);
    }

    /** Returns a node in which the slots of another one replace those from {@code from} to before {@code to}. */
    TreeNode splice(int from, int to, TreeNode part) {
        return new TreeNode(splice(keys, from, to, part.keys), splice(slots, from, to, part.slots));
    }

    private static <T> T[] splice(T[] array, int from, int to, T[] part) {
        T[] result = Arrays.copyOf(array, array.length - (to - from) + part.length);
        System.arraycopy(part, 0, result, from, part.length);
        System.arraycopy(array, to, result, from + part.length, array.length - to);
        return result;
    }

    TreeNode followedBy(TreeNode next) {
        return splice(size(), size(), next);
    }
}
