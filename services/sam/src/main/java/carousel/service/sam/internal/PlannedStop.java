package carousel.service.sam.internal;

import carousel.api.loop.EventLoop;
import carousel.api.quorum.Votequorum;
import carousel.common.log.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the applications before the node stops, or only the singletons before this bundle stops. Each application gets
 * its own stop timeout, and the whole stop has a deadline that does not depend on the supervisor's event loop.
 * Thread-safe.
 */
final class PlannedStop {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** The time after the longest stop timeout for killing processes and releasing mounts. */
    static final long MARGIN_MILLIS = 10_000;

    /** The longest stop timeout on a node that has failed. With its margin, it is less than the launcher's timeout. */
    static final long FAILURE_TIMEOUT_MILLIS = 5000;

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
    private long deadlineNanos;
    private boolean isNodeStopping;
    private boolean hasNodeFailed;
    private boolean isOverdue;

    PlannedStop(EventLoop loop, Supervisor supervisor, Singletons singletons, Supplier<@Nullable Votequorum> votes) {
        this.loop = loop;
        this.supervisor = supervisor;
        this.singletons = singletons;
        this.votes = votes;
    }

    /** Begins to move the singletons to other nodes, unless the node is stopping anyway. */
    synchronized void beginBundleStop() {
        if (!isNodeStopping) {
            setDeadline(supervisor.longestStopTimeoutMillis() + MARGIN_MILLIS);
            handedOver = singletons.handOver(false);
        }
    }

    /** Begins to stop all applications. A repeated call has an effect only if the node has failed meanwhile. */
    synchronized void beginNodeStop(boolean hasFailed) {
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
    CompletableFuture<Boolean> applicationsStopped() {
        return applicationsStopped.copy();
    }

    synchronized boolean isNodeStopping() {
        return isNodeStopping;
    }

    private void setDeadline(long millis) {
        deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private long millisToDeadline() {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime());
    }

    /** Advances the stop without blocking. Returns the milliseconds that it may still take, or 0 if it is over. */
    synchronized long poll() {
        if (isOverdue || (handedOver.isDone() && stopped.isDone())) {
            return 0;
        }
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
            queryVotes();
        }
        return leftMillis;
    }

    /** Repeats the query during the stop, because other nodes may leave or return. */
    private void queryVotes() {
        Votequorum service = votes.get();
        if (service == null) {
            singletons.setNeededForQuorum(false);
            return;
        }
        voteQuery = service.info(0)
                .whenComplete((info, failure) -> singletons.setNeededForQuorum(
                        info != null && info.totalVotes() - info.node().votes() < info.quorum()));
    }

    /**
     * Blocks until the stop is over. Do not call it on the supervisor's event loop. An interrupt does not end the wait,
     * because the deployment interrupts a bundle that stops slowly, and the singletons would then be killed.
     *
     * @return whether the thread was interrupted. The caller must restore that when it has no more to wait for
     */
    boolean await() {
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
