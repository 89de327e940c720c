package carousel.blocks.concurrent;

import carousel.blocks.LockHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A {@linkplain carousel.blocks.DistributedLock distributed lock} that belongs to a thread and is reentrant. All views of
 * one name on one coordinator are equal, and share each thread's hold count. Requests are served in order. Thread-safe.
 *
 * <p>Unlike a local lock, it can be <b>lost</b>, for example in a partition. The holder is not interrupted. Its next
 * attempt to lock or unlock throws {@link LockLostException} once, and its remaining calls of {@link #unlock} are
 * optional. After that exception, or after {@link #isHeldByCurrentThread} has returned false, the thread can lock again.
 * Only the {@link #fencingToken} protects a resource from a holder that has not noticed the loss yet.
 *
 * <p>A member that is being closed keeps the lock for its holder, up to the revocation timeout. Long work can check
 * {@code handle().isHeld()}, which becomes false when the closing begins.
 *
 * <p>Between the threads of one member, the lock has the memory effects of a monitor. A thread that ends without
 * unlocking keeps the lock until its member leaves. The methods that lock can fail like the requests of a {@code
 * DistributedLock}, for example after the coordinator has been closed.
 */
@ProviderType
public interface FencedLock extends Lock {
    /** Blocks until the lock is granted, also without a majority. An interrupt only sets the thread's status. */
    @Override
    void lock();

    /** Blocks like {@link #lock}. An interrupt withdraws the request. */
    @Override
    void lockInterruptibly() throws InterruptedException;

    /** Takes the lock if it is free, in one round trip. Returns false if it is taken or no majority is reachable. */
    @Override
    boolean tryLock();

    /**
     * Blocks like {@link carousel.blocks.DistributedLock#tryAcquire(java.time.Duration)}. A time of zero or less has the
     * meaning of {@link #tryLock()}.
     */
    @Override
    boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

    /**
     * Ends one hold. The last one releases the lock like {@link LockHandle#close}.
     *
     * @throws LockLostException if the lock was lost and no call has thrown that yet; the hold has ended nevertheless
     * @throws IllegalMonitorStateException if the current thread has no hold
     */
    @Override
    void unlock();

    /** Throws {@link UnsupportedOperationException}, because a signal could not reach other members. */
    @Override
    Condition newCondition();

    /** Returns whether the current thread has a hold, and the lock is not lost. */
    boolean isHeldByCurrentThread();

    /** Returns the number of calls of {@link #unlock} that the current thread still has to make: 0 after a reported loss. */
    int getHoldCount();

    /**
     * Returns the {@linkplain LockHandle#fencingToken fencing token} of the current thread's grant. Nested holds have the
     * same token.
     *
     * @throws IllegalMonitorStateException if the current thread has no hold
     */
    long fencingToken();

    /**
     * Returns the current thread's grant, for {@link carousel.blocks.Transaction#ifHeld} or {@link LockHandle#lost}. Do
     * not close it, which would count as a loss.
     *
     * @throws IllegalMonitorStateException if the current thread has no hold
     */
    LockHandle handle();
}
