package carousel.service.cpg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.service.RequestHeader;
import java.nio.ByteBuffer;

/** Validates the CPG messages that a satellite sends. Only joins, leaves, multicasts and queries are allowed. */
final class SatelliteMessages {
    private SatelliteMessages() {}

    /**
     * Returns the function number of a message.
     *
     * @throws CorosyncException MESSAGE_ERROR if the message is malformed or not allowed for satellites
     */
    static int function(ByteBuffer message) {
        if (message.remaining() < RequestHeader.LENGTH) {
            throw invalid("shorter than its header");
        }
        int id = RequestHeader.id(message);
        int function = RequestHeader.function(id);
        boolean isQuery = function == CpgWireFormat.MEMBERS_QUERY;
        boolean isKnown = isQuery
                || function == CpgMessages.PROCJOIN
                || function == CpgMessages.PROCLEAVE
                || function == CpgMessages.MCAST
                || function == CpgMessages.PARTIAL;
        if (RequestHeader.service(id) != CpgMessages.SERVICE_ID || !isKnown) {
            throw invalid("message id " + id + " is not allowed for satellites");
        }
        if (RequestHeader.size(message) != message.remaining()) {
            throw invalid("its length differs from the size in its header");
        }
        String error = isQuery ? MemberLists.validate(message) : CpgMessages.validate(function, message);
        if (error != null) {
            throw invalid(error);
        }
        return function;
    }

    static CorosyncException invalid(String problem) {
        return new CorosyncException(
                CorosyncStatus.MESSAGE_ERROR, "The satellite sent an invalid message: " + problem + ".");
    }
}
