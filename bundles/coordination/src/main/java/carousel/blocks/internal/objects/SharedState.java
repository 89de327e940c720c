package carousel.blocks.internal.objects;

import carousel.blocks.internal.objects.Expiries.Expiry;
import carousel.blocks.internal.replication.ReplicaMember;
import org.jspecify.annotations.Nullable;

/**
 * All maps, counters and locks of a group at one point in time. Immutable. Empty tables and free locks are not stored,
 * so a name that is no longer used occupies no memory.
 *
 * @param tables the entries of each map, and the counters as one more table
 * @param ephemerals the entries that have an owner
 * @param expiries the entries that have a time to live. No entry has both
 * @param bytes the estimated heap of the three above. All members must compute the same number, because it
 *     decides whether a write is rejected. Staged entries do not count, so a restore never makes other writes fail
 * @param staging the restore in progress, or null
 */
public record SharedState(
        Tree<Tree<byte[]>> tables,
        Tree<Ephemeral> ephemerals,
        Expiries expiries,
        Tree<LockQueue> locks,
        long bytes,
        @Nullable Staging staging) {
    /** An upper estimate of the heap of an entry in a tree, without the contents of its string and its array. */
    public static final int ENTRY_OVERHEAD_BYTES = 128;

    /** The state of a new group. */
    public static final SharedState EMPTY =
            new SharedState(Tree.empty(), Tree.empty(), Expiries.NONE, Tree.empty(), 0, null);

    private static final Tree<byte[]> EMPTY_TABLE = Tree.empty();

    /** An entry that is removed when its owner departs. */
    public record Ephemeral(String table, String key, ReplicaMember owner) {}

    /**
     * The part of a backup that a restore has sent so far. No read sees it.
     *
     * @param id distinguishes the restore from all others, including those of the same owner
     * @param entries a state that has only tables and expiries
     */
    public record Staging(long id, ReplicaMember owner, SharedState entries) {}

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

    /** Returns whether an entry has an owner. */
    public boolean isEphemeral(String table, String key) {
        return ephemerals.size() > 0 && ephemerals.get(entryId(table, key)) != null;
    }

    SharedState withLock(String name, LockQueue queue) {
        return withLocks(locks.with(name, queue.holder() == null ? null : queue));
    }

    SharedState withLocks(Tree<LockQueue> newLocks) {
        return new SharedState(tables, ephemerals, expiries, newLocks, bytes, staging);
    }

    SharedState withStaging(@Nullable Staging newStaging) {
        return new SharedState(tables, ephemerals, expiries, locks, bytes, newStaging);
    }

    /** Sets an entry, or removes it if the value is null. The entry has no owner or time to live afterwards. */
    SharedState withEntry(String name, String key, byte @Nullable [] value) {
        return withEntry(name, table(name).find(key), value);
    }

    /** Sets an entry for a caller that has already found its place in this state. */
    SharedState withEntry(String name, Tree.Place<byte[]> place, byte @Nullable [] value) {
        SharedState next = withValue(name, place, value);
        if (place.value() == null) {
            return next;
        }
        String key = place.key();
        Expiry expiry = expiries.get(name, key);
        if (expiry != null) {
            return next.withExpiries(expiries.without(expiry), -expiryBytes(name, key));
        }
        return isEphemeral(name, key) ? next.withOwner(name, key, null) : next;
    }

    /**
     * Changes only the value of an entry, which keeps its owner or time to live. Use {@link #withEntry} to remove one.
     */
    SharedState withValue(String name, Tree.Place<byte[]> place, byte @Nullable [] value) {
        String key = place.key();
        byte[] previous = place.value();
        Tree<byte[]> before = place.tree();
        Tree<byte[]> after = place.with(value);
        long growth = previous != null && value != null
                ? value.length - previous.length
                : entryBytes(key, value) - entryBytes(key, previous);
        if ((before.size() == 0) != (after.size() == 0)) {
            growth += after.size() == 0 ? -tableBytes(name) : tableBytes(name);
        }
        return new SharedState(
                tables.with(name, after.size() == 0 ? null : after),
                ephemerals,
                expiries,
                locks,
                bytes + growth,
                staging);
    }

    /** Gives a time to live to an entry that has just been set. */
    SharedState withExpiry(Expiry expiry) {
        return withExpiries(expiries.with(expiry), expiryBytes(expiry.table(), expiry.key()));
    }

    SharedState withExpiries(Expiries newExpiries, long growthBytes) {
        return new SharedState(tables, ephemerals, newExpiries, locks, bytes + growthBytes, staging);
    }

    SharedState withOwner(String table, String key, @Nullable ReplicaMember owner) {
        String id = entryId(table, key);
        int added = (owner == null ? 0 : 1) - (ephemerals.get(id) == null ? 0 : 1);
        return new SharedState(
                tables,
                ephemerals.with(id, owner == null ? null : new Ephemeral(table, key, owner)),
                expiries,
                locks,
                bytes + added * 2L * (ENTRY_OVERHEAD_BYTES + Utf8.length(id)),
                staging);
    }

    /** The length keeps the table "ab" with the key "c" apart from the table "a" with the key "bc". */
    static String entryId(String table, String key) {
        return table.length() + ":" + table + key;
    }

    /** Returns what a permanent entry adds to {@link #bytes}. */
    public static long entryBytes(String key, byte @Nullable [] value) {
        return value == null ? 0 : ENTRY_OVERHEAD_BYTES + Utf8.length(key) + value.length;
    }

    /** Returns what a time to live adds to {@link #bytes}, besides its entry. */
    public static long expiryBytes(String table, String key) {
        return 3L * (ENTRY_OVERHEAD_BYTES + Utf8.length(table) + Utf8.length(key));
    }

    /** Returns what a table with at least one entry adds to {@link #bytes}, besides its entries. */
    public static long tableBytes(String name) {
        return ENTRY_OVERHEAD_BYTES + Utf8.length(name);
    }
}
