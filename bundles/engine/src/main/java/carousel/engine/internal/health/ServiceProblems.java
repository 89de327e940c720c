package carousel.engine.internal.health;

import static carousel.api.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.diagnosis.Problem.Severity.NOTE;
import static carousel.api.diagnosis.Problem.Severity.WARNING;

import carousel.api.diagnosis.Problem;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.node.NodeNames;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Derives one node's problems from the status of its supervisor and its load balancer. Not thread-safe. */
final class ServiceProblems {
    /** Every other state is a problem, so a new state cannot go unnoticed. */
    private static final Set<State> HEALTHY = Set.of(State.RUNNING, State.STARTING, State.STANDBY);

    static final Pattern APPLICATION_NAME = Pattern.compile("sam\\.application\\.[0-9]+\\.name");
    private static final Pattern FLOATING_KEY = Pattern.compile("maglev\\.floating\\.([^.]+)\\..+");

    private static final int MAX_NAMED_SATELLITES = 5;

    private final int localId;
    private final NodeNames names;
    private final SortedMap<String, String> keys;
    private final MaintenanceState maintenance;
    private final List<Problem> own = new ArrayList<>();
    private final List<Problem> shared = new ArrayList<>();
    private final Set<String> served = new LinkedHashSet<>();
    private final Set<String> unserved = new LinkedHashSet<>();

    /** @param keys the keys of corosync.conf, which say what should be running */
    ServiceProblems(int localId, NodeNames names, SortedMap<String, String> keys, MaintenanceState maintenance) {
        this.localId = localId;
        this.names = names;
        this.keys = keys;
        this.maintenance = maintenance;
        addMaintenance();
    }

    NodeHealth health() {
        return new NodeHealth(List.copyOf(own), List.copyOf(shared), List.copyOf(served), List.copyOf(unserved));
    }

    void addOwn(Problem problem) {
        own.add(problem);
    }

    void addShared(Problem problem) {
        shared.add(problem);
    }

    private void addMaintenance() {
        for (int nodeId : new TreeSet<>(maintenance.standbyNodeIds())) {
            if (names.byId().containsKey(nodeId)) {
                shared.add(new Problem(
                        NOTE,
                        "standby",
                        names.name(nodeId),
                        names.describe(nodeId) + " is in standby.",
                        command("unstandby " + names.name(nodeId)) + " brings it back."));
            }
        }
        for (String name : new TreeSet<>(maintenance.frozen())) {
            shared.add(new Problem(
                    NOTE,
                    "singleton_frozen",
                    name,
                    "Singleton " + name + " is frozen, so it is neither restarted nor moved.",
                    command("unfreeze " + name) + " ends this."));
        }
    }

    private static String command(String arguments) {
        return "\"carousel cluster " + arguments + "\"";
    }

    void addApplications(List<ApplicationStatus> applications) {
        Set<String> missing = new TreeSet<>();
        keys.forEach((key, value) -> {
            if (APPLICATION_NAME.matcher(key).matches()) {
                missing.add(value);
            }
        });
        for (ApplicationStatus application : applications) {
            missing.remove(application.name());
            SingletonStatus singleton = application.singleton();
            if (singleton != null && singleton.phase() != Phase.RUNNING) {
                shared.add(outage(application.name(), singleton));
            }
            if (singleton == null && application.state() == State.STARTING) {
                own.add(new Problem(
                        WARNING,
                        "application_starting",
                        application.name(),
                        "Application " + application.name() + " has not shown that it is healthy yet.",
                        "If this lasts, read its output."));
            }
            boolean isExplained = singleton != null
                    && (application.state() == State.WAITING_FOR_QUORUM
                            || (maintenance.isStandby(localId) && singleton.ownerNodeId() != localId)
                            || (application.state() == State.STOPPING
                                    && application.lastFailure().isEmpty()));
            if (!HEALTHY.contains(application.state()) && !isExplained) {
                own.add(problemOf(application));
            }
        }
        missing.forEach(name -> own.add(new Problem(
                CRITICAL,
                "application_down",
                name,
                "Application " + name + " is configured, but is not supervised.",
                "If this lasts, read the node's log.")));
    }

    /** Uses one kind from the stop of an instance until the next is healthy, because clients see one outage. */
    private Problem outage(String name, SingletonStatus singleton) {
        String owner = names.describe(singleton.ownerNodeId());
        if (maintenance.disabled().contains(name) && singleton.ownerNodeId() == 0) {
            return new Problem(
                    WARNING,
                    "singleton_disabled",
                    name,
                    "Singleton " + name + " is disabled and runs on no node.",
                    command("enable " + name) + " starts it.");
        }
        String advice = singleton.ownerNodeId() == 0
                ? "If this lasts, fix the other problems in this list, or check \"carousel sam\" on each node."
                : "If this lasts, check \"carousel sam\" and the log on that node.";
        boolean isIntended =
                maintenance.frozen().contains(name) || maintenance.disabled().contains(name);
        return new Problem(
                isIntended ? WARNING : CRITICAL,
                "singleton_down",
                name,
                ("Singleton " + name + " " + singleton.describe(owner) + ". " + singleton.waitReason()).strip(),
                singleton.waitReason().contains("\"carousel ") ? "" : advice);
    }

    private Problem problemOf(ApplicationStatus application) {
        String name = application.name();
        State state = application.state();
        SingletonStatus singleton = application.singleton();
        boolean isSpare = singleton != null && singleton.ownerNodeId() != localId;
        boolean isIntended = state == State.STOPPED
                || state == State.STOPPING
                || maintenance.frozen().contains(name);
        String condition = switch (state) {
            case FAILED -> isSpare && application.instance() == 0 ? "is not available" : "has failed";
            case PAUSING -> "is waiting to restart";
            default -> "is " + state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
        String reason = application.lastFailure().replaceFirst("\\.$", "");
        String start = "\"carousel sam start " + name + "\" there.";
        return new Problem(
                isSpare || isIntended ? WARNING : CRITICAL,
                "application_down",
                name,
                "Application " + name + " " + condition + (isSpare ? ", so it cannot run there." : ".")
                        + (reason.isEmpty() ? "" : " Last failure: " + reason + "."),
                switch (state) {
                    case STOPPED, STOPPING -> "Run " + start;
                    case FAILED -> "Fix the cause, and run " + start;
                    case WAITING_FOR_QUORUM -> "It starts when the node has quorum.";
                    default -> "Fix the cause. The node's log has the details.";
                });
    }

    /** Adds one problem for all satellites without a parent. */
    void addSatellites(SatelliteOverview overview) {
        List<SatelliteStatus> lost = overview.satellites().stream()
                .filter(satellite -> satellite.state() != SatelliteStatus.State.CONNECTED)
                .toList();
        if (!lost.isEmpty()) {
            String first = lost.stream()
                    .limit(MAX_NAMED_SATELLITES)
                    .map(SatelliteStatus::name)
                    .collect(Collectors.joining(", "));
            shared.add(new Problem(
                    lost.size() == overview.satellites().size() ? CRITICAL : WARNING,
                    "satellites_lost",
                    "",
                    lost.size() + " of " + overview.satellites().size() + " satellites "
                            + (lost.size() == 1 ? "has" : "have") + " no parent: " + first
                            + (lost.size() > MAX_NAMED_SATELLITES ? " and others." : "."),
                    "\"carousel satellites\" shows the reasons."));
        }
    }

    /** Adds a problem of this node, unless another fault of the same subject explains it. */
    void addUnexplained(Problem problem) {
        if (own.stream().noneMatch(other -> other.isFault() && other.subject().equals(problem.subject()))) {
            own.add(problem);
        }
    }

    void addBalancer(BalancerStatus balancer) {
        for (String text : balancer.problems()) {
            String subject = text.substring(0, Math.max(0, text.indexOf(": ")));
            // Most services do not need this setting, and one that does is reported as down.
            Problem.Severity severity = subject.equals("ip_nonlocal_bind") ? NOTE : WARNING;
            own.add(new Problem(severity, "load_balancer", subject, "Load balancer: " + text, ""));
        }
        balancer.services().forEach(service -> (service.ready() ? served : unserved).add(service.address()));
        addFloating(balancer.floating());
        Set<String> usedPools =
                balancer.services().stream().map(BalancerStatus.Service::pool).collect(Collectors.toSet());
        Map<String, List<BalancerStatus.PoolMember>> pools = new TreeMap<>();
        usedPools.forEach(pool -> pools.put(pool, new ArrayList<>()));
        balancer.backends()
                .forEach(backend -> pools.computeIfAbsent(backend.pool(), first -> new ArrayList<>())
                        .add(backend));
        pools.forEach((pool, backends) -> addPool(pool, backends, usedPools.contains(pool)));
    }

    private void addFloating(List<BalancerStatus.Floating> statuses) {
        Set<String> missing = new TreeSet<>();
        for (String key : keys.keySet()) {
            Matcher matcher = FLOATING_KEY.matcher(key);
            if (matcher.matches()) {
                missing.add(matcher.group(1));
            }
        }
        for (BalancerStatus.Floating floating : statuses) {
            missing.remove(floating.name());
            String application = keys.getOrDefault("maglev.floating." + floating.name() + ".application", "");
            if (floating.ownerNodeId() == 0 && !maintenance.disabled().contains(application)) {
                shared.add(new Problem(
                        maintenance.frozen().contains(application) ? WARNING : CRITICAL,
                        "floating_down",
                        floating.name(),
                        "Floating address " + floating.name() + " (" + String.join(", ", floating.addresses())
                                + ") has no owner.",
                        application.isEmpty()
                                ? "\"carousel maglev\" on each node shows why that node does not take it."
                                : "It needs a node that runs application " + application + " and can serve it."));
            }
        }
        missing.forEach(name -> own.add(new Problem(
                WARNING,
                "floating_inactive",
                name,
                "Floating address " + name + " is configured, but the load balancer has not set it up.",
                "If this lasts, check \"carousel maglev\" and the node's log.")));
    }

    private void addPool(String pool, List<BalancerStatus.PoolMember> backends, boolean isUsed) {
        if (isUsed && backends.stream().noneMatch(backend -> backend.state().equals("up"))) {
            shared.add(new Problem(
                    CRITICAL,
                    "pool_down",
                    pool,
                    "Pool " + pool + " has no backend that accepts new flows.",
                    "Repair or enable a backend."));
        }
        for (BalancerStatus.PoolMember backend : backends) {
            if (backend.state().equals("down") && !backend.configuredState().equals("disabled")) {
                shared.add(new Problem(
                        WARNING,
                        "backend_down",
                        pool + "/" + backend.name(),
                        "Backend " + backend.name() + " of pool " + pool + " is down"
                                + (backend.check().equals("dead") ? " (" + backend.checkDetail() + ")." : "."),
                        "Repair the backend, or disable it with \"carousel maglev\"."));
            }
        }
    }
}
