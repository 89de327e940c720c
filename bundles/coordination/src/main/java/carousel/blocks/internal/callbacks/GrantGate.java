package carousel.blocks.internal.callbacks;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one member may hold locks. A grant is valid only while the member has been available, and has not
 * begun to leave its group, ever since. A member that leaves waits here for the holders of its locks.
 *
 * <p>Thread-safe, except for the methods that belong to the serial executor. Only {@link #closeAndWait} blocks.
 */
public final class GrantGate {
    public static final Duration DEFAULT_REVOCATION_TIMEOUT = Duration.ofSeconds(10);

    private final Callbacks callbacks;
    private final Executor serial;
    private final Runnable onSuspensionChange;

    /** Counts the losses of availability. It rises before the serial executor gets to them. */
    private final AtomicLong interruptions = new AtomicLong();

    /** Counts the calls of {@link #suspend} likewise. They invalidate the handles, but the locks stay exclusive. */
    private final AtomicLong suspensions = new AtomicLong();

    /** Includes the calls for grants that were lost, because a JVM that exits would cut those short too. */
    private final HolderCalls allCalls = new HolderCalls();

    private final AtomicBoolean isClosing = new AtomicBoolean();
    private volatile Duration revocationTimeout = DEFAULT_REVOCATION_TIMEOUT;

    /** Tests the latest period of availability, whose lease can end before the state machine is notified (Z-18). */
    private volatile BooleanSupplier latestPeriod = () -> false;

    // Used only in the serial executor.
    private long handledInterruptions;
    private long handledSuspensions;
    private BooleanSupplier period = () -> false;
    private boolean isSuspended;

    /** @param onSuspensionChange runs in the serial executor after {@link #isSuspended} may have changed */
    public GrantGate(Callbacks callbacks, Executor serial, Runnable onSuspensionChange) {
        this.callbacks = callbacks;
        this.serial = serial;
        this.onSuspensionChange = onSuspensionChange;
    }

    /** The validity of one grant. Thread-safe. */
    public final class Validity {
        private final BooleanSupplier periodAtGrant = period;
        private final long interruptionsAtGrant = handledInterruptions;
        private final long suspensionsAtGrant = handledSuspensions;

        private Validity() {}

        /** Returns whether the member has been available ever since the grant. */
        public boolean isExclusive() {
            return interruptionsAtGrant == interruptions.get() && periodAtGrant.getAsBoolean();
        }

        /** Returns whether the member has been suspended since the grant. */
        public boolean isRevoked() {
            return suspensionsAtGrant != suspensions.get();
        }

        public boolean isValid() {
            return !isRevoked() && isExclusive();
        }
    }

    /**
     * Begins a grant, in the serial executor. A member that leaves then waits for the holder's use of the lock.
     *
     * @return null if the lease has ended or a suspension has begun, which the serial executor is yet to handle
     */
    public @Nullable Validity tryGrant(LockUse use) {
        if (!period.getAsBoolean()) {
            return null;
        }
        synchronized (suspensions) {
            if (handledSuspensions != suspensions.get()) {
                return null;
            }
            allCalls.add(use.call());
        }
        return new Validity();
    }

    /**
     * Records a new period of availability, and then runs a task in the same step of the serial executor.
     *
     * @param newPeriod see {@link carousel.blocks.internal.replication.Replica#availability}
     */
    public void available(BooleanSupplier newPeriod, Runnable then) {
        latestPeriod = newPeriod;
        serial.execute(() -> {
            period = newPeriod;
            then.run();
        });
    }

    /** Invalidates all grants, and then runs a task in the serial executor. */
    public void unavailable(Runnable then) {
        interruptions.incrementAndGet();
        serial.execute(() -> {
            handledInterruptions++;
            then.run();
        });
    }

    /** Returns false as soon as the lease of the latest period of availability has ended. */
    public boolean isLeaseValid() {
        return latestPeriod.getAsBoolean();
    }

    // ---- Leaving the group

    public void setRevocationTimeout(Duration timeout) {
        revocationTimeout = timeout;
    }

    public Duration revocationTimeout() {
        return revocationTimeout;
    }

    /** Returns whether no grants may be made. Call it in the serial executor. */
    public boolean isSuspended() {
        return isSuspended;
    }

    public boolean isClosing() {
        return isClosing.get();
    }

    /**
     * Revokes all grants, and allows no further ones until {@link #resume}. The member stays available, so the holders'
     * callbacks can still write.
     *
     * @return a future that completes when the holders have finished or timed out, and never fails
     */
    public CompletableFuture<Void> suspend() {
        synchronized (suspensions) {
            suspensions.incrementAndGet();
        }
        serial.execute(() -> {
            handledSuspensions++;
            isSuspended = true;
            onSuspensionChange.run();
        });
        return allCalls.allFinished(revocationTimeout);
    }

    public void resume() {
        serial.execute(() -> {
            isSuspended = isClosing.get();
            onSuspensionChange.run();
        });
    }

    /** Suspends permanently. Waiting and later requests fail, so that they cannot block a holder's callback. */
    public CompletableFuture<Void> close() {
        isClosing.set(true);
        return suspend();
    }

    /**
     * Closes, and waits for the callbacks despite interrupts. A callback that begins the closing counts as returned.
     *
     * @return whether the member may leave now. It may not if a holder {@linkplain #keepsLockUntilExit keeps its lock}.
     *     The result is also false, without waiting, for a callback that another caller of this method is waiting for
     */
    public boolean closeAndWait() {
        if (isClosing.getAndSet(true) && isInCallback()) {
            return false;
        }
        CompletableFuture<Void> revoked = close();
        allCalls.finishOnCurrentThread();
        allCalls.awaitUninterruptibly(revoked);
        return revoked.isDone();
    }

    /** Returns whether the JVM is exiting, and a holder is still working after the revocation timeout. */
    public boolean keepsLockUntilExit() {
        return allCalls.keepLockUntilExit();
    }

    /** Makes a leaving member wait for a holder's callback. */
    public void awaitAtClose(HolderCall call) {
        allCalls.add(call);
    }

    /** Makes a leaving member wait for the current thread's work. */
    public LockUse awaitAtClose(String name) {
        LockUse use = new LockUse(name, callbacks);
        use.claim();
        allCalls.add(use.call());
        return use;
    }

    /** Returns whether the current thread is inside a callback that a release waits for. */
    public boolean isInCallback() {
        return allCalls.isOnCurrentThread();
    }
}
