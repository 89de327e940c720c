package carousel.embedded;

import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import carousel.blocks.CoordinatorStatus;
import carousel.embedded.internal.Deadline;
import carousel.framework.LoopbackNetwork.Place;
import carousel.framework.NetworkFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Waits until the nodes of a {@link LoopbackCluster} have noticed its current faults, and have recovered from others.
 */
final class Settling {
    private static final long POLL_MILLIS = 10;

    private record View(NodeStatus node, CoordinatorStatus coordinator) {
        int id() {
            return node.nodeId();
        }
    }

    private Settling() {}

    /**
     * Blocks until the running nodes have settled.
     *
     * @throws IllegalStateException if the timeout expires; the message describes a node that has not settled
     */
    static void await(List<ClusterNode> nodes, NetworkFaults faults, Duration timeout) throws InterruptedException {
        Deadline deadline = new Deadline(timeout);
        while (true) {
            Optional<String> obstacle = findObstacle(nodes, faults);
            if (obstacle.isEmpty()) {
                return;
            }
            if (deadline.hasPassed()) {
                throw new IllegalStateException("Timed out after " + timeout.toMillis()
                        + " ms waiting for the cluster to settle (" + faults + "). " + obstacle.get());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static Optional<String> findObstacle(List<ClusterNode> nodes, NetworkFaults faults) {
        List<View> running = new ArrayList<>();
        for (ClusterNode node : nodes) {
            try {
                if (node.isRunning()) {
                    running.add(new View(node.status(), node.coordinator().status()));
                }
            } catch (IllegalStateException e) { // The node is stopping, or the machine is busy.
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return running.stream()
                .flatMap(view -> findObstacle(view, side(view, running, faults)).stream())
                .findFirst();
    }

    /** Returns the ids of the nodes that should share a node's ring. A test may also have removed a member. */
    private static List<Integer> side(View view, List<View> running, NetworkFaults faults) {
        return running.stream()
                .filter(other -> !faults.isCut(new Place(view.id(), 0), new Place(other.id(), 0)))
                .filter(other -> other.node().nodeNames().containsKey(view.id())
                        && view.node().nodeNames().containsKey(other.id()))
                .map(View::id)
                .toList();
    }

    private static Optional<String> findObstacle(View view, List<Integer> side) {
        NodeStatus node = view.node();
        if (node.ring().state() != RingState.OPERATIONAL
                || !node.synchronised()
                || !node.ring().members().equals(side)) {
            return Optional.of("Node " + view.id() + " is " + node.ring().state() + " with the members "
                    + node.ring().members() + ", expected a synchronised ring of " + side + ".");
        }
        CoordinatorStatus coordinator = view.coordinator();
        List<Integer> voters =
                coordinator.voters().stream().filter(side::contains).toList();
        boolean hasMajority = 2 * voters.size() > coordinator.voters().size();
        // A member that has just started may know no voters yet, and must not pass for one in a minority.
        boolean isSettled = hasMajority
                ? coordinator.available()
                        && Set.copyOf(coordinator.reachableVoters()).equals(Set.copyOf(voters))
                : !coordinator.available() && !coordinator.voters().isEmpty();
        return isSettled
                ? Optional.empty()
                : Optional.of("Node " + view.id() + " is " + coordinator.state() + " with the voters "
                        + coordinator.reachableVoters() + ", expected " + voters + ". " + coordinator.reason());
    }
}
