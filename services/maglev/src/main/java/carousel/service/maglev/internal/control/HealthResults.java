package carousel.service.maglev.internal.control;

import java.util.Set;

/**
 * One node's health check results.
 *
 * @param dead the names of the probes that are dead
 * @param isComplete whether the node has checked every backend since it started; if not, probes missing from {@code
 *     dead} are unknown rather than alive
 */
record HealthResults(Set<String> dead, boolean isComplete) {
    /** The results of a node that has not checked anything yet. */
    static final HealthResults NONE = new HealthResults(Set.of(), false);

    HealthResults {
        dead = Set.copyOf(dead);
    }
}
