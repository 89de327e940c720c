package carousel.transport.tcp.internal;

import carousel.api.crypto.ClusterSecret;
import carousel.api.transport.LinkKeys;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What the connections of a transport are sealed with. */
interface ConnectionSecurity {
    /** Clear traffic. */
    ConnectionSecurity NONE = isClient -> null;

    /**
     * What seals one connection; null for nothing. To be used on the loop.
     *
     * @param isClient whether this end makes the connection
     * @throws IOException while there is no key, with the reason
     */
    @Nullable
    SslHandler newHandler(boolean isClient) throws IOException;

    /** Sets the keys for the calls that follow. */
    default void useKeys(LinkKeys keys) {}

    /** Returns the key with which new connections authenticate this node. */
    default ClusterSecret ownKey() {
        return ClusterSecret.NONE;
    }

    /** Returns whether the peer of a completed handshake used a key that is accepted now. */
    default boolean trustsPeer(SslHandler handler) {
        return true;
    }
}
