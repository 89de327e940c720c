package carousel.blocks.internal.raft;

import carousel.blocks.internal.replication.CallbackExecutor;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call of the application that has not completed yet. Any thread may complete it; the first one wins. */
final class PendingOperation<T> {
    private static final Logger LOG = LoggerFactory.getLogger(PendingOperation.class);

    final CompletableFuture<T> future = new CompletableFuture<>();
    final long deadlineMillis;

    /** What the caller is told if the operation is given up now. Confined to the protocol thread. */
    Kind outcome = Kind.NOT_APPLIED;

    private final Executor executor;
    private final Runnable onDone;
    private final AtomicBoolean isDone = new AtomicBoolean();

    PendingOperation(Executor executor, long deadlineMillis, Runnable onDone) {
        this.executor = executor;
        this.deadlineMillis = deadlineMillis;
        this.onDone = onDone;
    }

    boolean isDone() {
        return isDone.get();
    }

    void complete(@Nullable T result) {
        finish(() -> future.complete(result));
    }

    void fail(Throwable failure) {
        finish(() -> future.completeExceptionally(failure));
    }

    /** Fails the operation with its current outcome. */
    void giveUp(State state, String reason) {
        if (isDone()) {
            return;
        }
        String consequence = switch (outcome) {
            case OUTCOME_UNKNOWN -> " The operation may or may not have been applied.";
            case RESULT_LOST -> " The operation was applied, but its result is unknown. Do not retry it.";
            default -> " The operation was not applied.";
        };
        fail(new ReplicationException(outcome, state, reason + consequence));
    }

    private void finish(Runnable completion) {
        if (!isDone.compareAndSet(false, true)) {
            return;
        }
        onDone.run();
        try {
            executor.execute(completion);
        } catch (RuntimeException e) {
            LOG.debug("The application's executor rejected a result, so the default executor delivers it", e);
            CallbackExecutor.SHARED.execute(completion);
        }
    }
}
