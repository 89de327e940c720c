package carousel.knet.internal.connectivity;

import carousel.knet.internal.link.Heartbeat;
import carousel.knet.internal.link.Host;
import carousel.knet.internal.link.HostTable;

/** Detects that this node's event loop did not run, so that its peers are not blamed for the silence. */
final class PauseDetector {
    private static final long MIN_PAUSE_NANOS = 200_000_000L;

    private final HostTable hosts;
    private boolean isStarted;
    private long checkedNanos;
    private int count;
    private long lastPauseNanos;
    private long lastEndNanos;

    PauseDetector(HostTable hosts) {
        this.hosts = hosts;
    }

    /**
     * Checks whether the event loop has stalled. Call it at each heartbeat, and before reading how long a peer was
     * silent.
     */
    void check(long now) {
        long gapNanos = now - checkedNanos;
        if (isStarted && gapNanos > Heartbeat.TICK_NANOS + MIN_PAUSE_NANOS) {
            count++;
            lastPauseNanos = gapNanos - Heartbeat.TICK_NANOS;
            lastEndNanos = now;
            for (Host host : hosts.all()) {
                host.silence.paused(now, gapNanos); // Use the whole gap, as the pause may have lasted that long.
            }
        }
        isStarted = true;
        checkedNanos = now;
    }

    int count() {
        return count;
    }

    /** Returns a lower bound of the length of the last pause. */
    long lastPauseNanos() {
        return lastPauseNanos;
    }

    /** Returns the time since the last pause ended, or {@link Long#MAX_VALUE} if there was none. */
    long sinceLastNanos(long now) {
        return count == 0 ? Long.MAX_VALUE : now - lastEndNanos;
    }
}
