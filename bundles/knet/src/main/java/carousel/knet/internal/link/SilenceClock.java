package carousel.knet.internal.link;

/**
 * Measures how long a peer has not responded on any path (knet-connectivity 4). The silence starts when the first ping
 * after the last answered ping is sent. Measuring from the peer's last packet would overestimate the silence by up to
 * one ping interval.
 */
public final class SilenceClock {
    private boolean isRunning;
    private long startNanos;
    private boolean hasResponse;
    private long newestAnsweredNanos;

    /** How long this node itself was paused during the peer's current silence. */
    private long pausedNanos;

    private long pauseEndNanos;

    /** Starts measuring the silence unless already started. Also called when a ping was due but could not be sent. */
    public void pingSent(long now) {
        if (!isRunning) {
            isRunning = true;
            startNanos = now;
            pausedNanos = 0;
        }
    }

    /**
     * Records that the peer has answered a ping.
     *
     * @param pingNanos when the answered ping was sent
     * @param nextPingAgeNanos how long ago the next ping after it was sent on any path, or -1 if none has been sent
     */
    void answered(long now, long pingNanos, long nextPingAgeNanos) {
        if (hasResponse && pingNanos - newestAnsweredNanos < 0) {
            return;
        }
        hasResponse = true;
        newestAnsweredNanos = pingNanos;
        isRunning = nextPingAgeNanos >= 0;
        startNanos = now - nextPingAgeNanos;
        // The silence of a slow peer never ends; only its start moves. Pauses before that start no longer count.
        pausedNanos = Math.min(pausedNanos, Math.max(0, pauseEndNanos - startNanos));
    }

    /** Discards the silence so far. It starts again with the next ping. */
    void clear() {
        isRunning = false;
    }

    /** Subtracts a scheduling pause of this node, which has just ended, from the peer's silence. */
    public void paused(long now, long pauseNanos) {
        pausedNanos = Math.min(pausedNanos + pauseNanos, wallNanos(now));
        pauseEndNanos = now;
    }

    /** Returns the length of the silence, including this node's pauses. */
    public long wallNanos(long now) {
        return isRunning ? now - startNanos : 0;
    }

    /** Returns the length of the silence while this node was running. */
    public long runningNanos(long now) {
        return Math.max(0, wallNanos(now) - pausedNanos);
    }
}
