package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other threads access to the node that the service is attached to. */
final class NodeAccess {
    /** Completes the futures, so that their callbacks do not run on the loop. */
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

    /** Returns the node's context, or null while detached. */
    @Nullable
    ServiceContext context() {
        return context;
    }

    /** Throws if the service is not attached to a node. */
    void requireNode() {
        if (context == null) {
            throw notRunning();
        }
    }

    /** Runs a query on the node's loop. */
    <T> CompletableFuture<T> query(Function<NodeControl, T> query) {
        return queryAsync(control -> CompletableFuture.completedFuture(query.apply(control)));
    }

    /** Runs a task on the node's loop. Does nothing while detached. */
    void execute(Consumer<NodeControl> task) {
        ServiceContext node = context;
        if (node != null) {
            var unused = node.loop().tryExecute(() -> {
                if (node.equals(context)) {
                    task.accept(node.control());
                }
            });
        }
    }

    /** Starts an asynchronous operation on the node's loop. */
    <T> CompletableFuture<T> queryAsync(Function<NodeControl, CompletableFuture<T>> query) {
        ServiceContext node = context;
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (node == null || !node.loop().tryExecute(() -> run(query, answer))) {
            answer.completeExceptionally(notRunning());
        }
        return answer;
    }

    private <T> void run(Function<NodeControl, CompletableFuture<T>> query, CompletableFuture<T> answer) {
        ServiceContext node = context;
        try {
            if (node == null) {
                throw notRunning();
            }
            var unused = query.apply(node.control()).whenComplete((value, failure) -> complete(answer, value, failure));
        } catch (RuntimeException e) {
            complete(answer, null, e);
        }
    }

    private <T> void complete(CompletableFuture<T> answer, @Nullable T value, @Nullable Throwable failure) {
        results.execute(() -> {
            if (failure == null) {
                answer.complete(value);
            } else {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                answer.completeExceptionally(cause == null ? failure : cause);
            }
        });
    }

    private static CorosyncException notRunning() {
        return new CorosyncException(CorosyncStatus.LIBRARY, "The node does not run.");
    }
}
