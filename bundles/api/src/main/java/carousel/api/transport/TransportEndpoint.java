package carousel.api.transport;

import java.net.InetSocketAddress;
import org.osgi.annotation.versioning.ConsumerType;

/** An open local address of a transport. Methods are called only on the event loop and must not block. */
@ConsumerType
public interface TransportEndpoint extends AutoCloseable {
    /** Returns the bound address and port. */
    InetSocketAddress localAddress();

    /** Returns a link to a remote address, without waiting for a connection to be established. */
    TransportLink connect(InetSocketAddress remote);

    /**
     * Sets the cluster keys. Called before the first {@link #connect} and at each step of a key change. A transport that
     * authenticates its peers must close every connection that these keys would not have allowed. Must not block.
     */
    default void useKeys(LinkKeys keys) {}

    /** Closes the endpoint and all its links. The listener must not be called afterwards. */
    @Override
    void close();
}
