package carousel.benchmarks.coordination;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One member's access to a replicated map and a lock. A future completes when a majority has synced the change. */
sealed interface Store permits CarouselStore, EtcdStore, JGroupsRaftStore {
    List<String> ADDRESSES = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");

    /** Writes an entry. Thread-safe. */
    CompletableFuture<?> put(String key, byte[] value);

    /** Queues for the lock. The future completes when this member holds it. */
    CompletableFuture<?> acquire();

    /** Releases the lock, which this member must hold. */
    CompletableFuture<?> release();

    /** Returns whether this member is the leader of the replication protocol. */
    boolean isLeader() throws Exception;

    /** Selects the settings for the measurement of locks, or those for writes. */
    default void tuneForLocks(boolean forLocks) {}
}
