package carousel.totem.internal.message;

import carousel.api.internal.totem.MessageGroup;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.wire.GroupHeader;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * The two send queues: the normal queue, and the transitional queue that is used during synchronisation (protocol rule
 * D-6).
 */
public final class SendQueues {
    private final RingContext context;
    private final MessagePacker normal;
    private final MessagePacker transitional;
    /** Length of the last message that was rejected because the queue was full, or 0 if no retry is pending. */
    private int rejectedBytes;

    private int addedCount;

    public SendQueues(RingContext context) {
        this.context = context;
        int datagramBytes = Math.min(context.settings.netMtuBytes(), context.network.preferredDatagramBytes());
        normal = new MessagePacker(context.pool, datagramBytes);
        transitional = new MessagePacker(context.pool, datagramBytes);
    }

    /** Returns the number of messages added since the previous call and resets the count. */
    public int takeAddedCount() {
        int messages = addedCount;
        addedCount = 0;
        return messages;
    }

    /** Returns the queue that currently takes new messages. */
    public MessagePacker inUse() {
        return context.waitingForTransition ? transitional : normal;
    }

    /**
     * Queues a message. Returns false if the queue is full.
     *
     * @param foreignSender the node outside the ring on whose behalf the message is sent, or 0 for this node
     */
    public boolean add(int foreignSender, MessageGroup group, ByteBuffer header, ByteBuffer payload) {
        byte[] groupHeader = GroupHeader.of(group);
        int length = groupHeader.length + header.remaining() + payload.remaining();
        MessagePacker packer = inUse();
        if (!packer.hasCapacityFor(length)) {
            rejectedBytes = length;
            return false;
        }
        addedCount++;
        packer.setSender(foreignSender);
        packer.add(groupHeader, header, payload);
        return true;
    }

    /**
     * Prepares the normal queue for a new ring. The rest of a partly sent message gets its own frame, because new
     * members drop the frame that contains it.
     */
    public void resume() {
        normal.isolatePartlySentMessage();
    }

    /** Discards the normal queue's messages of all nodes outside the ring, except those of the given nodes. */
    public void retainForeignSenders(Set<Integer> nodeIds) {
        normal.retainForeignSenders(nodeIds);
    }

    /** Returns whether this node needs the token, because a message is queued or was rejected by a full queue. */
    public boolean isTokenWanted() {
        return rejectedBytes > 0 || !inUse().isEmpty();
    }

    /** Returns true, once, when the queue has space again for a message that it rejected. */
    public boolean takeRetry() {
        if (rejectedBytes == 0 || !inUse().hasCapacityFor(rejectedBytes)) {
            return false;
        }
        rejectedBytes = 0;
        return true;
    }

    public boolean isEmpty() {
        return normal.isEmpty() && transitional.isEmpty();
    }

    void clear() {
        normal.clear();
        transitional.clear();
    }
}
