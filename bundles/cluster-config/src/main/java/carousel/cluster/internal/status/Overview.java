package carousel.cluster.internal.status;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.knet.LinkStatus;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What {@code cluster status} shows: the node's snapshot, and the state of the managed files, which is also known while
 * the node is not running.
 *
 * @param snapshot null if the node is starting or stopping, or does not respond
 * @param managed the members' versions of the configuration, or null if {@code carousel cluster} is not in use
 */
record Overview(@Nullable NodeSnapshot snapshot, @Nullable ClusterStatus managed, List<NodeRow> nodes) {

    record NodeRow(int id, String name, List<String> addresses, long votes, boolean isInRing, boolean isWitness) {}

    Overview(@Nullable NodeSnapshot snapshot, @Nullable ClusterStatus managed) {
        this(snapshot, managed, managed != null ? rows(managed) : snapshot != null ? rows(snapshot) : List.of());
    }

    private static List<NodeRow> rows(ClusterStatus managed) {
        return ListedNode.all(managed.replies().revision().text()).stream()
                .map(node -> new NodeRow(
                        node.id(),
                        node.name(),
                        List.copyOf(node.addresses().values()),
                        node.votes(),
                        managed.ring().members().contains(node.id()),
                        node.isWitness()))
                .toList();
    }

    private static List<NodeRow> rows(NodeSnapshot snapshot) {
        ClusterConfiguration configuration = snapshot.configuration();
        List<NodeRow> rows = new ArrayList<>();
        for (NodeConfiguration node : configuration.nodes()) {
            String votes = configuration.keys().get("nodelist.node." + rows.size() + ".quorum_votes");
            rows.add(new NodeRow(
                    node.nodeId(),
                    node.name(),
                    node.addresses().values().stream().map(AddressText::of).toList(),
                    ConfigText.number(Optional.ofNullable(votes), 1),
                    snapshot.status().ring().members().contains(node.nodeId()),
                    configuration.witnessIds().contains(node.nodeId())));
        }
        return rows;
    }

    String clusterName() {
        return managed != null
                ? managed.replies().revision().text().clusterName()
                : snapshot != null ? snapshot.status().clusterName() : "";
    }

    int localId() {
        return managed != null
                ? managed.localId()
                : snapshot != null ? snapshot.status().nodeId() : 0;
    }

    NodeSnapshot.Services services() {
        return snapshot == null ? NodeSnapshot.Services.UNKNOWN : snapshot.services();
    }

    /** The quorum provider's decision. The numbers are 0 without votequorum. */
    record Votes(boolean isQuorate, long present, long expected, long needed) {}

    /** Returns the votes that are in effect, or null if the quorum service is absent. */
    @Nullable
    Votes quorum() {
        if (snapshot == null || snapshot.quorum() == null) {
            return null;
        }
        boolean isQuorate = snapshot.quorum().quorate();
        VotequorumInfo votes = snapshot.votes();
        return votes == null
                ? new Votes(isQuorate, 0, 0, 0)
                : new Votes(isQuorate, votes.totalVotes(), votes.node().expectedVotes(), votes.quorum());
    }

    List<SatelliteStatus> satellites() {
        SatelliteOverview all = services().satellites();
        return all == null ? List.of() : all.satellites();
    }

    /** Returns the number of connected satellites, by the id of their parent. */
    SortedMap<Integer, Long> satellitesByParent() {
        return satellites().stream()
                .filter(satellite -> satellite.parentId() != 0)
                .collect(Collectors.groupingBy(SatelliteStatus::parentId, TreeMap::new, Collectors.counting()));
    }

    long connectedSatellites() {
        return satellites().stream()
                .filter(satellite -> satellite.parentId() != 0)
                .count();
    }

    NodeNames names() {
        return new NodeNames(nodes.stream().collect(Collectors.toMap(NodeRow::id, NodeRow::name, (one, same) -> one)));
    }

    StopImpact impactOf(int nodeId) {
        return snapshot == null
                ? StopImpact.unknown(NodeSnapshot.Services.UNRESPONSIVE.message())
                : snapshot.impactOf(nodeId);
    }

    boolean hasStoppedCleanly(int nodeId) {
        return snapshot != null && snapshot.diagnosis().hasStoppedCleanly(nodeId);
    }

    List<LinkStatus> linksTo(int nodeId) {
        List<LinkStatus> links =
                snapshot == null ? List.of() : snapshot.status().links();
        return links.stream()
                .filter(link -> link.hostId() == nodeId && nodeId != localId())
                .sorted(Comparator.comparingInt(LinkStatus::linkNumber))
                .toList();
    }

    static String stateOf(LinkStatus link) {
        return !link.enabled() ? "off" : link.connected() ? "up" : "down";
    }

    /** Returns the cluster's list of problems, with those that only a query on the members' TCP port reveals. */
    List<Problem> problems() {
        List<Problem> shared = snapshot == null ? services().problems() : snapshot.problems();
        List<Problem> all = new ArrayList<>(shared);
        for (String message : managed == null ? List.<String>of() : managed.messages()) {
            // The two lists name the nodes differently before the colon.
            String text = message.substring(message.indexOf(": ") + 1).strip();
            if (shared.stream().noneMatch(problem -> problem.message().endsWith(text))) {
                all.add(ConfigurationProblems.problem(message));
            }
        }
        all.sort(Comparator.comparing(Problem::severity));
        return all;
    }
}
