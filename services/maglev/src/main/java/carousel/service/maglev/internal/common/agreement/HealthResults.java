package carousel.service.maglev.internal.common.agreement;

import java.util.Set;

/**
 * One node's health check results.
 *
 * @param dead the names of the probes that are dead, and the remarks that {@link VoteWeight} defines
 * @param isComplete whether the node has checked every backend since it started; if not, probes missing from {@code
 *     dead} are unknown rather than alive
 */
public record HealthResults(Set<String> dead, boolean isComplete) {
    /** The results of a node that has not checked anything yet. */
    public static final HealthResults NONE = new HealthResults(Set.of(), false);

    public HealthResults {
        dead = Set.copyOf(dead);
    }
}
