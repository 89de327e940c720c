package carousel.api.cpg;

import java.nio.ByteBuffer;

/**
 * The parts of the cpg service's message format that satellites need in order to use a {@link GroupRelay} (totem-wire
 * 12.2). Offsets are in bytes from the start of the request header. Applications do not need this class.
 */
public final class CpgWireFormat {
    /** The id of the cpg service. */
    public static final int SERVICE_ID = 2;

    /** The function number of a join. */
    public static final int PROCJOIN = 0;

    /** The function number of a leave. */
    public static final int PROCLEAVE = 1;

    /** The function number of the list of a node's processes, which is sent during synchronisation. */
    public static final int JOINLIST = 2;

    /** The function number of the list of lost nodes, which is sent during synchronisation. */
    public static final int DOWNLIST = 5;

    /** The offset of the group name in a join, leave or multicast. */
    public static final int NAME_OFFSET = 16;

    /** The offset of the process id in a join or leave. It directly follows the group name. */
    public static final int PROCESS_ID_OFFSET = 152;

    private CpgWireFormat() {}

    /** Returns a view of the group name and process id in a join or leave. Equal views denote the same membership. */
    public static ByteBuffer membership(ByteBuffer joinOrLeave) {
        return joinOrLeave.slice(joinOrLeave.position() + NAME_OFFSET, PROCESS_ID_OFFSET + Integer.BYTES - NAME_OFFSET);
    }
}
