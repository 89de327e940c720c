package carousel.transport.sctp.internal;

import java.nio.ByteBuffer;

/** Receives the events of an association on the node's event loop. */
interface AssociationListener {
    /** Signals that an outgoing association is established. Not called for associations that the peer opened. */
    void connected();

    /** Delivers a message. The buffer is valid only during the call. */
    void received(ByteBuffer packet);

    /**
     * Signals that the association could not be established or has ended.
     *
     * @param isRefused whether the peer's host reported that the port is closed
     */
    void ended(String reason, boolean isRefused);
}
