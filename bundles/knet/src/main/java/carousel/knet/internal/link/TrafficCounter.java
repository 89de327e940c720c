package carousel.knet.internal.link;

import carousel.api.knet.TrafficStatistics;

/** Counts one type of packet on one link. Use it on the event loop only. */
public final class TrafficCounter {
    private long txPackets;
    private long txBytes;
    private long rxPackets;
    private long rxBytes;
    private long polledRxPackets;

    public void sent(int packets, int bytes) {
        txPackets += packets;
        txBytes += bytes;
    }

    public void received(int bytes) {
        rxPackets++;
        rxBytes += bytes;
    }

    /** Returns whether a packet has been received since the previous call. */
    boolean pollReceived() {
        boolean hasReceived = rxPackets != polledRxPackets;
        polledRxPackets = rxPackets;
        return hasReceived;
    }

    void clear() {
        polledRxPackets = 0;
        txPackets = 0;
        txBytes = 0;
        rxPackets = 0;
        rxBytes = 0;
    }

    /**
     * Returns the current statistics.
     *
     * @param txErrors packets that the transport failed to send
     * @param txRetries packets that the transport retried
     */
    TrafficStatistics snapshot(long txErrors, long txRetries) {
        return new TrafficStatistics(txPackets, txBytes, txErrors, txRetries, rxPackets, rxBytes);
    }
}
