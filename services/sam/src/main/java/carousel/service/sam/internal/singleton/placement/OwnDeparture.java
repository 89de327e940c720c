package carousel.service.sam.internal.singleton.placement;

import carousel.service.sam.internal.singleton.placement.Shutdown.Stage;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node's shutdown takes quorum from the others, and what it must wait for then.
 *
 * <p>The reports have one order, and a node leaves only after its own report has been delivered. Of all nodes that
 * shut down together, the one whose votes are needed has therefore seen the announcements of all earlier ones.
 */
final class OwnDeparture {
    private final ObservedCluster cluster;
    private boolean isNodeStopping;
    private boolean stopsCluster;

    /** Whether these ring members would be quorate without the others; null until the votes are known. */
    private @Nullable Predicate<Set<Integer>> isQuorate;

    OwnDeparture(ObservedCluster cluster) {
        this.cluster = cluster;
    }

    void begin() {
        isNodeStopping = true;
    }

    boolean hasBegun() {
        return isNodeStopping;
    }

    void setVotes(Predicate<Set<Integer>> next) {
        isQuorate = next;
    }

    void setStopsCluster(boolean next) {
        stopsCluster = next;
    }

    Stage stage() {
        if (stopsCluster) {
            return Stage.STOPS_CLUSTER;
        }
        if (!isNodeStopping) {
            return Stage.NONE;
        }
        Set<Integer> staying = new HashSet<>(cluster.quorum().members());
        staying.removeAll(cluster.departures().nodeIds());
        staying.remove(cluster.settings().nodeId());
        return isQuorate != null && cluster.quorum().quorate() && !isQuorate.test(staying)
                ? Stage.TAKES_QUORUM
                : Stage.LEAVING;
    }

    /** Returns whether a successor that started now could be killed when this node leaves. */
    boolean mayTakeQuorum() {
        return awaitsVotes() || stage().compareTo(Stage.TAKES_QUORUM) >= 0;
    }

    private boolean awaitsVotes() {
        return isNodeStopping && isQuorate == null && cluster.quorum().quorate();
    }

    /** Returns the longest time that another node's applications may still need this node's vote, or 0. */
    long awaitedMillis() {
        return stage().compareTo(Stage.TAKES_QUORUM) < 0
                ? 0
                : cluster.reports().entrySet().stream()
                        .filter(node -> node.getKey() != cluster.settings().nodeId())
                        .mapToLong(node -> node.getValue().shutdown().stopMillis())
                        .max()
                        .orElse(0);
    }

    /** Returns whether the node must stay in the ring for the sake of other nodes. */
    boolean mustStay() {
        return isNodeStopping
                && (awaitsVotes()
                        || awaitedMillis() > 0
                        || cluster.departures().nodeIn(Stage.STOPS_CLUSTER).isPresent());
    }
}
