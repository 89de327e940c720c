package carousel.knet.internal;

/**
 * Finds out that a peer's process has ended (totem-protocol G-8): its system answered that the port is closed, its last link is down, and
 * nothing is heard of it. An answer after which the peer was still heard, at another link, does not count.
 */
final class EndOfProcess {
    /** A process that comes back at once, or moves a link, is heard within a ping interval of libknet's default, 200 ms. */
    private static final int HEARTBEATS_OF_SILENCE = 2;

    /** Packets that come so soon after the answer may be older than the end of the process: one heartbeat that has begun, one whole. */
    private static final int HEARTBEATS_OF_LATE_PACKETS = 2;

    /** A dying process may still accept a connection: then its link is down before the next attempt, some 100 ms later, is refused. */
    private static final int HEARTBEATS_OF_LATE_ANSWERS = 3;

    /** Heartbeats for which an answer still explains why the last link went down. */
    private int heartbeatsForAnswer;

    /** The link that went down last. */
    private int lastLinkNumber;

    /** Heartbeats since the port was said to be closed, counted from 1; 0 when it was not, or the peer lives. */
    private int heartbeatsSinceClosed;

    private boolean isHeardSinceHeartbeat;

    /** Heartbeats until silence means that the process has ended; 0 when nothing speaks for that. */
    private int heartbeatsLeft;

    /** Notes that the peer's system answered, at some link that is up, that nobody listens there any more. */
    void portClosed() {
        heartbeatsSinceClosed = 1;
    }

    void linkWentDown(int linkNumber) {
        lastLinkNumber = linkNumber;
    }

    /** Notes that answer at a link that is down. Only the one that went last counts: the peer may have left others and lived on. */
    void portClosedLate(int linkNumber) {
        if (heartbeatsForAnswer > 0 && linkNumber == lastLinkNumber) {
            heartbeatsForAnswer = 0;
            heartbeatsLeft = HEARTBEATS_OF_SILENCE + 1; // one has begun
        }
    }

    /** Notes that the last link of the peer went down, or the first came up. */
    void reachabilityChanged(boolean isReachable) {
        heartbeatsLeft = !isReachable && heartbeatsSinceClosed > 0 ? HEARTBEATS_OF_SILENCE : 0;
        heartbeatsForAnswer = !isReachable && heartbeatsLeft == 0 ? HEARTBEATS_OF_LATE_ANSWERS : 0;
    }

    /** Notes that some packet of the peer came. */
    void heard() {
        isHeardSinceHeartbeat = true;
        heartbeatsLeft = 0;
        heartbeatsForAnswer = 0;
    }

    /** Counts a heartbeat; returns true once, when the end of the process has become certain. */
    boolean countHeartbeat() {
        if (heartbeatsSinceClosed > 0) {
            boolean isOutlived = isHeardSinceHeartbeat && heartbeatsSinceClosed > HEARTBEATS_OF_LATE_PACKETS;
            heartbeatsSinceClosed = isOutlived ? 0 : heartbeatsSinceClosed + 1;
        }
        isHeardSinceHeartbeat = false;
        heartbeatsForAnswer = Math.max(0, heartbeatsForAnswer - 1);
        return heartbeatsLeft > 0 && --heartbeatsLeft == 0;
    }
}
