package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.service.sam.internal.host.Guard;
import carousel.service.sam.internal.singleton.lease.GuardLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Manages the guard process, which kills an application if the node dies. Use only on the supervisor's event loop. */
final class GuardManager {
    /** How long the guard process lets an application run while its supervisor is being replaced. */
    private static final int HANDOVER_TIMEOUT_SECONDS = 30;

    private final Application settings;
    private final SupervisorContext context;
    private final Runnable lost;
    private @Nullable Guard guard;
    private @Nullable ExitWatch exitWatch;

    /** Null unless this manager has started the guard for a singleton. */
    private @Nullable GuardLease lease;

    /**
     * Creates a manager without starting a guard.
     *
     * @param lost called if the guard exits unexpectedly; without a guard the application could outlive the node
     */
    GuardManager(Application settings, SupervisorContext context, Runnable lost) {
        this.settings = settings;
        this.context = context;
        this.lost = lost;
    }

    /** Returns the guard's pid, or 0 if there is no guard. */
    long pid() {
        return guard == null ? 0 : guard.pid();
    }

    /** Returns the guard, starting one if necessary. */
    Guard getOrStart() throws IOException {
        return guard == null ? watch(context.host().startGuard(settings)) : guard;
    }

    /** Returns a guard that holds the lease of a singleton's next instance, starting one if necessary. */
    Guard getOrStart(Permit permit, String warningSignal) throws IOException {
        if (lease == null) {
            stop(); // a guard that was handed over has redirected its input, which a new lease cannot open
        }
        Guard present = getOrStart();
        if (lease == null) {
            lease = new GuardLease(present.process());
        }
        permit.lease().passTo(lease.begin(permit.token(), warningSignal));
        return present;
    }

    /** Returns whether the lease of an instance ended before its exit. The guard can notice that before this JVM. */
    boolean hasLostLease(Permit permit) {
        return permit.lease().hasEnded() || (lease != null && lease.hasStopped(permit.token()));
    }

    /** Takes over the guard of the previous supervisor. */
    Guard resume(Process process) {
        Guard present = watch(process);
        present.confirmHandover();
        return present;
    }

    private Guard watch(Process process) {
        Guard watched = new Guard(process);
        guard = watched;
        exitWatch = new ExitWatch(process, context, () -> {
            detach();
            lost.run();
        });
        return watched;
    }

    /** Notices an exit of the guard that the JDK could not report. */
    void poll() {
        if (exitWatch != null) {
            exitWatch.poll();
        }
    }

    /** Stops the guard after all processes of the application have exited. */
    void stop() {
        Guard present = guard;
        if (present != null) {
            detach();
            present.exit();
        }
    }

    /** Releases the guard for the next supervisor. Returns its process, or null if there is no guard. */
    @Nullable
    Process handOver() {
        Guard present = guard;
        if (present == null) {
            return null;
        }
        detach();
        present.awaitHandover(HANDOVER_TIMEOUT_SECONDS);
        return present.process();
    }

    private void detach() {
        guard = null;
        if (lease != null) {
            lease.close();
            lease = null;
        }
        if (exitWatch != null) {
            exitWatch.close();
            exitWatch = null;
        }
    }
}
