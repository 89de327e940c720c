package carousel.blocks.internal.raft;

import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/** Keeps track of the application's pending operations, so that each of them completes whatever happens. */
final class PendingOperations {
    /** The operations that have a deadline, oldest first. */
    private final Deque<PendingOperation<?>> timed = new ArrayDeque<>();

    /** The operations that wait for the member to become available. They need not have a deadline. */
    private final List<PendingOperation<Void>> awaitingAvailability = new ArrayList<>();

    /** The operations from that list that only wait for the state machine's thread. */
    private final List<PendingOperation<Void>> completing = new ArrayList<>();

    void addTimed(PendingOperation<?> operation) {
        timed.add(operation);
    }

    void awaitAvailability(PendingOperation<Void> operation) {
        awaitingAvailability.removeIf(waiting -> waiting.future.isDone());
        awaitingAvailability.add(operation);
    }

    /** Completes the waiting operations once the state machine knows that the member is available. */
    void available(Applier applier) {
        completing.removeIf(PendingOperation::isDone);
        completing.addAll(awaitingAvailability);
        awaitingAvailability.forEach(operation -> applier.run(() -> operation.complete(null)));
        awaitingAvailability.clear();
    }

    /** Returns whether any operation waits for its deadline, and forgets the oldest ones that have completed. */
    boolean needTimer() {
        while (!timed.isEmpty() && timed.element().isDone()) {
            timed.remove();
        }
        return !timed.isEmpty();
    }

    void expire(long nowMillis, State state, Supplier<String> reason) {
        while (!timed.isEmpty() && timed.element().deadlineMillis <= nowMillis) {
            timed.remove().giveUp(state, reason.get());
        }
        timed.removeIf(PendingOperation::isDone);
    }

    /** Fails the operations that have had no effect yet. The others can still succeed when the majority returns. */
    void failUnsent(ReplicaDiagnosis diagnosis) {
        for (PendingOperation<?> operation : timed) {
            if (operation.outcome == Kind.NOT_APPLIED) {
                operation.giveUp(diagnosis.state(), diagnosis.reason());
            }
        }
    }

    void failAll(ReplicaDiagnosis diagnosis) {
        timed.forEach(operation -> operation.giveUp(diagnosis.state(), diagnosis.reason()));
        timed.clear();
        for (List<PendingOperation<Void>> waiting : List.of(awaitingAvailability, completing)) {
            waiting.forEach(operation ->
                    operation.fail(new ReplicationException(Kind.NOT_APPLIED, diagnosis.state(), diagnosis.reason())));
            waiting.clear();
        }
    }
}
