package carousel.api.satellite;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * An immutable snapshot of all satellites and parents, as one parent sees them.
 *
 * @param satellites the configured satellites, sorted by node id
 * @param parents the parents in this node's ring, sorted by node id
 * @param certificates the certificates in this node's {@code certfile} and {@code cafile}
 */
public record SatelliteOverview(
        List<SatelliteStatus> satellites,
        List<Parent> parents,
        Rebalancing rebalancing,
        List<Certificate> certificates) {

    /** The longest time before an expiry at which the node warns. It warns only in the last quarter of a lifetime. */
    public static final Duration CERTIFICATE_WARNING_PERIOD = Duration.ofDays(30);

    /** Copies the lists. */
    public SatelliteOverview {
        satellites = List.copyOf(satellites);
        parents = List.copyOf(parents);
        certificates = List.copyOf(certificates);
    }

    /**
     * A ring member that serves satellites.
     *
     * @param satelliteCount the number of satellites that are connected to it
     */
    public record Parent(int nodeId, int satelliteCount, boolean draining) {}

    /**
     * A certificate of this node.
     *
     * @param description its subject and file
     * @param start the start of its validity
     */
    public record Certificate(String description, Instant expiry, Instant start) {}

    /**
     * The state of automatic rebalancing.
     *
     * @param reason the explanation of the state, or the empty string for {@link State#ON}
     * @param moves the number of satellites that this parent has handed over automatically since it started
     */
    public record Rebalancing(State state, String reason, long moves) {
        /** Whether satellites move automatically. */
        public enum State {
            /** Satellites move when the load is uneven. */
            ON,
            /** A parent receives no satellites yet, because it has not been available for long enough. */
            WAITING,
            /** No satellite moves, because there is no quorum or a parent does not support rebalancing. */
            PAUSED,
            /** The configuration of a parent turns rebalancing off. */
            OFF;

            /** Returns the lower-case name that cmap and JSON use. */
            public String label() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }
}
