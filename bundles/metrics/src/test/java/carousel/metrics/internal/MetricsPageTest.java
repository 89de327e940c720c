package carousel.metrics.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.FakeCmap;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a scrape gets the metrics as OpenMetrics if it names that format, and otherwise as text. */
class MetricsPageTest {
    private static final String PROTOBUF =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";
    private static final String OPEN_METRICS = "application/openmetrics-text";
    private static final String SAMPLE = "corosync_totem_retransmissions_total 3.0\n";

    private MultiCollector collector = new MapCollector(new FakeCmap()
            .with("stats.srp.mcast_retx", CmapValue.unsigned64(3))
            .with("stats.ipcs.global.active", CmapValue.unsigned64(1)));

    private HttpResponse<byte[]> scrape(String query, String... headers) throws IOException, InterruptedException {
        ReadinessCheck readiness = new ReadinessCheck(new FixedNode(), () -> null);
        try (HttpExporter exporter = new HttpExporter(() -> List.of(collector), readiness, "127.0.0.1", 0, List.of())) {
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + exporter.port() + "/metrics" + query));
            if (headers.length > 0) {
                request.headers(headers);
            }
            return HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofByteArray());
        }
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), UTF_8);
    }

    private static void assertFormat(String type, String version, HttpResponse<byte[]> response) {
        assertEquals(200, response.statusCode());
        assertEquals(
                List.of(type + "; version=" + version + "; charset=utf-8"),
                response.headers().allValues("Content-Type"));
        assertTrue(text(response).contains(SAMPLE), text(response));
        assertEquals(type.equals(OPEN_METRICS), text(response).endsWith("# EOF\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                PROTOBUF + ";q=0.6," + OPEN_METRICS + ";version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.2|"
                        + OPEN_METRICS + "|1.0.0",
                PROTOBUF + ";q=0.7,text/plain;version=0.0.4;q=0.3|text/plain|0.0.4",
                PROTOBUF + ";q=0.2,*/*;q=0.1|text/plain|0.0.4",
                OPEN_METRICS + ",text/plain|" + OPEN_METRICS + "|1.0.0",
                "text/plain;q=0.1, Application/OpenMetrics-Text; q=0.5|" + OPEN_METRICS + "|1.0.0",
                OPEN_METRICS + "; q=0.0,text/plain|text/plain|0.0.4",
                PROTOBUF + "|text/plain|0.0.4",
                "text/html, *; q=.2, */*; q=.2|text/plain|0.0.4"
            })
    void servesOpenMetricsOnlyIfTheRequestNamesIt(String accept, String type, String version) throws Exception {
        assertFormat(type, version, scrape("", "Accept", accept));
    }

    @Test
    void servesTextWithoutTheHeader() throws Exception {
        assertFormat("text/plain", "0.0.4", scrape(""));
    }

    @Test
    void readsAllLinesOfTheHeader() throws Exception {
        assertFormat(OPEN_METRICS, "1.0.0", scrape("", "Accept", PROTOBUF, "Accept", OPEN_METRICS));
    }

    @Test
    void compressesOnlyIfTheRequestAcceptsGzip() throws Exception {
        HttpResponse<byte[]> response = scrape("", "Accept-Encoding", "zstd, gzip;q=0.5");
        assertEquals(List.of("gzip"), response.headers().allValues("Content-Encoding"));
        byte[] body = new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes();
        assertTrue(new String(body, UTF_8).contains(SAMPLE));
        assertFormat("text/plain", "0.0.4", scrape("", "Accept-Encoding", "gzip;q=0"));
    }

    @Test
    void failureGivesAnErrorStatus() throws Exception {
        collector = () -> {
            throw new IllegalStateException("broken");
        };
        HttpResponse<byte[]> response = scrape("", "Accept-Encoding", "gzip");
        assertEquals(500, response.statusCode());
        assertTrue(text(response).contains("broken"), text(response));
    }

    @Test
    void servesOnlyTheNamedMetrics() throws Exception {
        String body = text(scrape("?name%5B%5D=corosync_ipc_connections"));
        assertTrue(body.contains("corosync_ipc_connections 1.0"), body);
        assertFalse(body.contains(SAMPLE), body);
    }
}
