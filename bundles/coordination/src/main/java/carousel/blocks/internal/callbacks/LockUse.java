package carousel.blocks.internal.callbacks;

import carousel.common.log.Futures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The work under one grant, from the grant to its release. A member that leaves its group waits for it. Thread-safe.
 *
 * <p>A thread that sleeps or waits may be in the middle of its work. The wait therefore ends early only if the grant
 * belongs to one thread, and that thread cannot release it before the member has left.
 */
public final class LockUse {
    /** Identifies a grant among all members in this JVM. */
    public record Grant(String lock, long fencingToken) {}

    /** Returns the grant that keeps a waiting thread from getting its lock. */
    @FunctionalInterface
    public interface Obstacle {
        Grant current();
    }

    private static final Map<Thread, Obstacle> WAITING_THREADS = new ConcurrentHashMap<>();

    private final HolderCall call;
    private final Callbacks callbacks;
    private volatile Runnable cancelExpiry = () -> {};
    private volatile @Nullable Grant grant;
    private volatile BooleanSupplier isExclusive = () -> false;

    /** The thread that has received the grant, or null if that is unknown. */
    private volatile @Nullable Thread owner;

    private volatile boolean isShared;

    private volatile boolean isBoundToThread;

    public LockUse(String lock, Callbacks callbacks) {
        this.callbacks = callbacks;
        call = new HolderCall("holder of the lock " + lock, callbacks, this::isIdle);
    }

    /** Records that the current thread blocks without a timeout until it gets a lock. */
    public static void beginWaiting(Obstacle obstacle) {
        WAITING_THREADS.put(Thread.currentThread(), obstacle);
    }

    public static void endWaiting() {
        WAITING_THREADS.remove(Thread.currentThread());
    }

    public HolderCall call() {
        return call;
    }

    /** Records the grant, and the test of whether the group still keeps the lock for it. */
    public void granted(Grant granted, BooleanSupplier exclusive) {
        grant = granted;
        isExclusive = exclusive;
    }

    /** Returns whether no other holder can have started. This stays true while a leaving member waits for the work. */
    public boolean isProtected() {
        return !call.finished().isDone() && isExclusive.getAsBoolean();
    }

    public void end() {
        call.finish();
    }

    /** Ends the work after this time instead of the previous one, for a lock that its holder need not release. */
    public void expireAfter(Duration time) {
        cancelExpiry.run();
        cancelExpiry = callbacks.schedule(time, call::finish);
        Futures.ignore(call.finished().thenRun(cancelExpiry));
    }

    /** Records that the current thread has received the grant. */
    public synchronized void claim() {
        if (owner == null) {
            owner = Thread.currentThread();
        }
        touch();
    }

    /** Records that only the thread that has received the grant can release it. */
    public void bindToThread() {
        isBoundToThread = true;
    }

    /** Records that the current thread uses the grant's handle. */
    public void touch() {
        if (!isShared && !isBoundToThread && !Thread.currentThread().equals(owner)) {
            isShared = true;
        }
    }

    /** Runs on a thread that is closing the member. */
    private boolean isIdle() {
        Thread thread = owner;
        if (thread == null || isShared) {
            return false;
        }
        Obstacle obstacle = WAITING_THREADS.get(thread);
        return thread.equals(Thread.currentThread())
                || (isBoundToThread && !thread.isAlive())
                || (obstacle != null && obstacle.current().equals(grant))
                || HolderCall.isExiting(thread);
    }
}
