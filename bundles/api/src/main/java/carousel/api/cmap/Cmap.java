package carousel.api.cmap;

import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Gives applications access to a node's configuration and statistics maps, like libcmap (cmap_overview(3), services
 * reference 5). The cmap bundle registers this service.
 *
 * <p>Setting or deleting a configuration key takes effect immediately on this node. This applies to {@code
 * totem.token}, {@code totem.interface.0.knet_link_priority}, {@code logging.debug} and every other key that a reload
 * can change. If the node cannot apply the change, the key keeps its value.
 *
 * <p>All methods are thread-safe and do not block. Futures that are not complete on return are completed on a thread of
 * the shared executor. They fail with a {@link carousel.api.CorosyncException}:
 *
 * <ul>
 *   <li>NAME_TOO_LONG: the key violates the naming rules of {@link Icmap}
 *   <li>NOT_EXIST: the key does not exist
 *   <li>ACCESS: the key is read-only
 *   <li>INVALID_PARAM: the value is too long, has the wrong type, or is not a valid setting
 *   <li>NOT_SUPPORTED: the statistics map does not support the operation
 *   <li>TOO_BIG: the keys would exceed an eighth of the Java heap
 *   <li>TRY_AGAIN: a listener of the key is behind, and unhandled events have reached an eighth of the Java heap
 *   <li>LIBRARY: the node is not running, or stops before the request completes
 * </ul>
 */
@ProviderType
public interface Cmap {
    /**
     * Returns the value of a key. Fails with NOT_EXIST if the key does not exist. A counter can be up to a second old
     * if its {@link StatisticsSource} has more than 256 keys.
     */
    CompletableFuture<CmapValue> get(CmapMap map, String key);

    /** Returns the value of a key. Fails with INVALID_PARAM if the value is not of the given type. */
    CompletableFuture<CmapValue> get(CmapMap map, String key, CmapType type);

    /**
     * Sets the value of a key. The new value may have a different type than the old one.
     *
     * <p>In the statistics map, only {@code stats.clear.knet}, {@code .totem}, {@code .ipc}, {@code .schedmiss} and
     * {@code .all} can be set. Any value resets the corresponding counters to 0.
     */
    CompletableFuture<Void> set(CmapMap map, String key, CmapValue value);

    /** Deletes a key. Fails with NOT_EXIST if the key does not exist. */
    CompletableFuture<Void> delete(CmapMap map, String key);

    /**
     * Adds to an integer value, wrapping around at the limits of its type. Fails with INVALID_PARAM if the value is not
     * an integer.
     *
     * @param step the amount to add, which may be negative
     */
    CompletableFuture<Void> adjust(CmapMap map, String key, int step);

    /** Adds 1 to an integer value, as {@link #adjust} does. */
    default CompletableFuture<Void> increment(CmapMap map, String key) {
        return adjust(map, key, 1);
    }

    /** Subtracts 1 from an integer value, as {@link #adjust} does. */
    default CompletableFuture<Void> decrement(CmapMap map, String key) {
        return adjust(map, key, -1);
    }

    /**
     * Returns a snapshot of the entries whose keys start with a prefix, sorted by the bytes of the key. The empty
     * prefix selects all entries.
     */
    CompletableFuture<NavigableMap<String, CmapValue>> entries(CmapMap map, String prefix);

    /**
     * Watches a key until the returned handle is closed. Counters are polled every 1.5 seconds.
     *
     * @param kinds the kinds of change to report
     * @param listener called on a thread of the shared executor
     * @throws carousel.api.CorosyncException LIBRARY if the node is not running; TOO_BIG if the node has one
     *     tracker per 8 KiB of Java heap
     */
    CmapTrack track(CmapMap map, String key, Set<CmapEvent.Kind> kinds, CmapListener listener);

    /**
     * Watches all keys that start with a prefix until the returned handle is closed. For the statistics map, only added
     * and deleted keys are reported, not changed values.
     *
     * @param prefix the prefix, or the empty string for all keys
     * @param kinds the kinds of change to report
     * @param listener called on a thread of the shared executor
     * @throws carousel.api.CorosyncException LIBRARY if the node is not running; NOT_SUPPORTED for the statistics map
     *     unless {@code kinds} contains both ADD and DELETE; TOO_BIG as for {@link #track}
     */
    CmapTrack trackAll(CmapMap map, String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener);
}
