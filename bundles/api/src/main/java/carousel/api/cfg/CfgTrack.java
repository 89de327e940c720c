package carousel.api.cfg;

import org.osgi.annotation.versioning.ProviderType;

/** The registration of a {@link ShutdownListener}. Its methods are thread-safe and do not block. */
@ProviderType
public interface CfgTrack extends AutoCloseable {
    /** Removes the listener. If a vote is in progress, the listener counts as having agreed, even if it vetoed. */
    @Override
    void close();

    /**
     * Removes the listener, but keeps its veto in a vote that is in progress. This is what happens when a C client
     * disconnects (ipc-wire 8).
     */
    void leave();
}
