package carousel.knet.internal.link;

/**
 * Joins the outages of a peer that follow each other too quickly for libknet to bring a link up in between
 * (knet-connectivity 4). Carousel's links recover at once, so a flapping peer could otherwise stall the ring forever.
 */
public final class OutageSeries {
    /** A pong that has waited this long for either node ends a pause, after which queued pings restore a link. */
    private static final long MIN_PAUSE_NANOS = 400_000_000L;

    /** Whether the peer's current process has responded. The time before that is no outage. */
    private boolean hasResponded;

    private boolean hasOutage;
    private long startNanos;
    private long endNanos;
    /** When libknet's link is certain to be up again after the last outage. */
    private long recoveredNanos;

    /**
     * Records a pong.
     *
     * @param silenceNanos the silence that the pong ends
     * @param delayNanos its round-trip time, or the backlog of the two nodes if that is longer
     */
    void answered(long now, long silenceNanos, long delayNanos, LinkHeartbeat heartbeat) {
        if (hasResponded && heartbeat.exceedsTimeout(silenceNanos) && delayNanos < MIN_PAUSE_NANOS) {
            startNanos = now - silenceNanos - nanosBefore(now - silenceNanos);
            recoveredNanos = now + heartbeat.regularRecoveryNanos();
            endNanos = now;
            hasOutage = true;
        }
        hasResponded = true;
    }

    /** Returns the age of the series that a silence with this start continues, or 0 if it continues none. */
    public long nanosBefore(long silenceStartNanos) {
        return hasOutage && silenceStartNanos - recoveredNanos < 0 ? Math.max(0, silenceStartNanos - startNanos) : 0;
    }

    /** Returns the time since the last outage ended, or {@link Long#MAX_VALUE} if there was none. */
    public long sinceNanos(long now) {
        return hasOutage ? now - endNanos : Long.MAX_VALUE;
    }

    void peerRestarted() {
        hasResponded = false;
        hasOutage = false;
    }
}
