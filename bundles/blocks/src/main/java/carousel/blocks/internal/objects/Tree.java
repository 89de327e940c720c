package carousel.blocks.internal.objects;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map with string keys. A change returns a new tree that shares all but O(log n) nodes with the old
 * one. A reference to a tree is therefore a snapshot that costs no copy, and readers need no lock.
 *
 * <p>The tree is weight-balanced: no subtree is more than three times as heavy as its sibling.
 */
public final class Tree<V> {
    private static final int MAX_WEIGHT_RATIO = 3;
    private static final int DOUBLE_ROTATION_RATIO = 2;

    private static final class Node<V> implements Map.Entry<String, V> {
        final String key;
        final V value;
        final @Nullable Node<V> left;
        final @Nullable Node<V> right;
        final int size;

        Node(String key, V value, @Nullable Node<V> left, @Nullable Node<V> right) {
            this(key, value, left, right, size(left) + 1 + size(right));
        }

        Node(String key, V value, @Nullable Node<V> left, @Nullable Node<V> right, int size) {
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            this.size = size;
        }

        Node<V> withChildren(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
            return new Node<>(key, value, newLeft, newRight);
        }

        @Override
        public String getKey() {
            return key;
        }

        @Override
        public V getValue() {
            return value;
        }

        @Override
        public V setValue(V replacement) {
            throw new UnsupportedOperationException("The tree is immutable.");
        }
    }

    private final @Nullable Node<V> root;

    private Tree(@Nullable Node<V> root) {
        this.root = root;
    }

    /** Returns a tree without entries. */
    public static <V> Tree<V> empty() {
        return new Tree<>(null);
    }

    /** Returns the number of entries, in constant time. */
    public int size() {
        return size(root);
    }

    private static int size(@Nullable Node<?> node) {
        return node == null ? 0 : node.size;
    }

    /** Returns the value of a key, or null if the key is absent. */
    public @Nullable V get(String key) {
        Map.Entry<String, V> entry = entry(key);
        return entry == null ? null : entry.getValue();
    }

    /** Returns the stored key and its value, or null if the key is absent. */
    Map.@Nullable Entry<String, V> entry(String key) {
        Node<V> node = root;
        while (node != null) {
            int order = key.compareTo(node.key);
            if (order == 0) {
                return node;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Returns a tree in which the key has the value, or is absent if the value is null. */
    public Tree<V> with(String key, @Nullable V value) {
        return find(key).with(value);
    }

    /** Searches for a key. A caller that reads its value and then changes it needs only this one search. */
    Place<V> find(String key) {
        // A subtree has at most 3/4 of its parent's weight, which bounds the height to 2.41 times the logarithm.
        int maxHeight = (Integer.SIZE - Integer.numberOfLeadingZeros(size())) * 5 / 2;
        @SuppressWarnings("unchecked")
        Node<V>[] ancestors = (Node<V>[]) new Node<?>[maxHeight];
        int depth = 0;
        int order = 0;
        Node<V> node = root;
        while (node != null && (order = key.compareTo(node.key)) != 0) {
            ancestors[depth++] = node;
            node = order < 0 ? node.left : node.right;
        }
        return new Place<>(this, key, node, ancestors, depth);
    }

    /** The place of a key in a tree, whether or not the key is present. */
    static final class Place<V> {
        private final Tree<V> tree;
        private final String key;
        private final @Nullable Node<V> node;
        private final Node<V>[] ancestors;
        private final int depth;

        private Place(Tree<V> tree, String key, @Nullable Node<V> node, Node<V>[] ancestors, int depth) {
            this.tree = tree;
            this.key = key;
            this.node = node;
            this.ancestors = ancestors;
            this.depth = depth;
        }

        Tree<V> tree() {
            return tree;
        }

        String key() {
            return key;
        }

        /** Returns the value of the key, or null if it is absent. */
        @Nullable
        V value() {
            return node == null ? null : node.value;
        }

        /** Returns a tree in which the key has the value, or is absent if the value is null. */
        Tree<V> with(@Nullable V value) {
            if (value == null) {
                return node == null ? tree : new Tree<>(remove(Objects.requireNonNull(tree.root), key));
            }
            Node<V> old = node;
            Node<V> changed = old == null
                    ? new Node<>(key, value, null, null)
                    : new Node<>(old.key, value, old.left, old.right, old.size);
            for (int i = depth - 1; i >= 0; i--) {
                Node<V> parent = ancestors[i];
                boolean isLeft = old == null ? key.compareTo(parent.key) < 0 : parent.left == old;
                Node<V> left = isLeft ? changed : parent.left;
                Node<V> right = isLeft ? parent.right : changed;
                // A replaced value changes no size. Skipping the balance then avoids a cache miss for each sibling.
                changed = node == null
                        ? balance(parent, left, right)
                        : new Node<>(parent.key, parent.value, left, right, parent.size);
                old = parent;
            }
            return new Tree<>(changed);
        }
    }

    /** Removes a key that the subtree contains. */
    private static <V> @Nullable Node<V> remove(Node<V> node, String key) {
        int order = key.compareTo(node.key);
        if (order < 0) {
            return balance(node, remove(Objects.requireNonNull(node.left), key), node.right);
        }
        if (order > 0) {
            return balance(node, node.left, remove(Objects.requireNonNull(node.right), key));
        }
        if (node.right == null) {
            return node.left;
        }
        Node<V> successor = node.right;
        while (successor.left != null) {
            successor = successor.left;
        }
        return balance(successor, node.left, remove(node.right, successor.key));
    }

    /** Joins an entry and two subtrees that were balanced before one of them gained or lost one entry. */
    private static <V> Node<V> balance(Node<V> entry, @Nullable Node<V> left, @Nullable Node<V> right) {
        if (right != null && weight(right) > MAX_WEIGHT_RATIO * weight(left)) {
            Node<V> inner = right.left;
            return inner == null || weight(inner) < DOUBLE_ROTATION_RATIO * weight(right.right)
                    ? right.withChildren(entry.withChildren(left, inner), right.right)
                    : inner.withChildren(
                            entry.withChildren(left, inner.left), right.withChildren(inner.right, right.right));
        }
        if (left != null && weight(left) > MAX_WEIGHT_RATIO * weight(right)) {
            Node<V> inner = left.right;
            return inner == null || weight(inner) < DOUBLE_ROTATION_RATIO * weight(left.left)
                    ? left.withChildren(left.left, entry.withChildren(inner, right))
                    : inner.withChildren(
                            left.withChildren(left.left, inner.left), entry.withChildren(inner.right, right));
        }
        return entry.withChildren(left, right);
    }

    private static long weight(@Nullable Node<?> node) {
        return size(node) + 1L;
    }

    /** Returns the number of nodes on the longest path from the root. */
    int height() {
        return height(root);
    }

    private static int height(@Nullable Node<?> node) {
        return node == null ? 0 : 1 + Math.max(height(node.left), height(node.right));
    }

    /** Returns all entries in the order of their keys. */
    public Iterable<Map.Entry<String, V>> entries() {
        return entries("");
    }

    /** Returns the entries whose keys start with the prefix, in the order of their keys. */
    public Iterable<Map.Entry<String, V>> entries(String prefix) {
        return () -> new PrefixIterator<>(root, prefix);
    }

    private static final class PrefixIterator<V> implements Iterator<Map.Entry<String, V>> {
        private final String prefix;

        /** The nodes that are not visited yet and whose left subtrees are. The first is the next entry. */
        private final Deque<Node<V>> path = new ArrayDeque<>();

        PrefixIterator(@Nullable Node<V> root, String prefix) {
            this.prefix = prefix;
            descend(root);
        }

        private void descend(@Nullable Node<V> subtree) {
            for (Node<V> node = subtree; node != null; ) {
                if (node.key.compareTo(prefix) < 0) {
                    node = node.right;
                } else {
                    path.push(node);
                    node = node.left;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty() && path.element().key.startsWith(prefix);
        }

        @Override
        public Map.Entry<String, V> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Node<V> node = path.pop();
            descend(node.right);
            return node;
        }
    }
}
