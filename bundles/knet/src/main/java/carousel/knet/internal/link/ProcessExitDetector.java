package carousel.knet.internal.link;

/**
 * Detects that a peer's process has exited (totem-protocol G-8). Three conditions must hold: the peer's operating
 * system reported a closed port, the peer's last link is down, and no further packets arrive. A report is disregarded
 * if packets still arrive afterwards on another link.
 */
public final class ProcessExitDetector {
    /**
     * The number of heartbeats without a packet that confirm the peer's exit. A peer that has only restarted or changed
     * a link's address sends a ping sooner, within libknet's default interval of 200 ms.
     */
    private static final int HEARTBEATS_OF_SILENCE = 2;

    /**
     * For this many heartbeats after a closed-port error, a packet does not prove that the peer is alive, because it
     * may have been sent before the peer exited.
     */
    private static final int HEARTBEATS_OF_LATE_PACKETS = 2;

    /**
     * For this many heartbeats after a link went down, a closed-port error still indicates that the peer has exited.
     * The error can be late because an exiting process may accept one more connection, and only the next attempt, about
     * 100 ms later, is refused.
     */
    private static final int HEARTBEATS_OF_LATE_REPORTS = 3;

    /** The heartbeats left in which a closed-port error on the link that went down last indicates an exit. */
    private int heartbeatsLeftForReport;

    /** The link that went down last. */
    private int lastLinkNumber;

    /** Heartbeats since the closed-port report, starting at 1. It is 0 if there was no report or the peer is alive. */
    private int heartbeatsSinceClosed;

    private boolean hasReceivedSinceHeartbeat;

    /** Remaining heartbeats of silence until the process counts as exited, or 0 if no exit is suspected. */
    private int heartbeatsLeft;

    /** Records that the peer's operating system reported a closed port on a link that is up. */
    public void portClosed() {
        heartbeatsSinceClosed = 1;
    }

    void linkWentDown(int linkNumber) {
        lastLinkNumber = linkNumber;
    }

    /**
     * Records a closed-port report on a link that is already down. Only the link that went down last counts, because
     * the peer may have closed other links while still running.
     */
    public void portClosedLate(int linkNumber) {
        if (heartbeatsLeftForReport > 0 && linkNumber == lastLinkNumber) {
            heartbeatsLeftForReport = 0;
            heartbeatsLeft = HEARTBEATS_OF_SILENCE + 1; // Add one, as the current interval is partly over.
        }
    }

    /**
     * Disregards earlier closed-port errors, because the peer has announced that it closes a link but keeps running.
     */
    public void closingAnnounced() {
        heartbeatsSinceClosed = 0;
    }

    /** Records that the peer's last link went down or its first link came up. */
    void reachabilityChanged(boolean isReachable) {
        heartbeatsLeft = !isReachable && heartbeatsSinceClosed > 0 ? HEARTBEATS_OF_SILENCE : 0;
        heartbeatsLeftForReport = !isReachable && heartbeatsLeft == 0 ? HEARTBEATS_OF_LATE_REPORTS : 0;
    }

    public void packetReceived() {
        hasReceivedSinceHeartbeat = true;
        heartbeatsLeft = 0;
        heartbeatsLeftForReport = 0;
    }

    /** Counts a heartbeat. Returns true, once, when the exit of the process is confirmed. */
    boolean countHeartbeat() {
        if (heartbeatsSinceClosed > 0) {
            boolean isPeerAlive = hasReceivedSinceHeartbeat && heartbeatsSinceClosed > HEARTBEATS_OF_LATE_PACKETS;
            heartbeatsSinceClosed = isPeerAlive ? 0 : heartbeatsSinceClosed + 1;
        }
        hasReceivedSinceHeartbeat = false;
        heartbeatsLeftForReport = Math.max(0, heartbeatsLeftForReport - 1);
        return heartbeatsLeft > 0 && --heartbeatsLeft == 0;
    }
}
