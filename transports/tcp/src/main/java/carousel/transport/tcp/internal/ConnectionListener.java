package carousel.transport.tcp.internal;

import java.nio.ByteBuffer;

/** Receives the events of a connection on the event loop. */
interface ConnectionListener {
    /** Signals that the peer's greeting (the first bytes that it sends) has arrived, so packets can be sent. */
    void opened();

    /** Delivers a packet. The buffer is valid only during the call. */
    void received(ByteBuffer packet);

    /**
     * Signals that the connection could not be established or has closed.
     *
     * @param isRefused whether the peer's host reported that the port is closed
     */
    void ended(String reason, boolean isRefused);

    /** Reports that the connection's cluster key has been replaced. It still carries packets, but closes soon. */
    default void outdated() {}

    /** Reports that the handshake failed because the peer has another key. {@link #ended} follows. */
    default void keyRejected() {}
}
