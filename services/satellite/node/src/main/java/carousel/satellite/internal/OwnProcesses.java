package carousel.satellite.internal;

import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.service.RequestHeader;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the process groups that this satellite's processes have joined, so that their join messages can be resent
 * to each new parent.
 */
final class OwnProcesses {
    private final Map<ByteBuffer, ByteBuffer> joins = new LinkedHashMap<>();

    /** Returns whether a message belongs to the cpg service. */
    static boolean isForGroups(ByteBuffer message) {
        return message.remaining() >= RequestHeader.LENGTH
                && RequestHeader.service(RequestHeader.id(message)) == CpgWireFormat.SERVICE_ID;
    }

    /**
     * Returns whether a cpg message is a join list or down list, which nodes exchange after a ring change. The parent
     * sends these on the satellite's behalf.
     */
    static boolean isList(ByteBuffer message) {
        int function = RequestHeader.function(RequestHeader.id(message));
        return function == CpgWireFormat.JOINLIST || function == CpgWireFormat.DOWNLIST;
    }

    /** Records an outgoing join or leave. The buffer is retained and must not be modified afterwards. */
    void record(ByteBuffer message) {
        int function = RequestHeader.function(RequestHeader.id(message));
        if (function == CpgWireFormat.PROCJOIN) {
            joins.put(CpgWireFormat.membership(message), message);
        } else if (function == CpgWireFormat.PROCLEAVE) {
            joins.remove(CpgWireFormat.membership(message));
        }
    }

    /** Returns the join messages of all processes that are in a group. */
    List<ByteBuffer> joins() {
        return List.copyOf(joins.values());
    }
}
