package carousel.shell.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.node.NodeStatus;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.itest.doubles.PartialNode;
import carousel.itest.doubles.Snapshots;
import carousel.shell.internal.support.ToolRecorder;
import carousel.shell.internal.support.ToolRecorder.Outcome;
import carousel.text.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the commands {@code doctor} and {@code quarantine} on node 1 of three. Only node 1 has a report. */
class DoctorCommandTest implements PartialNode {
    private final List<QuarantinedNode> quarantined = new ArrayList<>();
    private final List<Integer> released = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private boolean relaysToNode3;

    @Override
    public CompletableFuture<NodeStatus> status() {
        RingStatus ring =
                new RingStatus(RingState.OPERATIONAL, new RingId(1, 4), List.of(1, 2, 3), 0, 0, 0, 0, 0, 0, 0);
        return CompletableFuture.completedFuture(new NodeStatus(
                "test",
                1,
                "a",
                new TreeMap<>(Map.of(1, "a", 2, "b", 3, "c")),
                ring,
                true,
                new TreeMap<>(),
                List.of(),
                KnetStatistics.NONE,
                1400,
                "none",
                "none"));
    }

    @Override
    public CompletableFuture<ClusterConfiguration> configuration() {
        throw new AssertionError("unexpected call");
    }

    @Override
    public CompletableFuture<ConnectivityView> connectivity() {
        List<PeerReport> peers = List.of(peer(2, false), peer(3, relaysToNode3));
        return CompletableFuture.completedFuture(
                new ConnectivityView(1, List.of(new NodeReport(1, 0, 0, 0, 0, 0, 0, peers))));
    }

    private static PeerReport peer(int id, boolean isRelayed) {
        PathReport link = new PathReport(0, isRelayed ? PathState.SILENT : PathState.UP, 0, 200, 1397, false);
        return new PeerReport(
                id,
                PeerKind.CAROUSEL,
                isRelayed ? Route.RELAYED : Route.DIRECT,
                isRelayed ? 2 : 0,
                0,
                false,
                List.of(link));
    }

    @Override
    public CompletableFuture<FailoverStatus> failoverStatus() {
        return CompletableFuture.completedFuture(new FailoverStatus(
                FailoverStatus.Mode.FAST, 3000, List.of(), List.copyOf(quarantined), List.of(), Map.of(), 0));
    }

    @Override
    public CompletableFuture<Void> releaseQuarantine(int nodeId) {
        released.add(nodeId);
        quarantined.removeIf(entry -> entry.nodeId() == nodeId);
        return CompletableFuture.completedFuture(null);
    }

    private Outcome doctor(String... arguments) throws InterruptedException {
        DoctorCommand command = new DoctorCommand();
        Snapshots cluster = new Snapshots(status().join().nodeNames(), 1);
        cluster.connectivity = connectivity().join();
        cluster.failover = failoverStatus().join();
        cluster.problems = problems;
        command.snapshots = cluster;
        return ToolRecorder.record(output -> command.run(arguments, output));
    }

    private String quarantine(String... arguments) throws CommandFailure, InterruptedException {
        QuarantineCommand command = new QuarantineCommand();
        command.node = this;
        return command.quarantine(arguments);
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    @Test
    void healthyClusterExitsWithZero() throws Exception {
        Outcome outcome = doctor();
        assertEquals(0, outcome.status());
        assertContains("No faults found.", outcome.output());
    }

    @Test
    void aServiceThatIsDownIsAFaultButANoteIsNot() throws Exception {
        problems.add(new Problem(Problem.Severity.NOTE, "standby", "b", "b is in standby.", ""));
        assertEquals(0, doctor().status());
        problems.add(new Problem(Problem.Severity.CRITICAL, "singleton_down", "web", "web is down.", "Start it."));
        Outcome outcome = doctor();
        assertEquals(2, outcome.status());
        assertContains(
                "Faults:\n- CRITICAL: web is down.\n  Start it.\n\nNotes:\n- b is in standby.", outcome.output());
        assertContains("\"kind\": \"singleton_down\"", doctor("--json").output());
    }

    @Test
    void printsTheMatrixAndTheFaultsWithAdvice() throws Exception {
        relaysToNode3 = true;
        Outcome outcome = doctor();
        assertEquals(2, outcome.status());
        assertContains("""
                LINK 0  1  2   3
                1 a     -  ok  down, via 2
                2 b     ?  -   ?
                """, outcome.output());
        assertContains("""
                - Traffic between a (id 1) and c is relayed through b.
                  Repair the direct link.""", outcome.output());
    }

    @Test
    void doesNotBlameTheNetworkForAMissingTransport() throws Exception {
        relaysToNode3 = true;
        String network = "Check the cables";
        assertContains(network, doctor().output());
        problems.add(new Problem(Problem.Severity.WARNING, "provider_missing", "transport udp", "It is missing.", ""));
        assertEquals(-1, doctor().output().indexOf(network));
        assertContains("Restore the missing provider", doctor().output());
    }

    @Test
    void printsFindingsAndReportsAsJson() throws Exception {
        relaysToNode3 = true;
        String json = doctor("--json").output().replaceAll("\\s", "");
        assertContains("{\"kind\":\"link_down\",\"fault\":true,\"node_id\":1,\"peers\":[3],\"link\":0,", json);
        assertContains("{\"node_id\":3,\"software\":\"carousel\",\"route\":\"relayed\",\"relay\":2,", json);
    }

    @Test
    void listsQuarantinedNodes() throws Exception {
        assertEquals("No node is quarantined.", quarantine());
        quarantined.add(new QuarantinedNode(3, QuarantinedNode.Reason.SLOW, 9500));
        assertEquals("NODE  NAME  REASON  REMAINING_S\n   3  c     slow             10", quarantine());
        assertContains("\"reason\": \"slow\", \"remaining_ms\": 9500", quarantine("--json"));
    }

    @Test
    void releasesByIdByNameOrAll() throws Exception {
        quarantined.add(new QuarantinedNode(2, QuarantinedNode.Reason.FLAPPING, 1));
        quarantined.add(new QuarantinedNode(3, QuarantinedNode.Reason.SLOW, 1));
        List<QuarantinedNode> both = List.copyOf(quarantined);
        assertEquals("Released c (id 3).", quarantine("release", "c"));
        quarantine("release", "2");
        quarantined.addAll(both);
        quarantine("release", "all");
        assertEquals(List.of(3, 2, 2, 3), released);
    }

    @Test
    void rejectsInvalidReleases() {
        quarantined.add(new QuarantinedNode(3, QuarantinedNode.Reason.SLOW, 1));
        assertContains(
                "Node b is not quarantined",
                assertThrows(CommandFailure.class, () -> quarantine("release", "b"))
                        .message());
        assertThrows(CommandFailure.class, () -> quarantine("release"));
        assertThrows(CommandFailure.class, () -> quarantine("add", "3"));
        assertEquals(List.of(), released);
    }
}
