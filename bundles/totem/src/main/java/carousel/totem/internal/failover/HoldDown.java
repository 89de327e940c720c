package carousel.totem.internal.failover;

import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.RingContext;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The quarantine state of one node: its recent failures, and how long its links must still be healthy. */
final class HoldDown {
    private static final int MAX_DOUBLINGS = 5;

    private final RingContext context;
    private final Peers peers;
    private @Nullable Reason reason;

    /** The number of failures that each followed the previous failure or release within the memory time. */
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

    /** Restarts the hold-down time, because the links are not healthy. */
    void restart() {
        healthySinceNanos = context.loop.nanoTime();
    }

    void end(boolean byAdministrator) {
        reason = null;
        lastEventNanos = context.loop.nanoTime();
        wasReleasedByAdministrator = byAdministrator;
    }

    /** Returns whether an administrator has recently released the node, which overrides its slow paths. */
    boolean isOverridden() {
        return wasReleasedByAdministrator && isRecent();
    }

    long durationNanos() {
        int doublings = Math.min(Math.max(0, failures - 2), MAX_DOUBLINGS);
        return TimeUnit.MILLISECONDS.toNanos(peers.settings().quarantineMillis()) << doublings;
    }

    /** Returns the remaining time rounded up, or 0 if the node is not quarantined or may be released. */
    int remainingSeconds() {
        long nanos = isActive() ? durationNanos() - (context.loop.nanoTime() - healthySinceNanos) : 0;
        return (int) Math.max(0, Math.ceil(nanos / 1e9));
    }
}
