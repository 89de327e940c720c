package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import java.util.concurrent.CompletableFuture;

/** Runs health checks for applications that do not talk to the supervisor. */
public interface Probes {
    /**
     * Runs a check. The future completes on any thread, with true if the application is healthy.
     *
     * @param guardId the pid of the guard, which also terminates the check's process
     */
    CompletableFuture<Boolean> check(Application application, long guardId);
}
