package carousel.service.maglev.internal.floating;

import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.service.maglev.internal.config.FloatingSettings;
import carousel.service.maglev.internal.health.Probe;
import carousel.service.maglev.internal.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.reconcile.HealthFinding;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Evaluates the checks and the supervised application that the owner of a floating address needs. Thread-safe. */
public final class OwnerRequirements {
    /** The normal state of a node that does not run the singleton. It must not own the addresses, but has no problem. */
    static final Status SINGLETON_STANDBY = Status.blocked("The singleton application does not run on this node.");

    private final AtomicBoolean isPolling = new AtomicBoolean();
    private volatile @Nullable Sam sam;

    /** The result of the last poll; null before the first. */
    private volatile @Nullable List<ApplicationStatus> applications;

    public synchronized void bind(Sam newSam) {
        sam = newSam;
    }

    /** Removes the service, unless it has already been replaced. */
    public synchronized void unbind(Sam oldSam) {
        if (oldSam.equals(sam)) {
            sam = null;
        }
    }

    /**
     * Requests the states of the applications without waiting. The previous states stay while the supervisor is absent,
     * because its applications keep running during an update of its bundle.
     */
    void poll() {
        Sam current = sam;
        if (current != null && isPolling.compareAndSet(false, true)) {
            var unused = current.applications().whenComplete((statuses, failure) -> {
                if (statuses != null) {
                    applications = statuses;
                }
                isPolling.set(false);
            });
        }
    }

    Status of(FloatingSettings floating, Map<String, HealthFinding> findings) {
        Status status = floating.application().isEmpty() ? Status.READY : application(floating.application());
        if (status.equals(SINGLETON_STANDBY)) {
            return status; // checks of the application are expected to fail here
        }
        for (Probe probe : floating.probes()) {
            HealthFinding finding = findings.get(probe.name());
            if (finding != null && !finding.isAlive()) {
                return Status.blocked("The check " + probe.check().name() + " fails on this node (" + finding.detail()
                        + "). Repair the service that it checks.");
            }
            if (finding == null && status.level() == Level.READY) {
                status = new Status(Level.PENDING, "The first checks are running.");
            }
        }
        return status;
    }

    private Status application(String name) {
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
        return switch (state.get()) {
            case RUNNING -> Status.READY;
            case STANDBY -> SINGLETON_STANDBY;
            case STARTING, WAITING_FOR_QUORUM -> new Status(Level.PENDING, "The application is starting.");
            default ->
                Status.blocked("The application " + name + " is "
                        + state.get().name().toLowerCase(Locale.ROOT) + ". See \"carousel sam\".");
        };
    }
}
