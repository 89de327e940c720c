package carousel.service.sam.internal.singleton.placement;

import carousel.api.loop.EventLoop;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.TakeoverDelay;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the {@link Placement} knows about the cluster: the quorum, the lease, the group, the members' reports and the
 * absent nodes. It makes no decision about this node's instances. Use it on the placement's event loop only.
 */
final class ObservedCluster {
    private final Supplier<QuorumState> currentQuorum;
    private final Supplier<Lease> currentLease;
    private final FencingTokens tokens;
    private final MaintenanceReplica maintenance;
    private final TakeoverDelay takeoverDelay;
    private final Departures departures;
    private final Runnable onViewChange;
    private final Map<Integer, PlacementReport> reports = new TreeMap<>();
    private final ReportedResources reportedResources = new ReportedResources();

    private PlacementSettings settings;
    private QuorumState quorum = QuorumState.UNDECIDED;
    private Lease lease = Lease.NOT_REQUIRED;
    private Set<Integer> members = Set.of();
    private Function<RingId, Set<Integer>> statelessNodes = ring -> Set.of();

    /**
     * @param onViewChange runs after the settings, the quorum, the lease or the group have changed
     * @param onDelayEnd runs when an absent node may no longer have to be awaited
     */
    ObservedCluster(
            PlacementSettings settings,
            EventLoop loop,
            Supplier<QuorumState> currentQuorum,
            Supplier<Lease> currentLease,
            FencingTokens tokens,
            MaintenanceReplica maintenance,
            Runnable onViewChange,
            Runnable onDelayEnd) {
        this.settings = settings;
        this.currentQuorum = currentQuorum;
        this.currentLease = currentLease;
        this.tokens = tokens;
        this.maintenance = maintenance;
        this.onViewChange = onViewChange;
        takeoverDelay = new TakeoverDelay(loop, onDelayEnd);
        departures = new Departures(loop, onDelayEnd);
    }

    // ---- events

    void configure(PlacementSettings next) {
        readQuorum();
        settings.nodeIds().stream()
                .filter(nodeId -> !next.nodeIds().contains(nodeId))
                .forEach(maintenance::forgetNode);
        settings = next;
        viewChanged();
    }

    void setStatelessNodes(Function<RingId, Set<Integer>> source) {
        statelessNodes = source;
    }

    /** Applies a change of the group. {@code now} lacks this node if it has left. */
    void groupChanged(Set<Integer> now, Set<Integer> joined) {
        readQuorum();
        members = now.contains(settings.nodeId()) ? now : Set.of();
        reports.forEach((nodeId, report) -> {
            if (!members.contains(nodeId) && report.isHandedOver()) {
                takeoverDelay.leftCleanly(nodeId);
            }
        });
        reports.keySet().retainAll(members);
        reports.keySet().removeAll(joined);
        takeoverDelay.joined(joined);
        viewChanged();
    }

    /** Reads the quorum and the lease. Returns whether they have changed, apart from a renewal. */
    boolean readQuorum() {
        QuorumState nextQuorum = currentQuorum.get();
        Lease nextLease = currentLease.get();
        boolean isChanged = !nextQuorum.equals(quorum)
                || !nextLease.times().equals(lease.times())
                || InstanceLease.hasGap(lease, nextLease);
        // Without a lease, a node does not notice that the others have had a quorate ring of their own.
        boolean mayHaveMissedRing =
                !nextQuorum.ring().equals(quorum.ring()) && !(lease.isRequired() && nextLease.isRequired());
        if (InstanceLease.hasGap(lease, nextLease) || mayHaveMissedRing) {
            maintenance.mayHaveMissedChanges();
        }
        quorum = nextQuorum;
        lease = nextLease;
        if (isChanged) {
            tokens.observeRing(quorum.ring());
            viewChanged();
        }
        return isChanged;
    }

    private void viewChanged() {
        takeoverDelay.update(settings.nodeIds(), quorum, lease, members);
        departures.viewChanged(quorum.members(), members);
        onViewChange.run();
    }

    /** Records a member's report. Returns false if its sender is not a member. */
    boolean delivered(int nodeId, PlacementReport report) {
        if (!members.contains(nodeId)) {
            return false;
        }
        reports.put(nodeId, report);
        departures.reported(nodeId, report.shutdown().stage());
        reportedResources.delivered(nodeId, report);
        takeoverDelay.reported(nodeId, report.hostId());
        takeoverDelay.setResetTimes(reportedResources.resetTimesMillis());
        tokens.observe(report.highestToken());
        maintenance.merge(report.maintenance().modes());
        return true;
    }

    void forgetReport(int nodeId) {
        reports.remove(nodeId);
    }

    /** Lets the maintenance modes count as known if the reports allow that. */
    void catchUpOnModes() {
        maintenance.catchUp(view(), statelessNodes.apply(quorum.ring()));
    }

    // ---- queries

    PlacementSettings settings() {
        return settings;
    }

    QuorumState quorum() {
        return quorum;
    }

    Lease lease() {
        return lease;
    }

    /** Returns the members of the group, or none if this node has left it. */
    Set<Integer> members() {
        return members;
    }

    /** Returns the members' latest reports by node id, for reading. */
    Map<Integer, PlacementReport> reports() {
        return reports;
    }

    Departures departures() {
        return departures;
    }

    PlacementView view() {
        return new PlacementView(settings, quorum, members, reports, maintenance.modes());
    }

    /** Returns why this node is not a member of a quorate group, or an empty string. */
    String reasonNotToBeQuorate() {
        if (!quorum.provided()) {
            return "No quorum provider is configured. Set quorum.provider to corosync_votequorum.";
        }
        if (!quorum.quorate()) {
            return "This node has no quorum.";
        }
        return members.isEmpty() ? "This node waits for the bundle carousel.service.cpg." : "";
    }

    /** Returns whether both sides of a partition stay quorate. With a quorum provider, that means {@code two_node}. */
    boolean staysQuorateAlone() {
        return lease.times().guarantee() == Guarantee.NONE;
    }

    /** Returns an obstacle to a start that usually ends without an administrator, or an empty string. */
    String passingObstacle(String name) {
        for (int member : members) {
            if (!reports.containsKey(member)) {
                return view().describe(member) + " has not reported its applications.";
            }
        }
        Optional<Integer> otherUser = reportedResources.otherUser(name, reports);
        if (otherUser.isPresent()) {
            return view().describe(otherUser.get()) + " runs one of its units under another name.";
        }
        return awaitedNode(name, settings.nodeId())
                .map(nodeId -> members.contains(nodeId)
                        ? "An earlier process of " + view().describe(nodeId) + " may still run it."
                        : view().describe(nodeId) + " is absent, and may still run it.")
                .orElseGet(() -> maintenance.reasonToWait(name, view()));
    }

    /** Returns a node whose instance could still conflict with one on the successor. */
    Optional<Integer> awaitedNode(String name, int successor) {
        return takeoverDelay.awaitedNode(reportedResources.resetMillis(name, view().reserves(name, successor)));
    }

    /** Returns whether an absent node may still run any instance. */
    boolean awaitsAnyNode() {
        return takeoverDelay.awaitedNode().isPresent();
    }
}
