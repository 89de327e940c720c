package carousel.blocks.internal.replication;

import carousel.blocks.internal.storage.ReplicaStore;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one {@link Replica}.
 *
 * @param group the name of the process group
 * @param store an unopened store that the replica opens and closes, or null to keep the state only in memory
 * @param executor completes the replica's futures. With a direct executor, their callbacks can run on the node's event
 *     loop, so they must be brief
 * @param timeout the time after which a pending operation fails
 * @param statusListener called on the protocol thread when the state, the reason, the voters, the sessions, the
 *     addresses or the conflict in the status changes. It must not block
 */
public record ReplicaSettings(
        String group,
        Voters voters,
        @Nullable ReplicaStore store,
        Executor executor,
        Duration timeout,
        Consumer<ReplicaStatus> statusListener) {
    /** Long enough for the ring to recover from a failure with Corosync's default timers. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** Returns settings without a store or a listener, and with the default timeout. */
    public static ReplicaSettings of(String group, Voters voters, Executor executor) {
        return new ReplicaSettings(group, voters, null, executor, DEFAULT_TIMEOUT, status -> {});
    }

    public ReplicaSettings withStore(@Nullable ReplicaStore newStore) {
        return new ReplicaSettings(group, voters, newStore, executor, timeout, statusListener);
    }

    public ReplicaSettings withTimeout(Duration newTimeout) {
        return new ReplicaSettings(group, voters, store, executor, newTimeout, statusListener);
    }

    public ReplicaSettings withStatusListener(Consumer<ReplicaStatus> listener) {
        return new ReplicaSettings(group, voters, store, executor, timeout, listener);
    }
}
