package carousel.api.totem;

/**
 * A node that stays out of the majority's ring until its links are healthy.
 *
 * @param nodeId the node, which may be this node
 * @param reason why it is quarantined
 * @param remainingMillis how much longer its links must stay healthy, as last reported and rounded up to seconds
 */
public record QuarantinedNode(int nodeId, Reason reason, long remainingMillis) {
    /** The reasons for a quarantine. */
    public enum Reason {
        /** The node lost contact with the majority repeatedly. */
        FLAPPING,
        /** The node's paths to the majority were so slow or lossy that they delayed the ring. */
        SLOW,
        /**
         * Messages to or from the node were lost despite retransmissions, although its links pass probes. The node
         * tries to rejoin when the remaining time has passed, and each failed attempt doubles that time.
         */
        LOSES_MESSAGES
    }
}
