package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A batch of consecutive messages, so that listeners on other threads are woken once per batch. It is filled on the
 * event loop and not modified after it is posted.
 */
final class MessageBatch {
    /** A batch is passed to the listeners when it reaches this size, which is about one ring frame. */
    private static final int FULL_BYTES = 64 << 10;

    private GroupMember[] senders = new GroupMember[4];
    private byte[][] messages = new byte[senders.length][];
    private int count;
    private long sizeBytes;

    static MessageBatch of(GroupMember sender, byte[] message) {
        MessageBatch batch = new MessageBatch();
        batch.add(sender, message);
        return batch;
    }

    /** Adds a message. The listeners take ownership of the array. */
    void add(GroupMember sender, byte[] message) {
        if (count == senders.length) {
            senders = Arrays.copyOf(senders, 4 * count);
            messages = Arrays.copyOf(messages, 4 * count);
        }
        sizeBytes += message.length + (count == 0 ? 0 : Mailbox.ENTRY_OVERHEAD_BYTES);
        senders[count] = sender;
        messages[count++] = message;
    }

    boolean isFull() {
        return sizeBytes >= FULL_BYTES;
    }

    /** Queues the batch for the session's listener. Returns the number of bytes that were already in that queue. */
    long postTo(Session session) {
        return session.mailbox.post(
                sizeBytes,
                count,
                i -> session.listener.delivered(
                        senders[i], ByteBuffer.wrap(messages[i]).asReadOnlyBuffer()));
    }
}
