package carousel.blocks.internal.replication.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.log.Lineage;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.RaftMessage.Report;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of the process group, including this one, and what each has reported about itself. */
final class RaftPeers {
    /** A member with its latest report, and its lineage and term at that time. */
    record Peer(GroupMember address, Lineage lineage, long term, Report report) {
        int node() {
            return address.nodeId();
        }

        long identity() {
            return report.identity();
        }

        boolean isLoading() {
            return report.identity() == 0;
        }

        /** Returns whether the member has more than the founding entry, and so may have application state. */
        boolean hasState() {
            return report.last().index() > 1;
        }
    }

    private final Map<GroupMember, Peer> reports = new TreeMap<>();
    private List<GroupMember> addresses = List.of();

    void membershipChanged(List<GroupMember> members) {
        addresses = members;
        reports.keySet().retainAll(new HashSet<>(members));
    }

    void reported(Peer peer) {
        if (addresses.contains(peer.address())) {
            reports.put(peer.address(), peer);
        }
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
            if (!peer.isLoading() && condition.test(peer)) {
                found.add(peer);
            }
        }
        return found;
    }

    List<Peer> all() {
        return matching(peer -> true);
    }

    /** Returns the members that have sent no report, for example because they run release 0.2.0. */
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

    /** Returns the nodes whose seats are held by members that are present and would follow a leader of the lineage. */
    List<Integer> presentSeats(VoterConfiguration configuration, Lineage lineage) {
        return matching(peer -> configuration.isSeated(peer.node(), peer.identity()) && lineage.admits(peer.lineage()))
                .stream()
                .map(Peer::node)
                .distinct()
                .toList();
    }

    boolean hasMajority(VoterConfiguration configuration, Lineage lineage) {
        return presentSeats(configuration, lineage).size() >= configuration.majority();
    }

    /** Returns the nodes that are present, but on which the identity that holds the seat no longer runs. */
    List<Integer> replacedSeats(VoterConfiguration configuration, Lineage lineage) {
        List<Integer> present = presentSeats(configuration, lineage);
        return configuration.seats().keySet().stream()
                .filter(node -> !present.contains(node)
                        && haveReported(node::equals)
                        && !matching(peer -> peer.node() == node).isEmpty())
                .toList();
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
