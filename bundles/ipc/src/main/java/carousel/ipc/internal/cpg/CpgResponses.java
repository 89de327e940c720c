package carousel.ipc.internal.cpg;

import carousel.api.CorosyncStatus;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.totem.RingId;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Builds the responses and events of the cpg service (ipc-wire 9). Each field is listed with its offset. The header
 * takes 24 bytes: id at 0, size at 8, error at 16.
 *
 * <pre>
 * response             size     fields
 *  0 join                24
 *  1 leave               24
 *  3 membership        9248     count 24, 384 addresses from 32
 *  7 local node          32     node 24
 *  9 start iteration     32     handle 24
 * 10 next               168     group 24, node 160, process 164
 * 11 end iteration       24
 * 12 finalize            24
 *  0 zero copy           24     (buffer allocated or freed)
 *  2 multicast           24     (zero copy only)
 * 18 part                24
 * event
 *  4 change          184+24n    group 24, members 160, joined 168, left 176, addresses from 184: members, left, joined
 *  5 message         184+n      group 24, length 160, node 168, process 176, data 184
 * 13 ring             48+4n     ring 24, count 40, nodes from 44
 * 17 part            200+n      group 24, total length 160, length 168, node 176, process 184, type 192, data 200
 * address: node u32 at 0, process u32 at 8, reason u32 at 16
 * </pre>
 */
final class CpgResponses {
    static final int JOIN = 0;
    static final int LEAVE = 1;
    static final int MEMBERSHIP = 3;
    static final int CHANGE = 4;
    static final int MESSAGE = 5;
    static final int LOCAL_NODE = 7;
    static final int ITERATE = 9;
    static final int NEXT = 10;
    static final int ITERATION_END = 11;
    static final int FINALIZED = 12;
    static final int RING = 13;
    /** The response to allocating or freeing a zero-copy buffer. */
    static final int ZERO_COPY = 0;

    /** The response to a zero-copy multicast. An ordinary multicast has no response. */
    static final int MULTICAST = 2;

    static final int PART_MESSAGE = 17;
    static final int PART = 18;

    /** The capacity of a membership response. */
    private static final int MEMBERSHIP_ADDRESSES = 384;

    static final int MESSAGE_BYTES = 184;
    static final int PART_MESSAGE_BYTES = 200;

    private static final int SIZE = 8;

    private static final int ADDRESS_BYTES = 24;
    private static final int GROUP = 24;
    private static final int GROUP_TEXT = 8;
    private static final int AFTER_GROUP = 160;

    private CpgResponses() {}

    static ByteBuffer ok(int id) {
        return IpcMessages.ok(id);
    }

    static ByteBuffer error(int id, CorosyncStatus status) {
        return error(id, status.number());
    }

    static ByteBuffer error(int id, int status) {
        return IpcMessages.message(id, sizeBytes(id), status);
    }

    /**
     * Returns the size of a response. An error response must have the full size too, because libcpg reads that much.
     */
    private static int sizeBytes(int id) {
        return switch (id) {
            case MEMBERSHIP -> 32 + MEMBERSHIP_ADDRESSES * ADDRESS_BYTES;
            case LOCAL_NODE, ITERATE -> 32;
            case NEXT -> 168;
            default -> IpcMessages.HEADER_BYTES;
        };
    }

    static ByteBuffer localNode(int nodeId) {
        return IpcMessages.message(LOCAL_NODE, 32).putInt(24, nodeId);
    }

    /** Returns the members, or TOO_BIG if they do not fit: libcpg does not know the length of the caller's array. */
    static ByteBuffer membership(List<GroupMember> members) {
        int count = members.size();
        if (count > LargeGroups.MAX_MEMBERS) {
            return error(MEMBERSHIP, CorosyncStatus.TOO_BIG);
        }
        ByteBuffer response = IpcMessages.message(MEMBERSHIP, sizeBytes(MEMBERSHIP));
        response.putInt(24, count);
        for (int i = 0; i < count; i++) {
            putAddress(response, 32 + i * ADDRESS_BYTES, members.get(i), 0);
        }
        return response;
    }

    static ByteBuffer iteration(long handle) {
        return IpcMessages.message(ITERATE, 32).putLong(24, handle);
    }

    static ByteBuffer next(GroupName group, int nodeId, int processId) {
        ByteBuffer response = IpcMessages.message(NEXT, 168);
        putGroup(response, group);
        return response.putInt(160, nodeId).putInt(164, processId);
    }

    static ByteBuffer change(GroupName group, GroupChange change) {
        int all =
                change.members().size() + change.left().size() + change.joined().size();
        ByteBuffer event = IpcMessages.message(CHANGE, 184 + all * ADDRESS_BYTES);
        putGroup(event, group);
        event.putInt(160, change.members().size());
        event.putInt(168, change.joined().size());
        event.putInt(176, change.left().size());
        int at = 184;
        for (GroupMember member : change.members()) {
            putAddress(event, at, member, 0);
            at += ADDRESS_BYTES;
        }
        for (List<Changed> changes : List.of(change.left(), change.joined())) {
            for (Changed changed : changes) {
                putAddress(event, at, changed.member(), changed.reason().number());
                at += ADDRESS_BYTES;
            }
        }
        return event;
    }

    static ByteBuffer ring(RingId ring, List<Integer> members) {
        ByteBuffer event = IpcMessages.message(RING, 48 + members.size() * Integer.BYTES)
                .putInt(24, ring.representative())
                .putLong(32, ring.sequence())
                .putInt(40, members.size());
        for (int i = 0; i < members.size(); i++) {
            event.putInt(44 + i * Integer.BYTES, members.get(i));
        }
        return event;
    }

    /** Creates a reusable header for a group's {@link #MESSAGE} events. {@link #putMessage} completes it. */
    static ByteBuffer newMessage(GroupName group) {
        ByteBuffer head = IpcMessages.message(MESSAGE, MESSAGE_BYTES);
        putGroup(head, group);
        return head;
    }

    static void putMessage(ByteBuffer head, GroupMember sender, int length) {
        head.putInt(SIZE, MESSAGE_BYTES + length)
                .putInt(AFTER_GROUP, length)
                .putInt(168, sender.nodeId())
                .putInt(176, sender.processId());
    }

    /** Creates a reusable header for a group's {@link #PART_MESSAGE} events. {@link #putPartMessage} completes it. */
    static ByteBuffer newPartMessage(GroupName group) {
        ByteBuffer head = IpcMessages.message(PART_MESSAGE, PART_MESSAGE_BYTES);
        putGroup(head, group);
        return head;
    }

    static void putPartMessage(ByteBuffer head, GroupMember sender, int totalLength, int length, int type) {
        head.putInt(SIZE, PART_MESSAGE_BYTES + length)
                .putInt(AFTER_GROUP, totalLength)
                .putInt(168, length)
                .putInt(176, sender.nodeId())
                .putInt(184, sender.processId())
                .putInt(192, type);
    }

    private static void putGroup(ByteBuffer message, GroupName group) {
        message.putInt(GROUP, group.length());
        group.put(message, GROUP + GROUP_TEXT);
    }

    private static void putAddress(ByteBuffer message, int at, GroupMember member, int reason) {
        message.putInt(at, member.nodeId()).putInt(at + 8, member.processId()).putInt(at + 16, reason);
    }
}
