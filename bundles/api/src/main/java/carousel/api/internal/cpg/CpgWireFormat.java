package carousel.api.internal.cpg;

import java.nio.ByteBuffer;

/**
 * The parts of the cpg service's message format that satellites need in order to use a {@link GroupRelay} (totem-wire
 * 12.2). Offsets are in bytes from the start of the request header. Applications do not need this class.
 */
public final class CpgWireFormat {
    /** The id of the cpg service. */
    public static final int SERVICE_ID = 2;

    /** The message type (function number) with which a process joins a group. */
    public static final int PROCJOIN = 0;

    /** The message type (function number) with which a process leaves a group. */
    public static final int PROCLEAVE = 1;

    /** The message type that lists a node's group members. Nodes send it when they synchronise a new ring. */
    public static final int JOINLIST = 2;

    /**
     * The message type with which a satellite queries its parent for the members of groups. The parent responds without
     * sending it to the ring, where the number belongs to an obsolete message.
     */
    public static final int MEMBERS_QUERY = 4;

    /** The message type that lists the nodes that left the ring. Nodes send it when they synchronise a new ring. */
    public static final int DOWNLIST = 5;

    /** The offset of the group name in a join, leave or multicast message. */
    public static final int NAME_OFFSET = 16;

    /** The offset of the process id in a join or leave message. It directly follows the group name. */
    public static final int PROCESS_ID_OFFSET = 152;

    /** The knet channel of the datagrams between group members. */
    public static final int DATAGRAM_CHANNEL = 31;

    private CpgWireFormat() {}

    /**
     * Returns the part of a join or leave message that holds the group name and process id. A join message and its
     * matching leave message give equal results.
     */
    public static ByteBuffer membership(ByteBuffer joinOrLeave) {
        return joinOrLeave.slice(joinOrLeave.position() + NAME_OFFSET, PROCESS_ID_OFFSET + Integer.BYTES - NAME_OFFSET);
    }
}
