package carousel.console.internal.web;

import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.TimeUnit;
import org.apache.felix.http.jetty.ConnectorFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.jspecify.annotations.Nullable;

/**
 * Moves Jetty to the console's listening socket, and limits its connections, because they use the node's memory and
 * file descriptors. Felix HTTP has no setting for either, and exposes its server only to connector factories. This
 * factory therefore changes the existing connector, and returns one that does not listen on any port.
 */
final class PortHandover implements ConnectorFactory {
    private static final int MAX_CONNECTIONS = 256;
    /** The idle timeout while the limit is reached, so that idle connections make way for new ones. */
    private static final long CROWDED_IDLE_MILLIS = 3000;

    /** Only a stray client of the temporary port can delay the shutdown for that long. */
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 5;

    private final int temporaryPort;
    private final ServerSocketChannel socket;
    private volatile @Nullable String failure = "Felix HTTP did not offer its server";

    /** {@code temporaryPort} identifies the connector, because the framework can have other servers. */
    PortHandover(int temporaryPort, ServerSocketChannel socket) {
        this.temporaryPort = temporaryPort;
        this.socket = socket;
    }

    @Override
    public Connector createConnector(Server server) {
        LocalConnector carrier = new LocalConnector(server);
        for (Connector connector : server.getConnectors()) {
            if (connector instanceof ServerConnector network && network.getLocalPort() == temporaryPort) {
                NetworkConnectionLimit limit = new NetworkConnectionLimit(MAX_CONNECTIONS, connector);
                limit.setEndPointIdleTimeout(CROWDED_IDLE_MILLIS);
                try {
                    // stop() does not wait for the accepting thread, which would log an error if it saw the new socket.
                    network.shutdown()
                            .completeOnTimeout(null, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .join();
                    network.stop();
                    network.open(socket);
                    network.addBean(limit);
                    network.start();
                    failure = null;
                } catch (Exception | OutOfMemoryError e) {
                    failure = e.toString();
                }
            }
        }
        return carrier;
    }

    /** Returns why Jetty does not serve the socket, or null if it does. */
    @Nullable
    String failure() {
        return failure;
    }
}
