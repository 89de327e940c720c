package carousel.service.cpg.internal.limit;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Selects the members that stay in a group when rings merge. Every node with the same notices selects the same. */
public final class Candidates {
    private static final Comparator<Notice> LARGEST_GROUP_FIRST =
            (a, b) -> Integer.compare(b.groupSize(), a.groupSize());

    private final Map<GroupName, TreeMap<Integer, Notice>> byGroupAndNode = new HashMap<>();

    /** Records a node's candidates for one group. */
    public void add(int nodeId, Notice notice) {
        TreeMap<Integer, Notice> byNode = byGroupAndNode.getOrDefault(notice.group(), new TreeMap<>());
        byNode.put(nodeId, notice);
        byGroupAndNode.put(notice.group(), byNode);
    }

    public void clear() {
        byGroupAndNode.clear();
    }

    /**
     * Returns the members that stay. The ring in which the group was largest comes first, so that a restarted node does
     * not displace established members. Within it, the lowest node comes first. A member that two parents name counts
     * once.
     *
     * @param listed the members that nodes have listed already, which stay in any case
     */
    public Set<GroupMember> select(GroupName group, Collection<GroupMember> listed, int limit) {
        List<Notice> notices = new ArrayList<>(
                byGroupAndNode.getOrDefault(group, new TreeMap<>()).values());
        notices.sort(LARGEST_GROUP_FIRST);
        Set<GroupMember> selected = new HashSet<>(listed);
        for (Notice notice : notices) {
            for (GroupMember member : notice.members()) {
                if (selected.size() < limit) {
                    selected.add(member);
                }
            }
        }
        return selected;
    }
}
