package carousel.cluster.internal.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.HealthReport;
import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.Problem.Severity;
import carousel.api.internal.ClusterAssessment;
import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.knet.ConnectivityView;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.totem.FailoverStatus;
import carousel.cluster.internal.ClusterComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StatusTest {
    private static final Problem DOWN =
            new Problem(Severity.CRITICAL, "singleton_down", "db", "Singleton db is down | really.", "Start it.");
    private static final Problem SLOW = new Problem(Severity.WARNING, "other", "", "It is slow.\u001b[2J", "");
    private static final Problem NOTE = new Problem(Severity.NOTE, "standby", "", "It is intended.", "");

    private static ApplicationStatus singleton(String name, int ownerId) {
        return new ApplicationStatus(
                name, ApplicationStatus.State.STANDBY, 0, 0, 0, 0, "", "", new SingletonStatus(ownerId, 0, ""));
    }

    private static BalancerStatus.PoolMember backend(String name, String state) {
        return new BalancerStatus.PoolMember("shop", name, "", state, "up", 1, 0, "none", "", 0, 0);
    }

    /** Returns a cluster in which the node with id 2 is called node3. */
    private static Overview overview(Problem... problems) {
        HealthReport health = new HealthReport(
                new Diagnosis(
                        1, Map.of(1, "node1", 2, "node3"), List.of(1, 2), ConnectivityView.NONE, FailoverStatus.OFF),
                List.of(singleton("db", 0), singleton("web", 2)),
                new BalancerStatus(
                        List.of(),
                        List.of(new BalancerStatus.Service("shop", "192.0.2.80", "tcp", 80, "shop", true, 0)),
                        List.of(backend("b1", "up"), backend("b2", "draining")),
                        List.of(new BalancerStatus.Floating("web", List.of("192.0.2.100"), 2, "standby"))),
                new MaintenanceState(Set.of(1), Set.of("gone"), Set.of("web"), Map.of("web", 2)),
                List.of(problems));
        return new Overview(
                "demo",
                1,
                List.of(
                        new Overview.NodeRow(1, "node1", List.of("192.0.2.1"), 1, true, false),
                        new Overview.NodeRow(2, "node3", List.of("192.0.2.3"), 1, true, false)),
                new Overview.Votes(true, 2, 2, 2),
                List.of(),
                new ClusterAssessment(
                        health,
                        (operation, nodeIds) -> nodeIds.contains(2)
                                ? new StopImpact(
                                        false, List.of(new ServiceId(ServiceId.Kind.SINGLETON, "web")), List.of(), "")
                                : StopImpact.unknown(""),
                        Map.of(),
                        0),
                null,
                List.of());
    }

    /** Returns a cluster with one satellite for each of these parents, where 0 stands for none. */
    private static Overview fleet(int... parentIds) {
        Overview ring = overview();
        List<SatelliteStatus> satellites = Arrays.stream(parentIds)
                .mapToObj(id -> new SatelliteStatus(
                        1001,
                        "edge",
                        "",
                        id,
                        id == 0 ? SatelliteStatus.State.UNREACHABLE : SatelliteStatus.State.CONNECTED,
                        "",
                        0,
                        null))
                .toList();
        return new Overview("demo", 1, ring.nodes(), ring.quorum(), List.of(), ring.assessment(), null, satellites);
    }

    @Test
    void showsTheSatellitesInOneLine() {
        assertEquals("Satellites: 3 of 3 connected; 1 to node1, 2 to node3.", thirdLine(fleet(2, 1, 2)));
        assertEquals("Satellites: 1 of 2 connected; 1 to node3.", thirdLine(fleet(0, 2)));
        assertEquals("Satellites: 0 of 1 connected.", thirdLine(fleet(0)));
        String json = StatusJson.of(fleet(0, 2)).line();
        assertTrue(json.contains("\"satellites\": {\"configured\": 2, \"connected\": 1}"), json);
    }

    private static String thirdLine(Overview overview) {
        return StatusText.of(overview).lines().toList().get(2);
    }

    @Test
    void showsEveryPartByNameAndEndsWithTheProblems() {
        assertEquals("""
                Cluster "demo"
                Quorum: 2 of 2 votes present, 2 needed; quorate.

                Id  Name   Addresses  Votes  In ring       Links
                 1  node1  192.0.2.1      1  yes, standby  this node
                 2  node3  192.0.2.3      1  yes           -

                Application  Kind       State
                db           singleton  DOWN
                web          singleton  runs on node3

                Floating  Addresses    Owner
                web       192.0.2.100  node3

                Pool  Addresses   Backends
                shop  192.0.2.80  1 of 2 up, b2 draining

                Maintenance: node1 is in standby; gone is disabled; web is frozen; web prefers node3.
                Without node3, the cluster would lose singleton web.
                NOT_MANAGED

                Faults:
                - CRITICAL: Singleton db is down | really.
                  Start it.
                - It is slow.\\x1b[2J""".replace("NOT_MANAGED", ClusterComponent.NOT_MANAGED), StatusText.of(overview(SLOW, DOWN)));
    }

    @Test
    void keepsTheProblemsInJsonAsStrings() {
        String json = StatusJson.of(overview(DOWN, NOTE)).line();
        for (String part : List.of(
                "\"managed\": false",
                "\"problems\": [\"Singleton db is down | really. Start it.\"]",
                "\"severity\": \"note\"",
                "\"owner\": 2, \"owner_name\": \"node3\"",
                "\"standby\": [\"node1\"], \"disabled\": [\"gone\"], \"frozen\": [\"web\"]")) {
            assertTrue(json.contains(part), json);
        }
    }

    @Test
    void checkExitsWithTheWorstSeverity() {
        assertEquals(0, CheckResult.of(overview(NOTE)).level().exitStatus());
        assertEquals(1, CheckResult.of(overview(NOTE, SLOW)).level().exitStatus());
        assertEquals(2, CheckResult.of(overview(SLOW, DOWN)).level().exitStatus());
    }

    @Test
    void checkPrintsOneBarAndNoControlCharacters() {
        assertEquals("""
                CAROUSEL CRITICAL - Singleton db is down / really. (and 1 more) | nodes=2;;;0;2 critical=1 warning=1
                CRITICAL: Singleton db is down / really. Start it.
                WARNING: It is slow.\\x1b[2J""", CheckResult.of(overview(SLOW, DOWN)).text());
    }

    @Test
    void aNodeThatDoesNotRespondIsCritical() {
        Overview silent = new Overview("", 0, List.of(), null, List.of(), null, null, List.of());
        assertEquals(2, CheckResult.of(silent).level().exitStatus());
        assertTrue(StatusText.of(silent).contains("Faults:\n- The state of the services is unknown"));
    }
}
