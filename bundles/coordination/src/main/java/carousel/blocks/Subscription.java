package carousel.blocks;

import org.osgi.annotation.versioning.ProviderType;

/** The registration of a listener. Thread-safe. */
@ProviderType
public interface Subscription extends AutoCloseable {
    /** Removes the listener and discards its queued events. Does not wait for a call that has begun. */
    @Override
    void close();
}
