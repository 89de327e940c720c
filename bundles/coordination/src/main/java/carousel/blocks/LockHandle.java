package carousel.blocks;

import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.callbacks.LockUse;
import java.util.concurrent.CompletableFuture;

/** One grant of a lock, or one term of a leader. Any thread may use and close it. */
public final class LockHandle implements AutoCloseable {
    private final LockRequests.Request request;
    private final long fencingToken;
    private final Callbacks callbacks;

    LockHandle(LockRequests.Request request, long fencingToken, Callbacks callbacks) {
        this.request = request;
        this.fencingToken = fencingToken;
        this.callbacks = callbacks;
    }

    /**
     * Returns a number that is higher than that of every earlier grant of this lock. Pass it with each write to the
     * protected resource, and make the resource reject a token that is lower than the highest it has seen.
     */
    public long fencingToken() {
        request.use.touch();
        return fencingToken;
    }

    /**
     * Returns false once the release has begun or the lock is lost, and then never true again. On a member that is cut
     * off, it becomes false before another member gets the lock. The thread can be paused right after the call,
     * however, and an operator can take the lock away, so only the {@link #fencingToken} protects a resource.
     */
    public boolean isHeld() {
        request.use.touch();
        return request.isHeld();
    }

    /**
     * Returns a future that completes when the lock is lost: this member cannot reach a majority or is leaving its
     * group, or an operator has taken the lock away. It is cancelled when the handle is closed. It completes on a
     * thread of the library, not on the callback executor, so a holder that blocks the executor still learns of the
     * loss.
     *
     * <p>A member that gives up the lock voluntarily first waits for the actions that were attached with {@code
     * thenRun} or another method without "Async", for at most the {@linkplain Coordinator.Builder#revocationTimeout
     * revocation timeout}. It also waits for {@link #close}, so close the handle when the work has stopped.
     *
     * <p>Each call returns a new future, which is kept until the lock ends. In a loop, call {@link #isHeld} instead.
     */
    public CompletableFuture<Void> lost() {
        return request.lost();
    }

    /**
     * Releases the lock like {@link #close}, without blocking. The future never fails. It completes after the holder's
     * callbacks have returned, so do not wait for it in one of them.
     */
    public CompletableFuture<Void> releaseAsync() {
        return callbacks.toApplication(request.release());
    }

    /**
     * Makes {@link #isHeld} false, waits for {@link LeaderListener#revoked} and the callbacks of {@link #lost}, and
     * then releases the lock. Blocks until a majority has stored the release. Never throws.
     *
     * <p>The method returns earlier if no majority is reachable, if the thread is interrupted, or if it is called from
     * {@link LeaderListener#elected}. The same steps then follow in the background. It returns immediately if the lock
     * is no longer held.
     */
    @Override
    public void close() {
        try {
            request.releaseAndWait();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the fencing token without counting as a use of the handle. */
    long token() {
        return fencingToken;
    }

    LockUse use() {
        return request.use;
    }

    /** Returns the lock's name in the replicated state, including the prefix of its kind. */
    String lockName() {
        return request.name();
    }

    /** Returns the requests of the member that this grant belongs to. Compare them with {@code objects.locks()}. */
    LockRequests owner() {
        return request.owner();
    }

    @Override
    public String toString() {
        return "LockHandle[fencingToken=" + fencingToken + ", held=" + request.isHeld() + "]";
    }
}
