package carousel.service.cfg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.ShutdownListener;
import carousel.api.cfg.ShutdownMode;
import carousel.api.internal.SubsystemLog;
import carousel.common.log.Futures;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Asks all registered listeners whether the node may shut down (services reference 7, ipc-wire 8). Thread-safe. */
final class ShutdownVote {
    private static final Logger LOG = SubsystemLog.of("CFG");
    /** Calls the listeners and completes the results. */
    private final Executor executor;

    /** Supplies {@code cfg.shutdown_timeout}, the time that listeners have to respond. */
    private final LongSupplier timeoutMillis;

    /** Guarded by this, as is {@code ballot}. */
    private final Set<ShutdownListener> listeners = new LinkedHashSet<>();

    private @Nullable Ballot ballot;

    ShutdownVote(Executor executor, LongSupplier timeoutMillis) {
        this.executor = executor;
        this.timeoutMillis = timeoutMillis;
    }

    /** Adds a listener. It also takes part in a vote that is in progress. */
    synchronized void add(ShutdownListener listener) {
        listeners.add(listener);
        if (ballot != null) {
            ballot.requestVote(listener);
        }
    }

    /** Excludes a listener from future votes. Its response still counts in the current vote. */
    synchronized void excludeFromFutureVotes(ShutdownListener listener) {
        listeners.remove(listener);
    }

    /** Removes a listener. If it has vetoed the current vote, the veto is withdrawn. */
    void remove(ShutdownListener listener) {
        Ballot current;
        synchronized (this) {
            listeners.remove(listener);
            current = ballot;
        }
        if (current != null) {
            current.withdraw(listener);
        }
    }

    /**
     * Starts a vote. The future completes if the node may shut down. It fails with BUSY on a veto or timeout, and with
     * EXIST if another vote is in progress. Cancelling the future ends the vote.
     */
    CompletableFuture<Void> start(ShutdownMode mode) {
        if (mode == ShutdownMode.IMMEDIATE) {
            return CompletableFuture.completedFuture(null); // skips the vote, even if one is in progress (ipc-wire 8)
        }
        Ballot own = new Ballot(executor, mode, timeoutMillis.getAsLong());
        synchronized (this) {
            if (ballot != null && !ballot.isFinished()) {
                return CompletableFuture.failedFuture(
                        new CorosyncException(CorosyncStatus.EXIST, "Another shutdown request is in progress."));
            }
            ballot = own;
            listeners.forEach(own::requestVote);
        }
        Futures.whenDone(own.result(), LOG, "Ending the shutdown vote", (none, failure) -> forget(own));
        own.open();
        return own.result();
    }

    private synchronized void forget(Ballot finished) {
        if (ballot == finished) {
            ballot = null;
        }
    }
}
