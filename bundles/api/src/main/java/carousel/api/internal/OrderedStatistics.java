package carousel.api.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A source with so many keys that it reads only the requested ones. */
public interface OrderedStatistics extends StatisticsSource {
    /** Returns the current entries of a range. Called on any thread, including the event loop; must not block. */
    NavigableMap<String, CmapValue> read(CmapRange range);

    @Override
    default CompletionStage<Map<String, CmapValue>> read() {
        return CompletableFuture.completedFuture(read(CmapRange.all("")));
    }
}
