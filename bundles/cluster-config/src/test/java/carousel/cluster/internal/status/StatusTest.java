package carousel.cluster.internal.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.totem.RingId;
import carousel.cluster.internal.ClusterComponent;
import carousel.itest.doubles.Snapshots;
import carousel.text.json.Json;
import java.time.Instant;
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

    private static BalancerStatus.PoolMember backend(String name, Backend.State state) {
        return new BalancerStatus.PoolMember(
                "shop", name, "", state, BalancerStatus.AdminState.UP, 1, 0, BalancerStatus.OwnCheck.NONE, "", 0, 0);
    }

    /** Returns a cluster in which the node with id 2 is called node3. */
    private static Snapshots cluster() {
        Snapshots cluster = new Snapshots(Map.of(1, "node1", 2, "node3"), 1);
        cluster.clusterName = "demo";
        cluster.quorum = new QuorumState(true, true, new RingId(1, 4), cluster.members);
        cluster.votes = new VotequorumInfo(
                new NodeVotes(1, NodeVotes.State.MEMBER, 1, 2, NodeVotes.DeviceFlags.NONE), 2, 2, 2, Set.of(), 0, "");
        cluster.applications = List.of(singleton("db", 0), singleton("web", 2));
        cluster.balancer = new BalancerStatus(
                List.of(),
                List.of(new BalancerStatus.Service("shop", "192.0.2.80", "tcp", 80, "shop", true, 0)),
                List.of(backend("b1", Backend.State.UP), backend("b2", Backend.State.DRAINING)),
                List.of(new BalancerStatus.Floating(
                        "web", List.of("192.0.2.100"), 2, BalancerStatus.Role.STANDBY, List.of())));
        cluster.maintenance = new MaintenanceState(Set.of(1), Set.of("gone"), Set.of("web"), Map.of("web", 2));
        cluster.prediction = (_, nodeIds) -> nodeIds.contains(2)
                ? new StopImpact(false, List.of(new ServiceId(ServiceId.Kind.SINGLETON, "web")), List.of(), "")
                : StopImpact.unknown("");
        return cluster;
    }

    private static Overview overview(Problem... problems) {
        Snapshots cluster = cluster();
        cluster.problems = List.of(problems);
        return new Overview(cluster.get(), null);
    }

    /** Returns a cluster with one satellite for each of these parents, where 0 stands for none. */
    private static Overview fleet(int... parentIds) {
        Snapshots cluster = cluster();
        List<SatelliteStatus> satellites = Arrays.stream(parentIds)
                .mapToObj(id -> new SatelliteStatus(
                        1001,
                        "edge",
                        "",
                        id,
                        id == 0 ? SatelliteStatus.State.UNREACHABLE : SatelliteStatus.State.CONNECTED,
                        "",
                        0,
                        null,
                        "",
                        Instant.EPOCH,
                        ""))
                .toList();
        cluster.satellites = new SatelliteOverview(
                satellites,
                List.of(),
                new SatelliteOverview.Rebalancing(SatelliteOverview.Rebalancing.State.ON, "", 0),
                List.of());
        return new Overview(cluster.get(), null);
    }

    @Test
    void showsTheSatellitesInOneLine() {
        assertEquals("Satellites: 3 of 3 connected; 1 to node1, 2 to node3.", thirdLine(fleet(2, 1, 2)));
        assertEquals("Satellites: 1 of 2 connected; 1 to node3.", thirdLine(fleet(0, 2)));
        assertEquals("Satellites: 0 of 1 connected.", thirdLine(fleet(0)));
        String json = Json.line(StatusJson.of(fleet(0, 2)));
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
                 2  node3  192.0.2.2      1  yes           -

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
        String json = Json.line(StatusJson.of(overview(DOWN, NOTE)));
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
    void printsEveryMemberOfTheCheckInJson() {
        Snapshots cluster = cluster();
        cluster.problems = List.of(DOWN);
        cluster.maintenance = new MaintenanceState(Set.of(1), Set.of(), Set.of("web"), Map.of("web", 2));
        assertEquals("""
                {
                  "managed": false,
                  "cluster": "demo",
                  "local_id": 1,
                  "quorate": true,
                  "votes": {"expected": 2, "needed": 2, "present": 2},
                  "nodes": [
                    {"id": 1, "name": "node1", "addresses": ["192.0.2.1"], "votes": 1, "in_ring": true, "witness": false, "ok_to_stop": false, "standby": true, "links": []},
                    {"id": 2, "name": "node3", "addresses": ["192.0.2.2"], "votes": 1, "in_ring": true, "witness": false, "ok_to_stop": false, "standby": false, "links": []}
                  ],
                  "applications": [
                    {"name": "db", "local_state": "standby", "singleton": true, "owner": 0, "owner_name": "", "phase": "down", "disks": []},
                    {"name": "web", "local_state": "standby", "singleton": true, "owner": 2, "owner_name": "node3", "phase": "running", "disks": []}
                  ],
                  "floating": [
                    {"name": "web", "addresses": ["192.0.2.100"], "owner": 2, "owner_name": "node3"}
                  ],
                  "backends": [
                    {"pool": "shop", "name": "b1", "address": "", "state": "up", "configured_state": "up"},
                    {"pool": "shop", "name": "b2", "address": "", "state": "draining", "configured_state": "up"}
                  ],
                  "maintenance": {
                    "standby": ["node1"],
                    "disabled": [],
                    "frozen": ["web"],
                    "preferred": {"web": "node3"}
                  },
                  "problems": ["Singleton db is down | really. Start it."],
                  "problem_details": [
                    {"severity": "critical", "kind": "singleton_down", "subject": "db", "node_ids": [], "message": "Singleton db is down | really.", "advice": "Start it."}
                  ],
                  "check": "CRITICAL",
                  "summary": "Singleton db is down | really."
                }""", CheckResult.of(new Overview(cluster.get(), null)).json());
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
        Overview silent = new Overview(null, null);
        assertEquals(2, CheckResult.of(silent).level().exitStatus());
        assertTrue(StatusText.of(silent).contains("Faults:\n- The state of the services is unknown"));
    }

    @Test
    void showsTheRingButIsCriticalIfTheServicesAreUnknown() {
        Overview ring = new Overview(cluster().takeWithoutServices().join(), null);
        assertEquals(2, CheckResult.of(ring).level().exitStatus());
        assertFalse(ring.impactOf(1).isSafe());
        assertTrue(StatusText.of(ring).contains("2 of 2 votes present"));
    }
}
