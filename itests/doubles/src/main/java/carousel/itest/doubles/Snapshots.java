package carousel.itest.doubles;

import carousel.api.config.NodeConfiguration;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.sam.ApplicationStatus;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A source of snapshots whose parts a test sets. It describes node 1 of a settled ring without problems. */
public class Snapshots implements NodeSnapshot.Source {
    private static final List<String> NETWORKS = List.of("192.0.2.", "198.51.100.");

    public String clusterName = "test";
    public int localId = 1;
    public List<Integer> members;
    public List<LinkStatus> links = List.of();
    public ConnectivityView connectivity = ConnectivityView.NONE;
    public FailoverStatus failover = FailoverStatus.OFF;
    public @Nullable QuorumState quorum;
    public @Nullable VotequorumInfo votes;
    public List<NodeVotes> nodeVotes = List.of();
    public List<ApplicationStatus> applications = List.of();
    public BalancerStatus balancer = BalancerStatus.NONE;
    public MaintenanceState maintenance = MaintenanceState.NONE;
    public @Nullable SatelliteOverview satellites;
    public List<Problem> problems = List.of();
    public NodeSnapshot.Prediction prediction = (_, _) -> new StopImpact(true, List.of(), List.of(), "");

    private final SortedMap<Integer, String> names;
    private final int linkCount;

    /** Creates a ring of these nodes, by id. Node N has the addresses 192.0.2.N and 198.51.100.N on its first links. */
    public Snapshots(Map<Integer, String> names, int linkCount) {
        this.names = new TreeMap<>(names);
        members = List.copyOf(this.names.keySet());
        this.linkCount = linkCount;
    }

    /** Returns a snapshot of the present parts. */
    public NodeSnapshot get() {
        RingStatus ring = new RingStatus(RingState.OPERATIONAL, new RingId(1, 4), members, 0, 0, 0, 0, 0, 0, 0);
        NodeStatus status = new NodeStatus(
                clusterName,
                localId,
                names.getOrDefault(localId, ""),
                names,
                ring,
                true,
                new TreeMap<>(),
                links,
                KnetStatistics.NONE,
                1400,
                "none",
                "none");
        return new NodeSnapshot(
                KeyOnlyConfiguration.of(
                        Path.of("corosync.conf"),
                        Map.of(),
                        names.keySet().stream().map(this::node).toList()),
                status,
                new Diagnosis(localId, names, members, connectivity, failover),
                quorum,
                votes,
                nodeVotes,
                null,
                new NodeSnapshot.Services(
                        applications, balancer, maintenance, satellites, false, problems, prediction, Map.of(), 0));
    }

    private NodeConfiguration node(int id) {
        SortedMap<Integer, InetAddress> addresses = new TreeMap<>();
        for (int link = 0; link < linkCount; link++) {
            addresses.put(link, InetAddress.ofLiteral(NETWORKS.get(link) + id));
        }
        return new NodeConfiguration(id, names.getOrDefault(id, ""), addresses, new TreeMap<>());
    }

    @Override
    public CompletableFuture<NodeSnapshot> take() {
        return CompletableFuture.completedFuture(get());
    }

    @Override
    public CompletableFuture<NodeSnapshot> takeWithoutServices() {
        return CompletableFuture.completedFuture(get().with(NodeSnapshot.Services.UNKNOWN));
    }
}
