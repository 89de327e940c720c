package carousel.console.internal.web;

import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.api.process.ThreadStartException;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.view.ViewFeed;
import jakarta.servlet.Servlet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.felix.http.jetty.ConnectorFactory;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationException;
import org.osgi.service.cm.ManagedServiceFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Felix HTTP server with one whiteboard servlet. The port listens immediately, but Jetty starts only for the first
 * client, because most consoles are never opened. With TLS it starts immediately, so that it reads the keystore that
 * has just been checked.
 *
 * <p>The server's factory is called directly. Configuration Admin would persist the keystore password, and after a
 * crash it would open the port with outdated settings.
 */
public final class WebServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final String NAME = "carousel.console";
    private static final String OWN_SERVER = "(" + NAME + "=true)";
    private static final String HTTP = "org.apache.felix.http.";
    private static final String HTTPS = "org.apache.felix.https.";
    /** The threads for ordinary requests. Each open page needs one more. */
    private static final int SPARE_THREADS = 16;

    private static final int IDLE_MILLIS = 30_000;

    /** More than Jetty starts. */
    private static final int THREADS_AT_START = 12;

    private static final long SHORTAGE_RETRY_MILLIS = 1000;

    private final BundleContext context;
    private final ManagedServiceFactory servers;
    private final ConsoleSettings settings;
    private final Servlet servlet;
    private final WaitingPort port;
    private final String url;

    // Guarded by this.
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private boolean isClosed;

    private volatile @Nullable String failure;

    /** Opens the port. Throws {@link ConsoleException} if it cannot listen. */
    public WebServer(
            BundleContext context,
            ManagedServiceFactory servers,
            ConsoleSettings settings,
            ServerNames names,
            Servlet servlet) {
        this.context = context;
        this.servers = servers;
        this.settings = settings;
        this.servlet = servlet;
        String host = names.hostForUrl(settings.address(), ServerNames::resolve);
        port = listen(settings);
        url = (settings.keystore() == null ? "http://" : "https://") + host + ":" + port.port() + "/";
        if (settings.keystore() == null) {
            ThreadPools.startWhenPossible("carousel-console-port", this::startForFirstClient);
        } else {
            startJetty();
        }
    }

    private static WaitingPort listen(ConsoleSettings settings) {
        try {
            return new WaitingPort(new InetSocketAddress(settings.address(), settings.port()));
        } catch (IOException e) {
            throw new ConsoleException(
                    "cannot listen at " + ServerNames.hostOf(settings.address()) + ":" + settings.port()
                            + " (http.address and http.port in " + ConsoleSettings.FILE + "): " + e.getMessage()
                            + ". The consoles of other nodes still show this node.");
        }
    }

    private void startForFirstClient() {
        try {
            if (port.awaitClient()) {
                // Jetty cannot recover from a failed start, and users open the console when the node has trouble.
                while (!isClosed() && !canStartThreads()) {
                    Thread.sleep(SHORTAGE_RETRY_MILLIS);
                }
                startJetty();
            }
        } catch (IOException | InterruptedException | RuntimeException | LinkageError e) {
            failure = unavailable(e);
            close();
            LOG.warn("{}", failure);
        }
    }

    /** Returns the message for a failed start. */
    public static String unavailable(Throwable cause) {
        return "The web console is not available on this node: " + ConsoleException.messageOf(cause);
    }

    private static boolean canStartThreads() throws InterruptedException {
        CompletableFuture<Void> end = new CompletableFuture<>();
        List<Thread> threads = new ArrayList<>();
        try {
            while (threads.size() < THREADS_AT_START) {
                threads.add(DaemonThreads.start("carousel-console-trial", end::join));
            }
        } catch (ThreadStartException e) {
            LOG.debug("The console's first client waits for a thread", e);
        }
        end.complete(null);
        for (Thread thread : threads) {
            thread.join();
        }
        return threads.size() == THREADS_AT_START;
    }

    private synchronized void startJetty() {
        if (isClosed) {
            return;
        }
        try {
            registrations.add(context.registerService(
                    Servlet.class,
                    servlet,
                    FrameworkUtil.asDictionary(Map.of(
                            "osgi.http.whiteboard.servlet.pattern", "/*", "osgi.http.whiteboard.target", OWN_SERVER))));
            // Felix HTTP must open a port itself, so it gets one on loopback for a moment.
            int temporaryPort = freeLoopbackPort();
            servers.updated(NAME, FrameworkUtil.asDictionary(properties(settings, temporaryPort)));
            if (context.getAllServiceReferences(null, OWN_SERVER) == null) {
                throw new ConsoleException("its web server did not start; see the log for the reason.");
            }
            PortHandover handover = new PortHandover(temporaryPort, port.release());
            registrations.add(context.registerService(ConnectorFactory.class, handover, null));
            String problem = handover.failure();
            if (problem != null) {
                throw new ConsoleException(problem);
            }
        } catch (IOException | ConfigurationException | InvalidSyntaxException | RuntimeException e) {
            close();
            throw new ConsoleException("Jetty cannot listen at " + url + ": " + e.getMessage());
        } catch (OutOfMemoryError e) {
            close();
            throw new ConsoleException("Jetty cannot start its threads, because the node is at its task limit or short"
                    + " of memory. Restart the node.");
        }
    }

    private static int freeLoopbackPort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return probe.getLocalPort();
        }
    }

    private static Map<String, Object> properties(ConsoleSettings settings, int port) {
        Path keystore = settings.keystore();
        Map<String, Object> properties = new HashMap<>();
        properties.put(HTTP + "name", NAME);
        properties.put(HTTP + "runtime.init." + NAME, "true");
        properties.put(HTTP + "host", InetAddress.getLoopbackAddress().getHostAddress());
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

    /** Throws {@link ConsoleException} if Jetty has failed to start for the first client. */
    public void requireUsable() {
        String problem = failure;
        if (problem != null) {
            throw new ConsoleException(problem);
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
        servers.deleted(NAME);
        try {
            port.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the console's port", e);
        }
    }
}
