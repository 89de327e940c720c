package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import java.util.concurrent.CompletableFuture;

/** Runs checks and unit commands, which block, outside the supervisor's event loop. Futures complete on any thread. */
public interface HealthProbes {
    /**
     * Runs a health check. The result says why the check failed and contains no secret, or is empty if the application
     * is healthy. The future fails if the node could not run the check.
     *
     * @param guardId the pid of the application's {@link Guard}, which also terminates the process that runs the check
     */
    CompletableFuture<String> check(Application application, long guardId);

    /** Returns the result of {@link ProcessHost#problem}, or an empty string if there is no problem. */
    CompletableFuture<String> hostProblem(Application application);

    /** Returns whether a check has not begun yet, because no thread could be started for it. */
    boolean isWaitingForThread();

    /** Kills an application's systemd unit unless it has stopped. The result is true if its processes are gone. */
    CompletableFuture<Boolean> killUnit(Application application);

    /** Stops an application's unit if it runs without an instance. The result is true if it did. */
    CompletableFuture<Boolean> stopStrayUnit(Application application);

    /** Returns how systemd would start an application's unit by itself, as full sentences, or an empty string. */
    CompletableFuture<String> unitAutostart(Application application);
}
