package carousel.api.internal;

import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.sam.Sam;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the checks of a request without carrying it out, for previews. Each future fails as the request would before it
 * changes anything. The supervisor registers this service. All methods are thread-safe and do not block.
 */
public interface SupervisorDryRun {
    /**
     * Checks a request for {@link Maintenance#change}. This waits up to 10 s for supervisors that have not reported.
     *
     * @return why the singleton would run nowhere after ENABLE or UNFREEZE; otherwise an empty string
     */
    CompletableFuture<String> change(MaintenanceRequest request);

    /** Checks a request for {@link Sam#start} or {@link Sam#restart}. */
    CompletableFuture<Void> start(String name, boolean isRestart);
}
