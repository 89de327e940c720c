package carousel.api.internal;

import java.util.List;

/**
 * What stops if nodes stop providing their services.
 *
 * @param isSafe whether all services are known to continue or to move
 * @param stopped the services that would stay down
 * @param moved the services that another node would take over
 * @param message the result and its reasons, in full sentences; empty if nothing is affected
 */
public record StopImpact(boolean isSafe, List<ServiceId> stopped, List<ServiceId> moved, String message) {
    /** Returns the impact of a stop that cannot be predicted, and so is not safe. */
    public static StopImpact unknown(String message) {
        return new StopImpact(false, List.of(), List.of(), message);
    }
}
