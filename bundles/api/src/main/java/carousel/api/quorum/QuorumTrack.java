package carousel.api.quorum;

import org.osgi.annotation.versioning.ProviderType;

/** The registration of a {@link QuorumListener} or a {@link VotequorumListener}. */
@ProviderType
public interface QuorumTrack extends AutoCloseable {
    /**
     * Removes the listener. Queued callbacks are dropped, but this method does not wait for a running callback. It is
     * thread-safe.
     */
    @Override
    void close();
}
