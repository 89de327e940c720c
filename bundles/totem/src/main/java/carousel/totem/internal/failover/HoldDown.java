package carousel.totem.internal.failover;

import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.RingContext;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The quarantine state of one node: its recent failures, and how much longer its links must stay healthy before the
 * quarantine ends (protocol rule Q-3).
 */
final class HoldDown {
    private static final int MAX_DOUBLINGS = 5;

    private final RingContext context;
    private final Peers peers;
    private @Nullable Reason reason;

    /**
     * The number of the node's recent failures. Counting restarts if more than {@link FailoverTiming#memoryNanos} has
     * passed since its last failure or release from quarantine.
     */
    private int failures;

    private long lastEventNanos;
    private long healthySinceNanos;
    private boolean wasReleasedByAdministrator;

    HoldDown(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Returns why the node is quarantined, or null if it is not. */
    @Nullable
    Reason reason() {
        return reason;
    }

    boolean isActive() {
        return reason != null;
    }

    /** Counts a failure and returns the number of recent failures. */
    int countFailure() {
        failures = isRecent() ? failures + 1 : 1;
        lastEventNanos = context.loop.nanoTime();
        wasReleasedByAdministrator = false;
        return failures;
    }

    private boolean isRecent() {
        return context.loop.nanoTime() - lastEventNanos < peers.timing().memoryNanos();
    }

    void start(Reason why) {
        reason = why;
        failures = Math.max(failures, 2);
        restart();
    }

    /**
     * Starts a quarantine of only one token timeout, after a first failure that ended just before the node was removed
     * (protocol rule Q-9).
     */
    void startBriefly() {
        reason = Reason.FLAPPING;
        restart();
    }

    /** Restarts the period for which the links must stay healthy before the quarantine ends. */
    void restart() {
        healthySinceNanos = context.loop.nanoTime();
    }

    /** Returns how long the links have been healthy during the current quarantine. */
    long healthyNanos() {
        return context.loop.nanoTime() - healthySinceNanos;
    }

    void end(boolean byAdministrator) {
        reason = null;
        lastEventNanos = context.loop.nanoTime();
        wasReleasedByAdministrator = byAdministrator;
    }

    /**
     * Returns whether an administrator recently released the node from quarantine. If so, it is not quarantined again
     * for slow network paths.
     */
    boolean isOverridden() {
        return wasReleasedByAdministrator && isRecent();
    }

    long durationNanos() {
        long configuredNanos = TimeUnit.MILLISECONDS.toNanos(peers.settings().quarantineMillis());
        return failures < 2
                ? Math.min(configuredNanos, peers.timing().tokenNanos())
                : configuredNanos << Math.min(failures - 2, MAX_DOUBLINGS);
    }

    /** Returns the seconds until the quarantine may end, rounded up, or 0 if the node is not quarantined. */
    int remainingSeconds() {
        long nanos = isActive() ? durationNanos() - healthyNanos() : 0;
        return (int) Math.max(0, Math.ceil(nanos / 1e9));
    }
}
