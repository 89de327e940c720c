package carousel.blocks.internal.replication;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The part of the replicated configuration that tells embedded nodes where the voters and the other nodes are (Z-17).
 *
 * @param version rises with each change
 * @param byNode each node's addresses in link order
 */
public record NodeAddresses(long version, NavigableMap<Integer, List<String>> byNode) {
    /** The addresses of a group whose nodes have never been changed at run time. */
    public static final NodeAddresses NONE = new NodeAddresses(0, new TreeMap<>());

    public NodeAddresses {
        byNode = Collections.unmodifiableNavigableMap(new TreeMap<>(byNode));
    }

    /** Returns whether these addresses allow a node to vote. Without any, the nodes are configured in another way. */
    public boolean covers(int node) {
        return version == 0 || byNode.containsKey(node);
    }

    public void write(Encoder out) {
        out.putLong(version)
                .putList(
                        byNode.entrySet(),
                        (node, to) -> to.putInt(node.getKey())
                                .putList(node.getValue(), (text, into) -> into.putString(text)));
    }

    public static NodeAddresses read(Decoder in) {
        long version = in.getLong();
        NavigableMap<Integer, List<String>> byNode = new TreeMap<>();
        in.getList(from -> Map.entry(from.getInt(), List.copyOf(from.getList(Decoder::getString))))
                .forEach(node -> byNode.put(node.getKey(), node.getValue()));
        return new NodeAddresses(version, byNode);
    }
}
