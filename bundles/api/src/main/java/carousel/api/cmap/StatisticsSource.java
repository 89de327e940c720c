package carousel.api.cmap;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Publishes a bundle's counters as cmap keys. The cmap service does not store them; it reads the source on each
 * request. Register the source as an OSGi service. Its keys exist for as long as it is registered. Implementations must
 * be thread-safe.
 */
@ConsumerType
public interface StatisticsSource {
    /**
     * Returns the map that shows the counters. The default is {@link CmapMap#STATS}. Use {@link CmapMap#ICMAP} for
     * counters that Corosync keeps there, such as {@code runtime.services.}.
     */
    default CmapMap map() {
        return CmapMap.STATS;
    }

    /**
     * Returns the common prefix of all keys, for example {@code stats.knet.}. It must not overlap with the prefix of
     * another source.
     */
    String prefix();

    /**
     * Returns the last segment of the key that resets the counters, for example {@code knet} for {@code
     * stats.clear.knet}. The default is the empty string, which means that they cannot be reset.
     */
    default String clearName() {
        return "";
    }

    /**
     * Returns a snapshot of all keys and their values. Called on any thread except the event loop.
     *
     * @return the entries; if the stage fails, the map omits this source from its response
     */
    CompletionStage<Map<String, CmapValue>> read();

    /**
     * Returns whether this source reports added and deleted keys through {@link #trackKeys}. The default is false, in
     * which case the cmap service polls the source.
     */
    default boolean announcesKeys() {
        return false;
    }

    /**
     * Reports each added or deleted key to the listener, immediately and in order. Changed values are not reported. The
     * map calls this method only if {@link #announcesKeys} returns true.
     *
     * @param listener can be called from any thread and does not block
     */
    default CmapTrack trackKeys(CmapListener listener) {
        throw new UnsupportedOperationException(
                "The source of " + prefix() + " does not report added and deleted keys.");
    }

    /**
     * Resets the counters. Called on any thread except the event loop.
     *
     * @return a stage that completes when {@link #read} reflects the reset
     */
    CompletionStage<Void> clear();
}
