package carousel.blocks;

import static carousel.blocks.internal.objects.ObjectCommands.CONDITIONAL;
import static carousel.blocks.internal.objects.ObjectCommands.EPHEMERAL;

import carousel.api.CorosyncStatus;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.SharedState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A named map with string keys, of which every member keeps a copy in memory. Thread-safe, and cheap to create.
 *
 * <p>Writes and reads are linearizable: a read sees every write that completed before it began, on any member. See
 * {@link Coordinator} for blocking and failures, and {@link Limits} for sizes.
 *
 * <p>The methods with "local" in their name read this member's copy. They do not block and also work without a
 * majority, but they may be out of date. They do see this member's completed writes. They throw {@link
 * NotAppliedException} if this member has never been available, so an empty result always means an absent key.
 *
 * @param <V> the type of the values
 */
public final class DistributedMap<V> {
    private final String table;
    private final String name;
    private final Codec<V> codec;
    private final SharedObjects objects;

    DistributedMap(String table, String name, Codec<V> codec, SharedObjects objects) {
        this.table = table;
        this.name = name;
        this.codec = codec;
        this.objects = objects;
    }

    String table() {
        return table;
    }

    SharedObjects objects() {
        return objects;
    }

    // ---- Reads

    /** Returns the value of a key, or empty if the key is absent. */
    public Optional<V> get(String key) {
        return objects.read(state -> value(state, key)).await();
    }

    /** Runs {@link #get} without blocking. */
    public CompletableFuture<Optional<V>> getAsync(String key) {
        return objects.read(state -> value(state, key)).async();
    }

    /** Reads like {@link #get}, from this member's copy. */
    public Optional<V> getLocal(String key) {
        return value(objects.localState(), key);
    }

    private Optional<V> value(SharedState state, String key) {
        return decode(state.table(table).get(key));
    }

    /** Returns a copy of the entries whose keys start with the prefix, at one point in time. "" matches all keys. */
    public SortedMap<String, V> getByPrefix(String prefix) {
        return objects.read(state -> entries(state, prefix)).await();
    }

    /** Runs {@link #getByPrefix} without blocking. */
    public CompletableFuture<SortedMap<String, V>> getByPrefixAsync(String prefix) {
        return objects.read(state -> entries(state, prefix)).async();
    }

    /** Reads like {@link #getByPrefix}, from this member's copy. */
    public SortedMap<String, V> getLocalByPrefix(String prefix) {
        return entries(objects.localState(), prefix);
    }

    private SortedMap<String, V> entries(SharedState state, String prefix) {
        SortedMap<String, V> found = new TreeMap<>();
        for (Map.Entry<String, byte[]> entry : state.table(table).entries(prefix)) {
            found.put(entry.getKey(), decode(entry.getValue()).orElseThrow());
        }
        return found;
    }

    /** Returns the number of entries. */
    public int size() {
        return objects.read(this::count).await();
    }

    /** Runs {@link #size} without blocking. */
    public CompletableFuture<Integer> sizeAsync() {
        return objects.read(this::count).async();
    }

    /** Reads like {@link #size}, from this member's copy. */
    public int localSize() {
        return count(objects.localState());
    }

    private int count(SharedState state) {
        return state.table(table).size();
    }

    // ---- Writes

    /** Sets the value of a key, and returns the previous value. */
    public Optional<V> put(String key, V value) {
        return set(key, 0, Optional.of(value)).await();
    }

    /** Runs {@link #put(String, Object)} without blocking. */
    public CompletableFuture<Optional<V>> putAsync(String key, V value) {
        return set(key, 0, Optional.of(value)).async();
    }

    /** Sets the value of a key if the key is absent. Returns empty if it was, and otherwise the value that it has. */
    public Optional<V> putIfAbsent(String key, V value) {
        return set(key, CONDITIONAL, Optional.of(value)).await();
    }

    /** Runs {@link #putIfAbsent(String, Object)} without blocking. */
    public CompletableFuture<Optional<V>> putIfAbsentAsync(String key, V value) {
        return set(key, CONDITIONAL, Optional.of(value)).async();
    }

    /**
     * Sets an entry that is removed when this member leaves: when it closes, dies, or is cut off while a majority
     * continues. The entry does not return with the member, so put it again from an {@link AvailabilityListener}. A
     * later {@code putEphemeral} replaces the owner, and {@code put} makes the entry permanent. {@link #compareAndSet}
     * and {@link #compute} keep the owner.
     *
     * @return the previous value
     */
    public Optional<V> putEphemeral(String key, V value) {
        return set(key, EPHEMERAL, Optional.of(value)).await();
    }

    /** Runs {@link #putEphemeral} without blocking. */
    public CompletableFuture<Optional<V>> putEphemeralAsync(String key, V value) {
        return set(key, EPHEMERAL, Optional.of(value)).async();
    }

    /** Combines {@link #putEphemeral} with the condition and the result of {@link #putIfAbsent(String, Object)}. */
    public Optional<V> putEphemeralIfAbsent(String key, V value) {
        return set(key, EPHEMERAL | CONDITIONAL, Optional.of(value)).await();
    }

    /** Runs {@link #putEphemeralIfAbsent} without blocking. */
    public CompletableFuture<Optional<V>> putEphemeralIfAbsentAsync(String key, V value) {
        return set(key, EPHEMERAL | CONDITIONAL, Optional.of(value)).async();
    }

    /** Removes a key, and returns the previous value. */
    public Optional<V> remove(String key) {
        return set(key, 0, Optional.empty()).await();
    }

    /** Runs {@link #remove(String)} without blocking. */
    public CompletableFuture<Optional<V>> removeAsync(String key) {
        return set(key, 0, Optional.empty()).async();
    }

    /** Removes a key if it has the expected value, and returns whether it had. The encoded values are compared. */
    public boolean remove(String key, V expected) {
        return replace(key, expected, Optional.empty()).await();
    }

    /** Runs {@link #remove(String, Object)} without blocking. */
    public CompletableFuture<Boolean> removeAsync(String key, V expected) {
        return replace(key, expected, Optional.empty()).async();
    }

    /**
     * Sets a key if it has the expected value, and returns whether it had. The encoded values are compared. The entry
     * keeps its time to live or its owner.
     */
    public boolean compareAndSet(String key, V expected, V value) {
        return replace(key, expected, Optional.of(value)).await();
    }

    /** Runs {@link #compareAndSet} without blocking. */
    public CompletableFuture<Boolean> compareAndSetAsync(String key, V expected, V value) {
        return replace(key, expected, Optional.of(value)).async();
    }

    /**
     * Changes an entry atomically, from its current value. The entry keeps its time to live or its owner, and a new one
     * is permanent.
     *
     * <pre>{@code
     * stock.compute("bread", count -> Optional.of(count.orElse(0L) + 1));
     * }</pre>
     *
     * @param update gets the current value, or empty if the key is absent. It returns the new value, or empty to remove
     *     the key. It runs on the calling thread, and runs again if another write comes first, so it must have no side
     *     effects. If it throws an exception, the entry stays unchanged
     * @return the new value
     * @throws NotAppliedException also if other writes keep coming first for the whole operation timeout
     */
    public Optional<V> compute(String key, UnaryOperator<Optional<V>> update) {
        Limits.checkKey(key);
        Runnable checkDeadline = objects.newDeadline("Other writes to the key " + key + " kept coming first.");
        // The stored bytes are compared, because a codec need not encode a decoded value in the same way.
        Optional<byte[]> found = objects.read(
                        state -> Optional.ofNullable(state.table(table).get(key)))
                .await();
        while (true) {
            byte[] expected = found.orElse(null);
            Optional<V> result = Objects.requireNonNull(update.apply(decode(expected)), "The update returned null.");
            byte[] value = encodeIfPresent(result);
            if (Arrays.equals(expected, value)) {
                return result;
            }
            found = objects.write(
                            limit -> ObjectCommands.put(table, key, limit, CONDITIONAL, expected, value),
                            Optional::ofNullable)
                    .await();
            if (Arrays.equals(found.orElse(null), expected)) {
                return result;
            }
            checkDeadline.run();
        }
    }

    private DeferredOperation<Optional<V>> set(String key, int flags, Optional<V> value) {
        return objects.write(
                limit -> ObjectCommands.put(table, Limits.checkKey(key), limit, flags, null, encodeIfPresent(value)),
                previous -> decodePrevious(key, previous));
    }

    private DeferredOperation<Boolean> replace(String key, V expected, Optional<V> value) {
        AtomicReference<byte[]> encoded = new AtomicReference<>();
        return objects.write(
                limit -> {
                    encoded.set(encode(expected).clone());
                    return ObjectCommands.put(
                            table, Limits.checkKey(key), limit, CONDITIONAL, encoded.get(), encodeIfPresent(value));
                },
                previous -> Arrays.equals(previous, encoded.get()));
    }

    // ---- Writes with a time to live

    /**
     * Sets an entry that is removed after a time, and returns the previous value. A later {@code put} replaces the
     * time, or makes the entry permanent if it has none. {@link #compareAndSet} and {@link #compute} keep the time.
     *
     * <p>The removal is a write of the group, so all members and watches see it at the same point. It never comes early,
     * and normally up to about 0.2 s late. It needs a majority, and time in which all members are stopped does not count.
     *
     * @throws IllegalArgumentException if the time is not positive
     */
    public Optional<V> put(String key, V value, Duration timeToLive) {
        objects.awaitJoined();
        return setExpiring(key, 0, value, timeToLive, () -> {}).await();
    }

    /**
     * Runs {@link #put(String, Object, Duration)} without blocking. While this member is still joining, it cannot know
     * the releases of the others, so the future fails with {@link NotAppliedException}.
     */
    public CompletableFuture<Optional<V>> putAsync(String key, V value, Duration timeToLive) {
        return setExpiring(key, 0, value, timeToLive, objects::requireJoined).async();
    }

    /**
     * Combines {@link #put(String, Object, Duration)} with the condition and the result of {@link #putIfAbsent(String,
     * Object)}. A present entry keeps its time.
     */
    public Optional<V> putIfAbsent(String key, V value, Duration timeToLive) {
        objects.awaitJoined();
        return setExpiring(key, CONDITIONAL, value, timeToLive, () -> {}).await();
    }

    /** Runs {@link #putIfAbsent(String, Object, Duration)} like {@link #putAsync(String, Object, Duration)}. */
    public CompletableFuture<Optional<V>> putIfAbsentAsync(String key, V value, Duration timeToLive) {
        return setExpiring(key, CONDITIONAL, value, timeToLive, objects::requireJoined)
                .async();
    }

    private DeferredOperation<Optional<V>> setExpiring(
            String key, int flags, V value, Duration timeToLive, Runnable precondition) {
        return objects.write(
                limit -> {
                    ByteBuffer command = ObjectCommands.putExpiring(
                            table,
                            Limits.checkKey(key),
                            limit,
                            flags,
                            encode(value),
                            Limits.checkTimeToLive(timeToLive));
                    precondition.run();
                    return command;
                },
                previous -> decodePrevious(key, previous));
    }

    // ---- Encoding

    private byte @Nullable [] encodeIfPresent(Optional<V> value) {
        return value.isPresent() ? encode(value.get()) : null;
    }

    byte[] encode(V value) {
        return Limits.checkValue(Objects.requireNonNull(
                codec.encode(Objects.requireNonNull(value, "value")), "The codec returned null."));
    }

    private Optional<V> decode(byte @Nullable [] bytes) {
        return decodeCopy(bytes == null ? null : bytes.clone());
    }

    private Optional<V> decodeCopy(byte @Nullable [] copy) {
        return copy == null
                ? Optional.empty()
                : Optional.of(Objects.requireNonNull(codec.decode(copy), "The codec returned null."));
    }

    /** The codec's own exception would look as if the write had failed. */
    private Optional<V> decodePrevious(String key, byte @Nullable [] previous) {
        try {
            return decodeCopy(previous); // Each result has its own array.
        } catch (RuntimeException e) {
            OutcomeUnknownException failure = new OutcomeUnknownException(
                    CorosyncStatus.INTERRUPT,
                    "The operation on the key " + key + " was applied, but the codec rejects the previous value.");
            failure.initCause(e);
            throw failure;
        }
    }

    // ---- Watches

    /**
     * Reports the entries of this member's copy whose keys start with the prefix, and then their changes in order. A
     * write that leaves the value unchanged is not reported. {@link MapListener#initialized} follows the first entries.
     * Does not block.
     *
     * <p>Changes are merged into one event per key when this member receives the whole state from another, and while
     * more than {@link Limits#MAX_LISTENER_BACKLOG_BYTES} of events wait for the listener. The listener always arrives
     * at the current entries. An exception from the listener is logged, and the next event follows.
     *
     * <p>A value that the codec rejects is logged and not reported. The next change of that key is reported with an empty
     * {@link MapEvent#previous}.
     *
     * @param prefix "" for all keys
     * @param listener runs on the callback executor, possibly after the write has returned
     */
    public Subscription watch(String prefix, MapListener<V> listener) {
        Objects.requireNonNull(prefix, "prefix");
        return objects.watch(
                table,
                name,
                prefix,
                (key, previous, value) -> report(listener, key, previous, value),
                listener::initialized);
    }

    private void report(MapListener<V> listener, String key, byte @Nullable [] previous, byte @Nullable [] value) {
        AtomicReference<Optional<V>> decoded = new AtomicReference<>();
        if (objects.callbacks().callListener("codec of the map " + name, () -> decoded.set(decode(value)))) {
            listener.changed(new MapEvent<>(key, decodeOrEmpty(previous), Objects.requireNonNull(decoded.get())));
        }
    }

    private Optional<V> decodeOrEmpty(byte @Nullable [] previous) {
        try {
            return decode(previous);
        } catch (Throwable rejection) { // Errors too, such as a missing class. It was logged when the value was new.
            return Optional.empty();
        }
    }
}
