package carousel.knet.internal.connectivity;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.PeerHost;

/** Detects that this node's event loop did not run, so that its peers are not blamed for the silence. */
final class PauseDetector {
    private static final long MIN_PAUSE_NANOS = 200_000_000L;

    /** A heartbeat that is later than this shows that packets have been waiting too. */
    private static final long MIN_LATENESS_NANOS = 20_000_000L;

    /** The packets that arrived while the event loop was late are assumed to be processed within this time. */
    private static final long CATCH_UP_NANOS = 100_000_000L;

    private final HostTable hosts;
    private boolean isStarted;
    private long checkedNanos;
    private int count;
    private long lastPauseNanos;
    private long lastEndNanos;
    private long heartbeatNanos;
    private boolean wasLate;
    private long backlogStartNanos;
    private long lastLateNanos;

    PauseDetector(HostTable hosts) {
        this.hosts = hosts;
    }

    void heartbeat(long now) {
        check(now);
        isStarted = true;
        heartbeatNanos = now;
    }

    /** Checks whether the event loop has stalled. Call it before reading how long a peer was silent. */
    void check(long now) {
        if (!isStarted) {
            checkedNanos = now;
            return;
        }
        if (now - heartbeatNanos > HeartbeatUser.HEARTBEAT_NANOS + MIN_LATENESS_NANOS) {
            if (!wasLate || lastLateNanos - heartbeatNanos <= 0) {
                backlogStartNanos = checkedNanos;
            }
            wasLate = true;
            lastLateNanos = now;
        }
        long gapNanos = now - checkedNanos;
        if (gapNanos > HeartbeatUser.HEARTBEAT_NANOS + MIN_PAUSE_NANOS) {
            count++;
            lastPauseNanos = gapNanos - HeartbeatUser.HEARTBEAT_NANOS;
            lastEndNanos = now;
            for (PeerHost host : hosts.all()) {
                host.silence.paused(now, gapNanos); // Use the whole gap, as the pause may have lasted that long.
            }
        }
        checkedNanos = now;
    }

    /** Returns the longest time that a packet which is processed now may have waited for a late event loop, or 0. */
    long backlogNanos(long now) {
        check(now);
        return wasLate && now - lastLateNanos < CATCH_UP_NANOS ? now - backlogStartNanos : 0;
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
