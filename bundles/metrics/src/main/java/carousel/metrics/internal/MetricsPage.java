package carousel.metrics.internal;

import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static java.net.HttpURLConnection.HTTP_OK;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.MetricNameFilter;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /metrics}. It formats the whole response before it sends the status. The handler of Prometheus' library
 * sends 200 first, so that a failure looks like a healthy node without metrics, and it selects formats that it lacks.
 */
final class MetricsPage implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");
    private static final String NAME_PARAMETER = "name[]=";

    private final PrometheusRegistry registry = new PrometheusRegistry();

    MetricsPage(List<MultiCollector> collectors) {
        collectors.forEach(registry::register);
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            scrape(exchange);
        }
    }

    private void scrape(HttpExchange exchange) throws IOException {
        ExpositionFormatWriter format = accepts(exchange, "Accept", "application/openmetrics-text")
                ? OpenMetricsTextFormatWriter.create()
                : PrometheusTextFormatWriter.create();
        boolean compresses = accepts(exchange, "Accept-Encoding", "gzip");
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (OutputStream out = compresses ? new GZIPOutputStream(body) : body) {
            format.write(out, collect(exchange.getRequestURI()));
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot collect the metrics", e);
            NodePages.respond(exchange, HTTP_INTERNAL_ERROR, "Cannot collect the metrics: " + e + "\n");
            return;
        }
        if (compresses) {
            exchange.getResponseHeaders().set("Content-Encoding", "gzip");
        }
        NodePages.respond(exchange, HTTP_OK, format.getContentType(), body.toByteArray());
    }

    /** Returns all metrics, or only those that the request names in parameters {@code name[]}. */
    private MetricSnapshots collect(URI request) {
        List<String> names = Stream.of(
                        Objects.toString(request.getRawQuery(), "").split("&", -1))
                .map(parameter -> URLDecoder.decode(parameter, StandardCharsets.UTF_8))
                .filter(parameter -> parameter.startsWith(NAME_PARAMETER))
                .map(parameter -> parameter.substring(NAME_PARAMETER.length()))
                .toList();
        return names.isEmpty()
                ? registry.scrape()
                : registry.scrape(
                        MetricNameFilter.builder().nameMustBeEqualTo(names).build());
    }

    /** Returns whether a header lists a format or an encoding, other than with the weight 0. */
    private static boolean accepts(HttpExchange exchange, String header, String name) {
        return exchange.getRequestHeaders().getOrDefault(header, List.of()).stream()
                .flatMap(line ->
                        Stream.of(line.toLowerCase(Locale.ROOT).replace(" ", "").split(",")))
                .anyMatch(entry -> (entry + ";").startsWith(name + ";") && !entry.matches(".*;q=0(\\.0*)?"));
    }
}
