package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The names of all configured nodes by id, and the ids of the current ring members. */
record ClusterNodes(SortedMap<Integer, String> names, List<Integer> ring) {
    private static final int TIMEOUT_SECONDS = 10;

    static ClusterNodes of(Node node) throws AdministrationException, InterruptedException {
        NodeStatus status = Futures.<NodeStatus>tryAwait(node.status(), Duration.ofSeconds(TIMEOUT_SECONDS))
                .orElseThrow(() -> new AdministrationException(
                        "The node did not report its status within " + TIMEOUT_SECONDS + " s."));
        return new ClusterNodes(status.nodeNames(), status.ring().members());
    }

    String name(int nodeId) {
        String name = names.getOrDefault(nodeId, "");
        return name.isEmpty() ? Integer.toUnsignedString(nodeId) : name;
    }

    /** Returns the configured nodes and ring members that are not among the peers. */
    List<Integer> others(Collection<GroupMember> peers) {
        Set<Integer> others = new TreeSet<>(names.keySet());
        others.addAll(ring);
        peers.forEach(peer -> others.remove(peer.nodeId()));
        return List.copyOf(others);
    }

    String absenceReason(int nodeId) {
        return ring.contains(nodeId)
                ? "does not take part (it is a Corosync daemon or lacks the administration key)"
                : "is not in the ring";
    }

    /** Resolves a comma-separated list of node names and ids to peers. */
    List<GroupMember> choose(String list, List<GroupMember> peers) throws AdministrationException {
        Set<GroupMember> chosen = new TreeSet<>();
        for (String item : list.strip().split("\\s*,\\s*", -1)) {
            int nodeId = Stream.concat(peers.stream().map(GroupMember::nodeId), others(peers).stream())
                    .filter(id -> Integer.toUnsignedString(id).equals(item) || name(id).equalsIgnoreCase(item))
                    .findFirst()
                    .orElseThrow(() -> new AdministrationException("There is no node \"" + ReplyPrinter.printable(item)
                            + "\"; the nodes are " + String.join(", ", names.values()) + "."));
            chosen.add(peers.stream()
                    .filter(peer -> peer.nodeId() == nodeId)
                    .findFirst()
                    .orElseThrow(() -> new AdministrationException(
                            "The command was not run: " + name(nodeId) + " " + absenceReason(nodeId) + ".")));
        }
        return List.copyOf(chosen);
    }
}
