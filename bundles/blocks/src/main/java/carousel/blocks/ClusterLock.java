package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.machines.LockTable;
import carousel.blocks.internal.objects.LockQueue;
import carousel.blocks.internal.objects.ObjectCommands.LockAction;
import carousel.blocks.internal.objects.Tree;
import carousel.blocks.internal.replication.SystemEnvironment;
import carousel.common.log.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A distributed lock that is granted to the members of a group in the order of their requests. It is not reentrant.
 *
 * <p><b>Fencing.</b> A holder that is partitioned, or whose JVM pauses, learns late that it has lost the lock. Another
 * member may already hold it by then. Each grant therefore has a fencing token. Pass the token to the protected
 * resource, and make the resource reject any token lower than the highest it has seen.
 *
 * <p>See {@link ReplicatedState} for partitions and restarts. Thread-safe. Futures complete on threads of the library,
 * on which a blocked callback stops no other.
 *
 * @deprecated use {@link Coordinator#lock}, which has timeouts and needs no group for each lock
 */
@Deprecated(since = "0.3.0")
public final class ClusterLock implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLock.class);

    /** The group has one lock, so its name does not matter. */
    private static final String LOCK = "";

    private final LockTable table = new LockTable(new Watcher());
    private final LockRequests requests;
    private final ReplicatedState state;

    /** One grant of the lock to this member. Thread-safe. */
    @SuppressWarnings("ClassCanBeStatic") // The released class is not static.
    public final class Holding implements AutoCloseable {
        private final LockRequests.Request request;
        private final long token;

        private Holding(LockRequests.Request request, long token) {
            this.request = request;
            this.token = token;
        }

        /** Returns the fencing token. It is higher than all earlier ones. */
        public long token() {
            request.use.touch();
            return token;
        }

        /** Returns whether this member still considers itself the holder. Another member may already hold the lock. */
        public boolean isHeld() {
            request.use.touch();
            return request.isHeld();
        }

        /**
         * Returns a future that completes when the lock is lost other than by {@link #close}, for example because a
         * majority is unreachable.
         */
        public CompletableFuture<Void> lost() {
            return request.lost(false);
        }

        /** Releases the lock without waiting for the other members. Does nothing if it was already released or lost. */
        @Override
        public void close() {
            Futures.ignore(request.release());
        }
    }

    /**
     * Joins the group that shares a lock. This does not acquire the lock.
     *
     * @param name the name of the lock and of its process group
     * @param size the number of nodes that run a member when the group is complete; must be the same on all members
     */
    public static ClusterLock join(Cpg cpg, String name, int size) {
        // A ticket names its owner without an incarnation. Random ticket numbers keep a restarted process from taking
        // the ticket of its predecessor for its own.
        return new ClusterLock(
                table -> ReplicatedState.join(cpg, name, size, table),
                Callbacks.create(null),
                SystemEnvironment.INSTANCE.uniqueNumber() / 2);
    }

    ClusterLock(Function<StateMachine, ReplicatedState> stateFactory, Callbacks callbacks, long lastTicket) {
        requests = new LockRequests(new Queues(), callbacks, lastTicket);
        // Holding the monitor delays the report of availability until the field "state" is assigned.
        synchronized (this) {
            state = stateFactory.apply(table);
        }
        Futures.whenDone(
                state.ended(), LOG, "Ending the lock requests", (reason, failure) -> requests.terminate(reason));
    }

    /**
     * Requests the lock.
     *
     * @return a future that completes when this member holds the lock. It stays pending while there is no majority.
     *     Cancel it or let it time out to withdraw the request. It fails with a {@link CorosyncException} with status
     *     BAD_HANDLE if this object is closed
     */
    public CompletableFuture<Holding> acquire() {
        LockRequests.Request request = requests.request(LOCK, null);
        return request.deliver(
                outcome -> new Holding(request, outcome.orElseThrow().token()));
    }

    /** See {@link ReplicatedState#continueAfterLoss}. */
    public CompletableFuture<Void> continueAfterLoss() {
        return state.continueAfterLoss();
    }

    /**
     * Leaves the group. If this member holds the lock, it passes to the next waiting member after the callbacks of
     * {@link Holding#lost} have returned, and other threads have closed their holdings. Blocks for up to 10 seconds
     * for these, even if the thread is interrupted.
     */
    @Override
    public void close() {
        if (requests.gate().closeAndWait()) {
            state.close();
        }
    }

    private final class Queues implements LockRequests.Queues {
        @Override
        public Tree<LockQueue> current() {
            LockQueue queue = table.queue();
            return Tree.<LockQueue>empty().with(LOCK, queue.holder() == null ? null : queue);
        }

        @Override
        public CompletableFuture<?> send(LockAction action, String name, long number) {
            byte kind = action == LockAction.RELEASE ? LockTable.RELEASE : LockTable.ENQUEUE;
            return state.submit(LockTable.command(kind, number));
        }
    }

    private final class Watcher implements LockTable.Watcher {
        @Override
        public void granted(LockQueue.Ticket holder) {
            requests.granted(LOCK, holder);
        }

        @Override
        public void replaced() {
            requests.replaced();
        }

        @Override
        public void availabilityChanged(boolean available) {
            synchronized (ClusterLock.this) {
                if (available) {
                    requests.available(LockTable.owner(state.self()), state.availability());
                } else {
                    requests.unavailable();
                }
            }
        }
    }
}
