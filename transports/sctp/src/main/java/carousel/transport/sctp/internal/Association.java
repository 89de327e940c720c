package carousel.transport.sctp.internal;

import java.nio.ByteBuffer;

/** An SCTP association: a connection that preserves message boundaries. Use it on the node's event loop only. */
interface Association {
    /**
     * Sends the bytes between position and limit as one message.
     *
     * @return false if the send buffer is full or the association has ended
     */
    boolean send(ByteBuffer packet);

    /** Closes the association immediately. Data in flight is discarded, and the listener receives no further events. */
    void abort();
}
