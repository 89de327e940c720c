package carousel.api.totem;

/**
 * A failure that the ring has detected, or the end of a quarantine. The ring also logs each one.
 *
 * @param number counts the faults of this ring member, from 1
 * @param nodeId the affected node, which may be this node
 * @param kind what happened to it
 * @param evidence the log line, which names the node and the measurements
 * @param ageMillis the time between the detection and the snapshot
 */
public record NodeFault(long number, int nodeId, Kind kind, String evidence, long ageMillis) {
    /** The kinds of faults. */
    public enum Kind {
        /** Another node was removed from the ring because it did not respond. */
        UNRESPONSIVE,
        /** This node was separated from a majority of the cluster. */
        ISOLATED,
        /** The node entered quarantine. */
        QUARANTINED,
        /** The node left quarantine. */
        RELEASED
    }
}
