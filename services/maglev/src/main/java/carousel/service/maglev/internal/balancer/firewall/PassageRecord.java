package carousel.service.maglev.internal.balancer.firewall;

import java.util.concurrent.TimeUnit;

/**
 * Weighs what has become of the probes and of the clients' packets in one {@link Passage}. A client's packet that passes
 * outweighs everything else until the firewall changes, so a client that is blocked on purpose cannot take a working address down.
 */
final class PassageRecord {
    private static final int MIN_DROPPED_PACKETS = 3;

    /** A node that has withdrawn an address gets no more packets, so it must eventually try again. */
    private static final long FILTERED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private boolean isProbeDropped;
    private boolean hasClientPassed;
    private boolean hasClientPassedSinceChange;
    private long droppedPackets;
    private long lastDropNanos;

    void firewallChanged() {
        hasClientPassedSinceChange = false;
        droppedPackets = 0;
    }

    void probed(boolean isDropped) {
        if (isDropped != isProbeDropped) {
            isProbeDropped = isDropped;
            hasClientPassed = false;
            firewallChanged();
        }
    }

    /** Records how many packets of clients have entered and left the hook since the last call. */
    void counted(long entered, long passed, long nowNanos) {
        if (passed > 0) {
            hasClientPassed = true;
            hasClientPassedSinceChange = true;
            droppedPackets = 0;
        } else if (entered > 0 && !hasClientPassedSinceChange) {
            droppedPackets += entered;
            lastDropNanos = nowNanos;
        }
    }

    boolean isProbeDropped() {
        return isProbeDropped;
    }

    Evidence evidence(long nowNanos) {
        if (droppedPackets >= MIN_DROPPED_PACKETS) {
            return isProbeDropped && nowNanos - lastDropNanos < FILTERED_NANOS ? Evidence.FILTERED : Evidence.DOUBTFUL;
        }
        return isProbeDropped && !hasClientPassed ? Evidence.DOUBTFUL : Evidence.NONE;
    }
}
