package carousel.console.internal.web;

import org.apache.felix.http.jetty.ConnectorFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/**
 * Limits the connections to a port, because they use the node's memory and file descriptors. Felix HTTP has no setting
 * for this and exposes its server only to connector factories. The limit is therefore installed through a connector
 * that does not listen on any port.
 */
record ConnectionLimiter(int port) implements ConnectorFactory {
    private static final int MAX_CONNECTIONS = 256;
    /** The idle timeout while the limit is reached, so that idle connections make way for new ones. */
    private static final long CROWDED_IDLE_MILLIS = 3000;

    @Override
    public Connector createConnector(Server server) {
        LocalConnector carrier = new LocalConnector(server);
        for (Connector connector : server.getConnectors()) {
            if (connector instanceof ServerConnector network && network.getPort() == port) {
                NetworkConnectionLimit limit = new NetworkConnectionLimit(MAX_CONNECTIONS, connector);
                limit.setEndPointIdleTimeout(CROWDED_IDLE_MILLIS);
                carrier.addManaged(limit);
                // Add the limit to the selector directly. A connector picks up listeners only when it starts, and this
                // one is already running.
                network.getSelectorManager().addEventListener(limit);
            }
        }
        return carrier;
    }
}
