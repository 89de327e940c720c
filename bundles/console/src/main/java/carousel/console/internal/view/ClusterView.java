package carousel.console.internal.view;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The view sent to a page every second: the cluster as the serving node sees it, with the other nodes' reports.
 *
 * @param settled false while a ring is forming or synchronising
 * @param groupCount the total number of groups; {@code groups} may be truncated
 */
public record ClusterView(
        long epochMillis,
        String cluster,
        int self,
        String ring,
        boolean settled,
        Votes votes,
        List<ListedNode> nodes,
        List<Group> groups,
        int groupCount,
        Health health) {
    private static final int MAX_GROUPS = 200;
    private static final int MAX_MEMBERS = 32;

    /**
     * A node of the nodelist.
     *
     * @param ifGone the effect on quorum if the node left; null if it is not a member
     * @param console whether it runs the console bundle
     * @param report null if it has not reported recently
     */
    record ListedNode(
            int id,
            String name,
            boolean member,
            Votes.@Nullable Outcome ifGone,
            boolean console,
            @Nullable NodeReport report) {}

    record Group(String name, int size, List<GroupMember> members) {}

    static ClusterView of(
            long epochMillis,
            NodeStatus status,
            Votes votes,
            SortedMap<GroupName, List<GroupMember>> groups,
            Set<Integer> consoles,
            Map<Integer, NodeReport> reports,
            Health health) {
        List<ListedNode> nodes = new ArrayList<>();
        names(status)
                .forEach((id, name) -> nodes.add(
                        status.ring().members().contains(id)
                                ? new ListedNode(
                                        id, name, true, votes.without(id), consoles.contains(id), reports.get(id))
                                : new ListedNode(id, name, false, null, false, null)));
        List<Group> shown = groups.entrySet().stream()
                .limit(MAX_GROUPS)
                .map(group -> group(group.getKey(), group.getValue()))
                .toList();
        boolean settled = status.synchronised() && status.ring().state() == RingState.OPERATIONAL;
        return new ClusterView(
                epochMillis,
                status.clusterName(),
                status.nodeId(),
                status.ring().ring().toString(),
                settled,
                votes,
                nodes,
                shown,
                groups.size(),
                health);
    }

    /** Escapes NUL bytes, because C clients often include the terminator in a group name. */
    private static Group group(GroupName name, List<GroupMember> members) {
        return new Group(
                name.toString().replace("\0", "\\x00"),
                members.size(),
                members.subList(0, Math.min(members.size(), MAX_MEMBERS)));
    }

    /** Returns the names of the nodes in the nodelist, and of any unlisted members of a multicast ring. */
    public static SortedMap<Integer, String> names(NodeStatus status) {
        SortedMap<Integer, String> names = new TreeMap<>(status.nodeNames());
        status.ring().members().forEach(id -> names.putIfAbsent(id, "node " + Integer.toUnsignedString(id)));
        return names;
    }
}
