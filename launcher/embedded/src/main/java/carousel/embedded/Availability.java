package carousel.embedded;

import carousel.api.node.NodeStatus;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.replication.Replica;
import carousel.embedded.internal.Deadline;
import carousel.embedded.internal.Interrupts;
import carousel.embedded.internal.members.RingMembers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a node that a builder starts can use locks and maps. Only the voters count, so members that do not vote or
 * have never run cannot delay a start.
 */
final class Availability {
    private static final Logger LOG = LoggerFactory.getLogger(Carousel.class);
    private static final long POLL_MILLIS = 100;

    /** The time after which a start that still waits logs the reason. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private Availability() {}

    /**
     * Blocks until the node is available.
     *
     * @param mayRestart whether to give up when the node has started with the wrong ids
     * @return false if the node must restart
     * @throws IllegalStateException if the node stops or cannot take part, the timeout expires or the thread is interrupted
     */
    static boolean await(ClusterNode node, RingMembers ring, Deadline deadline, boolean mayRestart) {
        Replica replica = HostedCoordinator.of(node.coordinator()).replica();
        CompletableFuture<Void> ready = replica.ready();
        long startNanos = System.nanoTime();
        boolean isReported = false;
        while (!mayRestart || !ring.hasWrongIds()) {
            try {
                ready.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                ring.started();
                return true;
            } catch (TimeoutException e) {
                node.checkRunning();
            } catch (ExecutionException e) {
                node.checkRunning();
                String reasons = replica.status().reason() + " " + String.join(" ", ring.conflicts());
                throw new IllegalStateException(reasons.strip(), e.getCause());
            } catch (InterruptedException e) {
                throw Interrupts.whileWaiting(e);
            }
            long waitedNanos = System.nanoTime() - startNanos;
            if (deadline.hasPassed()) {
                throw new IllegalStateException(
                        "Timed out after " + deadline.timeout().toMillis()
                                + " ms waiting for a majority of the voters. " + explain(node, ring, replica));
            }
            if (!isReported && waitedNanos > REPORT_NANOS) {
                isReported = true;
                LOG.info("The start is still waiting. {}", replica.status().reason());
            }
        }
        LOG.info("Restarting the node with the node ids that the other nodes use");
        return false;
    }

    private static String explain(ClusterNode node, RingMembers ring, Replica replica) {
        NodeStatus status = node.status();
        List<String> conflicts = ring.conflicts();
        return "The members are " + ring.list() + ", and the ring has the nodes "
                + status.ring().members() + ". " + replica.status().reason()
                + (conflicts.isEmpty()
                                && status.ring().members().size()
                                        < status.nodeNames().size()
                        ? " " + MissingMembers.advice(node)
                        : "")
                + (conflicts.isEmpty() ? "" : " " + String.join(" ", conflicts));
    }
}
