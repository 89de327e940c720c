package carousel.metrics.internal;

import carousel.api.process.ThreadPools;
import carousel.api.process.ThreadStartException;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server for {@code /metrics}, {@code /-/healthy} and the {@link NodePages}. */
final class HttpExporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");

    private static final int MAX_THREADS = 10;

    /** The server shuts it down when it closes. */
    private final ExecutorService threads = ThreadPools.upTo(MAX_THREADS, "carousel-metrics", Duration.ofMinutes(2));

    private final HTTPServer server;

    /**
     * Starts the server.
     *
     * @param address the host name or IP address to listen on
     * @param port 0 for any free port
     * @param hosts further host names that requests may use
     * @throws IOException if it cannot listen, for example because the port is in use
     */
    HttpExporter(
            List<MultiCollector> collectors, ReadinessCheck readiness, String address, int port, List<String> hosts)
            throws IOException {
        PrometheusRegistry registry = new PrometheusRegistry();
        collectors.forEach(registry::register);
        server = HTTPServer.builder()
                .executorService(threads)
                .hostname(address)
                .port(port)
                .authenticator(new HostCheck(address, hosts))
                .registry(registry)
                .defaultHandler(new NodePages(readiness))
                .buildAndStart();
        LOG.info("Metrics are served at http://{}:{}/metrics", address, server.getPort());
    }

    /** Starts a server on each configured port. A failure is logged and does not stop the node. */
    static List<HttpExporter> startAll(
            List<MultiCollector> collectors, ReadinessCheck readiness, MetricsSettings settings) {
        List<HttpExporter> started = new ArrayList<>();
        String address = settings.httpAddress();
        for (int port : settings.httpPorts()) {
            try {
                started.add(new HttpExporter(collectors, readiness, address, port, settings.httpHosts()));
            } catch (IOException | RuntimeException e) {
                if (port == settings.httpPorts().get(0)) {
                    LOG.error(
                            "Cannot serve metrics at {}:{} (http.address and http.port in"
                                    + " etc/carousel.metrics.cfg): {}",
                            address,
                            port,
                            e.getMessage());
                } else { // the former default port is often taken by ClusterLabs' exporter
                    LOG.info(
                            "Cannot also serve metrics on port {}, the default of earlier releases: {}."
                                    + " The main metrics port is not affected.",
                            port,
                            e.getMessage());
                }
            } catch (OutOfMemoryError e) {
                if (!ThreadStartException.matches(e)) {
                    throw e;
                }
                // The JDK's server has bound the port by now, and offers no way to release it.
                LOG.error(
                        "Cannot serve metrics at {}:{}, because the node is at its task limit. Restart the node.",
                        address,
                        port);
            }
        }
        return started;
    }

    int port() {
        return server.getPort();
    }

    @Override
    public void close() {
        server.close();
    }
}
