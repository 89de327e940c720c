package carousel.config.internal.check;

import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A node as written in the file, before validation.
 *
 * @param position the node's position in the file, from 0
 * @param nodeId 0 if absent
 * @param nodeIdInvalid whether the file has a nodeid that is not a valid number
 * @param name null if absent
 * @param addresses the values of {@code ringX_addr}, keyed by X
 */
record NodeEntry(
        int position,
        long nodeId,
        boolean nodeIdInvalid,
        @Nullable String name,
        SortedMap<Integer, String> addresses) {

    // Every start compares entries, and the generated equals would take about 20 ms at its first call.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeEntry entry
                && position == entry.position
                && nodeId == entry.nodeId
                && nodeIdInvalid == entry.nodeIdInvalid
                && Objects.equals(name, entry.name)
                && addresses.equals(entry.addresses);
    }

    @Override
    public int hashCode() {
        return position;
    }

    NodeEntry withNodeId(long newNodeId) {
        return new NodeEntry(position, newNodeId, nodeIdInvalid, name, addresses);
    }

    /** Returns the name or, if there is none, the first address or else the node id. */
    String displayName() {
        if (name != null) {
            return name;
        }
        return addresses.values().stream().findFirst().orElseGet(() -> Long.toString(nodeId));
    }
}
