package carousel.console.internal.web;

import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.view.ViewFeed;
import jakarta.servlet.Servlet;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.felix.http.jetty.ConnectorFactory;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationException;
import org.osgi.service.cm.ManagedServiceFactory;

/**
 * A Felix HTTP server with one whiteboard servlet.
 *
 * <p>The server's factory is called directly. Configuration Admin would persist the keystore password, and after a
 * crash it would open the port with outdated settings.
 */
public final class WebServer implements AutoCloseable {
    private static final String NAME = "carousel.console";
    private static final String OWN_SERVER = "(" + NAME + "=true)";
    private static final String HTTP = "org.apache.felix.http.";
    private static final String HTTPS = "org.apache.felix.https.";
    /** The threads for ordinary requests. Each open page needs one more. */
    private static final int SPARE_THREADS = 16;

    private static final int IDLE_MILLIS = 30_000;

    private final ManagedServiceFactory servers;
    private final ServiceRegistration<Servlet> registration;
    private final ServiceRegistration<ConnectorFactory> connectionLimiter;
    private final String url;

    /** Starts the server. Throws {@link ConsoleException} if it cannot listen. */
    public WebServer(
            BundleContext context,
            ManagedServiceFactory servers,
            ConsoleSettings settings,
            ServerNames names,
            Servlet servlet) {
        this.servers = servers;
        int port = freePort(settings);
        Map<String, Object> properties = properties(settings, port);
        url = (settings.keystore() == null ? "http://" : "https://")
                + names.hostForUrl(settings.address(), ServerNames::resolve) + ":" + port + "/";
        registration = context.registerService(
                Servlet.class,
                servlet,
                FrameworkUtil.asDictionary(Map.of(
                        "osgi.http.whiteboard.servlet.pattern", "/*", "osgi.http.whiteboard.target", OWN_SERVER)));
        try {
            servers.updated(NAME, FrameworkUtil.asDictionary(properties));
            if (context.getAllServiceReferences(null, OWN_SERVER) == null) {
                throw new ConsoleException("its web server did not start; see the log for the reason.");
            }
        } catch (ConfigurationException | InvalidSyntaxException | RuntimeException e) {
            stop();
            throw new ConsoleException("Jetty cannot listen at " + url + ": " + e.getMessage());
        } catch (OutOfMemoryError e) {
            stop();
            throw new ConsoleException("Jetty cannot start its threads, because the node is at its task limit or short"
                    + " of memory. Restart the node.");
        }
        // Register the connection limiter only after checking that the server listens. The limiter adds a dummy
        // connector, which would make that check pass even if the server had failed.
        connectionLimiter = context.registerService(ConnectorFactory.class, new ConnectionLimiter(port), null);
    }

    /**
     * Checks that the port is free and returns its number. If several nodes run on one machine, all but one fail here
     * without loading Jetty.
     */
    private static int freePort(ConsoleSettings settings) {
        try (ServerSocket probe = new ServerSocket(settings.port(), 1, settings.address())) {
            return probe.getLocalPort();
        } catch (IOException e) {
            throw new ConsoleException(
                    "cannot listen at " + ServerNames.hostOf(settings.address()) + ":" + settings.port()
                            + " (http.address and http.port in " + ConsoleSettings.FILE + "): " + e.getMessage()
                            + ". The consoles of other nodes still show this node.");
        }
    }

    private static Map<String, Object> properties(ConsoleSettings settings, int port) {
        Path keystore = settings.keystore();
        Map<String, Object> properties = new HashMap<>();
        properties.put(HTTP + "name", NAME);
        properties.put(HTTP + "runtime.init." + NAME, "true");
        properties.put(HTTP + "host", settings.address().getHostAddress());
        properties.put(HTTP + "context_path", "/");
        properties.put(HTTP + "timeout", IDLE_MILLIS);
        properties.put(HTTP + "jetty.threadpool.max", ViewFeed.MAX_PAGES + SPARE_THREADS);
        properties.put(HTTP + "jetty.acceptors", 1);
        properties.put(HTTP + "jetty.selectors", 1);
        properties.put(HTTP + "enable", keystore == null);
        properties.put(HTTPS + "enable", keystore != null);
        if (keystore == null) {
            properties.put("org.osgi.service.http.port", port);
        } else {
            // Turn off Jetty's host name check, because it rejects IP addresses and localhost, which SSH tunnels use.
            // RequestAuthenticator checks the host name instead.
            properties.put(HTTPS + "ssl.sni.hostCheck", false);
            properties.put("org.osgi.service.http.port.secure", port);
            properties.put(HTTPS + "keystore", keystore.toString());
            properties.put(HTTPS + "keystore.password", settings.keystorePassword());
        }
        return properties;
    }

    public String url() {
        return url;
    }

    @Override
    public void close() {
        connectionLimiter.unregister();
        stop();
    }

    private void stop() {
        registration.unregister();
        servers.deleted(NAME);
    }
}
