package carousel.api.internal.diagnosis;

import java.util.Locale;

/**
 * A lasting change in the list of problems. Immutable.
 *
 * @param problem the problem as it is now, or as it was last reported if it has cleared
 */
public record ProblemChange(State state, Problem problem) {
    /** What has happened to the problem. */
    public enum State {
        /** The problem has appeared. */
        DETECTED,
        /** The problem has another severity. */
        CHANGED,
        /** The problem has ended. */
        CLEARED;

        /** Returns the name that is used in notifications, such as {@code detected}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
