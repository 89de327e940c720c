package carousel.sample.transport.tcp;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/**
 * The sample transport {@code tcp} ({@code knet_transport: tcp}). Each link sends on its own connection and receives on
 * the connection that the peer opened. The two nodes therefore need not agree on which connection to keep.
 *
 * <p>It depends only on {@code carousel.api}. That API's event loop runs tasks but does not serve sockets, so each
 * endpoint has its own network thread.
 */
@Component(immediate = true)
@Capability(namespace = TransportProvider.NAMESPACE, attribute = "name=tcp")
public final class TcpTransport implements TransportProvider {
    /**
     * The TCP header plus the length prefix. Packets can share a segment, so this is the cost of a packet sent alone.
     */
    private static final int OVERHEAD_BYTES = 20 + Wire.LENGTH_BYTES;

    private final Set<TcpEndpoint> endpoints = ConcurrentHashMap.newKeySet();

    @Override
    public String name() {
        return "tcp";
    }

    @Override
    public int overheadBytes() {
        return OVERHEAD_BYTES;
    }

    /**
     * Opens an endpoint. Java cannot bind an address that this machine does not have yet; the node retries in that
     * case.
     */
    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        if (local.isUnresolved()) {
            throw new IOException("Transport tcp cannot open " + local + ": its host name has no address.");
        }
        TcpEndpoint endpoint = new TcpEndpoint(loop, listener, settings, endpoints::remove);
        try {
            endpoint.bind(local);
        } catch (IOException e) {
            throw new IOException("Transport tcp cannot open " + local + ": " + e.getMessage(), e);
        }
        endpoints.add(endpoint);
        return endpoint;
    }

    /** Closes the remaining endpoints, each on its own event loop. */
    @Deactivate
    void deactivate() {
        for (TcpEndpoint endpoint : endpoints) {
            endpoint.onLoop(endpoint::close);
        }
    }
}
