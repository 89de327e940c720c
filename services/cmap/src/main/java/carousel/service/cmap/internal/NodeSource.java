package carousel.service.cmap.internal;

import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A source of the node's own counters.
 *
 * @param node gives access to the node's event loop
 * @param map the map in which the counters appear
 * @param prefix the prefix of their keys
 * @param clearName the name under {@code stats.clear.}; empty if they cannot be cleared
 * @param reading reads the counters, on the event loop
 * @param clearing clears the counters, on the event loop
 */
record NodeSource(
        NodeAccess node,
        CmapMap map,
        String prefix,
        String clearName,
        Function<NodeControl, Map<String, CmapValue>> reading,
        Consumer<NodeControl> clearing)
        implements StatisticsSource {
    /** Reads immediately on the event loop. A C client reads each key separately, and a query costs two thread switches. */
    @Override
    public CompletionStage<Map<String, CmapValue>> read() {
        ServiceContext context = node.context();
        return context != null && context.loop().inEventLoop()
                ? CompletableFuture.completedFuture(reading.apply(context.control()))
                : node.query(reading);
    }

    @Override
    public CompletionStage<Void> clear() {
        return node.<Void>query(control -> {
            clearing.accept(control);
            return null;
        });
    }
}
