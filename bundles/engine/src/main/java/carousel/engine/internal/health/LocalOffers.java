package carousel.engine.internal.health;

import carousel.api.diagnosis.Problem;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus;
import carousel.api.satellite.SatelliteOverview;
import carousel.text.value.Booleans;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives this node's offers from the state of its services. Not thread-safe. */
final class LocalOffers {
    static final String SATELLITES = "the satellites";

    private static final String IN_STANDBY = "It is in standby.";

    private final int localId;
    private final Map<String, String> keys;
    private final MaintenanceState maintenance;
    private final List<ApplicationStatus> applications;
    private final List<ServiceOffer> offers = new ArrayList<>();

    /** The singletons whose address has the priority 0 here, so that they are not meant for this node. */
    private final Set<String> excluded = new HashSet<>();

    LocalOffers(
            int localId,
            Map<String, String> keys,
            MaintenanceState maintenance,
            List<ApplicationStatus> applications,
            BalancerStatus balancer) {
        this.applications = applications;
        this.localId = localId;
        this.keys = keys;
        this.maintenance = maintenance;
        balancer.floating().forEach(this::addFloating);
        balancer.services()
                .forEach(service -> offers.add(new ServiceOffer(
                        "virtual address " + service.name(),
                        0,
                        false,
                        service.ready() ? "" : "It cannot forward to the pool.")));
    }

    List<ServiceOffer> list() {
        return List.copyOf(offers);
    }

    /** Omits an address that follows a singleton, because it is one of that singleton's requirements. */
    private void addFloating(BalancerStatus.Floating floating) {
        String prefix = "maglev.floating." + floating.name();
        String application = keys.getOrDefault(prefix + ".application", "");
        if (floating.role().equals("excluded")) {
            excluded.add(application);
        } else if (application.isEmpty()
                || applications.stream()
                        .anyMatch(each -> each.name().equals(application) && each.singleton() == null)) {
            offers.add(new ServiceOffer(
                    "floating address " + floating.name(),
                    floating.ownerNodeId(),
                    !Booleans.isOff(keys.get(prefix + ".quorum")),
                    obstacleOf(floating)));
        }
    }

    private static String obstacleOf(BalancerStatus.Floating floating) {
        return switch (floating.role()) {
            case "owner", "standby" ->
                floating.blockedAddresses().isEmpty()
                        ? ""
                        : "It cannot serve " + String.join(", ", floating.blockedAddresses()) + ".";
            case "maintenance" -> IN_STANDBY;
            default -> "Its role in \"carousel maglev\" is " + floating.role().replace('_', ' ') + ".";
        };
    }

    /**
     * Adds the singletons, and returns a warning for each that this node should be able to start but cannot.
     *
     * @param obstacles the result of the supervisor's check
     */
    List<Problem> addSingletons(Map<String, String> obstacles) {
        List<Problem> problems = new ArrayList<>();
        for (ApplicationStatus application : applications) {
            String name = application.name();
            SingletonStatus singleton = application.singleton();
            if (singleton == null
                    || excluded.contains(name)
                    || maintenance.disabled().contains(name)) {
                continue;
            }
            String obstacle = obstacles.getOrDefault(name, "Its supervisor has not confirmed that it can.");
            if (maintenance.frozen().contains(name)) {
                obstacle = "The singleton is frozen.";
            } else if (maintenance.isStandby(localId)) {
                obstacle = IN_STANDBY;
            } else if (!obstacle.isEmpty() && singleton.phase() == SingletonStatus.Phase.RUNNING) {
                problems.add(new Problem(
                        Problem.Severity.WARNING,
                        "singleton_cannot_start",
                        name,
                        "Singleton " + name + " could not "
                                + (application.state() == State.RUNNING ? "restart" : "start") + " there. " + obstacle,
                        "Correct this before the next failover."));
            }
            offers.add(new ServiceOffer("singleton " + name, singleton.ownerNodeId(), true, obstacle));
        }
        return problems;
    }

    /** Adds this node as a parent. */
    void addSatellites(SatelliteOverview overview) {
        boolean accepts =
                overview.parents().stream().anyMatch(parent -> parent.nodeId() == localId && !parent.draining());
        offers.add(new ServiceOffer(SATELLITES, 0, false, accepts ? "" : "It is drained, or is not a parent yet."));
    }
}
