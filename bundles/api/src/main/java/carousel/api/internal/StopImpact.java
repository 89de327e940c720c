package carousel.api.internal;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What stops if nodes stop providing their services.
 *
 * @param stopped the services that would stay down
 * @param moved the services that another node would take over
 * @param provingMoves if the answer is unknown only for lack of a proven spare, a usable node for each such singleton
 * @param message the result and its reasons, in full sentences; empty if nothing is affected
 */
public record StopImpact(
        Answer answer,
        List<ServiceId> stopped,
        List<ServiceId> moved,
        Map<String, Integer> provingMoves,
        String message) {
    /** Whether all services continue or move. */
    public enum Answer {
        YES,
        NO,
        UNKNOWN;

        /** Returns the name in lower case, as it appears in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates an impact that is known. */
    public StopImpact(boolean isSafe, List<ServiceId> stopped, List<ServiceId> moved, String message) {
        this(isSafe ? Answer.YES : Answer.NO, stopped, moved, Map.of(), message);
    }

    /** Returns the impact of a stop that cannot be predicted, and so is not safe. */
    public static StopImpact unknown(String message) {
        return new StopImpact(Answer.UNKNOWN, List.of(), List.of(), Map.of(), message);
    }

    /** Returns whether all services are known to continue or to move. */
    public boolean isSafe() {
        return answer == Answer.YES;
    }

    /** Returns a copy whose message ends with this sentence. */
    public StopImpact plus(String sentence) {
        return new StopImpact(answer, stopped, moved, provingMoves, (message + " " + sentence).strip());
    }
}
