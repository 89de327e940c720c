package carousel.api.transport;

import carousel.api.loop.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Implements a transport for the links between nodes. Register it as a service; the node looks it up by name. The
 * bundle provides the capability {@code carousel.transport;name=NAME}. The package's documentation has the
 * contract, and {@code docs/java/providers.md} shows how to build and deploy a provider.
 *
 * <p>When the provider is unregistered or throws an unchecked exception, its links move to another provider with the
 * same name. Without any provider, they are down. Before such a move, the node calls {@link #open} once while the
 * address is still in use, and closes the result.
 */
@ConsumerType
public interface TransportProvider {
    /** The namespace of the bundle capability. */
    String NAMESPACE = "carousel.transport";

    /**
     * Returns the value of {@code knet_transport} that selects this transport, for example {@code udp}. The
     * configuration accepts a name only while its provider is registered; {@code udp} and {@code sctp} are always
     * accepted.
     */
    String name();

    /**
     * Returns the bytes that the transport adds to each packet, excluding the IP header: 8 for UDP and 28 for SCTP (the
     * value T in knet-wire 5.2).
     */
    int overheadBytes();

    /**
     * Opens an endpoint on a local address. Links to any number of hosts share the endpoint. Called on the event loop;
     * must not block. After a failure, the node retries once per second.
     *
     * @param loop the event loop, on which the listener must be called. Only Netty-based transports can register
     *     sockets with it, through the bundle {@code carousel.loop}. Other transports do their I/O on their own thread
     *     and return to the loop with {@code execute}
     * @param local the address and port to bind; the address may not be assigned to the host yet. A link-local address
     *     carries the index of an existing interface. If that interface is recreated with a different index, the node
     *     reopens the endpoint
     * @param settings the packet options, which do not change while the endpoint is open
     * @param listener receives packets and failures until the endpoint is closed
     * @throws IOException if the address cannot be used; the message must include the address
     */
    TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException;
}
