package carousel.blocks.internal.host;

import carousel.api.cpg.Cpg;
import carousel.blocks.Coordinator;
import carousel.blocks.Subscription;
import carousel.blocks.internal.callbacks.LockUse;
import carousel.blocks.internal.replication.Replica;
import carousel.common.log.Futures;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@link Coordinator} as its embedded node sees it. Thread-safe; no method blocks. */
public abstract class HostedCoordinator {
    private static final AtomicReference<@Nullable Function<Coordinator, HostedCoordinator>> ACCESS =
            new AtomicReference<>();
    private static final Map<Coordinator, Cpg> OPEN = new ConcurrentHashMap<>();

    /** Called when the class {@link Coordinator} is loaded, which keeps this view out of the public API. */
    public static void setAccess(Function<Coordinator, HostedCoordinator> access) {
        ACCESS.set(access);
    }

    public static HostedCoordinator of(Coordinator coordinator) {
        return Objects.requireNonNull(ACCESS.get()).apply(coordinator);
    }

    /** Records a coordinator until it has left its group. */
    public static void register(Coordinator coordinator, Cpg cpg) {
        OPEN.put(coordinator, cpg);
        Futures.ignore(of(coordinator).replica().closed().thenRun(() -> OPEN.remove(coordinator)));
    }

    /**
     * Returns the coordinators that have not left their groups on a node. Stopping the node releases all their locks.
     */
    public static List<Coordinator> openOn(Cpg cpg) {
        return OPEN.entrySet().stream()
                .filter(entry -> entry.getValue().equals(cpg))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the replica. Its futures complete on its own threads, so their callbacks must not block. */
    public abstract Replica replica();

    /** Sets the task that runs when the state, the voters or the addresses in the replica's status have changed. */
    public abstract void onStatusChange(Runnable task);

    /** Lets the coordinator's administration show and change the ring's nodes. */
    public abstract void setNodeList(NodeList nodes);

    /**
     * Revokes the locks as {@link Coordinator#close} does, and then calls {@link Replica#withdraw}. Requests for locks
     * wait until {@link #rejoin}.
     *
     * @return a future that completes when the member has withdrawn, and never fails
     */
    public abstract CompletableFuture<Void> withdraw(String reason);

    /** Undoes {@link #withdraw}. Does nothing if the member has not withdrawn. */
    public abstract void rejoin();

    /** Returns whether the current thread is inside a holder's callback that {@link Coordinator#close} waits for. */
    public abstract boolean isInCallback();

    /** Returns whether {@link Coordinator#close} has not released a lock, because it is in use while the JVM exits. */
    public abstract boolean keepsLockUntilExit();

    /** Reports the ids of the nodes that have a session, and then each change. The list is empty while unavailable. */
    public abstract Subscription onNodesChange(Consumer<List<Integer>> listener);

    /**
     * Makes {@link Coordinator#close} wait for the current thread's work under a lock that an adapter keeps in a map.
     */
    public abstract LockUse awaitAtClose(String lock);

    public abstract MapSweeper sweeper();

    public abstract MemberWatchdog watchdog();
}
