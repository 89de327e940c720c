package carousel.service.satellite.internal.roster;

import carousel.api.satellite.SatelliteStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A message between parents that only informs them. It never changes the {@link Roster}. */
public sealed interface Notice {
    /**
     * The sender's part in rebalancing. It replaces the sender's previous report.
     *
     * @param isReady whether the sender has been available for long enough to take satellites
     * @param departures how often the sender has recently seen each other parent leave
     * @param pinned the satellites that an administrator has moved to the sender
     * @param isLossless false for release 0.8.0, whose moves lose messages
     */
    record Report(
            boolean isEnabled,
            boolean isReady,
            Map<Integer, Integer> departures,
            Set<Integer> pinned,
            boolean isLossless)
            implements Notice {
        /** Returns whether the sender has started or stopped taking part since its previous report. */
        public boolean changesParticipation(@Nullable Report previous) {
            return previous == null || previous.isEnabled != isEnabled || previous.isReady != isReady;
        }
    }

    /** Asks the parents of these satellites to hand them to the sender, which has standby connections to them. */
    record Take(List<Integer> satellites) implements Notice {}

    /**
     * Asks the target to connect to these satellites of the sender, which are to move there. It cancels an earlier
     * request to any other parent.
     *
     * @param target 0 if the satellites are to stay
     */
    record Prepare(int target, List<Integer> satellites) implements Notice {}

    /**
     * Responds to {@link Prepare}: the sender has working standby connections to these satellites.
     *
     * @param isLossless false for release 0.8.0, which cannot continue at a mark in the ring's order
     */
    record Prepared(List<Integer> satellites, boolean isLossless) implements Notice {}

    /** Responds to {@link Prepare}: the sender cannot connect to this satellite. */
    record Unprepared(int satellite, String reason) implements Notice {}

    /** Reports that a move or a drain has left these satellites with the sender. */
    record Stayed(List<Integer> satellites, String reason) implements Notice {}

    /** Removes the pin of a satellite. */
    record Unpin(int satellite) implements Notice {}

    /**
     * The results of the sender's spare connections, by satellite.
     *
     * @param isComplete whether they replace all earlier results of the sender
     */
    record Reaches(boolean isComplete, Map<Integer, Reach> bySatellite) implements Notice {}

    /** The results of the sender's connection attempts, by satellite. */
    record Outcomes(Map<Integer, Outcome> bySatellite) implements Notice {}

    /**
     * The result of connecting to a satellite.
     *
     * @param state CONNECTED, UNREACHABLE or AUTHENTICATION_FAILED
     * @param release the satellite's release when it was last connected, or an empty string
     * @param certificateStart {@link Instant#EPOCH} if it is unknown
     * @param anchorId the id of the join secret or authority with which it was last connected, or 0 if that is unknown
     */
    record Outcome(
            SatelliteStatus.State state,
            String reason,
            @Nullable Instant certificateExpiry,
            String release,
            Instant certificateStart,
            long anchorId) {
        /** Creates an outcome with unknown credentials. */
        public Outcome(
                SatelliteStatus.State state, String reason, @Nullable Instant certificateExpiry, String release) {
            this(state, reason, certificateExpiry, release, Instant.EPOCH, 0);
        }

        /** Returns a copy that keeps what is known of the last connection. */
        public Outcome withState(SatelliteStatus.State newState, String newReason) {
            return new Outcome(newState, newReason, certificateExpiry, release, certificateStart, anchorId);
        }

        Outcome withCredentials(Instant newStart, long newAnchorId) {
            return new Outcome(state, reason, certificateExpiry, release, newStart, newAnchorId);
        }

        public boolean isConnected() {
            return state == SatelliteStatus.State.CONNECTED;
        }
    }
}
