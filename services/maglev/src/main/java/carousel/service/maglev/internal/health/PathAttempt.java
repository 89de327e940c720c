package carousel.service.maglev.internal.health;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A check that goes along the clients' path to the virtual address on one backend. */
abstract class PathAttempt extends Attempt {
    final PathLink link;

    PathAttempt(Check check, Conversation conversation, PathLink link, long nowNanos) {
        super(check, conversation, nowNanos);
        this.link = link;
    }

    /** Takes a TCP, UDP or ICMP message of at least eight bytes that is addressed to the link's port. */
    abstract void receive(ByteBuffer message) throws IOException;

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
