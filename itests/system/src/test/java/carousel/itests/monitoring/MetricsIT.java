package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scrapes a node of the distribution {@code full}. */
class MetricsIT {
    private static final Pattern SERVED = Pattern.compile("Metrics are served at (http://[^ ]+)");
    private static final String PROTOBUF_OR_TEXT =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited,text/plain;q=0.5";

    @TempDir
    Path directory;

    private NodeProcess node;

    @BeforeEach
    void start() throws Exception {
        node = NodeProcess.startUnpacked(Path.of(System.getProperty("full.archive")), directory);
        Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
    }

    @AfterEach
    void end() throws Exception {
        node.close();
    }

    /** Returns the metrics URL that the node logged last. */
    private String address() {
        Matcher served = SERVED.matcher(node.log());
        String address = "";
        while (served.find()) {
            address = served.group(1) + "/metrics";
        }
        return address;
    }

    private static String scrape(String address) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address))
                .header("Accept", PROTOBUF_OR_TEXT)
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }

    @Test
    void servesMetricsAtTheConfiguredAddress() throws Exception {
        Path settings = node.home().resolve("etc/carousel.metrics.cfg");
        Files.writeString(settings, "http.port = 0\n"); // the default port may be in use on a test machine
        Await.until(
                "the new port is reported",
                () -> address().matches("http://127\\.0\\.0\\.1:\\d+/metrics")
                        && !address().matches(".*:966[46]/.*"));
        String metrics = scrape(address());
        assertTrue(metrics.contains("corosync_member_joined{node=\"1\"} 1.0"), metrics);
        assertTrue(metrics.contains("corosync_knet_link_connected{link=\"0\",node=\"1\"} 1.0"), metrics);
        assertTrue(
                metrics.contains("corosync_service_messages_total{direction=\"tx\",function=\"0\",service=\"cmap\"}"),
                metrics);
        assertEquals("ready\n", scrape(address().replace("/metrics", "/-/ready")));

        String served = node.log();
        Files.writeString(settings, "http.port = 70000\n");
        Await.until(
                "the port is refused",
                () -> node.log().contains("http.port is 70000, expected a number from 0 to 65535"));
        assertTrue(node.shell("carousel:ring").contains("Synchronised"), served);
        Files.writeString(settings, "http.enabled = false\nhttp.port = 0\n");
        node.process().destroy();
        assertEquals(0, node.awaitExit(), node::log);
    }
}
