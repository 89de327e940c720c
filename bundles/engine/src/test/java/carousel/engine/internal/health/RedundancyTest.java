package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.NodeSnapshot.Operation;
import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceId.Kind;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.StopImpact;
import carousel.api.internal.VoterGroup;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceState;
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
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.common.quorum.RemainingQuorum;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.itest.doubles.KeyOnlyConfiguration;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 owns the services, node 2 is its spare, and node 3 is asked. Each has one vote, and two are needed. */
class RedundancyTest {
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "one", 2, "two", 3, "three"));
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final NodeHealth HEALTHY = new NodeHealth(List.of(), List.of(), List.of(), List.of());
    private static final ServiceId DB = new ServiceId(Kind.SINGLETON, "db");
    private static final ServiceId WEB = new ServiceId(Kind.FLOATING_ADDRESS, "web");
    private static final ServiceId PROXY = new ServiceId(Kind.APPLICATION, "proxy");
    private static final ServiceOffer READY = ServiceOffer.usable(DB, 1, true);
    private static final ServiceOffer BROKEN = ServiceOffer.unusable(DB, 1, true, "There is no program.");

    private final Map<Integer, NodeHealth> reports = new HashMap<>();
    private MaintenanceState modes = MaintenanceState.NONE;
    private NodeStatus status = status(RingState.OPERATIONAL, true, ALL);
    private List<Integer> members = ALL;
    private List<VoterGroup> voterGroups = List.of();
    private int neededVotes = 2;
    private boolean hasSatellites;
    private boolean hasPacemaker;

    @BeforeEach
    void reportNoServices() {
        ALL.forEach(id -> offer(id));
    }

    private static NodeStatus status(RingState state, boolean isSynchronised, List<Integer> members) {
        RingStatus ring = new RingStatus(state, new RingId(1, 4), members, 0, 0, 0, 0, 0, 0, 0);
        return new NodeStatus(
                "",
                3,
                "three",
                new TreeMap<>(NAMES.byId()),
                ring,
                isSynchronised,
                new TreeMap<>(),
                List.of(),
                KnetStatistics.NONE,
                0,
                "",
                "");
    }

    private void report(int id, NodeHealth health) {
        Encoder out = new Encoder();
        health.writeTo(out);
        reports.put(id, NodeHealth.read(new Decoder(out.toBuffer())));
    }

    private NodeHealth reportOf(int id) {
        return Objects.requireNonNull(reports.get(id));
    }

    private void offer(int id, ServiceOffer... offers) {
        report(id, HEALTHY.withOffers("0.9.0", new NodeOffers(List.of(offers), true, false)));
    }

    private void beginShutdown(int id) {
        report(id, reportOf(id).whileStopping());
    }

    private NodeSnapshot assess() {
        Diagnosis diagnosis = new Diagnosis(3, NAMES.byId(), members, ConnectivityView.NONE, FailoverStatus.OFF);
        NodeSnapshot ring = new NodeSnapshot(
                KeyOnlyConfiguration.of(Path.of("corosync.conf"), Map.of()),
                status,
                diagnosis,
                null,
                null,
                List.of(),
                null,
                NodeSnapshot.Services.UNKNOWN);
        LocalHealth.Result own =
                new LocalHealth.Result(List.of(), BalancerStatus.NONE, modes, voterGroups, reportOf(3));
        return new Evidence(ring, own, new HealthGroup.Responses(reports, Set.of()).expecting(members), true)
                .assess(
                        gone -> new RemainingQuorum(members.size() - gone.size() >= neededVotes, "Votes."),
                        hasSatellites,
                        null,
                        hasPacemaker);
    }

    private StopImpact predict(Operation operation, Integer... nodeIds) {
        return assess().impactOf(operation, Set.of(nodeIds));
    }

    private void assertResult(List<Integer> mayStop, String... kinds) {
        NodeSnapshot assessment = assess();
        assertEquals(
                mayStop,
                Stream.of(1, 2, 3, 4)
                        .filter(id -> assessment.impactOf(id).isSafe())
                        .toList());
        assertEquals(
                List.of(kinds),
                assessment.problems().stream().map(Problem::kind).toList());
    }

    private String advice() {
        return assess().problems().get(0).advice();
    }

    @Test
    void anyNodeMayStopWhileTheSpareIsReady() {
        assertEquals(Integer.MAX_VALUE, assess().services().spareServers());
        offer(1, READY);
        offer(2, READY);
        assertResult(ALL);
        assertEquals(
                new StopImpact(true, List.of(), List.of(DB), "Votes. Another node would take over singleton db."),
                assess().impactOf(1));
        assertEquals(new StopImpact(true, List.of(), List.of(), "Votes."), assess().impactOf(2));
        assertEquals(1, assess().services().spareServers());
        assertEquals(Map.of(DB, List.of(2)), assess().services().successors());
    }

    @Test
    void ownerMayStopOnlyWithAProvenSpare() {
        offer(1, READY);
        offer(2, READY.with(ServiceOffer.Caveat.UNPROVEN));
        offer(3, BROKEN);
        assertResult(List.of(2, 3));
        assertEquals(StopImpact.Answer.UNKNOWN, assess().impactOf(1).answer());
        assertEquals(Map.of("db", 2), assess().impactOf(1).provingMoves());
        assertTrue(predict(Operation.STANDBY, 1).isSafe());
        offer(3, READY);
        assertResult(ALL);
    }

    @Test
    void nodeThatIsStillStoppingAnInstanceMustWait() {
        offer(1, READY);
        offer(2, READY.with(ServiceOffer.Caveat.STOPPING));
        offer(3, READY);
        assertEquals(StopImpact.Answer.UNKNOWN, assess().impactOf(2).answer());
        assertEquals(Map.of(), assess().impactOf(2).provingMoves());
    }

    @Test
    void answerUnderPacemakerSaysThatItCoversOnlyTheVotes() {
        hasPacemaker = true;
        assertEquals(
                "Votes. Pacemaker runs on this ring. This answer covers only the votes, not Pacemaker's resources.",
                assess().impactOf(1).message());
    }

    @Test
    void spareCountsOnlyIfItsOfferIsUsable() {
        offer(1, READY);
        offer(2, BROKEN);
        assertResult(List.of(2, 3), "no_redundancy");
        assertEquals("Make another node ready to take over.", advice());
        assertEquals(
                "The cluster would lose singleton db. two cannot take over: There is no program. Votes.",
                assess().impactOf(1).message());
        assertEquals(0, assess().services().spareServers());
        assertEquals(Map.of(DB, List.of()), assess().services().successors());
        offer(3, READY);
        assertResult(ALL);
    }

    @Test
    void serviceOfEachNodeNeedsOneThatRemains() {
        offer(1, ServiceOffer.usable(PROXY, 0, false));
        offer(2, ServiceOffer.unusable(PROXY, 0, false, ""));
        assertResult(List.of(2, 3), "no_redundancy");
        offer(2, ServiceOffer.usable(PROXY, 0, false));
        assertResult(ALL);
    }

    @Test
    void serviceOfOneNodeForbidsItsStopWithoutAWarning() {
        offer(1, READY);
        assertResult(List.of(2, 3));
        assertTrue(assess().impactOf(1).message().contains("No other node reports"));
    }

    @Test
    void lossOfQuorumIsHarmlessOnlyIfAddressesAreServedAndNothingNeedsIt() {
        neededVotes = 3;
        assertResult(List.of());
        ALL.forEach(id -> offer(id, ServiceOffer.usable(WEB, 1, true)));
        assertResult(List.of(), "no_redundancy", "no_redundancy", "no_redundancy");
        assertTrue(advice().contains("witness"));
        ServiceOffer web = ServiceOffer.usable(WEB, 1, false);
        ALL.forEach(id -> offer(id, web, ServiceOffer.usable(PROXY, 0, false)));
        assertResult(ALL);
        assertEquals("Votes. No service needs quorum.", assess().impactOf(2).message());
        offer(2, web, ServiceOffer.usable(PROXY, 0, true));
        assertEquals(List.of(PROXY), assess().impactOf(3).stopped());
        ALL.forEach(id -> offer(id, web, ServiceOffer.usable(ServiceId.SATELLITES, 0, false)));
        assertResult(List.of());
    }

    @Test
    void nodeThatIsShuttingDownHasNoVote() {
        beginShutdown(1);
        assertResult(List.of(1), "node_stopping");
        assertEquals(
                "one is shutting down, so its votes do not count. Votes.",
                assess().impactOf(2).message());
    }

    @Test
    void nodeThatIsShuttingDownIsNoSuccessorAndItsOwnSuccessorMustStay() {
        neededVotes = 1;
        offer(1, READY);
        offer(2, READY);
        beginShutdown(2);
        assertResult(List.of(2, 3), "node_stopping");
        assertTrue(assess().impactOf(1).message().contains("two cannot take over: It is shutting down."));
        offer(2, READY);
        beginShutdown(1);
        assertResult(List.of(1, 3), "node_stopping");
    }

    @Test
    void predictsNothingWhileARingForms() {
        for (NodeStatus forming : List.of(
                status(RingState.GATHER, true, ALL),
                status(RingState.OPERATIONAL, false, ALL),
                status(RingState.OPERATIONAL, true, List.of(2, 3)))) {
            status = forming;
            assertResult(List.of());
            assertEquals(
                    "The impact cannot be predicted. A new ring is forming.",
                    assess().impactOf(1).message());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring_halted", "duplicate_node"})
    void predictsNothingIfTheVotesMayBeOutdated(String kind) {
        offer(1, READY);
        offer(2, BROKEN);
        report(2, reportOf(2).plus(List.of(new Problem(Problem.Severity.WARNING, kind, "", "", "")), List.of()));
        assertResult(List.of(), kind);
    }

    @Test
    void onlyTheNodeWhoseCoordinatorIsDownMayStop() {
        Problem down = new Problem(Problem.Severity.CRITICAL, "coordinator_down", "shop", "", "");
        report(2, reportOf(2).plus(List.of(down), List.of()));
        assertResult(List.of(2), "coordinator_down");
        assertEquals(StopImpact.Answer.UNKNOWN, assess().impactOf(1).answer());
    }

    @Test
    void noStopMayEndTheMajorityOfLocksAndMaps() {
        voterGroups = List.of(new VoterGroup("shop", 3, Set.of(1, 2, 3)));
        assertResult(ALL);

        voterGroups = List.of(new VoterGroup("shop", 3, Set.of(1, 3)));
        assertResult(List.of(2));
        assertEquals(StopImpact.Answer.NO, assess().impactOf(1).answer());

        voterGroups = List.of(new VoterGroup("shop", 1, Set.of(3)));
        assertResult(List.of(1, 2));
    }

    @Test
    void answerIsUnknownIfTheVotersWereNotReported() {
        Problem hung = new Problem(Problem.Severity.WARNING, "bundle_unresponsive", "carousel.shell", "", "");
        report(3, reportOf(3).plus(List.of(hung), List.of()));
        assertEquals(StopImpact.Answer.UNKNOWN, assess().impactOf(3).answer());
    }

    @Test
    void voterThatIsShuttingDownDoesNotCount() {
        neededVotes = 1;
        beginShutdown(2);
        assertEquals(StopImpact.Answer.YES, assess().impactOf(1).answer());
        voterGroups = List.of(new VoterGroup("shop", 3, Set.of(1, 2, 3)));
        assertEquals(StopImpact.Answer.NO, assess().impactOf(1).answer());
    }

    @Test
    void silentNodeOrBundleIsNeitherASuccessorNorSafeToStop() {
        offer(1, READY);
        report(2, HEALTHY.withOffers("0.9.0", new NodeOffers(List.of(), false, false)));
        assertResult(List.of(3));
        assertTrue(assess().impactOf(1).message().startsWith("The cluster could lose"));
        reports.remove(2);
        assertResult(List.of(), "no_report");
    }

    @Test
    void absentNodeOrCriticalProblemReplacesTheWarningAboutRedundancy() {
        offer(1, READY);
        offer(2, BROKEN);
        report(3, reportOf(3).plus(List.of(new Problem(Problem.Severity.CRITICAL, "x", "", "", "")), List.of()));
        assertResult(List.of(2, 3), "x");
        offer(3, BROKEN);
        offer(2, READY);
        members = List.of(1, 3);
        status = status(RingState.OPERATIONAL, true, members);
        neededVotes = 1;
        assertFalse(assess().impactOf(1).isSafe());
        assertTrue(assess().services().problems().isEmpty());
    }

    @Test
    void eachSatelliteNeedsAnotherParentThatCanServeIt() {
        hasSatellites = true;
        assertResult(ALL, "satellites_lost");
        parent(1);
        parent(2, 1001);
        parent(3, 1002);
        assertResult(ALL);
        assertEquals(1, assess().services().spareServers());
        parent(3, 1001, 1002);
        assertResult(List.of(2, 3), "no_redundancy");
    }

    private void parent(int id, Integer... unreachable) {
        offer(id, new ServiceOffer(ServiceId.SATELLITES, 0, false, true, Set.of(unreachable), ""));
    }

    @Test
    void standbyConcernsOnlyTheServicesThatLeaveTheNodeAndCostsNoVote() {
        neededVotes = 3;
        offer(1, READY, ServiceOffer.usable(WEB, 1, true), ServiceOffer.usable(PROXY, 0, true));
        offer(2, BROKEN, ServiceOffer.usable(WEB, 1, true));
        StopImpact impact = predict(Operation.STANDBY, 1);
        assertEquals(List.of(List.of(DB), List.of(WEB)), List.of(impact.stopped(), impact.moved()));
        assertFalse(impact.isSafe());
        assertEquals(new StopImpact(true, List.of(), List.of(), ""), predict(Operation.STANDBY, 2));
        modes = new MaintenanceState(Set.of(), Set.of(), Set.of("db"), Map.of());
        assertTrue(predict(Operation.STANDBY, 1).isSafe());
    }

    @Test
    void removedNodesCannotSucceedEachOther() {
        offer(1, READY);
        offer(2, READY);
        assertEquals(List.of(DB), predict(Operation.REMOVAL, 1).moved());
        assertEquals(List.of(DB), predict(Operation.REMOVAL, 1, 2).stopped());
        assertTrue(predict(Operation.REMOVAL, 2, 3).isSafe());
    }

    @ParameterizedTest
    @CsvSource({"15000, false", "15001, true"})
    void oldMeasurementsOfAMemberAreAProblem(long ageMillis, boolean isProblem) {
        PeerReport peer = new PeerReport(
                2,
                PeerKind.CAROUSEL,
                Route.DIRECT,
                0,
                0,
                false,
                List.of(new PathReport(0, PathState.UP, 0, 1, 1400, false)));
        ConnectivityView view = new ConnectivityView(
                1,
                List.of(
                        new NodeReport(1, 0, 0, 0, 0, 0, 0, List.of(peer)),
                        new NodeReport(2, ageMillis, 0, 0, 0, 0, 0, List.of())));
        assertEquals(
                isProblem,
                NetworkProblems.expiredReports(
                                new Diagnosis(1, NAMES.byId(), List.of(1, 2, 3), view, FailoverStatus.OFF))
                        .isPresent());
    }
}
