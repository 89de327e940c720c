package carousel.api.internal.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.internal.diagnosis.Finding.Kind;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.totem.Departure;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.NodeFault;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.RingId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Diagnoses five nodes from node 1. Every path is healthy unless a test changes it. */
class DiagnosisTest {
    private static final List<Integer> ALL = List.of(1, 2, 3, 4, 5);
    private static final PathReport UP = link(0, PathState.UP, 0);
    private static final PathReport SILENT = link(0, PathState.SILENT, 100);
    private static final PathReport RECEIVE_ONLY = link(0, PathState.RECEIVE_ONLY, 100);

    private final Map<List<Integer>, PeerReport> paths = new HashMap<>();
    private final Set<Integer> staleReports = new HashSet<>();
    private final Map<Integer, Function<List<PeerReport>, NodeReport>> reporters = new HashMap<>();
    private final List<Integer> members = new ArrayList<>(ALL);
    private final List<QuarantinedNode> quarantined = new ArrayList<>();
    private final List<NodeFault> faults = new ArrayList<>();
    private final List<Departure> departures = new ArrayList<>();
    private List<Integer> legacyMembers = List.of();

    private static PathReport link(int number, PathState state, int lossPercent) {
        return new PathReport(number, state, lossPercent, 200, 1397, false);
    }

    private static PeerReport peer(int id, int relayId, boolean keyMismatch, PathReport... links) {
        boolean isUp = List.of(links).stream().anyMatch(link -> link.state() == PathState.UP);
        Route route = relayId != 0 ? Route.RELAYED : isUp ? Route.DIRECT : Route.NONE;
        return new PeerReport(id, PeerKind.CAROUSEL, route, relayId, 0, keyMismatch, List.of(links));
    }

    private void sees(int observer, PeerReport peer) {
        paths.put(List.of(observer, peer.nodeId()), peer);
    }

    private void between(int one, int other, int relayId, PathReport... links) {
        sees(one, peer(other, relayId, false, links));
        sees(other, peer(one, relayId, false, links));
    }

    /** The others see the node with these links, and its own last report is an outdated healthy one. */
    private void leaves(int id, boolean keyMismatch, PathReport link) {
        ALL.forEach(observer -> sees(observer, peer(id, 0, keyMismatch, link)));
        staleReports.add(id);
        members.remove(Integer.valueOf(id));
    }

    private NodeReport report(int id) {
        List<PeerReport> peers = ALL.stream()
                .filter(other -> other != id)
                .map(other -> paths.getOrDefault(List.of(id, other), peer(other, 0, false, UP)))
                .toList();
        return reporters
                .getOrDefault(
                        id, row -> new NodeReport(id, staleReports.contains(id) ? 60_000 : 0, 7, 42, 0, 0, 0, row))
                .apply(peers);
    }

    private List<Finding> findings() {
        FailoverStatus.Mode mode = legacyMembers.isEmpty() ? FailoverStatus.Mode.FAST : FailoverStatus.Mode.MIXED;
        return new Diagnosis(
                        1,
                        ALL.stream().collect(Collectors.toMap(id -> id, id -> "n" + id)),
                        members,
                        new ConnectivityView(1, ALL.stream().map(this::report).toList()),
                        new FailoverStatus(mode, 3000, legacyMembers, quarantined, faults, Map.of(), 0, departures))
                .findings();
    }

    private void assertMessages(String... expected) {
        assertEquals(
                List.of(expected), findings().stream().map(Finding::message).toList());
    }

    @Test
    void ignoresAnOccasionalLostHeartbeatAndADisabledLink() {
        between(1, 2, 0, link(0, PathState.UP, 6), link(1, PathState.DISABLED, 0));
        assertMessages();
    }

    @Test
    void namesADeadNodeOnceEvenWhileItsLastReportIsRecent() {
        leaves(3, false, SILENT);
        List<Finding> expected = List.of(new Finding(
                Kind.UNREACHABLE,
                3,
                List.of(1, 2, 4, 5),
                Finding.NO_LINK,
                "No path works between n3 (id 3) and n1, n2, n4, n5."));
        assertEquals(expected, findings());
        staleReports.clear();
        assertEquals(expected, findings());
    }

    @Test
    void blamesNoNetworkForANodeThatStoppedCleanlyUnlessItHasFailedSince() {
        leaves(3, false, SILENT);
        departures.add(new Departure(3, new RingId(1, 8), true, 9000));
        assertMessages("n3 (id 3) stopped cleanly, and has not rejoined the ring.");
        departures.add(new Departure(3, new RingId(1, 16), false, 1000));
        assertMessages("No path works between n3 (id 3) and n1, n2, n4, n5.");
    }

    @Test
    void ignoresTheFailingLinksOfAStoppedNodeButNotItsWrongKey() {
        members.remove(Integer.valueOf(3));
        departures.add(new Departure(3, new RingId(1, 8), true, 500));
        between(1, 3, 2, SILENT);
        between(2, 3, 0, link(0, PathState.UP, 20), link(1, PathState.SILENT, 100));
        assertMessages("n3 (id 3) stopped cleanly, and has not rejoined the ring.");
        leaves(3, true, SILENT);
        assertMessages("Packets between n3 (id 3) and n1, n2, n4, n5 arrive but cannot be decrypted.");
    }

    @Test
    void namesTheDeadNodesEvenIfTheyAreTheMajority() {
        List.of(3, 4, 5).forEach(id -> leaves(id, false, SILENT));
        assertEquals(List.of(3, 4, 5), findings().stream().map(Finding::nodeId).toList());
    }

    @Test
    void isolatedNodeNamesItself() {
        List.of(2, 3, 4, 5).forEach(id -> leaves(id, false, SILENT));
        assertMessages("No path works between n1 (id 1) and n2, n3, n4, n5.");
    }

    @Test
    void reportsABrokenPairOnceWithItsRelay() {
        between(2, 4, 1, SILENT);
        assertMessages(
                "Link 0 between n2 (id 2) and n4 is down.", "Traffic between n2 (id 2) and n4 is relayed through n1.");
    }

    @Test
    void reportsTheBrokenDirectionOfAOneWayLink() {
        PathReport spare = link(1, PathState.UP, 0);
        sees(4, peer(2, 0, false, RECEIVE_ONLY, spare));
        sees(2, peer(4, 0, false, SILENT, spare));
        assertMessages("On link 0, packets from n4 (id 4) do not reach n2, but the opposite direction works.");
    }

    @Test
    void ignoresAOneWayReportThatTheOtherEndContradicts() {
        sees(4, peer(2, 0, false, RECEIVE_ONLY));
        assertMessages();
    }

    @Test
    void namesANodeThatCannotReceive() {
        leaves(3, false, RECEIVE_ONLY);
        assertMessages(
                "On link 0, packets from n1, n2, n4, n5 do not reach n3 (id 3), but the opposite direction works.");
    }

    @Test
    void blamesANodeForLossOnlyIfMostOfItsPathsAreLossy() {
        between(5, 1, 0, link(0, PathState.UP, 40));
        between(5, 2, 0, link(0, PathState.UP, 53));
        assertEquals(2, findings().size());
        between(5, 3, 0, link(0, PathState.UP, 46));
        assertMessages("Link 0 between n5 (id 5) and n1, n2, n3 loses up to 53 % of its heartbeats.");
    }

    @Test
    void reportsMtuBlackHolesAndSlowLinks() {
        between(1, 2, 0, new PathReport(0, PathState.UP, 0, 200, 469, true));
        between(3, 4, 0, new PathReport(0, PathState.UP, 0, 800_000, 1397, false));
        assertMessages(
                "Link 0 between n1 (id 1) and n2 delivers small packets but drops large ones. Its MTU is now 469.",
                "Link 0 between n3 (id 3) and n4 has a round-trip time of up to 800 ms.");
    }

    @Test
    void reportsAWrongKeyInsteadOfAnUnreachableNode() {
        leaves(2, true, SILENT);
        assertMessages("Packets between n2 (id 2) and n1, n3, n4, n5 arrive but cannot be decrypted.");
    }

    @Test
    void namesTheNodeWhoseConfigurationDiffersFromTheMajority() {
        reporters.put(1, peers -> new NodeReport(1, 0, 6, 41, 0, 0, 0, peers));
        assertMessages("n1 (id 1) has a different configuration than n2, n3, n4, n5 (config_version 6 instead of 7).");
    }

    @Test
    void reportsANodeOutsideTheRingAsMissingUnlessItIsQuarantined() {
        members.remove(Integer.valueOf(4));
        assertMessages("n4 (id 4) is configured but is not in this node's ring.");
        quarantined.add(new QuarantinedNode(4, QuarantinedNode.Reason.FLAPPING, 7200));
        assertMessages("n4 (id 4) is quarantined because it repeatedly lost contact with the ring."
                + " It rejoins after its links have been healthy for another 8 s.");
        quarantined.set(0, new QuarantinedNode(4, QuarantinedNode.Reason.LOSES_MESSAGES, 20_000));
        assertMessages("n4 (id 4) is quarantined because messages to or from it are lost, although its links pass"
                + " probes. Check firewalls and offload settings on its paths. It tries to rejoin in 20 s.");
    }

    @Test
    void recentPausesEvictionsAndOlderMembersAreNotesRatherThanFaults() {
        reporters.put(2, peers -> new NodeReport(2, 0, 7, 42, 3, 900, 5000, peers));
        reporters.put(3, peers -> new NodeReport(3, 0, 7, 42, 1, 900, 3_600_000, peers));
        faults.add(new NodeFault(1, 5, NodeFault.Kind.UNRESPONSIVE, "Long ago.", 3_600_000));
        faults.add(new NodeFault(2, 4, NodeFault.Kind.UNRESPONSIVE, "Node 4 was silent.", 20_000));
        legacyMembers = List.of(5);
        assertMessages(
                "n2 (id 2) was not scheduled for 900 ms, 5 s ago. Pauses since it started: 3.",
                "20 s ago: n4 (id 4) was silent.",
                "Failover uses Corosync's timing, because fast failover is not available on n5.");
        assertFalse(findings().stream().anyMatch(finding -> finding.kind().isFault()));
    }
}
