package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.PreviousRelease;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.raft.message.ReportDetails;
import carousel.blocks.internal.replication.Voters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of the process group, including this one, and what each has reported about itself. Reports can be out of
 * date. They decide when a member acts, for example when it campaigns, but only votes and acknowledgements decide what
 * is elected and committed.
 */
final class RaftPeers {
    /** A member with its latest report, and its cluster id and term at that time. */
    record Peer(GroupMember address, ClusterId clusterId, long term, Report report) {
        int node() {
            return address.nodeId();
        }

        long identity() {
            return report.identity();
        }

        long process() {
            return report.process();
        }

        boolean hasDatagrams() {
            return report.extension().hasDatagrams();
        }

        /** Returns whether the member has reported that it needs a new leader, which is its pre-vote (Z-19). */
        boolean lacksLeader() {
            return !report.extension().hasLeader();
        }

        // A report can arrive on the ring after a later one has arrived in a datagram.
        private boolean isNewerThan(Peer other) {
            return process() != other.process()
                    || report.extension().sequence() > other.report.extension().sequence();
        }

        boolean isLoading() {
            return report.identity() == 0;
        }

        /** Returns whether the member has more than the bootstrap entry, and so may have application state. */
        boolean hasState() {
            return report.last().index() > 1;
        }

        /** Returns whether the member has all of a state, although that may be an old one. */
        boolean hasCopy() {
            ReportDetails details = details();
            return hasState() && (details == null || !details.isCopyPartial());
        }

        boolean hasSeenState() {
            ReportDetails details = details();
            return hasState() || (details != null && details.hasSeenState());
        }

        @Nullable
        ReportDetails details() {
            return report.extension().details();
        }
    }

    private static final int MAX_RELEASED = 1024;

    private final Map<GroupMember, Peer> reports = new TreeMap<>();
    private List<GroupMember> addresses = List.of();
    private List<Integer> ringNodes = List.of();

    /** The processes that are known to have given up their leases (Z-18), oldest first. They never return. */
    private final Set<Long> released = new LinkedHashSet<>();

    /** The members whose committed logs contradict this member's (Z-20). They count for nothing. */
    private Set<GroupMember> diverged = Set.of();

    /** The processes of other clusters in the process group (Z-22). All other methods treat them as absent. */
    private final Map<GroupMember, Peer> foreign = new TreeMap<>();

    void membershipChanged(List<GroupMember> members, List<GroupChange.Changed> left) {
        for (GroupChange.Changed change : left) {
            foreign.remove(change.member());
            // Only a member's own leave shows that it knows. A replacement of its node reports it as PROCDOWN. A parent
            // can report the leave of a satellite that does not know, so a satellite's member says farewell itself.
            if (change.reason() == GroupChange.Reason.LEAVE
                    && ringNodes.contains(change.member().nodeId())) {
                leaseReleased(change.member());
            }
        }
        Set<GroupMember> present = new HashSet<>(members);
        reports.keySet().retainAll(present);
        foreign.keySet().retainAll(present);
        addresses = members.stream().filter(member -> !isForeign(member)).toList();
    }

    /** Records the report of a process of another cluster. Returns whether it has counted as a member until now. */
    boolean reportedForeign(Peer peer) {
        boolean wasMember = addresses.contains(peer.address());
        if (wasMember || isForeign(peer.address())) {
            foreign.put(peer.address(), peer);
            addresses = addresses.stream().filter(member -> !isForeign(member)).toList();
        }
        return wasMember;
    }

    boolean isForeign(GroupMember address) {
        return foreign.containsKey(address);
    }

    Collection<Peer> foreign() {
        return foreign.values();
    }

    /**
     * Returns whether another cluster serves here, and has more nodes. This member is then the one in the wrong ring.
     */
    boolean areOutnumbered() {
        return foreign.values().stream().anyMatch(peer -> peer.report().isLeader())
                && countNodes(foreign.keySet()) > countNodes(addresses);
    }

    private static long countNodes(Collection<GroupMember> members) {
        return members.stream().map(GroupMember::nodeId).distinct().count();
    }

    void ringChanged(List<Integer> nodes) {
        ringNodes = nodes;
    }

    List<Integer> ringNodes() {
        return ringNodes;
    }

    void leaseReleased(GroupMember address) {
        Peer peer = reports.get(address);
        if (peer != null && released.add(peer.process()) && released.size() > MAX_RELEASED) {
            released.remove(released.iterator().next());
        }
    }

    boolean hasReleasedLease(long process) {
        return released.contains(process);
    }

    /** Records a report. Returns false if it is outdated, or if its sender has left. */
    boolean reported(Peer peer) {
        Peer known = reports.get(peer.address());
        if (!addresses.contains(peer.address()) || (known != null && !peer.isNewerThan(known))) {
            return false;
        }
        reports.put(peer.address(), peer);
        return true;
    }

    /** Marks exactly the matching members as diverged, and returns them. */
    List<Peer> markDiverged(Predicate<Peer> condition) {
        diverged = Set.of();
        List<Peer> found = matching(condition);
        diverged = Set.copyOf(found.stream().map(Peer::address).toList());
        return found;
    }

    boolean isDiverged(GroupMember address) {
        return diverged.contains(address);
    }

    /** Returns whether every member that has reported can receive datagrams. */
    boolean haveAllDatagrams() {
        return reports.values().stream().allMatch(Peer::hasDatagrams);
    }

    /** Returns the members that have reported, including those that are still reading their disks. */
    List<GroupMember> reporting() {
        return List.copyOf(reports.keySet());
    }

    List<GroupMember> addresses() {
        return addresses;
    }

    @Nullable
    Peer get(GroupMember address) {
        return reports.get(address);
    }

    /** Returns the members that have read their disks and match a condition, in the order of their addresses. */
    List<Peer> matching(Predicate<Peer> condition) {
        List<Peer> found = new ArrayList<>();
        for (Peer peer : reports.values()) {
            if (!peer.isLoading() && !isDiverged(peer.address()) && condition.test(peer)) {
                found.add(peer);
            }
        }
        return found;
    }

    List<Peer> all() {
        return matching(peer -> true);
    }

    /** Returns the members that have sent no report, for example because they run an unsupported release. */
    List<GroupMember> silent() {
        return addresses.stream()
                .filter(address -> !reports.containsKey(address))
                .toList();
    }

    /** Returns whether the state of every member on the matching nodes is known. */
    boolean haveReported(Predicate<Integer> nodes) {
        for (GroupMember address : addresses) {
            Peer peer = reports.get(address);
            if ((peer == null || peer.isLoading()) && nodes.test(address.nodeId())) {
                return false;
            }
        }
        return true;
    }

    boolean haveAllReported() {
        return haveReported(node -> true);
    }

    /** Returns the voters that are present and would follow a leader with the cluster id. */
    List<Integer> presentVoters(VoterConfiguration configuration, ClusterId clusterId) {
        return matching(peer ->
                        configuration.isVoter(peer.node(), peer.identity()) && clusterId.admits(peer.clusterId()))
                .stream()
                .map(Peer::node)
                .distinct()
                .toList();
    }

    boolean hasMajority(VoterConfiguration configuration, ClusterId clusterId) {
        return presentVoters(configuration, clusterId).size() >= configuration.majority();
    }

    /** Returns the nodes that are present, but on which the voter's identity no longer runs. */
    List<Integer> replacedVoters(VoterConfiguration configuration, ClusterId clusterId) {
        List<Integer> present = presentVoters(configuration, clusterId);
        return configuration.voterIds().keySet().stream()
                .filter(node -> !present.contains(node)
                        && haveReported(node::equals)
                        && !matching(peer -> peer.node() == node).isEmpty())
                .toList();
    }

    /**
     * Returns the report with the newest log among a configuration's voters, or null if none has a log of
     * its cluster id. Only voters campaign, and they can know less than a learner.
     */
    @Nullable
    Report newestVoter(VoterConfiguration configuration) {
        return matching(peer -> configuration.isVoter(peer.node(), peer.identity())
                        && peer.report().configuration().clusterId().equals(configuration.clusterId()))
                .stream()
                .map(Peer::report)
                .max(Comparator.comparing(Report::last).thenComparing(Report::isConfigurationCommitted))
                .orElse(null);
    }

    /** Returns whether the next configuration may be an upgraded one (Z-16). */
    boolean allowUpgraded(VoterConfiguration current) {
        Set<Integer> nodes = reports.keySet().stream().map(GroupMember::nodeId).collect(Collectors.toSet());
        return PreviousRelease.allowsUpgraded(
                current,
                reports.values().stream().map(Peer::report).toList(),
                silent().isEmpty() && nodes.containsAll(current.voterIds().keySet()));
    }

    boolean areAllPresent(Voters voters) {
        return voters.count() > 0 && countNodes(voters) >= voters.count();
    }

    /** Returns the number of nodes that run a member and may vote. */
    long countNodes(Voters voters) {
        return addresses.stream()
                .map(GroupMember::nodeId)
                .filter(voters::allows)
                .distinct()
                .count();
    }
}
