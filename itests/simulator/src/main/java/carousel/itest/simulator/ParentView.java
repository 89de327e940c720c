package carousel.itest.simulator;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** What a member of the group on a node of the ring is told: satellites of that node have to be told the same. */
final class ParentView implements GroupListener {
    /** A message by its number, and the node of its sender. */
    record Delivery(int sender, long number) {}

    /** All messages, in order. */
    final List<Delivery> messages = new ArrayList<>();

    /** For each node and each time that it joined, how many messages there were before: the next one is the first for it. */
    final Map<Integer, List<Integer>> joins = new HashMap<>();

    /** The nodes that have members. */
    NavigableSet<Integer> nodes = new TreeSet<>();

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        messages.add(new Delivery(sender.nodeId(), message.duplicate().getLong()));
    }

    @Override
    public void membershipChanged(GroupChange change) {
        change.joined()
                .forEach(joined -> joins.computeIfAbsent(joined.member().nodeId(), unused -> new ArrayList<>())
                        .add(messages.size()));
        nodes = nodes(change);
    }

    static NavigableSet<Integer> nodes(GroupChange change) {
        NavigableSet<Integer> nodes = new TreeSet<>();
        change.members().forEach(member -> nodes.add(member.nodeId()));
        return nodes;
    }
}
