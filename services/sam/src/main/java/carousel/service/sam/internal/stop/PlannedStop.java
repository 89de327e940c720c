package carousel.service.sam.internal.stop;

import carousel.api.config.QuorumConfiguration;
import carousel.api.loop.EventLoop;
import carousel.api.quorum.Votequorum;
import carousel.common.log.Futures;
import carousel.common.quorum.QuorumPrediction;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.singleton.Singletons;
import carousel.service.sam.internal.singleton.placement.PlacementService;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the applications before the node stops, or only the singletons before this bundle stops. Each application gets
 * its own stop timeout, and the whole stop has a deadline that does not depend on the supervisor's event loop. A node
 * that takes quorum with it also waits for the applications of the other nodes. Thread-safe.
 */
public final class PlannedStop {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** The time after the longest stop timeout for killing processes and releasing mounts. */
    static final long MARGIN_MILLIS = 10_000;

    /** The longest stop timeout on a node that has failed. With its margin, it is less than the launcher's timeout. */
    public static final long FAILURE_TIMEOUT_MILLIS = 5000;

    private static final long FAILURE_MARGIN_MILLIS = 1000;
    private static final long POLL_MILLIS = 20;

    private final EventLoop loop;
    private final Supervisor supervisor;
    private final Singletons singletons;
    private final Supplier<@Nullable Votequorum> votes;

    private final CompletableFuture<Boolean> applicationsStopped = new CompletableFuture<>();

    // All other fields are guarded by this.
    private CompletableFuture<?> handedOver = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> stopped = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> voteQuery = CompletableFuture.completedFuture(null);
    private @Nullable QuorumConfiguration rules;
    private long deadlineNanos;
    private long awaitedMillis;
    private boolean isNodeStopping;
    private boolean hasNodeFailed;
    private boolean isOverdue;

    public PlannedStop(
            EventLoop loop, Supervisor supervisor, Singletons singletons, Supplier<@Nullable Votequorum> votes) {
        this.loop = loop;
        this.supervisor = supervisor;
        this.singletons = singletons;
        this.votes = votes;
    }

    public synchronized void configure(QuorumConfiguration next) {
        rules = next;
    }

    /** Begins to move the singletons to other nodes, unless the node is stopping anyway. */
    public synchronized void beginBundleStop() {
        if (!isNodeStopping) {
            setDeadline(supervisor.longestStopTimeoutMillis() + MARGIN_MILLIS);
            handedOver = singletons.handOver(false);
        }
    }

    /** Begins to stop all applications. A repeated call has an effect only if the node has failed meanwhile. */
    public synchronized void beginNodeStop(boolean hasFailed) {
        if (!isNodeStopping) {
            isNodeStopping = true;
            setDeadline(supervisor.longestStopTimeoutMillis() + MARGIN_MILLIS);
            handedOver = singletons.handOver(true);
            stopAll(Long.MAX_VALUE);
        }
        if (hasFailed && !hasNodeFailed) {
            hasNodeFailed = true;
            setDeadline(Math.min(millisToDeadline(), FAILURE_TIMEOUT_MILLIS + FAILURE_MARGIN_MILLIS));
            stopAll(FAILURE_TIMEOUT_MILLIS);
        }
    }

    private void stopAll(long timeoutMillis) {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        stopped = done;
        boolean isAccepted = loop.tryExecute(() -> Futures.whenDone(
                supervisor.stopAll(timeoutMillis), LOG, "Stopping the applications", (nothing, failure) -> {
                    applicationsStopped.complete(failure == null);
                    done.complete(null);
                }));
        if (!isAccepted) {
            applicationsStopped.complete(false);
            done.complete(null);
        }
    }

    /** Returns a future that completes when the node's stop no longer waits for applications: true if all have exited. */
    public CompletableFuture<Boolean> applicationsStopped() {
        return applicationsStopped.copy();
    }

    public synchronized boolean isNodeStopping() {
        return isNodeStopping;
    }

    private void setDeadline(long millis) {
        deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private long millisToDeadline() {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime());
    }

    /** Advances the stop without blocking. Returns the milliseconds that it may still take, or 0 if it is over. */
    public synchronized long poll() {
        if (isOverdue || (handedOver.isDone() && stopped.isDone())) {
            return 0;
        }
        extendForOtherNodes();
        long leftMillis = millisToDeadline();
        if (leftMillis <= 0) {
            isOverdue = true;
            applicationsStopped.complete(false);
            LOG.warn(
                    stopped.isDone()
                            ? "Some singletons were not handed over in time. Other nodes start them after the takeover delay."
                            : "Some applications did not stop in time and will be killed by their guard processes.");
            return 0;
        }
        if (isNodeStopping && !handedOver.isDone() && voteQuery.isDone()) {
            singletons.startedPlacement().ifPresent(this::queryVotes);
        }
        return leftMillis;
    }

    /** The stops on the other nodes can begin long after this one, when a further node shuts down. */
    private void extendForOtherNodes() {
        long millis = singletons
                .startedPlacement()
                .map(PlacementService::awaitedStopMillis)
                .orElse(0L);
        if (millis > awaitedMillis && isNodeStopping && !hasNodeFailed) {
            LOG.info("This node waits for the applications of other nodes, which need its vote while they stop.");
            awaitedMillis = millis;
            setDeadline(Math.max(millisToDeadline(), millis + MARGIN_MILLIS));
        }
    }

    /** Repeats the query during the stop, because other nodes may return. */
    private void queryVotes(PlacementService placement) {
        Votequorum service = votes.get();
        QuorumConfiguration configured = rules;
        if (service == null || configured == null) {
            placement.setVotes(members -> true);
            return;
        }
        voteQuery = service.info(0)
                .thenCombine(service.nodes(), (info, nodes) -> QuorumPrediction.of(info, nodes, configured))
                .whenComplete(
                        (ring, failure) -> placement.setVotes(members -> ring == null || isQuorate(ring, members)));
    }

    private static boolean isQuorate(QuorumPrediction ring, Set<Integer> members) {
        QuorumPrediction left = ring;
        for (int nodeId : ring.members().keySet()) {
            left = members.contains(nodeId) ? left : left.without(nodeId);
        }
        return left.isQuorate();
    }

    /**
     * Blocks until the stop is over. Do not call it on the supervisor's event loop. An interrupt does not end the wait,
     * because the deployment interrupts a bundle that stops slowly, and the singletons would then be killed.
     *
     * @return whether the thread was interrupted. The caller must restore that when it has no more to wait for
     */
    public boolean await() {
        boolean wasInterrupted = false;
        while (poll() > 0) {
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        return wasInterrupted;
    }
}
