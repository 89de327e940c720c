package carousel.metrics.internal;

import carousel.api.process.ThreadPools;
import carousel.api.process.ThreadStartException;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.exporter.httpserver.HealthyHandler;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server for {@code /metrics}, {@code /-/healthy} and the {@link NodePages}. It loads the collectors and
 * Prometheus' library only for the first scrape.
 */
final class HttpExporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");

    private static final int MAX_THREADS = 10;
    private static final int BACKLOG = 16;

    static {
        // Without these limits, in seconds, slow clients could hold all threads. The JDK reads them only once.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "20");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "20");
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "200");
        // By default, an idle server wakes up every second to check those time limits.
        System.getProperties().putIfAbsent("sun.net.httpserver.timerMillis", "5000");
    }

    private final ExecutorService threads = ThreadPools.upTo(MAX_THREADS, "carousel-metrics", Duration.ofMinutes(2));

    private final Supplier<List<MultiCollector>> collectors;
    private final HttpServer server;

    /** Guarded by this. */
    private @Nullable HttpHandler metrics;

    /**
     * Starts the server.
     *
     * @param address the host name or IP address to listen on
     * @param port 0 for any free port
     * @param hosts further host names that requests may use
     * @throws IOException if it cannot listen, for example because the port is in use
     */
    HttpExporter(
            Supplier<List<MultiCollector>> collectors,
            ReadinessCheck readiness,
            String address,
            int port,
            List<String> hosts)
            throws IOException {
        this.collectors = collectors;
        server = HttpServer.create();
        try {
            setUp(readiness, new HostCheck(address, hosts));
            server.bind(new InetSocketAddress(address, port), BACKLOG);
            server.start();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            close(); // the server has started its timer threads
            throw e;
        }
        LOG.info("Metrics are served at http://{}:{} with the path /metrics", address, port());
    }

    private void setUp(ReadinessCheck readiness, HostCheck hostCheck) {
        server.setExecutor(threads);
        Map.<String, HttpHandler>of(
                        "/",
                        new NodePages(readiness),
                        "/metrics",
                        exchange -> metrics().handle(exchange),
                        "/-/healthy",
                        exchange -> new HealthyHandler().handle(exchange))
                .forEach((path, handler) -> server.createContext(path, handler).setAuthenticator(hostCheck));
    }

    private synchronized HttpHandler metrics() {
        if (metrics == null) {
            metrics = new MetricsPage(collectors.get());
        }
        return metrics;
    }

    /** Starts the server, unless it is disabled. A failure is logged and does not stop the node. */
    static Optional<HttpExporter> start(
            Supplier<List<MultiCollector>> collectors, ReadinessCheck readiness, MetricsSettings settings) {
        if (settings.httpPort().isEmpty()) {
            return Optional.empty();
        }
        String address = settings.httpAddress();
        int port = settings.httpPort().getAsInt();
        try {
            return Optional.of(new HttpExporter(collectors, readiness, address, port, settings.httpHosts()));
        } catch (OutOfMemoryError e) {
            if (!ThreadStartException.matches(e)) {
                throw e;
            }
            LOG.error(
                    "Cannot serve metrics at {}:{}, because the node is at its task limit. Restart the node.",
                    address,
                    port);
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Cannot serve metrics at {}:{} (http.address and http.port in etc/carousel.metrics.cfg): {}",
                    address,
                    port,
                    e.getMessage());
        }
        return Optional.empty();
    }

    int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
    }
}
