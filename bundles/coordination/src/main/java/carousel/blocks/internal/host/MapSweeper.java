package carousel.blocks.internal.host;

import static carousel.blocks.internal.objects.ObjectNames.MAP_PREFIX;

import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the entries of a map that an adapter considers obsolete, such as expired locks. Thread-safe.
 *
 * <p>The search reads this member's copy, which may be out of date. Each removal therefore has the value that was found
 * as its condition, so it never hits an entry that was written later. All releases understand that command.
 */
public final class MapSweeper {
    /** The time between the end of one sweep and the start of the next. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The removals in flight. The application's writes wait for at most this many. */
    private static final int BATCH_ENTRIES = 256;

    private static final Logger LOG = LoggerFactory.getLogger(MapSweeper.class);

    private final Replica replica;
    private final Supplier<SharedState> state;
    private final Callbacks callbacks;

    /** For each map that is swept, the action that cancels its next sweep. */
    private final Map<String, Runnable> timers = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private boolean isClosed;

    public MapSweeper(Replica replica, Supplier<SharedState> state, Callbacks callbacks) {
        this.replica = replica;
        this.state = state;
        this.callbacks = callbacks;
    }

    /**
     * Sweeps a map now, and then regularly until the member closes. Does not block. Further calls for the same map do
     * nothing.
     *
     * @param isObsolete tests an encoded value, which it must not modify
     */
    public void start(String mapName, Predicate<byte[]> isObsolete) {
        if (timers.putIfAbsent(mapName, () -> {}) == null) {
            callbacks.runOwn(() -> sweep(mapName, isObsolete, entries(mapName)));
        }
    }

    /**
     * Removes some obsolete entries without waiting for the next sweep. Searches the map on the calling thread. The
     * removals are applied before that thread's next write.
     */
    public void removeSome(String mapName, Predicate<byte[]> isObsolete) {
        Futures.logFailureAtDebug(
                removeBatch(mapName, isObsolete, entries(mapName)), LOG, "Removing entries of the map " + mapName);
    }

    /** Returns a view instead of a copy, because the map may fill the whole state. */
    private Iterator<Map.Entry<String, byte[]>> entries(String mapName) {
        return state.get().table(MAP_PREFIX + mapName).entries("").iterator();
    }

    private void sweep(String mapName, Predicate<byte[]> isObsolete, Iterator<Map.Entry<String, byte[]>> remaining) {
        CompletableFuture<Void> batch;
        try {
            if (replica.status().state() != State.AVAILABLE) {
                scheduleSweep(mapName, isObsolete);
                return;
            }
            batch = removeBatch(mapName, isObsolete, remaining);
        } catch (RuntimeException | OutOfMemoryError e) { // A failed timer task would end the member.
            batch = CompletableFuture.failedFuture(e);
        }
        Futures.whenDone(batch, LOG, "Sweeping a map", (done, failure) -> {
            if (failure == null && remaining.hasNext()) {
                callbacks.runOwn(() -> sweep(mapName, isObsolete, remaining));
                return;
            }
            if (failure != null) {
                LOG.debug("The sweep of the map {} has failed and will be repeated", mapName, failure);
            }
            scheduleSweep(mapName, isObsolete);
        });
    }

    private CompletableFuture<Void> removeBatch(
            String mapName, Predicate<byte[]> isObsolete, Iterator<Map.Entry<String, byte[]>> remaining) {
        String table = MAP_PREFIX + mapName;
        List<CompletableFuture<?>> removals = new ArrayList<>();
        while (removals.size() < BATCH_ENTRIES && remaining.hasNext()) {
            Map.Entry<String, byte[]> entry = remaining.next();
            byte[] value = entry.getValue();
            // Other members sweep too, and may have removed the entry since this sweep began.
            if (isObsolete.test(value)
                    && Arrays.equals(value, state.get().table(table).get(entry.getKey()))) {
                removals.add(replica.submit(ObjectCommands.put(
                        table, entry.getKey(), Long.MAX_VALUE, ObjectCommands.CONDITIONAL, value, null)));
            }
        }
        return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new));
    }

    private synchronized void scheduleSweep(String mapName, Predicate<byte[]> isObsolete) {
        if (!isClosed) {
            timers.put(mapName, callbacks.schedule(INTERVAL, () -> sweep(mapName, isObsolete, entries(mapName))));
        }
    }

    /** Cancels all sweeps. */
    public synchronized void close() {
        isClosed = true;
        timers.values().forEach(Runnable::run);
    }
}
