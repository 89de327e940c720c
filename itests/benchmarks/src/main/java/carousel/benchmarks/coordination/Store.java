package carousel.benchmarks.coordination;

import java.util.concurrent.CompletableFuture;

/** One member's access to a replicated map and a lock. A change completes when a majority has synced it. */
sealed interface Store permits CarouselStore, EtcdStore, JGroupsRaftStore {
    /** Writes an entry. Thread-safe. */
    CompletableFuture<?> put(String key, byte[] value);

    /** Reads an entry through the leader. The value is empty if the key is absent. Thread-safe. */
    CompletableFuture<byte[]> get(String key);

    /** Queues for the lock. The future completes when this member holds it. */
    CompletableFuture<?> acquire();

    /** Releases the lock, which this member must hold. */
    CompletableFuture<?> release();

    /** Returns whether this member is the leader of the replication protocol. */
    boolean isLeader() throws Exception;

    /** Selects the settings for the measurement of locks, or those for writes. */
    default void tuneForLocks(boolean forLocks) {}
}
