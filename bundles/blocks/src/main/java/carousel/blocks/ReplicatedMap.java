package carousel.blocks;

import carousel.api.cpg.Cpg;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.callbacks.MapWatch;
import carousel.blocks.internal.machines.MapTable;
import carousel.common.log.Futures;
import carousel.common.wire.Decoder;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A map from strings to strings that every member of a group keeps in memory. Reads are local and do not wait for other
 * members. All members apply the same changes in the same order, but not at the same moment.
 *
 * <p>Without a majority, changes fail and reads return the last known values. See {@link ReplicatedState} for
 * partitions, restarts and callback threads. Thread-safe.
 *
 * @deprecated use {@link Coordinator#map}, which has typed values and linearizable reads, and can keep its entries on disk
 */
@Deprecated(since = "0.3.0")
public final class ReplicatedMap implements AutoCloseable {
    /** The maximum total size of all keys and values, in UTF-8 bytes (64 MiB). */
    public static final long MAX_BYTES = 64L << 20;

    /**
     * Receives the changes of the map. Calls are serialized and follow the order of the changes.
     *
     * <p>The listener runs on a thread of the library, possibly after the change's future has completed. It may block
     * and throw; see {@link DistributedMap#watch} for what it then receives.
     */
    @FunctionalInterface
    public interface Listener {
        /**
         * Reports that the value of a key has changed. Also called for each difference when this member loads the map
         * from another member, after joining or after a partition.
         *
         * @param value the new value, or empty if the key was removed
         */
        void changed(String key, Optional<String> value);
    }

    private final Callbacks callbacks;
    private final MapTable table;
    private final ReplicatedState state;
    private final CompletableFuture<Void> listenerLoaded = new CompletableFuture<>();

    /** The last change that was submitted while the map was loading. Changes are applied in order. */
    private volatile CompletableFuture<?> lastEarlyChange = CompletableFuture.completedFuture(null);

    ReplicatedMap(MapTable table, ReplicatedState state, Callbacks callbacks) {
        this.callbacks = callbacks;
        this.table = table;
        this.state = state;
        Futures.ignore(state.ready()
                .thenCompose(ready -> lastEarlyChange.handle((result, failure) -> null))
                .thenRun(() -> table.afterListener(() -> listenerLoaded.complete(null))));
        Futures.ignore(state.ended().thenAccept(listenerLoaded::completeExceptionally));
    }

    /**
     * Joins the group that shares a map. Wait for {@link #ready} before using it.
     *
     * @param name the name of the map and of its process group
     * @param size the number of nodes that run a member when the group is complete; must be the same on all members
     */
    public static ReplicatedMap join(Cpg cpg, String name, int size) {
        return open(cpg, name, size, null);
    }

    /** Joins like {@link #join(Cpg, String, int)}, with a listener that also receives the initial entries. */
    public static ReplicatedMap join(Cpg cpg, String name, int size, Listener listener) {
        return open(cpg, name, size, (key, previous, value) -> listener.changed(key, Optional.ofNullable(value)));
    }

    private static ReplicatedMap open(Cpg cpg, String name, int size, MapWatch.@Nullable Receiver<String> listener) {
        Callbacks callbacks = Callbacks.create(null);
        MapTable table = new MapTable(name, listener, MAX_BYTES, callbacks);
        return new ReplicatedMap(table, ReplicatedState.joinWithMajority(cpg, name, size, table), callbacks);
    }

    /**
     * Returns a future that completes when this member has the group's map and accepts changes, and the listener has
     * received the initial entries. Changes that were submitted while the map was loading have then been applied, unless
     * they failed. See {@link ReplicatedState#ready}.
     */
    public CompletableFuture<Void> ready() {
        // The relay keeps the callbacks of this future off the listener's thread.
        return state.ready().thenCompose(ready -> callbacks.toOwn(listenerLoaded));
    }

    private CompletableFuture<byte[]> submitCommand(ByteBuffer command) {
        CompletableFuture<byte[]> result = state.submit(command);
        if (!listenerLoaded.isDone() && !result.isDone()) {
            lastEarlyChange = result;
        }
        return result;
    }

    /**
     * Returns the local value, which may be out of date. It is empty if the key is absent or the map is not loaded yet.
     */
    public Optional<String> get(String key) {
        return Optional.ofNullable(table.get(key));
    }

    /** Returns a consistent copy of the whole local map, which may be out of date. */
    public SortedMap<String, String> snapshot() {
        return table.copy();
    }

    /**
     * Sets the value of a key.
     *
     * @return a future with the previous value. It fails as for {@link ReplicatedState#submit}, and also with BUSY if
     *     the map would exceed {@link #MAX_BYTES}
     */
    public CompletableFuture<Optional<String>> put(String key, String value) {
        return change(MapTable.PUT, key, null, value);
    }

    /** Removes a key. Returns a future with the previous value, like {@link #put}. */
    public CompletableFuture<Optional<String>> remove(String key) {
        return change(MapTable.PUT, key, null, null);
    }

    /**
     * Sets or removes a key atomically if it has the expected value (compare-and-set).
     *
     * @param expected the expected value, or empty if the key must be absent
     * @param value the new value, or empty to remove the key
     * @return a future that is true if the key had the expected value. It fails as for {@link #put}
     */
    public CompletableFuture<Boolean> replace(String key, Optional<String> expected, Optional<String> value) {
        return change(MapTable.REPLACE, key, expected.orElse(null), value.orElse(null))
                .thenApply(expected::equals);
    }

    private CompletableFuture<Optional<String>> change(
            byte kind, String key, @Nullable String expected, @Nullable String value) {
        return submitCommand(MapTable.command(kind, key, expected, value)).thenApply(response -> {
            if (MapTable.isMapFull(response)) {
                throw Limits.stateFull("ReplicatedMap.MAX_BYTES", MAX_BYTES);
            }
            return Optional.ofNullable(MapTable.readString(new Decoder(response)));
        });
    }

    /** See {@link ReplicatedState#continueAfterLoss}. */
    public CompletableFuture<Void> continueAfterLoss() {
        return state.continueAfterLoss();
    }

    /** Leaves the group. The other members keep the map. */
    @Override
    public void close() {
        state.close();
    }
}
