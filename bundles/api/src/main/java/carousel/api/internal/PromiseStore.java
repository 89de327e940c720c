package carousel.api.internal;

import carousel.api.internal.totem.RingStore;
import java.util.Optional;

/** A store that also passes the promises of the quorum lease from a clean stop to the next start. */
public interface PromiseStore extends RingStore {
    /** Keeps the promises of a member that has stopped cleanly. It must not block, and may lose them. */
    void storePromises(OpenPromises promises);

    /**
     * Returns the promises that the previous process has stored, after {@link #load}. It must return empty if any process
     * has stored a ring sequence since, because that one may have made further promises.
     */
    Optional<OpenPromises> loadPromises();
}
