package carousel.api.knet;

/**
 * The packet and byte counters of a link.
 *
 * @param txPackets the packets passed to the transport
 * @param txBytes their size on the wire, without IP and transport headers
 * @param txErrors the packets that the transport dropped
 * @param txRetries the packets for which the transport had to retry the send
 * @param rxPackets the packets accepted
 * @param rxBytes their size after decryption
 */
public record TrafficStatistics(
        long txPackets, long txBytes, long txErrors, long txRetries, long rxPackets, long rxBytes) {
    /** The statistics with all counters at 0. */
    public static final TrafficStatistics NONE = new TrafficStatistics(0, 0, 0, 0, 0, 0);

    /** Returns the sum of these counters and the other's. */
    public TrafficStatistics plus(TrafficStatistics other) {
        return new TrafficStatistics(
                txPackets + other.txPackets,
                txBytes + other.txBytes,
                txErrors + other.txErrors,
                txRetries + other.txRetries,
                rxPackets + other.rxPackets,
                rxBytes + other.rxBytes);
    }
}
