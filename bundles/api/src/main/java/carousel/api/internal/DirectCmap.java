package carousel.api.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The calls with which the IPC server serves C clients at a cost that does not grow with the map. The {@link
 * carousel.api.cmap.Cmap} service of a ring node also implements this interface. Thread-safe.
 */
public interface DirectCmap {
    /** Returns the entries of a range. Fails like {@link carousel.api.cmap.Cmap#entries}. */
    CompletableFuture<NavigableMap<String, CmapValue>> page(CmapMap map, CmapRange range);

    /**
     * Watches a key or prefix like {@link carousel.api.cmap.Cmap#trackAll}, but without a queue. The caller must limit
     * its trackers and their events.
     *
     * @param listener called on the thread that makes the change, with the map locked; must not block or use the map
     */
    CmapTrack trackDirectly(
            CmapMap map, String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, CmapListener listener);
}
