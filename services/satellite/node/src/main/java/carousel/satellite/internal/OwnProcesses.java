package carousel.satellite.internal;

import carousel.api.service.RequestHeader;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Which processes of this node are in which groups, by what its cpg service says to the ring: a parent has to know when it comes. */
final class OwnProcesses {
    /** The id of the cpg service, and its functions (totem-wire 12.2). */
    static final int CPG = 2;

    private static final int JOIN = 0;
    private static final int LEAVE = 1;
    private static final int JOIN_LIST = 2;
    private static final int DOWN_LIST = 5;

    /** Where joins and leaves have the group's name and, behind it, the process. */
    private static final int PROCESS = 16;

    private static final int PROCESS_BYTES = 140;

    private final Map<ByteBuffer, ByteBuffer> joins = new LinkedHashMap<>();

    /** Returns whether a message belongs to the cpg service. */
    static boolean isForGroups(ByteBuffer message) {
        return message.remaining() >= RequestHeader.LENGTH && RequestHeader.service(RequestHeader.id(message)) == CPG;
    }

    /** Whether a message of the cpg service only tells how things are, which the parent does for this node. */
    static boolean isList(ByteBuffer message) {
        int function = RequestHeader.function(RequestHeader.id(message));
        return function == JOIN_LIST || function == DOWN_LIST;
    }

    /**
     * Notes what a message of the cpg service says.
     *
     * @param message kept, and not to be changed any more
     */
    void record(ByteBuffer message) {
        int function = RequestHeader.function(RequestHeader.id(message));
        if (function == JOIN) {
            joins.put(process(message), message);
        } else if (function == LEAVE) {
            joins.remove(process(message));
        }
    }

    private static ByteBuffer process(ByteBuffer message) {
        return message.slice(message.position() + PROCESS, PROCESS_BYTES);
    }

    /** The joins of all that are in a group. */
    List<ByteBuffer> joins() {
        return List.copyOf(joins.values());
    }
}
