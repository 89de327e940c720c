package carousel.transport.tcp.internal;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportSettings;
import carousel.loop.NettyEventLoop;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Opens and tracks the endpoints of the tcp or tls transport. */
final class OpenEndpoints {
    private final Set<TcpEndpoint> endpoints = ConcurrentHashMap.newKeySet();
    private final Supplier<ConnectionSecurity> securityFactory;

    OpenEndpoints(Supplier<ConnectionSecurity> securityFactory) {
        this.securityFactory = securityFactory;
    }

    /** See {@link carousel.api.transport.TransportProvider#open}. */
    TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        if (local.isUnresolved()) {
            throw new IOException(local + " cannot be opened: its host name has no address.");
        }
        if (!(loop instanceof NettyEventLoop nettyLoop)) {
            throw new IOException(format(local) + " cannot be opened on an event loop of "
                    + loop.getClass().getName() + ", expected a " + NettyEventLoop.class.getName() + ".");
        }
        TcpEndpoint endpoint = new TcpEndpoint(loop, listener, endpoints::remove);
        try {
            endpoint.use(new NettySockets(nettyLoop, local, settings, securityFactory.get(), endpoint));
        } catch (IOException e) {
            throw new IOException(format(local) + ": " + e.getMessage(), e);
        }
        endpoints.add(endpoint);
        return endpoint;
    }

    /** Closes the remaining endpoints, each on its own event loop. */
    void close() {
        for (TcpEndpoint endpoint : endpoints) {
            endpoint.loop().tryExecute(endpoint::close);
        }
    }

    /** Formats an address for the log and the link status. */
    static String format(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
