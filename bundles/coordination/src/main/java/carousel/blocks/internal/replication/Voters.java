package carousel.blocks.internal.replication;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.Collection;
import java.util.List;

/**
 * The voters that a member is configured with. They bootstrap the group; afterwards the replicated configuration
 * counts.
 *
 * @param count the number of voters
 * @param nodes their node ids in ascending order, or an empty list if any {@code count} nodes may vote
 */
public record Voters(int count, List<Integer> nodes) {
    /** For a member that never bootstraps a group, such as a satellite. It votes only if the group names its node. */
    public static final Voters NONE = new Voters(0, List.of());

    /** Returns the given nodes as voters. A member on another node does not vote until its node is added. */
    public static Voters of(Collection<Integer> nodes) {
        List<Integer> sorted = nodes.stream().distinct().sorted().toList();
        return new Voters(sorted.size(), sorted);
    }

    /** Returns voters that are only counted: the first {@code count} nodes that run a member vote. */
    public static Voters anyNodes(int count) {
        return new Voters(count, List.of());
    }

    public boolean allows(int node) {
        return nodes.isEmpty() ? count > 0 : nodes.contains(node);
    }

    public int majority() {
        return count / 2 + 1;
    }

    public void write(Encoder out) {
        out.putInt(count).putList(nodes, (node, to) -> to.putInt(node));
    }

    public static Voters read(Decoder in) {
        return new Voters(in.getInt(), List.copyOf(in.getList(Decoder::getInt)));
    }

    @Override
    public String toString() {
        return nodes.isEmpty() ? "the size " + count : "the voters " + nodes;
    }
}
