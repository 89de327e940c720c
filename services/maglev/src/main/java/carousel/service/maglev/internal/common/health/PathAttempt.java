package carousel.service.maglev.internal.common.health;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** A check that goes along the clients' path to the virtual address on one backend. */
abstract class PathAttempt extends Attempt {
    /** More than the segments of a full TCP window. */
    static final int MAX_QUEUED_PACKETS = 256;

    final PathLink link;
    private final Semaphore capacity = new Semaphore(MAX_QUEUED_PACKETS);

    PathAttempt(Check check, Conversation conversation, PathLink link, long nowNanos) {
        super(check, conversation, nowNanos);
        this.link = link;
    }

    /** Takes a TCP, UDP or ICMP message of at least eight bytes that is addressed to the link's port. */
    abstract void receive(ByteBuffer message) throws IOException;

    /**
     * Queues the handling of a packet for the prober's thread. Drops the packet if too many are queued, so that a
     * backend cannot fill the heap. Any thread may call this.
     */
    final void enqueue(Executor thread, Step handling) {
        if (capacity.tryAcquire()) {
            thread.execute(() -> {
                capacity.release();
                run(handling);
            });
        }
    }

    @Override
    void close() {
        link.close();
    }

    /** Returns the bytes of a message from an offset to its end. */
    static byte[] from(ByteBuffer message, int offset) {
        byte[] data = new byte[message.limit() - offset];
        message.get(offset, data);
        return data;
    }
}
