package carousel.service.satellite.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.satellite.link.CertificateExpiry;
import carousel.satellite.link.LinkCredentials;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.TrustAnchor;
import carousel.service.satellite.internal.config.Satellite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Connects to satellites. Event loop only. The default methods are for a dialler that needs no credentials. */
interface Dialler {
    /** Starts to connect, and reports the outcome to the connection. Requires {@link #isReady}. */
    void connect(SatelliteConnection connection);

    /**
     * Returns whether {@link #connect} would not have to wait for a name server. Otherwise starts the lookup.
     *
     * @param then runs when the lookup has ended, unless a later call replaces it
     */
    default boolean isResolved(Satellite satellite, @Nullable Runnable then) {
        return true;
    }

    /** Starts to load the join secret or certificates that the configuration names. */
    default void loadCredentials(ClusterConfiguration configuration) {}

    /** Returns whether credentials have been loaded. */
    default boolean isReady() {
        return true;
    }

    /** Returns the warnings about the credentials. */
    default List<Problem> problems() {
        return List.of();
    }

    /** Judges a connection by the current credentials. */
    default LinkSecurity.Standing standing(SatelliteConnection connection) {
        return LinkSecurity.Standing.CURRENT;
    }

    /** Returns the certificates in this node's files. There are none with a join secret. */
    default List<CertificateExpiry> certificates() {
        return List.of();
    }

    /** Returns the join secrets and authorities that this node accepts, each with its name. */
    default Map<TrustAnchor, String> anchors() {
        return Map.of();
    }

    /** Stops loading credentials and checking their expiry. */
    default void close() {}

    interface Factory {
        /**
         * Creates a dialler that has no credentials yet.
         *
         * @throws IOException if it cannot make connections on this loop
         */
        Dialler create(EventLoop loop, LinkCredentials.Listener listener) throws IOException;
    }
}
