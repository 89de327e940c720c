package carousel.totem.internal;

import carousel.api.totem.MessageGroup;
import carousel.totem.internal.wire.GroupHeader;
import java.nio.ByteBuffer;

/** The two queues of messages to be sent: one for normal times, one while a synchronisation runs (D-6). */
final class SendStreams {
    private final RingContext context;
    private final MessagePacker normal;
    private final MessagePacker transitional;
    /** Length of the last message that found no room, 0 when all did. */
    private int noRoomBytes;

    private int addedCount;

    SendStreams(RingContext context) {
        this.context = context;
        int datagramBytes = Math.min(context.settings.netMtuBytes(), context.network.preferredDatagramBytes());
        normal = new MessagePacker(context.pool, datagramBytes);
        transitional = new MessagePacker(context.pool, datagramBytes);
    }

    /** Returns how many messages were added since the last call, and counts anew. */
    int takeAddedCount() {
        int messages = addedCount;
        addedCount = 0;
        return messages;
    }

    /** The queue for new messages. */
    MessagePacker inUse() {
        return context.waitingForTransition ? transitional : normal;
    }

    /**
     * Queues a message, unless there is no room.
     *
     * @param foreignSender the node outside of the ring in whose name it is sent, 0 for this node's own
     */
    boolean add(int foreignSender, MessageGroup group, ByteBuffer header, ByteBuffer payload) {
        byte[] groupHeader = GroupHeader.of(group);
        int length = groupHeader.length + header.remaining() + payload.remaining();
        MessagePacker packer = inUse();
        if (!packer.hasRoomFor(length)) {
            noRoomBytes = length;
            return false;
        }
        addedCount++;
        packer.speakFor(foreignSender);
        packer.add(groupHeader, header, payload);
        return true;
    }

    /** Another ring goes on with the messages of normal times. */
    void goOn() {
        normal.separateBegunMessage();
    }

    /** Whether the token is wanted: a message waits, or found no room. */
    boolean isTokenWanted() {
        return noRoomBytes > 0 || !inUse().isEmpty();
    }

    /** True once, when there is room again for a message that found none. */
    boolean takeRetry() {
        if (noRoomBytes == 0 || !inUse().hasRoomFor(noRoomBytes)) {
            return false;
        }
        noRoomBytes = 0;
        return true;
    }

    /** Whether no message waits for the token. */
    boolean isEmpty() {
        return normal.isEmpty() && transitional.isEmpty();
    }

    void clear() {
        normal.clear();
        transitional.clear();
    }
}
