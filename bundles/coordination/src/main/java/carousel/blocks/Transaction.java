package carousel.blocks;

import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.TransactionCommand;
import carousel.blocks.internal.objects.Utf8;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes several keys of any maps, and counters, atomically, provided that all its conditions are true:
 *
 * <pre>{@code
 * boolean moved = coordinator.transaction()
 *         .ifHeld(handle)
 *         .ifEquals(accounts, "alice", 100L)
 *         .ifAbsent(accounts, "bob")
 *         .put(accounts, "alice", 70L)
 *         .put(accounts, "bob", 30L)
 *         .commit();
 * }</pre>
 *
 * <p>All conditions refer to the state before the first write, whatever their position in the chain. The last write
 * to a key wins. No read, not even a local one, sees only some of the writes. A watch gets one event per changed key.
 *
 * <p>Not thread-safe. Only {@link #commit} blocks. The methods that add a step encode their arguments immediately. They
 * throw {@link IllegalArgumentException} for a map, counter or handle of another coordinator, and {@link
 * LimitExceededException} for a key, a value or a {@linkplain Limits#MAX_TRANSACTION_BYTES transaction} that is too
 * large. A transaction that has thrown there is incomplete, so committing it fails with {@link IllegalStateException}.
 */
public final class Transaction {
    private final SharedObjects objects;
    private final TransactionCommand command;
    private long sizeBytes;

    /** The steps that were begun but not added. Without one of them, a write could lose its condition. */
    private int incompleteSteps;

    Transaction(SharedObjects objects) {
        this.objects = objects;
        command = new TransactionCommand(objects.maxStateBytes());
    }

    /**
     * Requires that the group has not ended this grant of a lock or leadership. Unlike {@link LockHandle#isHeld}, the
     * condition is exact: the writes are never applied after a release or after the next holder's grant.
     */
    public Transaction ifHeld(LockHandle handle) {
        incompleteSteps++;
        if (!handle.owner().equals(objects.locks())) {
            throw foreign("lock handle");
        }
        reserve(Utf8.length(handle.lockName()));
        command.ifHeld(handle.lockName(), handle.fencingToken());
        return added();
    }

    /** Requires that a key has a value. The encoded values are compared. */
    public <V> Transaction ifEquals(DistributedMap<V> map, String key, V value) {
        incompleteSteps++;
        return condition(map, key, map.encode(value));
    }

    /** Requires that a key is absent. */
    public Transaction ifAbsent(DistributedMap<?> map, String key) {
        incompleteSteps++;
        return condition(map, key, null);
    }

    /** Requires that a counter has a value. */
    public Transaction ifEquals(DistributedCounter counter, long value) {
        incompleteSteps++;
        check(counter);
        command.ifValue(counter.table(), counter.name(), ObjectCommands.encodeCount(value));
        return added();
    }

    /**
     * Sets the value of a key. If the transaction also has {@link #ifEquals(DistributedMap, String, Object)} for this
     * key, the entry keeps its time to live or its owner, as in {@link DistributedMap#compareAndSet}. Otherwise it is
     * permanent afterwards.
     */
    public <V> Transaction put(DistributedMap<V> map, String key, V value) {
        incompleteSteps++;
        return write(map, key, map.encode(value));
    }

    /** Sets the value of a key with a time to live; see {@link DistributedMap#put(String, Object, Duration)}. */
    public <V> Transaction put(DistributedMap<V> map, String key, V value, Duration timeToLive) {
        incompleteSteps++;
        long timeToLiveMillis = Limits.checkTimeToLive(timeToLive);
        byte[] encoded = map.encode(value);
        check(map, key, encoded);
        sizeBytes = Limits.checkTransaction(sizeBytes + Long.BYTES);
        command.setExpiring(map.table(), key, encoded, timeToLiveMillis);
        return added();
    }

    /** Sets an entry that is removed when this member leaves; see {@link DistributedMap#putEphemeral}. */
    public <V> Transaction putEphemeral(DistributedMap<V> map, String key, V value) {
        incompleteSteps++;
        byte[] encoded = map.encode(value);
        check(map, key, encoded);
        command.setEphemeral(map.table(), key, encoded);
        return added();
    }

    /**
     * Adds a number, which may be negative, to a counter. To use the new value in the same transaction, as for invoice
     * numbers without gaps, read the counter first and add {@link #ifEquals(DistributedCounter, long)}.
     */
    public Transaction add(DistributedCounter counter, long delta) {
        incompleteSteps++;
        check(counter);
        command.add(counter.table(), counter.name(), delta);
        return added();
    }

    /** Removes a key. It is no failure if the key is absent. */
    public Transaction remove(DistributedMap<?> map, String key) {
        incompleteSteps++;
        return write(map, key, null);
    }

    private Transaction condition(DistributedMap<?> map, String key, byte @Nullable [] expected) {
        check(map, key, expected);
        command.ifValue(map.table(), key, expected);
        return added();
    }

    private Transaction write(DistributedMap<?> map, String key, byte @Nullable [] value) {
        check(map, key, value);
        command.set(map.table(), key, value);
        return added();
    }

    private void check(DistributedMap<?> map, String key, byte @Nullable [] value) {
        if (!map.objects().equals(objects)) {
            throw foreign("map");
        }
        reserve(Utf8.length(map.table()) + Utf8.length(Limits.checkKey(key)) + (value == null ? 0 : value.length));
    }

    private void check(DistributedCounter counter) {
        if (!counter.objects().equals(objects)) {
            throw foreign("counter");
        }
        reserve(Utf8.length(counter.table()) + Utf8.length(counter.name()) + Long.BYTES);
    }

    private void reserve(long contentBytes) {
        // The name that the application knows is one byte shorter than the stored name, which has a prefix.
        sizeBytes = Limits.checkTransaction(sizeBytes + Limits.STEP_OVERHEAD_BYTES + contentBytes - 1);
    }

    private Transaction added() {
        incompleteSteps--;
        return this;
    }

    private static IllegalArgumentException foreign(String item) {
        return new IllegalArgumentException("The " + item + " belongs to another coordinator, expected one of the "
                + "coordinator that created the transaction.");
    }

    /**
     * Applies all writes or none, and blocks like any other write; see {@link Coordinator}. Calling it again submits
     * the same steps again, for example after a {@link NotAppliedException}.
     *
     * @return true if the writes were applied, and false if a condition was false
     * @throws LimitExceededException if the writes together would grow the state beyond {@code maxStateBytes}
     */
    public boolean commit() {
        objects.awaitJoined();
        return operation(() -> {}).await();
    }

    /**
     * Runs {@link #commit} without blocking. While this member is still joining, it cannot know the releases of the
     * others, so the future fails with {@link NotAppliedException}.
     */
    public CompletableFuture<Boolean> commitAsync() {
        return operation(objects::requireJoined).async();
    }

    private DeferredOperation<Boolean> operation(Runnable precondition) {
        return objects.submit(
                limit -> {
                    if (incompleteSteps > 0) {
                        throw new IllegalStateException(
                                "Adding a step to this transaction has failed, so it is incomplete. Create a new one.");
                    }
                    precondition.run();
                    if (command.needsUpgrade()) {
                        objects.requireUpgraded("A transaction with add or putEphemeral");
                    }
                    return command.toBuffer();
                },
                ObjectCommands::isAccepted);
    }
}
