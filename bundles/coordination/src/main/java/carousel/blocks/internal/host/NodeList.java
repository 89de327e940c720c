package carousel.blocks.internal.host;

import java.util.List;
import java.util.SortedMap;

/** The nodes of a ring that can be changed at run time. The methods block and fail like those of the embedded node. */
public interface NodeList {
    /** Returns each node's addresses in link order. Does not block. */
    SortedMap<Integer, List<String>> addresses();

    /** Adds a node to the ring and makes it a voter. */
    void addMember(int nodeId, List<String> addresses);

    /** Removes a node from the voters and from the ring. */
    void removeMember(int nodeId);
}
