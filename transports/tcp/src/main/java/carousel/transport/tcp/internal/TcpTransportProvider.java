package carousel.transport.tcp.internal;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;

/** The transport {@code tcp}. It does not encrypt; knet's own encryption applies if it is configured. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
@Capability(namespace = TransportProvider.NAMESPACE, attribute = "name=tcp")
public final class TcpTransportProvider implements TransportProvider {
    /**
     * The TCP header plus the length field. Packets can share a segment, so this is the cost of a packet sent alone.
     */
    static final int OVERHEAD_BYTES = 20 + StreamFormat.LENGTH_BYTES;

    private final OpenEndpoints endpoints = new OpenEndpoints(() -> ConnectionSecurity.NONE);

    @Override
    public String name() {
        return "tcp";
    }

    @Override
    public int overheadBytes() {
        return OVERHEAD_BYTES;
    }

    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        return endpoints.open(loop, local, settings, listener);
    }

    @Deactivate
    void deactivate() {
        endpoints.close();
    }
}
