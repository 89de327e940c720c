package carousel.transport.tcp.internal;

import carousel.api.transport.LinkKeys;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decides whether and how the connections of an endpoint are encrypted. Use it only on the event loop. */
interface ConnectionSecurity {
    /** Leaves connections unencrypted. */
    ConnectionSecurity NONE = isClient -> null;

    /**
     * Creates the TLS handler for one connection, or returns null if connections are unencrypted.
     *
     * @param isClient whether this end opens the connection
     * @throws IOException if there is no key yet; the message gives the reason
     */
    @Nullable
    SslHandler newHandler(boolean isClient) throws IOException;

    /** Sets the cluster keys that later calls of {@link #newHandler} and {@link #trustsPeer} use. */
    default void useKeys(LinkKeys keys) {}

    /** Returns the keys that new connections use. */
    default LinkKeys keys() {
        return LinkKeys.NONE;
    }

    /** Returns whether the peer of a completed handshake used a key that is accepted now. */
    default boolean trustsPeer(SslHandler handler) {
        return true;
    }
}
