package carousel.embedded;

import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import carousel.embedded.internal.Deadline;

/** Waits until a node that starts from a configuration file is in a ring with a majority of its nodelist. */
final class Majority {
    private static final long POLL_MILLIS = 20;

    private Majority() {}

    /**
     * Blocks until the node has a majority, and returns it. Closes the node if that fails.
     *
     * @throws IllegalStateException if the node stops, the timeout expires or the thread is interrupted
     */
    static ClusterNode await(ClusterNode node, Deadline deadline) {
        try {
            for (NodeStatus status = node.status(); !isReached(status); status = node.status()) {
                if (deadline.hasPassed()) {
                    throw new IllegalStateException(
                            "Timed out after " + deadline.timeout().toMillis()
                                    + " ms waiting for a majority of the members " + status.nodeNames()
                                    + ". The ring has the nodes "
                                    + status.ring().members()
                                    + ". " + MissingMembers.advice(node));
                }
                Thread.sleep(POLL_MILLIS);
            }
            return node;
        } catch (InterruptedException e) {
            try (node) {
                throw new IllegalStateException("Interrupted while waiting for a majority.", e);
            } finally {
                Thread.currentThread().interrupt();
            }
        } catch (RuntimeException e) {
            try (node) {
                throw e;
            }
        }
    }

    private static boolean isReached(NodeStatus status) {
        return status.synchronised()
                && status.ring().state() == RingState.OPERATIONAL
                && 2 * status.ring().members().size() > status.nodeNames().size();
    }
}
