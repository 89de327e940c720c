package carousel.service.sam.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.node.Node;
import carousel.service.sam.internal.stop.StopWatches;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * Connects the {@link StopWatches} to this node. Thread-safe.
 *
 * @param supervision supplies null while the node has never had an application
 */
record StopSources(BundleContext context, Supplier<@Nullable Supervision> supervision) implements StopWatches.Sources {
    private static final String SECTION = "sam.";

    @Override
    public long stopTimeoutMillis(String name) {
        Supervision present = supervision.get();
        return present == null ? 0 : present.supervisor().stopTimeoutMillis(name);
    }

    @Override
    public List<Problem> localKills() {
        Supervision present = supervision.get();
        return present == null ? List.of() : present.supervisor().kills().problems();
    }

    @Override
    public CompletableFuture<Boolean> shutdown() {
        Supervision present = supervision.get();
        return present == null
                ? CompletableFuture.completedFuture(true)
                : present.plannedStop().applicationsStopped();
    }

    @Override
    public boolean isNodeStopping() {
        Supervision present = supervision.get();
        return present != null && present.plannedStop().isNodeStopping();
    }

    @Override
    public CompletableFuture<List<Problem>> clusterProblems() {
        return call(
                NodeSnapshot.Source.class,
                source -> source.take().thenApply(node -> node.services().problems()));
    }

    @Override
    public CompletableFuture<Map<String, String>> section() {
        return call(
                Node.class,
                node -> node.configuration()
                        .thenApply(loaded -> Map.copyOf(loaded.keys().subMap(SECTION, SECTION + Character.MAX_VALUE))));
    }

    /** Looks a service of the engine up for one call, because the engine can be replaced at any time. */
    private <S, T> CompletableFuture<T> call(Class<S> type, Function<S, CompletableFuture<T>> request) {
        try {
            ServiceReference<S> reference = context.getServiceReference(type);
            S service = reference == null ? null : context.getService(reference);
            if (service == null) {
                return CompletableFuture.failedFuture(
                        new CorosyncException(CorosyncStatus.LIBRARY, "The node is starting or stopping."));
            }
            try {
                return request.apply(service);
            } finally {
                context.ungetService(reference);
            }
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(e); // this bundle has stopped
        }
    }
}
