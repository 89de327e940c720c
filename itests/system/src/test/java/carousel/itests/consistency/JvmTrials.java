package carousel.itests.consistency;

import carousel.blocks.CoordinatorStatus.State;
import carousel.blocks.LockHandle;
import carousel.blocks.concurrent.FencedLock;
import carousel.blocks.concurrent.LockLostException;
import carousel.embedded.ClusterNode;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** The requests of {@link ConsistencyMember} that concern a stop of the JVM or its full heap. */
final class JvmTrials {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WIND_DOWN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration WAIT = Duration.ofSeconds(8);

    /** The steps, about a minute, for which an available member may fail to get a free lock. */
    private static final int MAX_AVAILABLE_STEPS = 3000;

    private final ClusterNode node;

    JvmTrials(ClusterNode node) {
        this.node = node;
    }

    /**
     * Works under a lock until the time is up, or until a second after the lock was revoked.
     *
     * @return "START END REASON" in the host's monotonic nanoseconds, or empty without a grant. The reason is "done",
     *     "stopped", or "disturbed" if a pause or a lack of the majority can have cost the lease
     */
    Optional<String> work(String name, boolean isReentrant, Duration time, Runnable onStart)
            throws InterruptedException {
        if (!isReentrant) {
            return node.lock(name).tryAcquire(WAIT).map(held -> {
                try (held) {
                    return workUnder(held, time, onStart);
                }
            });
        }
        FencedLock lock = node.lock(name).asLock();
        if (!lock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            return Optional.empty();
        }
        String result = workUnder(lock.handle(), time, onStart);
        try {
            lock.unlock();
        } catch (LockLostException e) {
            // The checker decides from the result whether the loss was allowed.
        }
        return Optional.of(result);
    }

    private String workUnder(LockHandle held, Duration time, Runnable onStart) {
        long startNanos = System.nanoTime();
        long endNanos = startNanos + time.toNanos();
        long nowNanos = startNanos;
        boolean isRevoked = false;
        AtomicBoolean isDisturbed = new AtomicBoolean(!held.isHeld());
        AtomicBoolean wasUnavailable = new AtomicBoolean();
        var subscription = node.onAvailabilityChange(available -> {
            if (wasUnavailable.getAndSet(!available)) {
                isDisturbed.set(true); // The member has returned, perhaps within one step.
            }
        });
        try (subscription) {
            onStart.run();
            do {
                long beforeNanos = nowNanos;
                LockSupport.parkNanos(STEP_NANOS);
                nowNanos = System.nanoTime();
                State state = node.coordinator().status().state();
                if (nowNanos - beforeNanos > PAUSE_NANOS || (state != State.AVAILABLE && state != State.CLOSED)) {
                    isDisturbed.set(true);
                }
                if (!isRevoked && !held.isHeld()) {
                    isRevoked = true;
                    endNanos = nowNanos + WIND_DOWN_NANOS;
                }
            } while (nowNanos - endNanos < 0);
        }
        String reason = isRevoked ? "stopped" : "done";
        return startNanos + " " + nowNanos + " " + (isDisturbed.get() ? "disturbed" : reason);
    }

    /** Requests an unused lock. Returns "granted", or else the member's state, which must not be AVAILABLE. */
    String tryFreeLock() {
        CompletableFuture<LockHandle> request =
                node.lock(UUID.randomUUID().toString()).acquireAsync();
        CompletableFuture<Void> released = request.thenAccept(LockHandle::close);
        State state = State.AVAILABLE;
        for (int step = 0; step < MAX_AVAILABLE_STEPS && state == State.AVAILABLE; step++) {
            LockSupport.parkNanos(STEP_NANOS);
            if (released.isDone() && !released.isCompletedExceptionally()) {
                return "granted";
            }
            state = node.coordinator().status().state();
        }
        request.cancel(false);
        return state.name();
    }

    /** Fills the heap like an oversized request, and keeps it full for a moment. */
    @SuppressWarnings("ReachabilityFenceUsage") // The rows are needed only until the pause has ended.
    static void fillHeap(long millis) {
        ConcurrentLinkedQueue<byte[]> rows = new ConcurrentLinkedQueue<>();
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        // Linking these two calls later would need memory.
        LockSupport.parkNanos(1);
        Reference.reachabilityFence(rows);
        try {
            while (rows.add(new byte[200])) {
                // Only the error ends this loop.
            }
        } catch (OutOfMemoryError e) {
            LockSupport.parkNanos(nanos);
        }
        Reference.reachabilityFence(rows);
    }
}
