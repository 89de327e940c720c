package carousel.blocks.internal.objects;

import carousel.blocks.internal.replication.ReplicaMember;
import org.jspecify.annotations.Nullable;

/**
 * All maps, counters and locks of a group at one point in time. Immutable. Empty tables and free locks are not stored,
 * so a name that is no longer used occupies no memory.
 *
 * @param tables the entries of each map, and the counters as one more table
 * @param ephemerals the entries that have an owner
 * @param bytes the estimated heap of the tables and ephemerals. All members must compute the same number, because it
 *     decides whether a write is rejected
 */
public record SharedState(Tree<Tree<byte[]>> tables, Tree<Ephemeral> ephemerals, Tree<LockQueue> locks, long bytes) {
    /** The heap of a tree node, a string and an array, without their contents. */
    public static final int ENTRY_OVERHEAD_BYTES = 128;

    /** The state of a new group. */
    public static final SharedState EMPTY = new SharedState(Tree.empty(), Tree.empty(), Tree.empty(), 0);

    private static final Tree<byte[]> EMPTY_TABLE = Tree.empty();

    /** An entry that is removed when its owner departs. */
    public record Ephemeral(String table, String key, ReplicaMember owner) {}

    /** Returns the entries of a table. The arrays must not be modified. */
    public Tree<byte[]> table(String name) {
        Tree<byte[]> table = tables.get(name);
        return table == null ? EMPTY_TABLE : table;
    }

    /** Returns the queue of a lock. */
    public LockQueue lock(String name) {
        LockQueue queue = locks.get(name);
        return queue == null ? LockQueue.FREE : queue;
    }

    SharedState withLock(String name, LockQueue queue) {
        return new SharedState(tables, ephemerals, locks.with(name, queue.holder() == null ? null : queue), bytes);
    }

    /** Sets an entry, or removes it if the value is null. The entry has no owner afterwards. */
    SharedState withEntry(String name, String key, byte @Nullable [] value) {
        Tree<byte[]> before = table(name);
        Tree<byte[]> after = before.with(key, value);
        long growth = entryBytes(key, value) - entryBytes(key, before.get(key));
        growth += tableBytes(name, after) - tableBytes(name, before);
        return new SharedState(tables.with(name, after.size() == 0 ? null : after), ephemerals, locks, bytes + growth)
                .withOwner(name, key, null);
    }

    SharedState withOwner(String table, String key, @Nullable ReplicaMember owner) {
        if (owner == null && ephemerals.size() == 0) {
            return this;
        }
        String id = table.length() + ":" + table + key;
        int added = (owner == null ? 0 : 1) - (ephemerals.get(id) == null ? 0 : 1);
        return new SharedState(
                tables,
                ephemerals.with(id, owner == null ? null : new Ephemeral(table, key, owner)),
                locks,
                bytes + added * 2L * (ENTRY_OVERHEAD_BYTES + Utf8.length(id)));
    }

    private static long entryBytes(String key, byte @Nullable [] value) {
        return value == null ? 0 : ENTRY_OVERHEAD_BYTES + Utf8.length(key) + value.length;
    }

    private static long tableBytes(String name, Tree<byte[]> table) {
        return table.size() == 0 ? 0 : ENTRY_OVERHEAD_BYTES + Utf8.length(name);
    }
}
