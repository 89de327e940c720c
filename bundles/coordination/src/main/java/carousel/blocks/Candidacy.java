package carousel.blocks;

import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.callbacks.HolderCall;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One candidate of a {@link LeaderElection}, from {@link LeaderElection#join} until it is closed. Thread-safe. */
public final class Candidacy implements AutoCloseable {

    /** Keeps a candidate that fails each time from occupying the group with elections. */
    private static final Duration DELAY_AFTER_FAILURE = Duration.ofSeconds(1);

    private final String description;
    private final String lockName;
    private final LeaderListener listener;
    private final LockRequests locks;
    private final Callbacks callbacks;
    private volatile @Nullable LockHandle leadership;

    // Guarded by this.
    private LockRequests.Request request;
    private boolean isClosed;

    private Candidacy(String name, String lockName, LeaderListener listener, SharedObjects objects) {
        description = "listener of the election " + name;
        this.lockName = lockName;
        this.listener = listener;
        locks = objects.locks();
        callbacks = objects.callbacks();
        request = locks.requestTerm(lockName);
    }

    static Candidacy start(String name, String lockName, LeaderListener listener, SharedObjects objects) {
        Candidacy candidacy = new Candidacy(name, lockName, listener, objects);
        LockRequests.Request first = candidacy.request;
        if (first.isOverLimit()) {
            throw Limits.tooManyLockRequests();
        }
        candidacy.awaitTerm(first);
        return candidacy;
    }

    private synchronized void queueUp() {
        if (!isClosed) {
            request = locks.requestTerm(lockName);
            awaitTerm(request);
        }
    }

    private void awaitTerm(LockRequests.Request queued) {
        callbacks.whenDone(queued.outcome, (outcome, failure) -> {
            if (failure == null) {
                outcome.ifPresent(
                        handle -> callbacks.runApplication(callbacks.lostTasks().guard(() -> lead(queued, handle))));
            } else if (queued.isOverLimit()) {
                callbacks.schedule(DELAY_AFTER_FAILURE, this::queueUp);
            } // Any other failure means that the member has left its group.
        });
    }

    /** Each step starts the next, so the calls of the listener never overlap. */
    private void lead(LockRequests.Request granted, LockHandle handle) {
        // In this order, either a concurrent release waits for the listener, or the listener is not called.
        HolderCall term = granted.expectCall(description);
        if (!handle.isHeld()) { // The term ended while this task waited for the executor.
            term.finish();
            Futures.ignore(granted.release());
            queueUp();
            return;
        }
        leadership = handle;
        boolean hasStarted = callbacks.callListener(description, () -> term.run(() -> listener.elected(handle)));
        if (!hasStarted) {
            Futures.ignore(granted.release());
        }
        callbacks.whenDone(
                granted.loss,
                (lost, released) -> term.submit(callbacks.lostTasks().guard(() -> {
                    callbacks.callListener(description, () -> term.run(() -> listener.revoked(handle)));
                    term.finish();
                    if (hasStarted) {
                        queueUp();
                    } else {
                        callbacks.schedule(DELAY_AFTER_FAILURE, this::queueUp);
                    }
                })));
    }

    /** Returns whether this candidate considers itself the leader, with the caveat of {@link LockHandle#isHeld}. */
    public boolean isLeader() {
        return leadership().isPresent();
    }

    /** Returns the handle of the current term, or empty if this candidate does not lead. */
    public Optional<LockHandle> leadership() {
        return Optional.ofNullable(leadership).filter(LockHandle::isHeld);
    }

    /**
     * Withdraws the candidate, without blocking. A leader steps down, and the next one is elected after {@link
     * LeaderListener#revoked} has returned.
     */
    @Override
    public synchronized void close() {
        isClosed = true;
        Futures.ignore(request.release());
    }
}
