package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.SubsystemLog;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import carousel.common.log.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Gives other threads access to the node that the service is attached to. */
final class NodeAccess {
    private static final Logger LOG = SubsystemLog.of("CMAP");
    /** Completes the futures, so that their callbacks do not run on the event loop. */
    private final Executor results;

    private volatile @Nullable ServiceContext context;

    NodeAccess(Executor results) {
        this.results = results;
    }

    void attached(ServiceContext node) {
        context = node;
    }

    void detached() {
        context = null;
    }

    @Nullable
    ServiceContext context() {
        return context;
    }

    void requireNode() {
        if (context == null) {
            throw notRunning();
        }
    }

    /** Runs a query on the node's event loop. */
    <T> CompletableFuture<T> query(Function<NodeControl, T> query) {
        return queryAsync(control -> CompletableFuture.completedFuture(query.apply(control)));
    }

    /** Runs a task on the event loop. Does nothing if the node is not running. */
    void execute(Consumer<NodeControl> task) {
        ServiceContext node = context;
        if (node != null) {
            node.loop().tryExecute(() -> {
                if (node.equals(context)) {
                    task.accept(node.control());
                }
            });
        }
    }

    /** Starts an asynchronous operation on the node's event loop. */
    <T> CompletableFuture<T> queryAsync(Function<NodeControl, CompletableFuture<T>> query) {
        ServiceContext node = context;
        CompletableFuture<T> result = new CompletableFuture<>();
        if (node == null || !node.loop().tryExecute(() -> run(query, result))) {
            result.completeExceptionally(notRunning());
        }
        return result;
    }

    private <T> void run(Function<NodeControl, CompletableFuture<T>> query, CompletableFuture<T> result) {
        ServiceContext node = context;
        try {
            if (node == null) {
                throw notRunning();
            }
            Futures.whenDone(
                    query.apply(node.control()),
                    LOG,
                    "Completing a cmap request",
                    (value, failure) -> complete(result, value, failure));
        } catch (RuntimeException e) {
            complete(result, null, e);
        }
    }

    private <T> void complete(CompletableFuture<T> result, @Nullable T value, @Nullable Throwable failure) {
        results.execute(() -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(Futures.cause(failure));
            }
        });
    }

    private static CorosyncException notRunning() {
        return new CorosyncException(CorosyncStatus.LIBRARY, "The node is not running.");
    }
}
