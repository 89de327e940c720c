package carousel.api.cmap;

import org.osgi.annotation.versioning.ProviderType;

/** The registration of a {@link CmapListener} ({@code cmap_track_handle_t}). */
@ProviderType
public interface CmapTrack extends AutoCloseable {
    /**
     * Stops reporting changes. A change that was already dispatched may still reach the listener. This method is
     * thread-safe and does not block.
     *
     * @throws carousel.api.CorosyncException BAD_HANDLE if the handle is already closed
     */
    @Override
    void close();
}
