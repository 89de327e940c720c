package carousel.metrics.internal;

import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The web server: {@code /metrics} in the format that is asked for, {@code /-/healthy}, and {@link NodePages}. */
final class HttpExporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");

    private final HTTPServer server;

    /**
     * Begins to serve.
     *
     * @param address where to listen, a name or number
     * @param port 0 for any that is free
     * @param hosts further names that requests may use
     * @throws IOException when it cannot listen there, for instance because another does
     */
    HttpExporter(
            List<MultiCollector> collectors, ReadinessCheck readiness, String address, int port, List<String> hosts)
            throws IOException {
        PrometheusRegistry registry = new PrometheusRegistry();
        collectors.forEach(registry::register);
        server = HTTPServer.builder()
                .hostname(address)
                .port(port)
                .authenticator(new HostCheck(address, hosts))
                .registry(registry)
                .defaultHandler(new NodePages(readiness))
                .buildAndStart();
        LOG.info("Metrics are served at http://{}:{}/metrics", address, server.getPort());
    }

    /** Starts a server on each port that is free. Metrics are not worth a node, so a failure is only logged. */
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
                            "No metrics by HTTP: cannot listen at {}:{} (http.address and http.port in etc/carousel.metrics.cfg): {}",
                            address,
                            port,
                            e.getMessage());
                } else { // expected on a host that runs ClusterLabs' exporter
                    LOG.info("Metrics are not served on the former default port {}: {}", port, e.getMessage());
                }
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
