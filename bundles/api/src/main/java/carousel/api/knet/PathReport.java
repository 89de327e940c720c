package carousel.api.knet;

/**
 * One node's measurements of one link to one peer.
 *
 * @param linkNumber 0 to 7
 * @param state whether the peer responds on this link
 * @param lossPercent the share of lost pings among the last 32 up to the newest answered one, 0 to 100
 * @param roundTripMicros the shortest of the last four round-trip times, or 0 if none is known
 * @param dataMtuBytes the maximum payload of a packet on this link
 * @param dropsLargePackets whether the path drops large packets without reporting an error (an MTU black hole)
 */
public record PathReport(
        int linkNumber,
        PathState state,
        int lossPercent,
        long roundTripMicros,
        int dataMtuBytes,
        boolean dropsLargePackets) {}
