package carousel.service.cpg.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.service.RequestHeader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The executive messages of service 2, little endian, each member at a multiple of 8 (totem-wire 12.2).
 *
 * <pre>
 * every one:      i32 id @0, i32 size @8
 * name block:     u32 length @0, char value[128] @8                                                       136 bytes
 * procjoin 0, procleave 1:  name @16, u32 pid @152, u32 reason @160                                       168 bytes
 * joinlist 2:     i32 error @16 (0), then entries of 144 from @24: u32 pid @0, name @8
 * mcast 3:        name @16, u32 msglen @152, u32 pid @160, source @168 (u32 node), data @184
 * downlist 5:     u32 old members @16, u32 left nodes @24, u32 node ids[384] @32                         1568 bytes
 * partial 6:      name @16, u32 msglen (total) @152, u32 fraglen @160, u32 pid @168, u32 type @176, source @184, data @200
 * </pre>
 *
 * <p>Carousel sets bit 0 of the down list's padding at 20 to declare that it reserves process ids for its services (see
 * {@link Participants}), and bit 1 to declare that it has no state of a supervisor. A daemon sends
 * zeros there and does not read them. A number in a join's padding at 164 marks it for {@link GroupLimit}.
 */
final class CpgMessages {
    static final int SERVICE_ID = CpgWireFormat.SERVICE_ID;

    static final int PROCJOIN = CpgWireFormat.PROCJOIN;
    static final int PROCLEAVE = CpgWireFormat.PROCLEAVE;
    static final int JOINLIST = CpgWireFormat.JOINLIST;
    static final int MCAST = 3;
    static final int DOWNLIST_OLD = 4;
    static final int DOWNLIST = CpgWireFormat.DOWNLIST;
    static final int PARTIAL = 6;

    static final int FIRST = 1;
    static final int CONTINUED = 2;
    static final int LAST = 3;

    static final int MCAST_HEADER = 184;
    static final int PARTIAL_HEADER = 200;

    private static final int MAX_JOINLIST_ENTRIES = 1000;

    private static final int SIZE = 8;
    private static final int NAME = CpgWireFormat.NAME_OFFSET;
    private static final int NAME_VALUE = 8;
    private static final int PROC_PID = CpgWireFormat.PROCESS_ID_OFFSET;
    private static final int PROC_REASON = 160;
    private static final int PROC_MARK = 164;
    /** Not a single bit, because the padding of a daemon's join may be uninitialised. */
    private static final int LIMITED = 0x4c494d54;

    private static final int PROC_LENGTH = 168;
    private static final int JOINLIST_ENTRIES = 24;
    private static final int JOINLIST_ENTRY = 144;
    private static final int JOINLIST_NAME = 8;
    private static final int MESSAGE_LENGTH = 152;
    private static final int MCAST_PID = 160;
    private static final int MCAST_SOURCE = 168;
    private static final int DOWNLIST_OLD_MEMBERS = 16;
    private static final int DOWNLIST_FLAGS = 20;
    private static final int RESERVES_PROCESS_IDS = 1;
    private static final int NO_SUPERVISOR_STATE = 2;
    private static final int DOWNLIST_LEFT = 24;
    private static final int DOWNLIST_IDS = 32;
    private static final int DOWNLIST_LENGTH = 1568;
    private static final int DOWNLIST_MAX_NODES = 384;
    private static final int FRAGMENT_LENGTH = 160;
    private static final int PARTIAL_PID = 168;
    private static final int PARTIAL_TYPE = 176;
    private static final int PARTIAL_SOURCE = 184;

    private CpgMessages() {}

    // ---- writing

    static ByteBuffer process(int function, GroupName group, int processId, Reason reason) {
        ByteBuffer message = named(function, group, PROC_LENGTH);
        message.putInt(PROC_PID, processId);
        message.putInt(PROC_REASON, reason.number());
        return message;
    }

    /** Returns a copy of a join, with or without the mark that makes the nodes reject it if its group is full. */
    static ByteBuffer copyOfJoin(ByteBuffer join, boolean isLimited) {
        return process(PROCJOIN, group(join), processId(PROCJOIN, join), Reason.JOIN)
                .putInt(PROC_MARK, isLimited ? LIMITED : 0);
    }

    /** Returns a message without the mark of a limited join. A satellite must get back the join that it has sent. */
    static ByteBuffer unmarked(int function, ByteBuffer message) {
        return function == PROCJOIN && isLimitedJoin(message) ? copyOfJoin(message, false) : message;
    }

    /** Returns a message that contains a group name, followed by zeros. */
    static ByteBuffer named(int function, GroupName group, int length) {
        ByteBuffer message = message(function, length, length);
        putName(message, NAME, group);
        return message;
    }

    /** A process in a group, as in one entry of a join list. */
    record GroupProcess(int processId, GroupName group) {}

    /** Splits the processes into join lists of limited length. Receivers merge all lists from one node. */
    static List<ByteBuffer> joinLists(List<GroupProcess> processes) {
        List<ByteBuffer> lists = new ArrayList<>();
        for (int from = 0; from < processes.size(); from += MAX_JOINLIST_ENTRIES) {
            lists.add(joinList(processes.subList(from, Math.min(processes.size(), from + MAX_JOINLIST_ENTRIES))));
        }
        return lists;
    }

    static ByteBuffer joinList(List<GroupProcess> processes) {
        int length = JOINLIST_ENTRIES + processes.size() * JOINLIST_ENTRY;
        ByteBuffer message = message(JOINLIST, length, length);
        int at = JOINLIST_ENTRIES;
        for (GroupProcess process : processes) {
            message.putInt(at, process.processId());
            putName(message, at + JOINLIST_NAME, process.group());
            at += JOINLIST_ENTRY;
        }
        return message;
    }

    static ByteBuffer downList(int oldMembers, Collection<Integer> left) {
        ByteBuffer message = message(DOWNLIST, DOWNLIST_LENGTH, DOWNLIST_LENGTH);
        message.putInt(DOWNLIST_OLD_MEMBERS, oldMembers);
        message.putInt(DOWNLIST_LEFT, left.size());
        int at = DOWNLIST_IDS;
        for (int node : left) {
            message.putInt(at, node);
            at += Integer.BYTES;
        }
        return message;
    }

    static ByteBuffer withFlags(ByteBuffer downList, boolean mayHaveSupervisorState) {
        return downList.putInt(
                DOWNLIST_FLAGS, RESERVES_PROCESS_IDS | (mayHaveSupervisorState ? 0 : NO_SUPERVISOR_STATE));
    }

    /** Returns a reusable header for {@link #putMcast}. */
    static ByteBuffer newMcastHeader() {
        return message(MCAST, MCAST_HEADER, MCAST_HEADER);
    }

    static void putMcast(ByteBuffer header, GroupName group, GroupMember sender, int length) {
        putMcastLength(header, length);
        putName(header, NAME, group);
        header.putInt(MCAST_PID, sender.processId());
        header.putInt(MCAST_SOURCE, sender.nodeId());
    }

    static ByteBuffer putMcastLength(ByteBuffer header, int length) {
        return header.putInt(SIZE, MCAST_HEADER + length).putInt(MESSAGE_LENGTH, length);
    }

    /** Returns a complete multicast whose payload is one number. */
    static ByteBuffer mcast(GroupName group, GroupMember sender, long number) {
        ByteBuffer message = message(MCAST, MCAST_HEADER + Long.BYTES, MCAST_HEADER + Long.BYTES);
        putMcast(message, group, sender, Long.BYTES);
        return message.putLong(MCAST_HEADER, number);
    }

    /** Returns a complete multicast with a copy of the payload. */
    static ByteBuffer mcast(GroupName group, GroupMember sender, ByteBuffer payload) {
        int length = payload.remaining();
        ByteBuffer message = message(MCAST, MCAST_HEADER + length, MCAST_HEADER + length);
        putMcast(message, group, sender, length);
        return message.put(MCAST_HEADER, payload, payload.position(), length);
    }

    /** Returns a reusable header for {@link #putPartial}. */
    static ByteBuffer newPartialHeader() {
        return message(PARTIAL, PARTIAL_HEADER, PARTIAL_HEADER);
    }

    static void putPartial(
            ByteBuffer header, GroupName group, GroupMember sender, int totalLength, int fragmentLength, int type) {
        header.putInt(SIZE, PARTIAL_HEADER + fragmentLength);
        putName(header, NAME, group);
        header.putInt(MESSAGE_LENGTH, totalLength);
        header.putInt(FRAGMENT_LENGTH, fragmentLength);
        header.putInt(PARTIAL_PID, sender.processId());
        header.putInt(PARTIAL_TYPE, type);
        header.putInt(PARTIAL_SOURCE, sender.nodeId());
    }

    private static ByteBuffer message(int function, int length, int size) {
        ByteBuffer message = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        RequestHeader.put(message, RequestHeader.id(SERVICE_ID, function), size);
        return message;
    }

    private static void putName(ByteBuffer message, int at, GroupName group) {
        message.putInt(at, group.length());
        group.put(message, at + NAME_VALUE);
        for (int end = group.length(); end < Cpg.MAX_GROUP_NAME_BYTES; end++) {
            message.put(at + NAME_VALUE + end, (byte) 0); // pad with NULs: C clients read a string
        }
    }

    // ---- reading; offsets count from the message's position

    /** Returns why a message is invalid, or null if the methods below can read it safely. */
    static @Nullable String validate(int function, ByteBuffer message) {
        return switch (function) {
            case PROCJOIN, PROCLEAVE -> processError(message);
            case JOINLIST -> joinListError(message);
            case MCAST -> mcastError(message);
            case DOWNLIST_OLD -> null;
            case DOWNLIST -> downListError(message);
            case PARTIAL -> partialError(message);
            default -> "unknown function";
        };
    }

    private static @Nullable String processError(ByteBuffer message) {
        if (message.remaining() < PROC_LENGTH) {
            return "shorter than " + PROC_LENGTH + " bytes";
        }
        return nameError(message);
    }

    private static @Nullable String mcastError(ByteBuffer message) {
        int data = message.remaining() - MCAST_HEADER;
        if (data < 0) {
            return "shorter than " + MCAST_HEADER + " bytes";
        }
        int announced = totalLength(message);
        if (announced != data) {
            return "message length " + Integer.toUnsignedString(announced) + " in the header, but " + data + " bytes"
                    + " of data";
        }
        return nameError(message);
    }

    private static @Nullable String downListError(ByteBuffer message) {
        if (message.remaining() < DOWNLIST_IDS) {
            return "shorter than " + DOWNLIST_IDS + " bytes";
        }
        int left = message.getInt(message.position() + DOWNLIST_LEFT);
        if (left < 0 || left > DOWNLIST_MAX_NODES || message.remaining() < DOWNLIST_IDS + left * Integer.BYTES) {
            return "left nodes " + Integer.toUnsignedString(left);
        }
        return null;
    }

    private static @Nullable String joinListError(ByteBuffer message) {
        int entries = message.remaining() - JOINLIST_ENTRIES;
        if (entries < 0 || entries % JOINLIST_ENTRY != 0) {
            return "length " + message.remaining() + " is not a header of " + JOINLIST_ENTRIES + " bytes plus a"
                    + " multiple of "
                    + JOINLIST_ENTRY;
        }
        for (int at = message.position() + JOINLIST_ENTRIES; at < message.limit(); at += JOINLIST_ENTRY) {
            String error = nameError(message, at + JOINLIST_NAME);
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private static @Nullable String partialError(ByteBuffer message) {
        int length = message.remaining();
        if (length < PARTIAL_HEADER) {
            return "shorter than " + PARTIAL_HEADER + " bytes";
        }
        int at = message.position();
        if (message.getInt(at + FRAGMENT_LENGTH) != length - PARTIAL_HEADER) {
            return "fragment length " + Integer.toUnsignedString(message.getInt(at + FRAGMENT_LENGTH)) + " in the"
                    + " header, but " + (length - PARTIAL_HEADER) + " bytes of data";
        }
        if (message.getInt(at + MESSAGE_LENGTH) < 0) {
            return "message length " + Integer.toUnsignedString(message.getInt(at + MESSAGE_LENGTH));
        }
        int type = fragmentType(message);
        if (type < FIRST || type > LAST) {
            return "fragment type " + type;
        }
        return nameError(message, at + NAME);
    }

    static @Nullable String nameError(ByteBuffer message) {
        return nameError(message, message.position() + NAME);
    }

    private static @Nullable String nameError(ByteBuffer message, int at) {
        int length = message.getInt(at);
        if (length < 0 || length > Cpg.MAX_GROUP_NAME_BYTES) {
            return "group name length " + Integer.toUnsignedString(length);
        }
        return null;
    }

    static int nameLength(ByteBuffer message) {
        return message.getInt(message.position() + NAME);
    }

    static int nameOffset(ByteBuffer message) {
        return message.position() + NAME + NAME_VALUE;
    }

    static GroupName group(ByteBuffer message) {
        return name(message, nameOffset(message), nameLength(message));
    }

    static int processId(int function, ByteBuffer message) {
        return message.getInt(message.position()
                + switch (function) {
                    case MCAST -> MCAST_PID;
                    case PARTIAL -> PARTIAL_PID;
                    default -> PROC_PID;
                });
    }

    private static GroupName name(ByteBuffer message, int at, int length) {
        byte[] bytes = new byte[length];
        message.get(at, bytes);
        return GroupName.of(bytes);
    }

    /** Returns the reason of a procleave. NODEDOWN is sent only for satellites. An unknown number counts as LEAVE. */
    static Reason leaveReason(ByteBuffer message) {
        int number = message.getInt(message.position() + PROC_REASON);
        return number == Reason.PROCDOWN.number()
                ? Reason.PROCDOWN
                : number == Reason.NODEDOWN.number() ? Reason.NODEDOWN : Reason.LEAVE;
    }

    static boolean isLimitedJoin(ByteBuffer join) {
        return join.getInt(join.position() + PROC_MARK) == LIMITED;
    }

    static boolean reservesProcessIds(ByteBuffer downList) {
        return (downList.getInt(downList.position() + DOWNLIST_FLAGS) & RESERVES_PROCESS_IDS) != 0;
    }

    /** Returns false for a daemon, and for a node that declares that it has no such state. */
    static boolean mayHaveSupervisorState(ByteBuffer downList) {
        return reservesProcessIds(downList)
                && (downList.getInt(downList.position() + DOWNLIST_FLAGS) & NO_SUPERVISOR_STATE) == 0;
    }

    static int joinListEntries(ByteBuffer message) {
        return (message.remaining() - JOINLIST_ENTRIES) / JOINLIST_ENTRY;
    }

    static GroupProcess joinListEntry(ByteBuffer message, int index) {
        int at = message.position() + JOINLIST_ENTRIES + index * JOINLIST_ENTRY;
        int name = at + JOINLIST_NAME;
        return new GroupProcess(message.getInt(at), name(message, name + NAME_VALUE, message.getInt(name)));
    }

    /** Returns the 64-bit payload of a multicast built by {@link #mcast}, or 0 if the message is too short. */
    static long number(ByteBuffer message) {
        return message.remaining() < MCAST_HEADER + Long.BYTES ? 0 : message.getLong(message.position() + MCAST_HEADER);
    }

    static int totalLength(ByteBuffer message) {
        return message.getInt(message.position() + MESSAGE_LENGTH);
    }

    static int fragmentType(ByteBuffer message) {
        return message.getInt(message.position() + PARTIAL_TYPE);
    }
}
