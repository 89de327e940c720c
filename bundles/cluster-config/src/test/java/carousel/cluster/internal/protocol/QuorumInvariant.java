package carousel.cluster.internal.protocol;

import static org.junit.jupiter.api.Assertions.fail;

import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no split of the network would give two quorate sides, with the files that the nodes have loaded. It tries
 * all splits, not only the current one, and shares no arithmetic with the planning of a change.
 */
final class QuorumInvariant {
    /** @param isJoining whether the node has not finished joining. Its own count is exempt, as the manual states */
    private record Node(int id, Map<Integer, Long> votes, long deviceVotes, long expected, boolean isJoining) {}

    private final SimulatedCluster cluster;
    private List<ConfigText> checked = List.of();

    QuorumInvariant(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void check() {
        List<Integer> ids = new ArrayList<>();
        List<ConfigText> files = new ArrayList<>();
        for (Machine machine : cluster.machines.values()) {
            ConfigText file = machine.host.loaded();
            if (machine.isRunning() && file != null) {
                ids.add(machine.id);
                files.add(file);
            }
        }
        if (files.equals(checked)) {
            return;
        }
        checked = files;
        List<Node> nodes = new ArrayList<>();
        for (int index = 0; index < ids.size(); index++) {
            nodes.add(node(ids.get(index), files.get(index)));
        }
        List<Integer> withDevice = quorateRings(nodes, true);
        for (int first : quorateRings(nodes, false)) {
            for (int second : withDevice) {
                if ((first & second) == 0) {
                    fail("two sides can be quorate: " + members(nodes, first) + " and " + members(nodes, second));
                }
            }
        }
    }

    private Node node(int id, ConfigText file) {
        Map<Integer, Long> votes = new HashMap<>();
        ListedNode.all(file).forEach(node -> votes.put(node.id(), node.votes()));
        ConfiguredVotes device = ConfiguredVotes.of(file, new NodeRuntime.Ring(Set.of(), true));
        boolean isJoining = true;
        for (Revision revision : cluster.history.values()) {
            isJoining &= revision.member(id)
                    .filter(member -> member.role() != ClusterMember.Role.JOINING)
                    .isEmpty();
        }
        return new Node(id, votes, device.present(), device.expected(), isJoining);
    }

    /** Returns each ring as a bit mask of indexes. */
    private static List<Integer> quorateRings(List<Node> nodes, boolean hasDeviceVote) {
        List<Integer> rings = new ArrayList<>();
        for (int mask = 1; mask < 1 << nodes.size(); mask++) {
            if (isQuorate(members(nodes, mask), hasDeviceVote)) {
                rings.add(mask);
            }
        }
        return rings;
    }

    private static List<Node> members(List<Node> nodes, int mask) {
        List<Node> members = new ArrayList<>();
        for (int index = 0; index < nodes.size(); index++) {
            if ((mask >> index & 1) == 1) {
                members.add(nodes.get(index));
            }
        }
        return members;
    }

    /** A ring is quorate if any member finds it so. It can exist only if all its members list each other. */
    private static boolean isQuorate(List<Node> ring, boolean hasDeviceVote) {
        boolean isQuorate = false;
        for (Node counting : ring) {
            long present = hasDeviceVote ? counting.deviceVotes() : 0;
            for (Node member : ring) {
                Long votes = counting.votes().get(member.id());
                if (votes == null) {
                    return false;
                }
                present += votes;
            }
            isQuorate |= !counting.isJoining() && 2 * present > counting.expected();
        }
        return isQuorate;
    }
}
