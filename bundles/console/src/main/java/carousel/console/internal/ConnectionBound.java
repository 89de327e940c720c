package carousel.console.internal;

import org.apache.felix.http.jetty.ConnectorFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/**
 * Bounds the connections at a port: their memory and descriptors are the node's. Felix HTTP has no setting for it, and shows its server only to factories of
 * connectors; so the bound comes with a connector that listens nowhere.
 */
record ConnectionBound(int port) implements ConnectorFactory {
    private static final int MAX_CONNECTIONS = 256;
    /** While they are all taken, idle ones make room. */
    private static final long CROWDED_IDLE_MILLIS = 3000;

    @Override
    public Connector createConnector(Server server) {
        LocalConnector carrier = new LocalConnector(server);
        for (Connector connector : server.getConnectors()) {
            if (connector instanceof ServerConnector network && network.getPort() == port) {
                NetworkConnectionLimit limit = new NetworkConnectionLimit(MAX_CONNECTIONS, connector);
                limit.setEndPointIdleTimeout(CROWDED_IDLE_MILLIS);
                carrier.addManaged(limit);
                // A connector looks for such listeners only at its start, which is over.
                network.getSelectorManager().addEventListener(limit);
            }
        }
        return carrier;
    }
}
