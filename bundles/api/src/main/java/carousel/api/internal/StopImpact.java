package carousel.api.internal;

import java.util.List;

/**
 * What stops if one node stops.
 *
 * @param isSafe whether all services are known to continue or to move
 * @param stopped the services that would stay down, such as "singleton db"
 * @param moved the services that another node would take over
 * @param withoutSuccessor the services that no other node can take over, whatever the quorum
 * @param message the result and its reasons, in full sentences
 */
public record StopImpact(
        boolean isSafe, List<String> stopped, List<String> moved, List<String> withoutSuccessor, String message) {
    /** Returns the impact of a stop that cannot be predicted, and so is not safe. */
    public static StopImpact unknown(String message) {
        return new StopImpact(false, List.of(), List.of(), List.of(), message);
    }
}
