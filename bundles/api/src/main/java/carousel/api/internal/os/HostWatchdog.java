package carousel.api.internal.os;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Lets a bundle have the host reset if it cannot release a shared resource in time. The service uses the node's
 * watchdog device. All methods are thread-safe, and only {@link Hold#release} may block.
 */
@ProviderType
public interface HostWatchdog {
    /**
     * Returns the longest time from the node's last keepalive to the reset, even if the node exits meanwhile. It is 0 if
     * no device is armed, or if the reset cannot be relied on.
     */
    long resetMillis();

    /** Returns whether a device is being set up, so that {@link #resetMillis} may soon be positive. */
    default boolean isArming() {
        return false;
    }

    /**
     * Keeps the device armed until the hold is released, even if the node or the watchdog's bundle stops.
     *
     * @param isOverdue no keepalive is sent while it returns true. The node's event loop calls it, so it must not block
     * @return the hold, or empty if {@link #resetMillis} is 0
     */
    Optional<Hold> hold(BooleanSupplier isOverdue);

    /** A resource that only its release or a reset of the host frees. */
    @ProviderType
    interface Hold {
        /** Returns the {@link HostWatchdog#resetMillis} that applies to this hold. */
        long resetMillis();

        /** Returns whether the keepalives have ended permanently, so that only a release prevents the reset. */
        boolean isResetPending();

        /** Ends the hold. Repeated calls do nothing. */
        void release();
    }
}
