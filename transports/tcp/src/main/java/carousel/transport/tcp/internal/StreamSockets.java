package carousel.transport.tcp.internal;

import carousel.api.transport.LinkKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A local TCP address that accepts and opens connections. Use it only on the event loop. */
interface StreamSockets {
    /** Accepts or rejects incoming connections. Called on the event loop. */
    interface Acceptor {
        /** Returns whether a connection from this address may start its handshake. */
        boolean admits(InetAddress source);

        /**
         * Returns the listener for a connection whose greeting has arrived, or null to close the connection.
         *
         * @param peer the address on which the peer listens
         */
        @Nullable
        ConnectionListener accepted(LinkConnection connection, InetSocketAddress peer);

        /** Reports that a TLS handshake failed because the peer has a different cluster key. */
        void authenticationFailed(InetSocketAddress peer);
    }

    /** Returns the bound address and port. */
    InetSocketAddress localAddress();

    /**
     * Starts to open a connection.
     *
     * @throws IOException if the attempt fails immediately
     */
    LinkConnection connect(InetSocketAddress remote, ConnectionListener listener) throws IOException;

    /** Sets the cluster keys and ends the connections that they do not allow. */
    void useKeys(LinkKeys keys);

    /** Stops listening, and closes the incoming connections that do not belong to a link yet. */
    void close();
}
