package carousel.blocks.internal.locks;

import carousel.api.CorosyncStatus;
import carousel.blocks.DistributedLock;
import carousel.blocks.LockHandle;
import carousel.blocks.NotAppliedException;
import carousel.blocks.concurrent.FencedLock;
import carousel.blocks.concurrent.LockLostException;
import carousel.blocks.internal.callbacks.LockUse;
import carousel.blocks.internal.replication.LostTasks;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The grants that the threads of one member hold through {@link FencedLock}s. The threads queue in the group like any
 * other requests, so this class only counts. A lock that no thread holds occupies no memory. Thread-safe.
 */
public final class ThreadHolds {
    /** Several threads have a hold on one lock if all but one of them have lost it. */
    private record Owner(String lock, Thread thread) {}

    /** Only its own thread uses a hold. */
    private static final class Hold {
        final LockHandle handle;
        final LockUse use;
        int count = 1;

        /** Whether the thread knows of the loss, so that it may lock again. */
        boolean isLossKnown;

        /** Whether an exception has reported the loss. A second one would hide it while the stack unwinds. */
        boolean hasThrown;

        Hold(LockHandle handle, LockUse use) {
            this.handle = handle;
            this.use = use;
        }
    }

    private final Map<Owner, Hold> holds = new ConcurrentHashMap<>();
    private final Function<LockHandle, LockUse> uses;

    /** A full heap can keep a thread from recording or finding its hold, which it could then never release. */
    private final LostTasks lostTasks;

    public ThreadHolds(Function<LockHandle, LockUse> uses, LostTasks lostTasks) {
        this.lostTasks = lostTasks;
        this.uses = uses;
    }

    /**
     * Returns the view of a lock.
     *
     * @param uninterruptibleAcquire blocks until the lock is granted, and keeps its place in the queue at an interrupt
     */
    public FencedLock view(String name, DistributedLock lock, Supplier<LockHandle> uninterruptibleAcquire) {
        return new View(name, lock, uninterruptibleAcquire);
    }

    private final class View implements FencedLock {
        private final String name;
        private final DistributedLock lock;
        private final Supplier<LockHandle> uninterruptibleAcquire;

        View(String name, DistributedLock lock, Supplier<LockHandle> uninterruptibleAcquire) {
            this.name = name;
            this.lock = lock;
            this.uninterruptibleAcquire = uninterruptibleAcquire;
        }

        @Override
        public void lock() {
            if (!reenter()) {
                enter(uninterruptibleAcquire.get());
            }
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            checkInterrupt();
            if (!reenter()) {
                enter(lock.acquire());
            }
        }

        @Override
        public boolean tryLock() {
            try {
                return reenter() || enter(lock.tryAcquire());
            } catch (NotAppliedException e) {
                return falseIfTemporary(e);
            }
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            Duration timeout = Duration.ofNanos(unit.toNanos(time));
            checkInterrupt();
            try {
                return reenter() || enter(lock.tryAcquire(timeout));
            } catch (NotAppliedException e) {
                return falseIfTemporary(e);
            }
        }

        private boolean falseIfTemporary(NotAppliedException failure) {
            if (failure.status() != CorosyncStatus.TRY_AGAIN) {
                throw failure;
            }
            return false;
        }

        private void checkInterrupt() throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }

        private Owner owner() {
            try {
                return new Owner(name, Thread.currentThread());
            } catch (OutOfMemoryError e) {
                throw lostTasks.rethrow(e);
            }
        }

        private boolean enter(Optional<LockHandle> grant) {
            if (grant.isPresent()) {
                enter(grant.get());
            }
            return grant.isPresent();
        }

        private void enter(LockHandle handle) {
            try {
                Hold hold = new Hold(handle, uses.apply(handle));
                hold.use.bindToThread();
                holds.put(owner(), hold);
            } catch (OutOfMemoryError e) {
                throw lostTasks.rethrow(e);
            }
        }

        private boolean reenter() {
            Hold hold = holds.get(owner());
            if (hold == null) {
                return false;
            }
            if (hold.isLossKnown) {
                holds.remove(owner());
                hold.handle.close();
                return false;
            }
            if (!hold.use.isProtected()) { // A new grant would hide the gap from the code that has the outer hold.
                throw lost(hold);
            }
            hold.count = Math.incrementExact(hold.count);
            return true;
        }

        @Override
        public void unlock() {
            Hold hold = requireHold();
            boolean isLost = !hold.use.isProtected();
            if (--hold.count == 0) {
                holds.remove(owner());
                hold.handle.close();
            }
            if (isLost && !hold.hasThrown) {
                throw lost(hold);
            }
        }

        private void noteLoss(Hold hold) {
            if (!hold.isLossKnown) {
                hold.isLossKnown = true;
                // A thread need not unlock after a loss, so its hold can outlive it.
                holds.keySet().removeIf(owner -> !owner.thread().isAlive());
            }
        }

        private LockLostException lost(Hold hold) {
            noteLoss(hold);
            hold.hasThrown = true;
            return new LockLostException("The lock \"" + name + "\" with the fencing token "
                    + hold.handle.fencingToken() + " was lost while this thread held it. This member was cut off or"
                    + " closed, or an operator has released the lock.");
        }

        private Hold requireHold() {
            Hold hold = holds.get(owner());
            if (hold == null) {
                throw new IllegalMonitorStateException("The current thread does not hold the lock \"" + name + "\".");
            }
            return hold;
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("A distributed lock has no conditions. Watch a map instead.");
        }

        @Override
        public boolean isHeldByCurrentThread() {
            Hold hold = holds.get(owner());
            if (hold != null && !hold.use.isProtected()) {
                noteLoss(hold);
            }
            return hold != null && !hold.isLossKnown;
        }

        @Override
        public int getHoldCount() {
            Hold hold = holds.get(owner());
            return hold == null || hold.isLossKnown ? 0 : hold.count;
        }

        @Override
        public long fencingToken() {
            return handle().fencingToken();
        }

        @Override
        public LockHandle handle() {
            return requireHold().handle;
        }

        private ThreadHolds member() {
            return ThreadHolds.this;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof View view && view.member().equals(member()) && view.name.equals(name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return "FencedLock[" + name + "]";
        }
    }
}
