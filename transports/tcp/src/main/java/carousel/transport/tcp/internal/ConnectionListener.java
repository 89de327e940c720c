package carousel.transport.tcp.internal;

import java.nio.ByteBuffer;

/** What becomes of a connection, told on the node's loop. */
interface ConnectionListener {
    /** The peer has greeted: packets can travel. */
    void opened();

    /** A packet came; its bytes are the listener's during the call. */
    void received(ByteBuffer packet);

    /**
     * It could not be made, or is over.
     *
     * @param isRefused whether the peer's host answered that nobody listens
     */
    void ended(String reason, boolean isRefused);

    /** Reports that a key change has outdated the open connection. It still carries packets, but ends soon. */
    default void outdated() {}

    /** Reports that the handshake failed because the peer has another key. {@link #ended} follows. */
    default void keyRejected() {}
}
