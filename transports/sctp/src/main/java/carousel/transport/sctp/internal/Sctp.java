package carousel.transport.sctp.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A local SCTP address that accepts and opens associations. Use it on the node's event loop only. */
interface Sctp {
    /** Accepts or rejects incoming associations. Called on the node's event loop. */
    interface Acceptor {
        /** Returns the listener for the association, or null to abort it. */
        @Nullable
        AssociationListener accepted(Association association, InetSocketAddress source);
    }

    /** Returns the bound address and port. */
    InetSocketAddress localAddress();

    /**
     * Starts to open an association.
     *
     * @throws IOException if the attempt fails immediately
     */
    Association connect(InetSocketAddress remote, AssociationListener listener) throws IOException;

    /** Aborts all associations and stops listening. */
    void close();
}
