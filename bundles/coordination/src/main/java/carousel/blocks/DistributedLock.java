package carousel.blocks;

import carousel.blocks.concurrent.FencedLock;
import carousel.blocks.internal.callbacks.LockUse;
import carousel.blocks.internal.objects.LockQueue;
import carousel.blocks.internal.objects.ObjectNames;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A named lock that is granted in the order of the requests. It passes to the next request when its holder releases it,
 * stops or is cut off from the majority; the application has no lease to renew. Each grant has a {@linkplain
 * LockHandle#fencingToken fencing token}.
 *
 * <p>The lock belongs to a {@link LockHandle}, not to a thread. It is not reentrant: a second request of the same
 * thread waits like any other. {@link #asLock} returns a view that is. Thread-safe, and cheap to create.
 *
 * <p>A request fails with {@link NotAppliedException} if the member has left its group, and with {@link
 * LimitExceededException} beyond {@link Limits#MAX_LOCK_REQUESTS} or {@link Limits#MAX_GROUP_LOCK_REQUESTS}. A
 * failed request never keeps the lock.
 */
public final class DistributedLock {
    private final String name;
    private final SharedObjects objects;

    DistributedLock(String name, SharedObjects objects) {
        this.name = name;
        this.objects = objects;
    }

    /**
     * Blocks until the lock is granted. The request also waits while no majority is reachable.
     *
     * @throws InterruptedException if the thread is interrupted; the request is withdrawn
     */
    public LockHandle acquire() throws InterruptedException {
        return await(null).orElseThrow();
    }

    /**
     * Takes the lock if it is free. Blocks for one round trip to a majority, and is not interruptible.
     *
     * @return the handle, or empty if the lock has a holder
     * @throws NotAppliedException if no majority is reachable; at the latest half a second after this member has
     *     become unavailable
     */
    public Optional<LockHandle> tryAcquire() {
        return awaitUninterruptibly(Duration.ZERO);
    }

    private Optional<LockHandle> awaitUninterruptibly(@Nullable Duration timeout) {
        try {
            return requestForThisThread(timeout).outcome.join();
        } catch (CompletionException e) {
            throw DeferredOperation.unchecked(Futures.cause(e));
        } catch (OutOfMemoryError e) {
            throw orphaned(e);
        } finally {
            LockUse.endWaiting();
        }
    }

    /** The request may still be granted, and no caller could then release the lock. */
    private OutOfMemoryError orphaned(OutOfMemoryError failure) {
        return objects.callbacks().lostTasks().rethrow(failure);
    }

    private LockRequests.Request requestForThisThread(@Nullable Duration timeout) {
        if (timeout == null) {
            LockUse.beginWaiting(() -> objects.locks().currentGrant(name));
        }
        LockRequests.Request request = objects.locks().request(name, timeout);
        request.use.claim();
        return request;
    }

    /**
     * Blocks until the lock is granted or the timeout expires. The request also waits while no majority is reachable.
     *
     * <p>A free lock is granted however short the timeout is. To that end, an available member waits up to five further
     * seconds for the first response of the majority.
     *
     * @param timeout zero has the meaning of {@link #tryAcquire()}
     * @return the handle, or empty after the timeout
     * @throws InterruptedException if the thread is interrupted; the request is withdrawn
     */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return await(Objects.requireNonNull(timeout, "timeout"));
    }

    private Optional<LockHandle> await(@Nullable Duration timeout) throws InterruptedException {
        LockRequests.Request request = requestForThisThread(timeout);
        try {
            return request.outcome.get();
        } catch (InterruptedException e) {
            Futures.ignore(request.release());
            throw e;
        } catch (ExecutionException e) {
            throw DeferredOperation.unchecked(Objects.requireNonNull(e.getCause()));
        } catch (OutOfMemoryError e) {
            throw orphaned(e);
        } finally {
            LockUse.endWaiting();
        }
    }

    /** Requests the lock like {@link #acquire}. Cancel the future, or let it time out, to withdraw the request. */
    public CompletableFuture<LockHandle> acquireAsync() {
        return objects.locks().request(name, null).deliver(Optional::orElseThrow);
    }

    /** Requests the lock like {@link #tryAcquire()}. Cancel the future to withdraw the request. */
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return tryAcquireAsync(Duration.ZERO);
    }

    /** Requests the lock like {@link #tryAcquire(Duration)}. Cancel the future to withdraw the request. */
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        return objects.locks()
                .request(name, Objects.requireNonNull(timeout, "timeout"))
                .deliver(outcome -> outcome);
    }

    /** Returns this lock as a reentrant {@link java.util.concurrent.locks.Lock}. Does not block. */
    public FencedLock asLock() {
        return objects.holds()
                .view(
                        name.substring(ObjectNames.LOCK_PREFIX.length()),
                        this,
                        () -> awaitUninterruptibly(null).orElseThrow());
    }

    /**
     * Returns the holder, or empty if the lock is free. The read is linearizable and blocks for one round trip.
     *
     * @throws NotAppliedException if no majority is reachable
     */
    public Optional<LockHolder> holder() {
        return objects.read(state -> {
                    LockQueue queue = state.lock(name);
                    return Optional.ofNullable(queue.holder())
                            .map(ticket ->
                                    new LockHolder(ticket.member().address().nodeId(), queue.token()));
                })
                .await();
    }
}
