package carousel.transport.tcp.internal;

import carousel.api.transport.LinkKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A local address at which connections are taken, and from which they are made. To be used on the node's loop only. */
interface Sockets {
    /** Decides about connections that others make, on the node's loop. */
    interface Acceptor {
        /** Whether who connects from there may say who he is. */
        boolean admits(InetAddress source);

        /**
         * Who is told of a connection from the peer that listens at this address; null when it is to be ended.
         *
         * @param connection has been greeted on
         */
        @Nullable
        ConnectionListener accepted(Connection connection, InetSocketAddress peer);

        /** Notes that a handshake failed because the peer has another key. */
        void authenticationFailed(InetSocketAddress peer);
    }

    /** Address and port in use. */
    InetSocketAddress localAddress();

    /**
     * Begins to make a connection.
     *
     * @throws IOException when that cannot even begin
     */
    Connection connect(InetSocketAddress remote, ConnectionListener listener) throws IOException;

    /** Sets the cluster keys and ends the connections that they do not allow. */
    void useKeys(LinkKeys keys);

    /** Listens no more, and ends the connections that nobody has yet. */
    void close();
}
