package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.Problem;
import carousel.api.internal.ClusterAssessment;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.node.NodeNames;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.totem.FailoverStatus;
import carousel.common.quorum.RemainingQuorum;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 owns the services, node 2 is its spare, and node 3 is a witness. */
class RedundancyTest {
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "one", 2, "two", 3, "three"));
    private static final NodeHealth OF_EARLIER_RELEASE = new NodeHealth(List.of(), List.of(), List.of(), List.of());
    private static final ApplicationStatus DB = new ApplicationStatus(
            "db", ApplicationStatus.State.STANDBY, 0, 0, 0, 0, "", "", new SingletonStatus(1, 1, ""));

    private final Map<Integer, NodeHealth> reports = new HashMap<>();
    private final Map<String, String> keys = new HashMap<>();
    private MaintenanceState modes = MaintenanceState.NONE;
    private boolean keepsQuorum = true;
    private boolean hasSatellites;

    @BeforeEach
    void reportNoServices() {
        NAMES.byId().keySet().forEach(id -> reports.put(id, OF_EARLIER_RELEASE.withOffers("0.7.0", List.of())));
    }

    private void report(int id, LocalOffers offers, List<Problem> problems) {
        Encoder out = new Encoder();
        OF_EARLIER_RELEASE
                .withOffers("0.7.0", offers.list(problems))
                .plus(problems, List.of())
                .writeTo(out);
        reports.put(id, NodeHealth.read(new Decoder(out.toBuffer())));
    }

    private void singleton(int id, Map<String, String> obstacles) {
        LocalOffers offers = new LocalOffers(id, keys, modes, List.of(DB), BalancerStatus.NONE);
        report(id, offers, offers.addSingletons(obstacles));
    }

    private void singletonOnBoth() {
        singleton(1, Map.of("db", ""));
        singleton(2, Map.of("db", ""));
    }

    private void floating(int id, String role) {
        report(id, new LocalOffers(id, keys, modes, List.of(), balancer(role)), List.of());
    }

    private static BalancerStatus balancer(String role) {
        BalancerStatus.Floating web = new BalancerStatus.Floating("web", List.of("192.0.2.9"), 1, role);
        return new BalancerStatus(List.of(), List.of(), List.of(), List.of(web));
    }

    /** Asks the witness, which knows the services only from the reports. */
    private ClusterAssessment assess() {
        Diagnosis diagnosis =
                new Diagnosis(3, NAMES.byId(), List.of(1, 2, 3), ConnectivityView.NONE, FailoverStatus.OFF);
        LocalHealth.Snapshot own =
                new LocalHealth.Snapshot(List.of(), BalancerStatus.NONE, modes, Objects.requireNonNull(reports.get(3)));
        return new Evidence(diagnosis, own, new HealthGroup.Responses(reports, Set.of()).expecting(List.of(1, 2)), true)
                .assess(id -> new RemainingQuorum(keepsQuorum, "Votes."), hasSatellites, true);
    }

    private void assertResult(List<Integer> mayStop, String... kinds) {
        ClusterAssessment assessment = assess();
        assertEquals(
                mayStop,
                Stream.of(1, 2, 3, 4)
                        .filter(id -> assessment.impactOf(id).isSafe())
                        .toList());
        assertEquals(
                List.of(kinds),
                assessment.report().problems().stream().map(Problem::kind).toList());
    }

    @Test
    void anyNodeMayStopWhileTheSpareIsReady() {
        singletonOnBoth();
        assertResult(List.of(1, 2, 3));
        assertEquals(
                "Votes. Another node would take over singleton db.",
                assess().impactOf(1).message());
        assertEquals(1, assess().spareServers());
    }

    @Test
    void spareCountsOnlyIfItConfirmsThatItCanStart() {
        singletonOnBoth();
        singleton(2, Map.of());
        assertResult(List.of(2, 3), "singleton_cannot_start", "no_redundancy");
        singleton(2, Map.of("db", "There is no program."));
        assertEquals(
                "The cluster would lose singleton db. two cannot take over: There is no program. Votes.",
                assess().impactOf(1).message());
        assertEquals(0, assess().spareServers());
    }

    @ParameterizedTest
    @CsvSource({
        "singleton_given_up, db, false",
        "load_balancer, eth0, false",
        "restart_needed, '', true",
        "storage_unsupported, db, true",
        "file_system_damaged, db, true"
    })
    void faultOfTheSpareThatConcernsTheServiceForbidsTheStop(String kind, String subject, boolean isSafe) {
        singletonOnBoth();
        keys.put("maglev.floating.web.application", "db");
        LocalOffers offers = new LocalOffers(2, keys, modes, List.of(DB), balancer("standby"));
        offers.addSingletons(Map.of("db", ""));
        report(2, offers, List.of(new Problem(Problem.Severity.WARNING, kind, subject, "It is wrong.", "")));
        assertEquals(isSafe, assess().impactOf(1).isSafe());
    }

    @ParameterizedTest
    @CsvSource({"no, RUNNING, true", "yes, RUNNING, false", "no, STARTING, false"})
    void applicationOfEachNodeMustContinueOnAnother(String quorum, ApplicationStatus.State onSpare, boolean isSafe) {
        keepsQuorum = false;
        keys.putAll(Map.of(
                "maglev.floating.web.quorum",
                "no",
                "sam.application.0.name",
                "proxy",
                "sam.application.0.quorum",
                quorum));
        for (int id = 1; id <= 2; id++) {
            List<ApplicationStatus> proxy = List.of(new ApplicationStatus(
                    "proxy", id == 1 ? ApplicationStatus.State.RUNNING : onSpare, 1, 1, 1, 0, ""));
            ServiceProblems problems = new ServiceProblems(id, NAMES, new TreeMap<>(keys), modes);
            problems.addApplications(proxy);
            report(
                    id,
                    new LocalOffers(id, keys, modes, proxy, balancer("standby")),
                    problems.health().own());
        }
        assertEquals(isSafe, assess().impactOf(1).isSafe());
        assertEquals(
                onSpare == ApplicationStatus.State.RUNNING,
                Objects.requireNonNull(reports.get(2)).own().isEmpty());
    }

    @Test
    void standbyAndFreezeLeaveNoSuccessorButADisabledSingletonNeedsNone() {
        modes = new MaintenanceState(Set.of(2), Set.of(), Set.of(), Map.of());
        singletonOnBoth();
        assertResult(List.of(2, 3), "no_redundancy");
        modes = new MaintenanceState(Set.of(), Set.of(), Set.of("db"), Map.of());
        singletonOnBoth();
        assertResult(List.of(2, 3), "no_redundancy");
        modes = new MaintenanceState(Set.of(2), Set.of("db"), Set.of(), Map.of());
        singletonOnBoth();
        assertResult(List.of(1, 2, 3));
    }

    @Test
    void serviceOfOneNodeForbidsItsStopWithoutAWarning() {
        singleton(1, Map.of("db", ""));
        assertResult(List.of(2, 3));
        floating(1, "owner");
        floating(2, "excluded");
        assertResult(List.of(2, 3));
        floating(2, "blocked");
        assertResult(List.of(2, 3), "no_redundancy");
    }

    @Test
    void lossOfQuorumIsHarmlessOnlyForAddressesThatNeedNone() {
        keepsQuorum = false;
        assertResult(List.of());
        floating(1, "owner");
        floating(2, "standby");
        assertResult(List.of(), "no_redundancy", "no_redundancy", "no_redundancy");
        keys.put("maglev.floating.web.quorum", "No");
        floating(1, "owner");
        floating(2, "standby");
        assertResult(List.of(1, 2, 3));
    }

    @Test
    void unknownNodeIsNeitherASuccessorNorSafeToStop() {
        singletonOnBoth();
        reports.put(2, OF_EARLIER_RELEASE);
        assertResult(List.of(3), "mixed_releases");
        reports.remove(2);
        assertResult(List.of(), "no_report");
    }

    @Test
    void satellitesNeedAParentThatIsNotDrained() {
        hasSatellites = true;
        assertResult(List.of(1, 2, 3), "satellites_lost");
        for (int id = 1; id <= 2; id++) {
            LocalOffers offers = new LocalOffers(id, keys, modes, List.of(), BalancerStatus.NONE);
            offers.addSatellites(overview(List.of()));
            report(id, offers, List.of());
        }
        assertResult(List.of(2, 3), "no_redundancy");
    }

    @ParameterizedTest
    @CsvSource({"999, WARNING", "1000, CRITICAL"})
    void manyLostSatellitesAreOneProblem(int lost, String severity) {
        ServiceProblems problems = new ServiceProblems(1, NAMES, new TreeMap<>(), modes);
        problems.addSatellites(overview(IntStream.range(0, 1000)
                .mapToObj(id -> new SatelliteStatus(
                        id,
                        "s" + id,
                        "",
                        0,
                        id < lost ? SatelliteStatus.State.UNREACHABLE : SatelliteStatus.State.CONNECTED,
                        "",
                        0,
                        null))
                .toList()));
        assertEquals(
                List.of(severity + " " + lost + " of 1000 satellites have no parent: s0, s1, s2, s3, s4 and others."),
                problems.health().shared().stream()
                        .map(problem -> problem.severity() + " " + problem.message())
                        .toList());
    }

    private static SatelliteOverview overview(List<SatelliteStatus> satellites) {
        return new SatelliteOverview(
                satellites,
                List.of(new SatelliteOverview.Parent(1, 0, false), new SatelliteOverview.Parent(2, 0, true)),
                new SatelliteOverview.Rebalancing(SatelliteOverview.Rebalancing.State.ON, "", 0),
                List.of());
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
