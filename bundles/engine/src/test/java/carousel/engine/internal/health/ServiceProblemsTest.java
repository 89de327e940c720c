package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.diagnosis.Problem;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.node.NodeNames;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServiceProblemsTest {
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "db1", 2, "db3"));
    private static final BalancerStatus.Floating VACANT =
            new BalancerStatus.Floating("www", List.of("192.0.2.9"), 0, "standby");

    private final SortedMap<String, String> keys = new TreeMap<>();
    private MaintenanceState maintenance = MaintenanceState.NONE;

    static List<String> summary(List<Problem> problems) {
        return problems.stream()
                .map(problem -> (problem.severity() + " " + problem.kind() + " " + problem.subject()).strip())
                .toList();
    }

    static List<Problem> all(NodeHealth health) {
        return Stream.concat(health.shared().stream(), health.own().stream()).toList();
    }

    private static ApplicationStatus singleton(State state, int ownerId) {
        return new ApplicationStatus("web", state, 1, 0, 0, 0, "", "", new SingletonStatus(ownerId, 0, "Why."));
    }

    private List<Problem> problems(BalancerStatus balancer, ApplicationStatus... applications) {
        ServiceProblems problems = new ServiceProblems(1, NAMES, keys, maintenance);
        problems.addApplications(List.of(applications));
        problems.addBalancer(balancer);
        return all(problems.health());
    }

    private List<String> summary(ApplicationStatus... applications) {
        return summary(problems(BalancerStatus.NONE, applications));
    }

    @Test
    void anApplicationThatDoesNotRunIsAFaultInEveryState() {
        for (State state : EnumSet.complementOf(EnumSet.of(State.RUNNING, State.STARTING, State.STANDBY))) {
            List<Problem> found =
                    problems(BalancerStatus.NONE, new ApplicationStatus("db", state, 1, 0, 0, 0, "exit status 3"));
            assertEquals(1, found.size(), state::toString);
            assertTrue(found.get(0).isFault() && found.get(0).message().contains("exit status 3"), found::toString);
        }
        assertEquals(List.of(), summary(new ApplicationStatus("db", State.RUNNING, 2, 9, 8, 1, "exit status 3")));
    }

    @Test
    void aSingletonWithoutOwnerIsCriticalInEveryState() {
        for (State state : State.values()) {
            assertEquals(
                    "CRITICAL singleton_down web", summary(singleton(state, 0)).get(0));
        }
    }

    @Test
    void aFailedSpareIsAWarningAndAFailedOwnerIsCritical() {
        assertEquals(List.of(), summary(singleton(State.STANDBY, 2)));
        assertEquals(List.of("WARNING application_down web"), summary(singleton(State.FAILED, 2)));
        assertEquals(List.of("CRITICAL application_down web"), summary(singleton(State.PAUSING, 1)));
    }

    @Test
    void aSingletonWithAnOwnerIsCriticalUnlessItIsHealthy() {
        for (Phase phase : List.of(Phase.STARTING, Phase.UNHEALTHY, Phase.STOPPING)) {
            List<Problem> found = problems(
                    BalancerStatus.NONE,
                    new ApplicationStatus(
                            "web", State.STANDBY, 0, 0, 0, 0, "", "", new SingletonStatus(2, 9, "", phase)));
            assertEquals(List.of("CRITICAL singleton_down web"), summary(found));
            assertEquals(
                    "Singleton web is " + phase.label() + " on db3 (id 2).",
                    found.get(0).message());
        }
    }

    @Test
    void aNodeInStandbyNeedNotBeAbleToRunASingletonButReportsItsOutage() {
        maintenance = new MaintenanceState(Set.of(1), Set.of(), Set.of(), Map.of());
        assertEquals(List.of("NOTE standby db1"), summary(singleton(State.FAILED, 2)));
        assertEquals(List.of("NOTE standby db1", "CRITICAL singleton_down web"), summary(singleton(State.FAILED, 0)));
    }

    @Test
    void reportsConfiguredServicesThatTheBundlesDoNotKnow() {
        keys.put("sam.application.0.name", "web");
        keys.put("sam.application.0.environment.name", "other");
        keys.put("maglev.floating.www.addr", "192.0.2.9");
        assertEquals(List.of("CRITICAL application_down web", "WARNING floating_inactive www"), summary());
    }

    @Test
    void maintenanceLowersTheSeverityButHidesNoOutage() {
        keys.put("maglev.floating.www.application", "web");
        BalancerStatus balancer = new BalancerStatus(List.of(), List.of(), List.of(), List.of(VACANT));
        ApplicationStatus web = singleton(State.STANDBY, 0);
        maintenance = new MaintenanceState(Set.of(2, 7), Set.of(), Set.of(), Map.of());
        assertEquals(
                List.of("NOTE standby db3", "CRITICAL singleton_down web", "CRITICAL floating_down www"),
                summary(problems(balancer, web)));
        maintenance = new MaintenanceState(Set.of(), Set.of("web"), Set.of(), Map.of());
        assertEquals(List.of("WARNING singleton_disabled web"), summary(problems(balancer, web)));
        maintenance = new MaintenanceState(Set.of(), Set.of(), Set.of("web"), Map.of());
        assertEquals(
                List.of("NOTE singleton_frozen web", "WARNING singleton_down web", "WARNING floating_down www"),
                summary(problems(balancer, web)));
    }

    private static BalancerStatus.PoolMember backend(String pool, String name, String state, String configured) {
        return new BalancerStatus.PoolMember(pool, name, "", state, configured, 1, 0, "none", "", 0, 0);
    }

    @Test
    void reportsFailedBackendsAndEmptyPoolsButNotIntendedStates() {
        BalancerStatus balancer = new BalancerStatus(
                List.of("tun: Cannot open it.", "ip_nonlocal_bind: Cannot set it."),
                Stream.of("a", "b", "empty")
                        .map(pool -> new BalancerStatus.Service(pool, "192.0.2.9", "tcp", 80, pool, true, 0))
                        .toList(),
                List.of(
                        backend("a", "a1", "up", "up"),
                        backend("a", "a2", "draining", "draining"),
                        backend("a", "a3", "down", "disabled"),
                        backend("b", "b1", "down", "up")),
                List.of());
        assertEquals(
                List.of(
                        "CRITICAL pool_down b",
                        "WARNING backend_down b/b1",
                        "CRITICAL pool_down empty",
                        "WARNING load_balancer tun",
                        "NOTE load_balancer ip_nonlocal_bind"),
                summary(problems(balancer)));
    }
}
