package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.text.log.Futures;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A distributed lock that is granted to the members of a group in the order of their requests. It is not reentrant.
 *
 * <p><b>Fencing.</b> A holder that is partitioned, or whose JVM pauses, learns late that it has lost the lock. Another
 * member may already hold it by then. Each grant therefore has a fencing token. Pass the token to the protected
 * resource, and make the resource reject any token lower than the highest it has seen.
 *
 * <p>Tokens are derived from the ring number. They keep increasing after a restart of all members, provided that the
 * nodes keep their state directories.
 *
 * <p><b>Limits.</b> The limits of {@link ReplicatedState} apply. In particular, members that disagree about the group
 * size can grant the lock twice with the same token. Also, a member is identified only by its node id and process id.
 * If a holder restarts with the same process id, as is usual in a container, before the others have detected its
 * failure, it can get the lock ahead of waiting members and with the previous token.
 *
 * <p>Thread-safe. Futures complete on {@link ForkJoinPool#commonPool()}, which has a single thread on a two-CPU
 * machine. Do not block in their callbacks: that can delay all other results, including {@link Holding#lost}.
 */
public final class ClusterLock implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLock.class);
    private static final long NO_TICKET = -1;

    private final Executor completionExecutor;
    private final LockTable table;
    private final ReplicatedState state;

    // Guarded by this. To avoid deadlock, take the monitor of state first and this monitor second.
    private final Map<Long, CompletableFuture<Holding>> waiting = new HashMap<>();

    /** The numbers of the lock requests (tickets) whose ENQUEUE command is in flight. */
    private final Set<Long> enqueuing = new HashSet<>();

    private final Set<Long> releasing = new HashSet<>();
    private @Nullable Holding holding;
    private long lastTicket;
    private boolean isAvailable;

    /** One grant of the lock to this member. Thread-safe. */
    public final class Holding implements AutoCloseable {
        private final long ticket;
        private final long token;
        private final CompletableFuture<Void> lost = new CompletableFuture<>();

        private Holding(long ticket, long token) {
            this.ticket = ticket;
            this.token = token;
        }

        /**
         * Returns the fencing token. It is higher than all earlier ones, within the limits given for {@link
         * ClusterLock}.
         */
        public long token() {
            return token;
        }

        /** Returns whether this member still considers itself the holder. Another member may already hold the lock. */
        public boolean isHeld() {
            synchronized (ClusterLock.this) {
                return holding == this;
            }
        }

        /**
         * Returns a future that completes when the lock is lost other than by {@link #close}, for example because a
         * majority is unreachable. It completes on the common pool, so it is delayed while that pool is busy.
         */
        public CompletableFuture<Void> lost() {
            return lost.copy();
        }

        /** Releases the lock without waiting for the other members. Does nothing if it was already released or lost. */
        @Override
        public void close() {
            synchronized (ClusterLock.this) {
                if (holding != this) {
                    return;
                }
                holding = null;
            }
            release(ticket);
        }
    }

    /**
     * Joins the group that shares a lock. This does not acquire the lock.
     *
     * @param name the name of the lock and of its process group
     * @param size the number of nodes that run a member when the group is complete; must be the same on all members
     */
    public static ClusterLock join(Cpg cpg, String name, int size) {
        return new ClusterLock(table -> ReplicatedState.join(cpg, name, size, table), ForkJoinPool.commonPool());
    }

    /** @param completionExecutor the executor that completes the returned futures */
    ClusterLock(Function<StateMachine, ReplicatedState> stateFactory, Executor completionExecutor) {
        this.completionExecutor = completionExecutor;
        table = new LockTable(new Watcher());
        // Holding the monitor delays callbacks to the Watcher until the field "state" is assigned.
        synchronized (this) {
            state = stateFactory.apply(table);
        }
        failRequestsOnClose();
    }

    /**
     * Requests the lock.
     *
     * @return a future that completes when this member holds the lock. It stays pending while there is no majority.
     *     Cancel it or let it time out to withdraw the request. It fails with a {@link CorosyncException} with status
     *     BAD_HANDLE if this object is closed
     */
    public CompletableFuture<Holding> acquire() {
        CompletableFuture<Holding> result = new CompletableFuture<>();
        long ticket;
        synchronized (this) {
            ticket = ++lastTicket;
            waiting.put(ticket, result);
            enqueuing.add(ticket);
        }
        Futures.whenDone(result, LOG, "Withdrawing a lock request", (held, problem) -> {
            if (problem != null && removeRequest(ticket)) {
                release(ticket);
            }
        });
        enqueue(ticket);
        return result;
    }

    private synchronized boolean removeRequest(long ticket) {
        return waiting.remove(ticket) != null;
    }

    private synchronized @Nullable CompletableFuture<Holding> waiting(long ticket) {
        return waiting.get(ticket);
    }

    /** Adds a lock request (ticket) to the replicated queue as soon as the group has a majority. */
    private void enqueue(long ticket) {
        CompletableFuture<byte[]> enqueued =
                state.ready().thenCompose(ready -> state.submit(LockTable.command(LockTable.ENQUEUE, ticket)));
        Futures.whenDone(
                enqueued, LOG, "Requesting the lock", (response, problem) -> enqueueCompleted(ticket, problem));
    }

    private void enqueueCompleted(long ticket, @Nullable Throwable problem) {
        if (problem != null) {
            Throwable cause = cause(problem);
            CompletableFuture<Holding> result = waiting(ticket);
            boolean isRetryable = cause instanceof CorosyncException rejection
                    && (rejection.status() == CorosyncStatus.TRY_AGAIN
                            || rejection.status() == CorosyncStatus.INTERRUPT);
            if (result != null && !isRetryable) {
                result.completeExceptionally(cause);
            }
        }
        synchronized (state) {
            synchronized (this) {
                enqueuing.remove(ticket);
                reconcile();
            }
        }
    }

    /**
     * Removes a lock request from the replicated queue. Retries until that succeeds, because a request that stayed in
     * the queue would block the other members.
     */
    private void release(long ticket) {
        synchronized (this) {
            if (!releasing.add(ticket)) {
                return;
            }
        }
        CompletableFuture<byte[]> released = state.submit(LockTable.command(LockTable.RELEASE, ticket));
        Futures.whenDone(released, LOG, "Releasing the lock", (response, problem) -> {
            synchronized (this) {
                releasing.remove(ticket);
            }
            if (problem != null) {
                Futures.logFailureAtDebug(state.ready().thenRun(() -> release(ticket)), LOG, "Releasing the lock");
            }
        });
    }

    /** Leaves the group. If this member holds the lock, it passes to the next waiting member. */
    @Override
    public void close() {
        state.close();
    }

    /** Makes pending lock requests fail if the replicated state is closed while the group has no majority. */
    private void failRequestsOnClose() {
        Futures.whenDone(state.ready(), LOG, "Cancelling the lock requests", (ready, problem) -> {
            if (problem != null) {
                failPendingRequests(cause(problem));
            }
        });
    }

    private void failPendingRequests(Throwable failure) {
        List<CompletableFuture<Holding>> left;
        synchronized (this) {
            left = List.copyOf(waiting.values());
            waiting.clear();
        }
        left.forEach(result -> completionExecutor.execute(() -> result.completeExceptionally(failure)));
    }

    private static Throwable cause(Throwable problem) {
        return problem.getCause() == null ? problem : problem.getCause();
    }

    /** Reacts to changes of the lock table. Called in delivery order, with the monitor of {@code state} held. */
    private final class Watcher implements LockTable.Watcher {
        @Override
        public void changed() {
            synchronized (ClusterLock.this) {
                reconcile();
            }
        }

        @Override
        public void availabilityChanged(boolean available) {
            synchronized (ClusterLock.this) {
                isAvailable = available;
                if (!available) {
                    revokeHolding();
                    failRequestsOnClose();
                }
            }
        }
    }

    private void reconcile() {
        LockTable.Ticket holder = table.holder();
        long first = holder != null && holder.member().equals(state.self()) ? holder.number() : NO_TICKET;
        Holding held = holding;
        if (held != null && (held.ticket != first || held.token != table.token())) {
            revokeHolding();
        }
        CompletableFuture<Holding> result = isAvailable ? waiting.remove(first) : null;
        if (result != null) {
            Holding granted = new Holding(first, table.token());
            holding = granted;
            completionExecutor.execute(() -> {
                if (!result.complete(granted)) { // The request was cancelled in the meantime.
                    granted.close();
                }
            });
        }
        Set<Long> own = new HashSet<>();
        for (LockTable.Ticket ticket : table.tickets()) {
            if (ticket.member().equals(state.self())) {
                own.add(ticket.number());
            }
        }
        for (long number : own) { // Withdraw this member's lock requests that no caller waits for any more.
            if (!waiting.containsKey(number) && (holding == null || holding.ticket != number)) {
                release(number);
            }
        }
        // Resubmit the lock requests that the majority removed while this member was partitioned.
        for (long number : List.copyOf(waiting.keySet())) {
            if (!own.contains(number) && enqueuing.add(number)) {
                enqueue(number);
            }
        }
    }

    private void revokeHolding() {
        Holding held = holding;
        holding = null;
        if (held != null) {
            completionExecutor.execute(() -> held.lost.complete(null));
        }
    }
}
