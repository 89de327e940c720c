package carousel.blocks.internal.replication;

import org.jspecify.annotations.Nullable;

/**
 * What an embedded node knows from outside the process group that concerns its member's availability.
 *
 * @param conflict describes another state that claims this cluster, or null if none is known
 * @param mustYield whether the member must not serve because of that conflict
 * @param delay why a member that is not available must not become so yet, or null. It still votes and stores entries
 */
public record Restriction(
        @Nullable String conflict,
        boolean mustYield,
        @Nullable String delay) {
    public static final Restriction NONE = new Restriction(null, false, null);

    /** Returns a restriction that stops the member with the state CONFLICT. */
    public static Restriction yielding(String conflict) {
        return new Restriction(conflict, true, null);
    }
}
