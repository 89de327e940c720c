package carousel.blocks.internal.objects;

import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map with string keys. A change returns a new tree that shares all but O(log n) nodes with the old
 * one. A reference to a tree is therefore a snapshot that costs no copy, and readers need no lock.
 *
 * <p>It is a B+ tree. Each change moves the nodes on its path to new memory, so each level of a search is likely to
 * miss the CPU's caches, and a binary tree would have four times as many levels.
 */
public final class Tree<V> {
    private static final int SLOT_INDEX_BITS = 5;

    /** All nodes have at most this many slots. */
    private static final int MAX_SLOTS = 1 << SLOT_INDEX_BITS;

    /** All nodes but the root have at least this many slots. A root that is not a leaf has at least two. */
    private static final int MIN_SLOTS = 8;

    private final TreeNode root;

    /** The number of levels below the root. All leaves are on the last one. */
    private final int height;

    private final int size;

    private Tree(TreeNode root, int height, int size) {
        this.root = root;
        this.height = height;
        this.size = size;
    }

    /** Returns a tree without entries. */
    public static <V> Tree<V> empty() {
        return new Tree<>(TreeNode.EMPTY, 0, 0);
    }

    /** Returns a key of fixed length that sorts like a number, which must not be negative. */
    static String sortKey(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    /** Returns the number of entries, in constant time. */
    public int size() {
        return size;
    }

    /** Returns the number of levels below the root. */
    int height() {
        return height;
    }

    /** Returns the value of a key, or null if the key is absent. */
    public @Nullable V get(String key) {
        return find(key).value();
    }

    /** Returns a tree in which the key has the value, or is absent if the value is null. */
    public Tree<V> with(String key, @Nullable V value) {
        return find(key).with(value);
    }

    /** Searches for a key. A caller that reads its value and then changes it needs only this one search. */
    Place<V> find(String key) {
        long path = 0;
        TreeNode node = root;
        for (int level = height; level > 0; level--) {
            int index = node.childIndex(key);
            path = (path << SLOT_INDEX_BITS) | index;
            node = node.child(index);
        }
        return new Place<>(this, key, path, node, node.search(key));
    }

    /** The place of a key in a tree, whether or not the key is present. */
    static final class Place<V> {
        private final Tree<V> tree;
        private final String key;

        /**
         * The child indexes from the root to the leaf, with the last one in the lowest bits. They fit, because even a
         * tree of 2^31 entries has a height of at most ten.
         */
        private final long path;

        private final TreeNode leaf;

        /** The result of {@link TreeNode#search} in the leaf. */
        private final int index;

        private Place(Tree<V> tree, String key, long path, TreeNode leaf, int index) {
            this.tree = tree;
            this.key = key;
            this.path = path;
            this.leaf = leaf;
            this.index = index;
        }

        Tree<V> tree() {
            return tree;
        }

        /** Returns the key. If it is present, this is the instance that the tree contains. */
        String key() {
            return index < 0 ? key : leaf.key(index);
        }

        /** Returns the value of the key, or null if it is absent. */
        @Nullable
        V value() {
            return index < 0 ? null : leaf.value(index);
        }

        /** Returns a tree in which the key has the value, or is absent if the value is null. */
        Tree<V> with(@Nullable V value) {
            if (value == null) {
                return index < 0 ? tree : tree.withLeaf(path, leaf.splice(index, index + 1, TreeNode.EMPTY), -1);
            }
            return index < 0
                    ? tree.withLeaf(path, leaf.splice(~index, ~index, TreeNode.leaf(key, value)), 1)
                    : tree.withLeaf(path, leaf.withSlot(index, value), 0);
        }
    }

    private Tree<V> withLeaf(long path, TreeNode leaf, int addedEntries) {
        TreeNode top = replaceLeaf(root, height, path, leaf);
        int newSize = size + addedEntries;
        if (top.size() > MAX_SLOTS) {
            return new Tree<>(parentOf(top), height + 1, newSize);
        }
        return height > 0 && top.size() == 1
                ? new Tree<>(top.child(0), height - 1, newSize)
                : new Tree<>(top, height, newSize);
    }

    /** Returns a subtree with another leaf. Its top node may have one slot too many or too few. */
    private static TreeNode replaceLeaf(TreeNode node, int level, long path, TreeNode leaf) {
        if (level == 0) {
            return leaf;
        }
        int index = (int) (path >>> (SLOT_INDEX_BITS * (level - 1))) & (MAX_SLOTS - 1);
        TreeNode child = replaceLeaf(node.child(index), level - 1, path, leaf);
        if (child.size() < MIN_SLOTS) {
            return index == 0
                    ? node.splice(0, 2, parentOf(child.followedBy(node.child(1))))
                    : node.splice(
                            index - 1, index + 1, parentOf(node.child(index - 1).followedBy(child)));
        }
        return child.size() <= MAX_SLOTS && child.key(0).equals(node.key(index))
                ? node.withSlot(index, child)
                : node.splice(index, index + 1, parentOf(child));
    }

    /** Returns a parent whose child is a node, or whose two children are its halves if it is too large. */
    private static TreeNode parentOf(TreeNode node) {
        int half = node.size() / 2;
        return node.size() <= MAX_SLOTS
                ? TreeNode.parent(node)
                : TreeNode.parent(node.splice(half, node.size(), TreeNode.EMPTY), node.splice(0, half, TreeNode.EMPTY));
    }

    /** Returns the entry with the lowest key, or null if the tree is empty. */
    Map.@Nullable Entry<String, V> first() {
        return size == 0 ? null : new PrefixIterator("").next();
    }

    /** Returns all entries in the order of their keys. */
    public Iterable<Map.Entry<String, V>> entries() {
        return entries("");
    }

    /** Returns the entries whose keys start with the prefix, in the order of their keys. */
    public Iterable<Map.Entry<String, V>> entries(String prefix) {
        return () -> new PrefixIterator(prefix);
    }

    private final class PrefixIterator implements Iterator<Map.Entry<String, V>> {
        private final String prefix;

        // The path to the next entry. Level 0 is its leaf, whose index is beyond the last slot after the last entry.
        private final TreeNode[] nodes = new TreeNode[height + 1];
        private final int[] indexes = new int[height + 1];

        PrefixIterator(String prefix) {
            this.prefix = prefix;
            nodes[height] = root;
            for (int level = height; level > 0; level--) {
                indexes[level] = nodes[level].childIndex(prefix);
                nodes[level - 1] = nodes[level].child(indexes[level]);
            }
            int index = nodes[0].search(prefix);
            moveTo(index < 0 ? ~index : index);
        }

        /** Moves to a slot of the current leaf, or to the next leaf if the current one ends before that slot. */
        private void moveTo(int index) {
            indexes[0] = index;
            if (index < nodes[0].size()) {
                return;
            }
            int level = 1;
            while (level <= height && indexes[level] == nodes[level].size() - 1) {
                level++;
            }
            if (level > height) {
                return;
            }
            for (indexes[level]++; level > 0; level--) {
                nodes[level - 1] = nodes[level].child(indexes[level]);
                indexes[level - 1] = 0;
            }
        }

        @Override
        public boolean hasNext() {
            return indexes[0] < nodes[0].size() && nodes[0].key(indexes[0]).startsWith(prefix);
        }

        @Override
        public Map.Entry<String, V> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Map.Entry<String, V> entry = Map.entry(nodes[0].key(indexes[0]), nodes[0].value(indexes[0]));
            moveTo(indexes[0] + 1);
            return entry;
        }
    }
}
