package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.control.MaglevService.Report;
import carousel.service.maglev.internal.common.control.Stalls;
import carousel.service.maglev.internal.floating.FloatingStatus;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceReportTest {
    private static final ServiceId WWW = new ServiceId(ServiceId.Kind.FLOATING_ADDRESS, "www");

    private final TestBalancer balancer = new TestBalancer();
    private final SortedMap<String, String> keys = new TreeMap<>();
    private MaintenanceState maintenance = MaintenanceState.NONE;

    @AfterEach
    void close() {
        balancer.close();
    }

    private ServiceReport.Query query() {
        return new ServiceReport.Query(1, new NodeNames(Map.of(1, "a", 2, "b")), keys, maintenance, true);
    }

    private ServiceReport report() {
        balancer.node.loop.advanceMillis(2000);
        return new LoadBalancerComponent(balancer.installer, balancer.service)
                .report(query())
                .join();
    }

    /** Returns the report for a given result of the election. Only the application "proxy" runs on each node. */
    private ServiceReport report(FloatingStatus floating) {
        balancer.configure();
        return new ReportBuilder(query(), "proxy"::equals)
                .build(
                        balancer.installer.condition(),
                        new Report(
                                "", Map.of(), Set.of(), Map.of(), Map.of(), Map.of(), List.of(floating), Stalls.NONE));
    }

    private static FloatingStatus vacant(String address, String application, Role role) {
        return new FloatingStatus(
                "www",
                List.of(Packets.address(address)),
                OptionalInt.empty(),
                "",
                100,
                role,
                Map.of(),
                application,
                role == Role.EXCLUDED ? Optional.empty() : Optional.of(ServiceOffer.usable(WWW, 0, true)));
    }

    static List<String> problems(ServiceReport report) {
        return Stream.concat(report.shared().stream(), report.own().stream())
                .map(problem -> problem.severity() + " " + problem.kind() + " " + problem.subject())
                .toList();
    }

    static List<String> offers(ServiceReport report) {
        return report.offers().stream()
                .map(offer -> offer.service() + (offer.isUsable() ? " is usable" : " is unusable"))
                .toList();
    }

    @Test
    void reportsKeysForNodesThatAreNotInTheNodelist() {
        keys.putAll(
                Map.of("maglev.tunnel.2", "10.9.0.2", "maglev.tunnel.3", "10.9.0.3", "maglev.tunnel.c", "10.9.0.4"));

        assertEquals(
                List.of("WARNING node_unknown maglev.tunnel.3", "WARNING node_unknown maglev.tunnel.c"),
                problems(report()));
    }

    private void addSecondAddress() {
        balancer.set("vip.dns.addr", "192.0.2.11");
        balancer.set("pool.dns.backends", "10.77.0.21");
    }

    /** Adds a plane that forwards nothing and always has this status. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    private void addPlane(PlaneStatus status) {
        Object plane = Proxy.newProxyInstance(
                DataPlane.class.getClassLoader(),
                new Class<?>[] {DataPlane.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "name" -> "other";
                    case "reconcile" -> status;
                    case "counters" -> Map.of();
                    case "hashCode" -> System.identityHashCode(self);
                    case "equals" -> arguments[0] == self;
                    default -> null;
                });
        balancer.installer.add((DataPlane) plane, 1, 2);
    }

    @Test
    void reportsNothingUntilConfiguredAndThenOffersTheVirtualAddress() {
        assertEquals(ServiceReport.NONE, report());
        balancer.configure();
        ServiceOffer web = ServiceOffer.usable(new ServiceId(ServiceId.Kind.VIRTUAL_ADDRESS, "web"), 0, false);
        assertEquals(
                new ServiceReport(List.of(), List.of(), List.of(web), List.of("192.0.2.10"), List.of(), List.of()),
                report());
    }

    @Test
    void blockedAddressLeavesTheOtherUsable() {
        balancer.configure();
        addSecondAddress();
        addPlane(new PlaneStatus(
                List.of(), Set.of(), Set.of(Packets.address("192.0.2.11")), List.of("Forwarding is off."), false));
        ServiceReport report = report();
        assertEquals(List.of("virtual address dns is unusable", "virtual address web is usable"), offers(report));
        assertEquals(List.of("192.0.2.10"), report.servedAddresses());
        assertEquals(List.of("192.0.2.11"), report.unservedAddresses());
        assertEquals(
                new Problem(
                        Problem.Severity.WARNING,
                        "load_balancer",
                        "other",
                        "Load balancer: other: Forwarding is off.",
                        ""),
                report.own().get(0));
    }

    @Test
    void failedPlaneMakesTheAddressesUnusableOnlyIfNoOtherPlaneForwards() {
        balancer.configure();
        addSecondAddress();
        addPlane(PlaneStatus.failed("There is no device."));
        assertEquals(List.of("WARNING load_balancer other"), problems(report()));
        assertEquals(List.of("virtual address dns is usable", "virtual address web is usable"), offers(report()));
        balancer.installer.remove(balancer.plane);
        assertEquals(List.of("virtual address dns is unusable", "virtual address web is unusable"), offers(report()));
    }

    @ParameterizedTest
    @CsvSource({"/bin/true, usable", "/bin/false, unusable"})
    void addressNeedsItsRouteIfThereIsAHook(String hook, String result) {
        balancer.configure();
        balancer.installer.announcer().setHook(hook);
        assertEquals(List.of("virtual address web is " + result), offers(report()));
    }

    @Test
    void reconcileLoopThatHangsIsAProblemAndMakesTheAddressesUnusable() {
        balancer.configure();
        balancer.node.loop.advanceMillis(60_000);
        assertEquals(List.of(), problems(report()));
        balancer.blockInstaller();
        balancer.node.loop.advanceMillis(10_000);
        assertEquals(List.of("virtual address web is usable"), offers(report()));
        balancer.node.loop.advanceMillis(10_000);
        assertEquals(List.of("virtual address web is unusable"), offers(report()));
        assertEquals(List.of("WARNING load_balancer reconcile"), problems(report()));
        balancer.resumeInstaller();
        assertEquals(List.of("virtual address web is usable"), offers(report()));
    }

    @Test
    void rejectedChangeIsAWarningAndLeavesTheRunningAddressUsable() {
        balancer.configure();
        balancer.set("vip.web.port", "many");
        assertEquals(List.of("WARNING load_balancer Configuration not applied"), problems(report()));
        assertEquals(List.of("virtual address web is usable"), offers(report()));
    }

    @Test
    void reportsEmptyPoolsButNotIntendedStates() {
        balancer.configure();
        addSecondAddress();
        LoadBalancerComponent api = new LoadBalancerComponent(balancer.installer, balancer.service);
        report();
        var unused = api.drain("10.77.0.11");
        report();
        unused = api.disable("10.77.0.12");
        assertEquals(List.of(), problems(report()));
        unused = api.disable("10.77.0.21");
        assertEquals(List.of("CRITICAL pool_down dns", "WARNING load_balancer 192.0.2.11"), problems(report()));
    }

    @Test
    void reportsConfiguredSectionsThatAreNotSetUpUnlessTheyExcludeTheNode() {
        keys.put("maglev.floating.www.addr", "192.0.2.9");
        assertEquals(List.of("WARNING floating_inactive www"), problems(report()));
        keys.put("maglev.floating.www.priority.1", "0");
        assertEquals(List.of(), problems(report()));
    }

    @Test
    void maintenanceLowersTheSeverityButHidesNoOutage() {
        FloatingStatus floating = vacant("192.0.2.9", "db", Role.STANDBY);
        maintenance = new MaintenanceState(Set.of(2, 7), Set.of(), Set.of(), Map.of());
        assertEquals(List.of("CRITICAL floating_down www"), problems(report(floating)));
        maintenance = new MaintenanceState(Set.of(), Set.of("db"), Set.of(), Map.of());
        assertEquals(List.of(), problems(report(floating)));
        maintenance = new MaintenanceState(Set.of(), Set.of(), Set.of("db"), Map.of());
        assertEquals(List.of("WARNING floating_down www"), problems(report(floating)));
    }

    @ParameterizedTest
    @CsvSource({"'', true", "proxy, true", "db, false"})
    void addressOfASingletonMakesNoOffer(String application, boolean isOffered) {
        List<String> offers = offers(report(vacant("192.0.2.9", application, Role.STANDBY)));
        assertEquals(isOffered, offers.contains("floating address www is usable"), offers::toString);
    }

    @Test
    void excludedNodeDoesNotOfferABalancedAddressEither() {
        ServiceReport report = report(vacant("192.0.2.10", "", Role.EXCLUDED));
        assertEquals(List.of(), offers(report));
        assertEquals(List.of(), report.servedAddresses());
    }
}
