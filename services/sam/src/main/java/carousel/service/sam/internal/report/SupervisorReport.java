package carousel.service.sam.internal.report;

import static carousel.api.internal.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.internal.diagnosis.Problem.Severity.NOTE;
import static carousel.api.internal.diagnosis.Problem.Severity.WARNING;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.application.UnitProblems;
import carousel.service.sam.internal.stop.KillLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Derives one node's problems and offers from the status of its applications. Not thread-safe. */
public final class SupervisorReport {
    /** Every other state is a problem, so a new state cannot go unnoticed. */
    private static final Set<State> HEALTHY = Set.of(State.RUNNING, State.STARTING, State.STANDBY);

    private static final Pattern APPLICATION_NAME = Pattern.compile("sam\\.application\\.[0-9]+\\.name");

    private final int localId;
    private final NodeNames names;
    private final SortedMap<String, String> keys;
    private final MaintenanceState maintenance;
    private final List<ApplicationStatus> applications;
    private final List<Problem> own = new ArrayList<>();
    private final List<Problem> shared = new ArrayList<>();
    private final List<ServiceOffer> offers = new ArrayList<>();

    /** Derives the problems from the states of the applications, and adds the faults that those do not show. */
    public SupervisorReport(ServiceReport.Query query, List<ApplicationStatus> applications, List<Problem> faults) {
        localId = query.localId();
        names = query.names();
        keys = query.keys();
        maintenance = query.maintenance();
        this.applications = applications;
        addMaintenance();
        addApplications();
        own.addAll(faults);
    }

    public ServiceReport build() {
        return new ServiceReport(List.copyOf(own), List.copyOf(shared), List.copyOf(offers));
    }

    /** Drops the warnings about stopped applications, because a shutdown has stopped them, and none can be started. */
    public void nodeIsStopping() {
        own.removeIf(problem -> problem.severity() == WARNING && problem.kind().equals("application_down"));
    }

    /** Drops the warnings that this node could not run a singleton, if it is not meant to. Dangers to data remain. */
    public void exclude(Predicate<String> isExcluded) {
        own.removeIf(problem -> problem.severity() == WARNING
                && !problem.kind().equals(UnitProblems.STARTS_BY_ITSELF)
                && !problem.kind().equals(KillLog.KILLED)
                && isExcluded.test(problem.subject()));
    }

    /**
     * Adds the offers, and a warning for each singleton that this node should be able to start but cannot.
     *
     * @param needsQuorum whether an application that is not a singleton stops without quorum
     */
    public void addOffers(SingletonOffers singletons, Predicate<String> needsQuorum) {
        for (ApplicationStatus application : applications) {
            String name = application.name();
            SingletonStatus singleton = application.singleton();
            if (singleton != null) {
                singletons.offer(name, singleton, maintenance).ifPresent(offer -> add(offer, application));
                singletons.problem(application, singleton, maintenance).ifPresent(this::addUnexplained);
                continue;
            }
            ServiceId id = new ServiceId(ServiceId.Kind.APPLICATION, name);
            add(
                    application.state() == State.RUNNING
                            ? ServiceOffer.usable(id, 0, needsQuorum.test(name))
                            : ServiceOffer.unusable(
                                    id, 0, needsQuorum.test(name), "The application does not run there."),
                    application);
        }
    }

    private void add(ServiceOffer offer, ApplicationStatus application) {
        offers.add(application.state() == State.STOPPING ? offer.with(ServiceOffer.Caveat.STOPPING) : offer);
    }

    /** Returns the note that these applications run, but that nothing shows whether they work. */
    public static Problem withoutHealthCheck(List<String> applications) {
        String list = String.join(", ", applications);
        return new Problem(
                NOTE,
                "health_unknown",
                list,
                "The health of " + list + " is unknown, because only the existence of the processes is checked.",
                "Set the key health, so that the node notices a hang.");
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

    private void addApplications() {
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
                advice);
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

    /** Adds a problem of this node, unless another fault of the same subject explains it. */
    private void addUnexplained(Problem problem) {
        if (own.stream()
                .noneMatch(other -> other.isFault()
                        && !other.kind().equals(KillLog.KILLED)
                        && other.subject().equals(problem.subject()))) {
            own.add(problem);
        }
    }
}
