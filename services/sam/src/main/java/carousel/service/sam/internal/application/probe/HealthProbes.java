package carousel.service.sam.internal.application.probe;

import carousel.api.sam.Application;
import java.util.concurrent.CompletableFuture;

/** Runs checks, which block, outside the supervisor's event loop. Futures complete on any thread. */
public interface HealthProbes {
    /** The result of {@link #check} until all systemd units of the application are active. */
    String UNITS_STARTING = "systemd is still starting it";

    /**
     * Runs a health check. The result says why the check failed and contains no secret, or is empty if the application
     * is healthy. The future fails if the node could not run the check.
     *
     * @param guardId the pid of the application's guard, which also terminates the process that runs the check
     */
    CompletableFuture<String> check(Application application, long guardId);

    /** Returns the result of {@code ProcessHost.problem}, or an empty string if there is no problem. */
    CompletableFuture<String> hostProblem(Application application);

    /** Works like {@link #hostProblem}, but also looks for the faults that only a start would show otherwise. */
    default CompletableFuture<String> takeoverProblem(Application application) {
        return hostProblem(application);
    }

    /** Returns whether a check has not begun yet, because no thread could be started for it. */
    boolean isWaitingForThread();
}
