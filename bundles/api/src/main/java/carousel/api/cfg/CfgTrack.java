package carousel.api.cfg;

import org.osgi.annotation.versioning.ProviderType;

/** The registration of a {@link ShutdownListener}. Its methods are thread-safe and do not block. */
@ProviderType
public interface CfgTrack extends AutoCloseable {
    /** Removes the listener. In a running shutdown vote, it then counts as agreeing, even if it has vetoed. */
    @Override
    void close();

    /**
     * Removes the listener, but keeps its veto in a shutdown vote that is in progress. The node does this when a C
     * client disconnects (ipc-wire 8).
     */
    void leave();
}
