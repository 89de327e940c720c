package carousel.service.cmap.internal;

import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.service.NodeControl;
import java.util.Map;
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
    @Override
    public CompletionStage<Map<String, CmapValue>> read() {
        return node.query(reading);
    }

    @Override
    public CompletionStage<Void> clear() {
        return node.<Void>query(control -> {
            clearing.accept(control);
            return null;
        });
    }
}
