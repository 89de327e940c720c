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

/** Records the events that a group member on a parent node receives. Its satellites must receive the same events. */
final class ParentView implements GroupListener {
    /** Identifies a message by its sender's node id and its number. */
    record Delivery(int sender, long number) {}

    /** All messages, in order. */
    final List<Delivery> messages = new ArrayList<>();

    /**
     * For each node, the number of messages delivered before each of its joins, which is the index of its first
     * message.
     */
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
                .forEach(joined -> joins.computeIfAbsent(joined.member().nodeId(), _ -> new ArrayList<>())
                        .add(messages.size()));
        nodes = nodes(change);
    }

    static NavigableSet<Integer> nodes(GroupChange change) {
        NavigableSet<Integer> nodes = new TreeSet<>();
        change.members().forEach(member -> nodes.add(member.nodeId()));
        return nodes;
    }
}
