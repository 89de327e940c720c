package carousel.sample.map;

import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A small map that is replicated to all nodes of a ring that run this service. A joining node receives the current
 * entries.
 *
 * <p>All nodes apply changes in the same order. Both sides of a partition accept changes. When they merge, the change
 * with the higher number wins for each key; each side continues the numbering from before the partition. If the numbers
 * are equal, the change from the node with the higher id wins. A removal counts as a change. A key that only one side
 * changed therefore keeps that change.
 *
 * <p>Thread-safe. No method waits for other nodes.
 */
@ProviderType
public interface ReplicatedMap {
    /** The maximum size of a key, in UTF-8 bytes. */
    int MAX_KEY_BYTES = 255;

    /** The maximum size of a value, in UTF-8 bytes. */
    int MAX_VALUE_BYTES = 8192;

    /** The maximum number of keys. All nodes reject a change that would exceed it. */
    int MAX_KEYS = 1000;

    /** The maximum number of pending changes per node. */
    int MAX_WAITING = 1000;

    /**
     * Sets a key on all nodes.
     *
     * @return a future that completes when this node has applied the change. It fails with an {@link
     *     IllegalStateException} if the map is full, too many changes are pending, or the node stops
     * @throws IllegalArgumentException if the key is empty, or the key or the value is too long
     */
    CompletableFuture<Void> put(String key, String value);

    /**
     * Removes a key on all nodes. The key need not exist.
     *
     * @return a future as for {@link #put}
     * @throws IllegalArgumentException if the key is empty or too long
     */
    CompletableFuture<Void> remove(String key);

    /** Returns the local value of a key. */
    Optional<String> get(String key);

    /** Returns a consistent copy of the local map. */
    SortedMap<String, String> snapshot();
}
