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
    static final String SINGLETON = "singleton ";

    private static final String FLOATING = "floating address ";
    private static final String VIRTUAL = "virtual address ";
    private static final String IN_STANDBY = "It is in standby.";

    private final int localId;
    private final Map<String, String> keys;
    private final MaintenanceState maintenance;
    private final List<ApplicationStatus> applications;
    private final List<ServiceOffer> offers = new ArrayList<>();

    /** The singletons whose address has the priority 0 here, so that they are not meant for this node. */
    private final Set<String> excluded = new HashSet<>();

    /** The services that a floating address follows. */
    private final Set<String> withAddress = new HashSet<>();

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
        applications.stream().filter(each -> each.singleton() == null).forEach(this::addApplication);
        balancer.floating().forEach(this::addFloating);
        balancer.services()
                .forEach(service -> offers.add(new ServiceOffer(
                        VIRTUAL + service.name(), 0, false, service.ready() ? "" : "It cannot forward to the pool.")));
    }

    /** Returns the offers. Any fault of this node that concerns a service makes it an uncertain successor. */
    List<ServiceOffer> list(List<Problem> ownProblems) {
        return offers.stream()
                .map(offer -> ownProblems.stream()
                        .filter(problem -> offer.isUsable() && isObstacle(problem) && concerns(problem, offer))
                        .findFirst()
                        .map(problem -> new ServiceOffer(
                                offer.service(), offer.ownerId(), offer.needsQuorum(), problem.message()))
                        .orElse(offer))
                .toList();
    }

    /** These warnings about a singleton's storage do not keep the node from starting it. */
    private static boolean isObstacle(Problem problem) {
        return problem.severity() == Problem.Severity.CRITICAL
                || (problem.isFault()
                        && !List.of("file_system_damaged", "storage_unsupported", "volume_active")
                                .contains(problem.kind()));
    }

    private boolean concerns(Problem problem, ServiceOffer offer) {
        return problem.kind().equals("load_balancer")
                ? isAddress(offer.service()) || withAddress.contains(offer.service())
                : offer.service().equals(SINGLETON + problem.subject());
    }

    static boolean isAddress(String service) {
        return service.startsWith(FLOATING) || service.startsWith(VIRTUAL);
    }

    /** Adds an application that runs on each node. One that a program has added may need quorum. */
    private void addApplication(ApplicationStatus application) {
        boolean needsQuorum = keys.entrySet().stream()
                .filter(key -> key.getValue().equals(application.name())
                        && ServiceProblems.APPLICATION_NAME
                                .matcher(key.getKey())
                                .matches())
                .allMatch(
                        key -> !Booleans.isOff(keys.getOrDefault(key.getKey().replaceFirst("name$", "quorum"), "no")));
        offers.add(new ServiceOffer(
                "application " + application.name(),
                0,
                needsQuorum,
                application.state() == State.RUNNING ? "" : "The application does not run there."));
    }

    /** Omits an address that follows a singleton, because it is one of that singleton's requirements. */
    private void addFloating(BalancerStatus.Floating floating) {
        String prefix = "maglev.floating." + floating.name();
        String application = keys.getOrDefault(prefix + ".application", "");
        withAddress.add(SINGLETON + application);
        if (floating.role().equals("excluded")) {
            excluded.add(application);
        } else if (application.isEmpty()
                || applications.stream()
                        .anyMatch(each -> each.name().equals(application) && each.singleton() == null)) {
            offers.add(new ServiceOffer(
                    FLOATING + floating.name(),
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
            offers.add(new ServiceOffer(SINGLETON + name, singleton.ownerNodeId(), true, obstacle));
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
