package carousel.api.satellite;

import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of one configured satellite.
 *
 * @param address the configured host and port, such as {@code 10.0.0.21:5405}
 * @param parentId the node id of its parent, or 0 if it has none
 * @param reason why it has no parent, or the empty string if it has one. It may quote text from the satellite.
 * @param pinnedParentId the parent that an administrator chose with {@link Satellites#move}, or 0
 * @param certificateExpiry the earliest expiry in the certificate chain with which it last connected, or null if that
 *     is unknown or certificates are not used
 * @param release the release with which it last connected, such as {@code 0.8.0}, or empty if that is unknown
 * @param certificateStart the start of the validity that ends at {@code certificateExpiry}, or {@link Instant#EPOCH} if
 *     that is unknown
 * @param credentials the join secret or authority with which it last connected, named for an administrator. It is empty
 *     if that is unknown, as with a parent of release 0.8.0
 */
public record SatelliteStatus(
        int nodeId,
        String name,
        String address,
        int parentId,
        State state,
        String reason,
        int pinnedParentId,
        @Nullable Instant certificateExpiry,
        String release,
        Instant certificateStart,
        String credentials) {

    /** Whether a satellite has a parent, and if not, the kind of reason. */
    public enum State {
        /** It has a parent. */
        CONNECTED,
        /** A parent is about to connect, and no failure has been reported. */
        CONNECTING,
        /** It is being handed to another parent. */
        MOVING,
        /** The connection was lost, or the last attempt to set it up failed. */
        UNREACHABLE,
        /** One side rejected the other's key or certificate, or a certificate has expired. */
        AUTHENTICATION_FAILED;

        /** Returns the lower-case name that cmap, JSON and metrics use. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
