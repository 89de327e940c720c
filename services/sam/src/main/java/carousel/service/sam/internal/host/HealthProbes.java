package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import java.util.concurrent.CompletableFuture;

/** Runs health checks for applications that do not talk to the supervisor. */
public interface HealthProbes {
    /**
     * Runs a health check. The future completes on any thread, with true if the application is healthy.
     *
     * @param guardId the pid of the application's {@link Guard}, which also terminates the process that runs the check
     */
    CompletableFuture<Boolean> check(Application application, long guardId);
}
