package carousel.service.maglev.internal.floating;

import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.api.sam.SingletonStatus;
import carousel.service.maglev.internal.common.config.ApplicationCheck;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.FloatingSettings.TrackedCheck;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.common.reconcile.HealthFinding;
import carousel.service.maglev.internal.common.reconcile.HealthFinding.Basis;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Evaluates the checks, the supervised application and the maintenance mode for an owner. Thread-safe. */
public final class OwnerRequirements {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** The normal state of a node that does not run the singleton. It must not own the addresses, but has no problem. */
    private static final Status SINGLETON_STANDBY = Status.blocked("The singleton application does not run here.");

    private static final Status STARTING = new Status(Level.PENDING, "The application is starting.");

    /**
     * The result for one set of addresses.
     *
     * @param isPending whether a weighted check has no result yet
     * @param isUnchecked whether a required check cannot run. The node then owns the addresses only if no other node
     *     can, because a check that is broken on all nodes must not leave them without an owner
     * @param warnings the problems that do not prevent the node from owning the addresses
     */
    record Verdict(
            Status status,
            Abstention abstention,
            int priorityChange,
            boolean isPending,
            boolean isUnchecked,
            List<String> warnings) {
        static Verdict abstaining(Abstention abstention) {
            return new Verdict(Status.blocked(""), abstention, 0, false, false, List.of());
        }
    }

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final AtomicBoolean isPolling = new AtomicBoolean();

    /** Whether the supervisor may have changed since the last poll began. */
    private volatile boolean isStale = true;

    private volatile long refreshedNanos;
    private volatile Runnable changed = () -> {};
    private volatile @Nullable Sam sam;

    /** Whether the states are those of a supervisor that has stopped, and has thereby stopped its singletons. */
    private volatile boolean isSamRemoved;

    /** The result of the last poll; null before the first. */
    private volatile @Nullable List<ApplicationStatus> applications;

    /** The singletons that were running and are now stopping. They keep their addresses to finish their requests. */
    private volatile Set<String> draining = Set.of();

    private volatile Map<String, ApplicationCheck> applicationChecks = Map.of();

    /** It stays while the service is absent, as during an update of its bundle. */
    private volatile MaintenanceState modes = MaintenanceState.NONE;

    // Guarded by this.
    private @Nullable Maintenance maintenance;
    private @Nullable AutoCloseable maintenanceTrack;

    /** Sets the listener for changes of the applications and the maintenance modes. It must not block. */
    void onChange(Runnable listener) {
        changed = listener;
    }

    /** Takes the applications' health checks from the keys of corosync.conf. */
    public void configure(Map<String, String> keys) {
        applicationChecks = ApplicationCheck.of(keys);
        changed.run();
    }

    public synchronized void bind(Maintenance service) {
        stopTracking();
        maintenance = service;
        maintenanceTrack = service.track(this::setModes);
    }

    /** Removes the service, unless it has already been replaced. */
    public synchronized void unbind(Maintenance service) {
        if (service.equals(maintenance)) {
            stopTracking();
        }
    }

    void setModes(MaintenanceState now) {
        modes = now;
        changed.run();
    }

    private void stopTracking() {
        AutoCloseable track = maintenanceTrack;
        maintenance = null;
        maintenanceTrack = null;
        try {
            if (track != null) {
                track.close();
            }
        } catch (Exception e) {
            LOG.debug("Cannot stop tracking the maintenance modes", e);
        }
    }

    public synchronized void bind(Sam newSam) {
        sam = newSam;
        applicationsChanged();
    }

    /** Removes the service, unless it has already been replaced. */
    public synchronized void unbind(Sam oldSam) {
        if (oldSam.equals(sam)) {
            sam = null;
            isSamRemoved = true;
            changed.run();
        }
    }

    /**
     * Requests the states of the applications without waiting. The previous states stay while the supervisor is absent,
     * because its applications, apart from singletons, keep running during an update of its bundle.
     */
    void poll() {
        Sam current = sam;
        if (current != null && isPolling.compareAndSet(false, true)) {
            isStale = false;
            var _ = current.applications().whenComplete((statuses, failure) -> {
                try {
                    if (statuses != null) {
                        polled(current, statuses);
                    }
                } finally {
                    isPolling.set(false);
                }
                if (isStale) {
                    poll();
                }
            });
        }
    }

    /** Handles the supervisor's notification of a change. It does not block. */
    public void applicationsChanged() {
        isStale = true;
        if (applications != null) {
            poll();
        } else {
            changed.run(); // no address has needed the states yet
        }
    }

    /** Polls if no notification has kept the states up to date, and every few seconds in case one is missing. */
    void refresh(long nowNanos) {
        if (isStale || applications == null || nowNanos - refreshedNanos >= REFRESH_NANOS) {
            refreshedNanos = nowNanos;
            poll();
        }
    }

    private synchronized void polled(Sam source, List<ApplicationStatus> statuses) {
        if (source.equals(sam)) {
            setApplications(statuses);
            isSamRemoved = false;
        }
    }

    void setApplications(List<ApplicationStatus> now) {
        List<ApplicationStatus> before = applications;
        Set<String> serving = new HashSet<>(draining);
        if (before != null) {
            serving.addAll(singletons(before, ApplicationStatus.State.RUNNING));
        }
        serving.retainAll(singletons(now, ApplicationStatus.State.STOPPING));
        draining = serving;
        applications = now;
        if (before == null || !states(before).equals(states(now))) {
            changed.run();
        }
    }

    private static Set<String> singletons(List<ApplicationStatus> statuses, ApplicationStatus.State state) {
        return statuses.stream()
                .filter(status -> status.singleton() != null && status.state() == state)
                .map(ApplicationStatus::name)
                .collect(Collectors.toSet());
    }

    /** Returns the parts of the statuses that affect a pass. */
    private static List<Map.Entry<ApplicationStatus.State, Boolean>> states(List<ApplicationStatus> statuses) {
        return statuses.stream()
                .map(status -> Map.entry(status.state(), runsElsewhere(status)))
                .toList();
    }

    Verdict of(FloatingSettings floating, int nodeId, Map<String, HealthFinding> findings) {
        String name = floating.application();
        Status status = name.isEmpty() ? Status.READY : application(floating);
        // The address stays with a singleton that keeps running on a node in standby.
        if (modes.isStandby(nodeId) && !(status.level() == Level.READY && isSingleton(name))) {
            return Verdict.abstaining(Abstention.MAINTENANCE);
        }
        if (status.equals(SINGLETON_STANDBY)) {
            return Verdict.abstaining(Abstention.SINGLETON); // SpareChecks selects the checks that count here
        }
        return ofChecks(floating.checks(), status, findings);
    }

    /** Adds the results of the checks to the status that follows from the application. */
    static Verdict ofChecks(List<TrackedCheck> checks, Status initial, Map<String, HealthFinding> findings) {
        Status status = initial;
        int priorityChange = 0;
        boolean isPending = false;
        boolean isUnchecked = false;
        List<String> warnings = new ArrayList<>();
        for (TrackedCheck check : checks) {
            HealthFinding finding = findings.get(check.probe().name());
            if (finding == null) {
                isPending |= !check.isRequired();
                if (check.isRequired() && status.level() == Level.READY) {
                    status = new Status(Level.PENDING, "The first checks are running.");
                }
                continue;
            }
            String subject = "The check " + check.probe().check().name();
            boolean passes = finding.isAlive();
            // A result that keeps the node from owning never expires, so a broken check cannot promote the node.
            if (finding.basis() == Basis.NONE || (finding.basis() == Basis.STALE && passes != check.isReversed())) {
                isUnchecked |= check.isRequired();
                priorityChange += check.priorityChange(check.isReversed());
                warnings.add(subject + " cannot run on this node (" + finding.detail() + "), "
                        + (check.isRequired()
                                ? "so the node owns the addresses only if no other node can"
                                : "which costs " + Math.abs(check.weight()) + " of its priority")
                        + ". Fix the cause.");
                continue;
            }
            if (!finding.isRun()) {
                warnings.add(subject + " could not be run on this node (" + finding.detail() + ").");
            }
            priorityChange += check.priorityChange(passes);
            if (passes != check.isReversed()) {
                continue;
            }
            String cause = finding.isRun() ? finding.detail() : "when it last ran";
            String outcome = passes ? " passes on this node" : " fails on this node (" + cause + ")";
            if (!check.isRequired()) {
                warnings.add(subject + outcome + ", which costs " + Math.abs(check.weight()) + " of its priority.");
            } else if (status.level() != Level.BLOCKED) {
                status = Status.blocked(subject
                        + outcome
                        + (check.isReversed()
                                ? ", but an owner needs it to fail."
                                : ". Repair the service that it checks."));
            }
        }
        return new Verdict(status, Abstention.NONE, priorityChange, isPending, isUnchecked, warnings);
    }

    /** Returns whether an application is a singleton that is healthy on another node. */
    boolean runsElsewhere(String name) {
        List<ApplicationStatus> known = applications;
        return known != null && known.stream().anyMatch(status -> status.name().equals(name) && runsElsewhere(status));
    }

    private static boolean runsElsewhere(ApplicationStatus status) {
        SingletonStatus singleton = status.singleton();
        return status.state() == ApplicationStatus.State.STANDBY
                && singleton != null
                && singleton.phase() == SingletonStatus.Phase.RUNNING;
    }

    /** Returns whether an application is known to run on each node, and is therefore no singleton. */
    public boolean isOrdinary(String name) {
        List<ApplicationStatus> known = applications;
        return known != null
                && known.stream().anyMatch(status -> status.name().equals(name) && status.singleton() == null);
    }

    boolean isSingleton(String name) {
        List<ApplicationStatus> known = applications;
        return known != null
                && known.stream().anyMatch(status -> status.name().equals(name) && status.singleton() != null);
    }

    private Status application(FloatingSettings floating) {
        String name = floating.application();
        List<ApplicationStatus> known = applications;
        if (known == null) {
            return sam == null
                    ? Status.blocked("No application is supervised here. Start the bundle carousel.service.sam.")
                    : new Status(Level.PENDING, "The state of the application is not known yet.");
        }
        Optional<ApplicationStatus.State> state = known.stream()
                .filter(application -> application.name().equals(name))
                .map(ApplicationStatus::state)
                .findAny();
        if (state.isEmpty()) {
            return Status.blocked("This node has no application " + name + ". Add it to the section sam.");
        }
        if (isSamRemoved && isSingleton(name)) {
            return SINGLETON_STANDBY;
        }
        if (draining.contains(name)) {
            return Status.READY;
        }
        boolean isLeaving = state.get() == ApplicationStatus.State.STOPPING
                || modes.disabled().contains(name);
        if (isLeaving && state.get() != ApplicationStatus.State.RUNNING && isSingleton(name)) {
            return SINGLETON_STANDBY;
        }
        ApplicationCheck check = applicationChecks.get(name);
        if (state.get() == ApplicationStatus.State.STARTING && check != null && check.needsAddressToStart(floating)) {
            return Status.READY; // Otherwise the address and the health check would wait for each other.
        }
        return switch (state.get()) {
            case RUNNING -> Status.READY;
            case STANDBY -> SINGLETON_STANDBY;
            case STARTING -> STARTING;
            // The supervisor reports this state for every idle singleton while the node has no quorum.
            case WAITING_FOR_QUORUM -> isSingleton(name) ? SINGLETON_STANDBY : STARTING;
            default ->
                Status.blocked("The application " + name + " is "
                        + state.get().name().toLowerCase(Locale.ROOT) + ". See \"carousel sam\".");
        };
    }
}
