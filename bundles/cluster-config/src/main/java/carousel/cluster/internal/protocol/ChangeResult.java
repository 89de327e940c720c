package carousel.cluster.internal.protocol;

import carousel.api.config.ChangeEffect;
import carousel.cluster.internal.store.Revision;
import java.util.List;

/**
 * The outcome of a change that did not fail.
 *
 * @param next the revision that was applied or previewed
 */
public record ChangeResult(State state, Revision base, Revision next, List<ChangeEffect> effects) {
    public enum State {
        APPLIED,
        /** The cluster already has this configuration. */
        UNCHANGED,
        DRY_RUN,
        /** The change was only previewed, because of {@link Change.Condition#NOT_DISRUPTIVE}. */
        UNCONFIRMED
    }
}
