package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.knet.LinkStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.totem.RingId;
import carousel.itest.doubles.FakeCmap;
import carousel.itest.doubles.Snapshots;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the metrics as Prometheus scrapes them. */
class HttpExporterTest {
    private static final String OPEN_METRICS = "application/openmetrics-text; version=1.0.0; charset=utf-8";

    private final FakeCmap keys = new FakeCmap();
    private @Nullable FixedQuorum quorum;
    private List<MultiCollector> collectors = List.of(new MapCollector(keys));

    private final FixedNode node = new FixedNode();
    private final ReadinessCheck readiness = new ReadinessCheck(node, () -> quorum);

    private HttpResponse<String> scrape(HttpExporter exporter) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + exporter.port() + "/metrics"))
                .header("Accept", OPEN_METRICS)
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }

    private List<String> samples() throws IOException, InterruptedException {
        try (HttpExporter exporter = new HttpExporter(() -> collectors, readiness, "127.0.0.1", 0, List.of())) {
            HttpResponse<String> answer = scrape(exporter);
            assertEquals(
                    OPEN_METRICS, answer.headers().firstValue("Content-Type").orElse(""));
            assertTrue(answer.body().endsWith("# EOF\n"), answer.body());
            return Stream.of(answer.body().split("\n", -1))
                    .filter(line -> !line.startsWith("#") && !line.isEmpty())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void exportsTheResourcesOfTheProcess() throws Exception {
        collectors = List.of(new ProcessCollector());
        Map<String, Double> values = new TreeMap<>();
        samples().stream()
                .map(line -> line.split(" ", -1))
                .forEach(pair -> values.put(pair[0], Double.valueOf(pair[1])));

        assertEquals(ProcessCollector.METRICS.size(), values.size(), values::toString);
        assertEquals((double) Runtime.getRuntime().maxMemory(), values.get("jvm_memory_max_bytes{area=\"heap\"}"));
        assertTrue(values.getOrDefault("process_resident_memory_bytes", 0.0) > 10e6, values::toString);
        long startSeconds = ManagementFactory.getRuntimeMXBean().getStartTime() / 1000;
        assertEquals((double) startSeconds, values.getOrDefault("process_start_time_seconds", 0.0), 30);
    }

    @Test
    void exportsRingCounters() throws Exception {
        keys.with("stats.srp.orf_token_rx", CmapValue.unsigned64(7))
                .with("stats.srp.mcast_retx", CmapValue.unsigned64(3))
                .with("stats.srp.gather_token_lost", CmapValue.unsigned64(2))
                .with("stats.srp.time_since_token_last_received", CmapValue.unsigned64(250));
        assertEquals(
                List.of(
                        "corosync_totem_messages_total{direction=\"rx\",type=\"token\"} 7.0",
                        "corosync_totem_retransmissions_total 3.0",
                        "corosync_totem_token_age_seconds 0.25",
                        "corosync_totem_token_lost_total{state=\"gather\"} 2.0"),
                samples());
    }

    @Test
    void exportsLinksWithUnits() throws Exception {
        keys.with("stats.knet.node2.link0.connected", CmapValue.unsigned8(1))
                .with("stats.knet.node2.link0.latency_ave", CmapValue.unsigned32(150))
                .with("stats.knet.node2.link1.rx_data_bytes", CmapValue.unsigned64(-1))
                .with("stats.knet.node2.link1.tx_total_bytes", CmapValue.unsigned64(5))
                .with("stats.knet.handle.tx_crypt_time_ave", CmapValue.unsigned64(1500))
                .with("stats.knet.handle.tx_crypt_time_min", CmapValue.unsigned64(-1));
        assertEquals(
                List.of(
                        "corosync_knet_link_bytes_total{direction=\"rx\",link=\"1\",node=\"2\",type=\"data\"} 1.8446744073709552E19",
                        "corosync_knet_link_connected{link=\"0\",node=\"2\"} 1.0",
                        "corosync_knet_link_latency_seconds{link=\"0\",node=\"2\"} 1.5E-4",
                        "corosync_knet_work_seconds{direction=\"tx\",kind=\"crypt\"} 1.5E-6"),
                samples());
    }

    @Test
    void exportsQuorumAndVotes() throws Exception {
        collectors = List.of(() ->
                QuorumCollector.collect(Objects.requireNonNull(quorum).node(1).get()));
        quorum = new FixedQuorum(new VotequorumInfo(
                new NodeVotes(1, NodeVotes.State.MEMBER, 1, 5, NodeVotes.DeviceFlags.NONE),
                5,
                4,
                3,
                Set.of(VotequorumInfo.Flag.QUORATE),
                0,
                ""));
        assertEquals(
                List.of(
                        "corosync_quorate 1.0",
                        "corosync_quorum_votes{kind=\"expected\"} 5.0",
                        "corosync_quorum_votes{kind=\"needed\"} 3.0",
                        "corosync_quorum_votes{kind=\"present\"} 4.0"),
                samples());
        quorum = new FixedQuorum(null);
        assertEquals(List.of("corosync_quorate 1.0"), samples(), "without votes");
    }

    private static LinkStatus link(int peerId, int number, boolean isConnected) {
        TrafficStatistics none = TrafficStatistics.NONE;
        return new LinkStatus(
                peerId,
                "",
                number,
                "udp",
                "",
                "",
                true,
                isConnected,
                false,
                false,
                1,
                0,
                0,
                1397,
                0,
                new LinkStatistics(none, none, none, none, 0, 0, 0, 0, 0, 0, List.of(), List.of()),
                "");
    }

    /** The expected names and labels come from that exporter's specification. */
    @Test
    void exportsTheMetricsOfClusterLabsExporter() throws Exception {
        quorum = new FixedQuorum(new VotequorumInfo(
                new NodeVotes(1, NodeVotes.State.MEMBER, 1, 5, NodeVotes.DeviceFlags.NONE), 6, 4, 3, Set.of(), 0, ""));
        keys.with("nodelist.node.0.nodeid", CmapValue.unsigned32(1))
                .with("nodelist.node.0.name", CmapValue.of("alpha"))
                .with("nodelist.node.1.nodeid", CmapValue.unsigned32(2));
        Snapshots ring = quorum.node(2);
        ring.links = List.of(link(1, 0, false), link(2, 0, true), link(2, 1, false), link(3, 1, true));
        collectors = List.of(() -> HaClusterCollector.collect(ring.get(), keys));
        assertEquals(
                List.of(
                        "ha_cluster_corosync_member_votes{local=\"false\",node=\"2\",node_id=\"2\"} 3.0",
                        "ha_cluster_corosync_member_votes{local=\"true\",node=\"alpha\",node_id=\"1\"} 1.0",
                        "ha_cluster_corosync_quorate 1.0",
                        "ha_cluster_corosync_quorum_votes{type=\"expected_votes\"} 5.0",
                        "ha_cluster_corosync_quorum_votes{type=\"highest_expected\"} 6.0",
                        "ha_cluster_corosync_quorum_votes{type=\"quorum\"} 3.0",
                        "ha_cluster_corosync_quorum_votes{type=\"total_votes\"} 4.0",
                        "ha_cluster_corosync_ring_errors 1.0",
                        "ha_cluster_corosync_rings{address=\"192.0.2.1\",node_id=\"1\",number=\"0\",ring_id=\"1.4\"} 1.0",
                        "ha_cluster_corosync_rings{address=\"198.51.100.1\",node_id=\"1\",number=\"1\",ring_id=\"1.4\"} 0.0"),
                samples());
    }

    @Test
    void stoppedNodeIsNoRingErrorAndQuorumDeviceIsAMember() throws Exception {
        NodeVotes.DeviceFlags voting = new NodeVotes.DeviceFlags(true, true, true, false);
        quorum = new FixedQuorum(new VotequorumInfo(
                new NodeVotes(1, NodeVotes.State.MEMBER, 1, 5, voting), 6, 4, 3, Set.of(), 2, "Qdevice"));
        Snapshots ring = quorum.node(1);
        collectors = List.of(() -> HaClusterCollector.collect(ring.get(), keys));
        List<String> expected = List.of(
                "ha_cluster_corosync_member_votes{local=\"false\",node=\"Qdevice\",node_id=\"0\"} 2.0",
                "ha_cluster_corosync_ring_errors 0.0",
                "ha_cluster_corosync_rings{address=\"192.0.2.1\",node_id=\"1\",number=\"0\",ring_id=\"1.4\"} 1.0");
        assertTrue(samples().containsAll(expected), "without peers");
        ring.links = List.of(link(2, 0, true), link(3, 0, false));
        assertTrue(samples().containsAll(expected), "with a peer that is off");
    }

    @Test
    void everyPageRejectsAForeignHost() throws Exception {
        try (HttpExporter exporter = new HttpExporter(() -> collectors, readiness, "127.0.0.1", 0, List.of())) {
            for (String path : List.of("/metrics", "/-/ready", "/-/healthy", "/")) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), exporter.port())) {
                    socket.getOutputStream()
                            .write(("GET " + path + " HTTP/1.1\r\nHost: other.example\r\n\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
                    assertEquals(
                            "HTTP/1.1 403",
                            new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8),
                            path);
                }
            }
        }
    }

    @Test
    void portThatIsTakenDoesNotStopTheNode() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            MetricsSettings settings =
                    new MetricsSettings("127.0.0.1", OptionalInt.of(taken.getLocalPort()), List.of(), false);
            assertEquals(Optional.empty(), HttpExporter.start(() -> collectors, readiness, settings));
        }
    }

    @Test
    void exportsMembersAndServices() throws Exception {
        keys.with("runtime.members.3.status", CmapValue.of("left"))
                .with("runtime.members.1.status", CmapValue.of("joined"))
                .with("runtime.members.1.join_count", CmapValue.unsigned32(4))
                .with("runtime.services.cpg.3.tx", CmapValue.unsigned64(9))
                .with("totem.secret", new CmapValue.IntegerValue(CmapType.INT32, 5));
        assertEquals(
                List.of(
                        "corosync_member_joined{node=\"1\"} 1.0",
                        "corosync_member_joined{node=\"3\"} 0.0",
                        "corosync_member_joins_total{node=\"1\"} 4.0",
                        "corosync_service_messages_total{direction=\"tx\",function=\"3\",service=\"cpg\"} 9.0"),
                samples());
    }

    @Test
    void omitsANodeThatHasLeftBothTheRingAndTheNodelist() throws Exception {
        keys.with("nodelist.node.0.nodeid", CmapValue.unsigned32(0xffff_fffeL))
                .with("nodelist.node.1.nodeid", CmapValue.unsigned32(21))
                .with("runtime.members.4294967294.status", CmapValue.of("left"))
                .with("runtime.members.21.status", CmapValue.of("left"))
                .with("runtime.members.2.status", CmapValue.of("left"))
                .with("runtime.members.2.join_count", CmapValue.unsigned32(1))
                .with("runtime.members.3.status", CmapValue.of("joined"));
        assertEquals(
                List.of(
                        "corosync_member_joined{node=\"21\"} 0.0",
                        "corosync_member_joined{node=\"3\"} 1.0",
                        "corosync_member_joined{node=\"4294967294\"} 0.0"),
                samples());
    }

    @Test
    void exportsSupervisedApplications() throws Exception {
        keys.with("stats.sam.shop.v2.state", CmapValue.of("running"))
                .with("stats.sam.shop.v2.restarts", CmapValue.unsigned64(2))
                .with("stats.sam.clock.state", CmapValue.of("waiting_for_quorum"));
        assertEquals(
                List.of(
                        "carousel_sam_restarts_total{application=\"shop.v2\"} 2.0",
                        "carousel_sam_running{application=\"clock\"} 0.0",
                        "carousel_sam_running{application=\"shop.v2\"} 1.0"),
                samples());
    }

    @Test
    void exportsLoadBalancerMetrics() throws Exception {
        keys.with("stats.maglev.vip.web.packets", CmapValue.unsigned64(5))
                .with("stats.maglev.vip.web.bytes", CmapValue.unsigned64(500))
                .with("stats.maglev.vip.web.conn_hit", CmapValue.unsigned64(4))
                .with("stats.maglev.vip.web.drop.no_backend", CmapValue.unsigned64(2))
                .with("stats.maglev.drop.no_vip", CmapValue.unsigned64(3))
                .with("stats.maglev.backend.web.10.77.0.11.new_flows", CmapValue.unsigned64(1))
                .with("stats.maglev.backend.web.10.77.0.11.state", CmapValue.of("draining"))
                .with("stats.maglev.backend.web.10.77.0.11.weight", CmapValue.unsigned32(7))
                .with("stats.maglev.check.web.10.77.0.11.probe_ok", CmapValue.unsigned64(9))
                .with("stats.maglev.check.web.10.77.0.11.probe_rtt_us", CmapValue.unsigned64(2500))
                .with("stats.maglev.pool.web.min_slots", CmapValue.unsigned32(21_845))
                .with("stats.maglev.pool.web.digest", CmapValue.of("00ff"))
                .with("stats.maglev.io.rx_errors", CmapValue.unsigned64(6));
        assertEquals(
                List.of(
                        "carousel_maglev_address_bytes_total{address=\"web\"} 500.0",
                        "carousel_maglev_address_dropped_total{address=\"web\",reason=\"no_backend\"} 2.0",
                        "carousel_maglev_address_flows_total{address=\"web\",kind=\"conn_hit\"} 4.0",
                        "carousel_maglev_address_packets_total{address=\"web\"} 5.0",
                        "carousel_maglev_backend_flows_total{backend=\"10.77.0.11\",pool=\"web\"} 1.0",
                        "carousel_maglev_backend_up{backend=\"10.77.0.11\",pool=\"web\"} 0.0",
                        "carousel_maglev_backend_weight{backend=\"10.77.0.11\",pool=\"web\"} 7.0",
                        "carousel_maglev_dropped_total{reason=\"no_vip\"} 3.0",
                        "carousel_maglev_io_errors_total{direction=\"rx\"} 6.0",
                        "carousel_maglev_pool_slots{kind=\"min\",pool=\"web\"} 21845.0",
                        "carousel_maglev_probe_seconds{backend=\"10.77.0.11\",check=\"web\"} 0.0025",
                        "carousel_maglev_probes_total{backend=\"10.77.0.11\",check=\"web\",result=\"ok\"} 9.0"),
                samples());
    }

    @Test
    void exportsNothingWithoutANode() throws Exception {
        keys.isNodeRunning = false;
        assertEquals(List.of(), samples());
    }

    private static String get(HttpExporter exporter, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + exporter.port() + path))
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body().lines().findFirst().orElse("");
    }

    @Test
    void isReadyOnlyInASynchronisedQuorateRing() throws Exception {
        try (HttpExporter exporter = new HttpExporter(() -> collectors, readiness, "127.0.0.1", 0, List.of())) {
            assertEquals("503 the node has not joined a ring yet", get(exporter, "/-/ready"));
            node.ring = new RingId(1, 4);
            assertEquals("503 a new ring is forming", get(exporter, "/-/ready"));
            node.synchronised = true;
            assertEquals("200 ready", get(exporter, "/-/ready"), "there is no quorum provider");
            quorum = new FixedQuorum(null, false);
            assertEquals("503 the partition of node 1, node 2 is not quorate", get(exporter, "/-/ready"));
            quorum = new FixedQuorum(null);
            assertEquals("200 ready", get(exporter, "/-/ready"));
            node.stopped = true;
            assertEquals("503 the node has stopped", get(exporter, "/-/ready"));
            assertEquals("200", get(exporter, "/-/healthy").substring(0, 3));
        }
    }

    @Test
    void unknownPagesAreNotFound() throws Exception {
        try (HttpExporter exporter = new HttpExporter(() -> collectors, readiness, "127.0.0.1", 0, List.of())) {
            assertEquals("404 Page not found. The available pages are:", get(exporter, "/health"));
            assertTrue(get(exporter, "/").startsWith("200 /metrics"));
        }
    }

    @Test
    void failsIfThePortIsInUse() throws Exception {
        try (HttpExporter exporter = new HttpExporter(() -> collectors, readiness, "127.0.0.1", 0, List.of())) {
            assertThrows(
                    IOException.class,
                    () -> new HttpExporter(() -> collectors, readiness, "127.0.0.1", exporter.port(), List.of())
                            .close());
        }
    }
}
