package carousel.totem.internal.failover;

import carousel.api.totem.FailoverSettings;
import java.util.concurrent.TimeUnit;

/**
 * The times of failure detection. They are fractions of the configured token timeout, so that one key scales them all.
 * The examples are for the default of 3 s.
 *
 * @param tokenNanos the configured token timeout, without the coefficient
 * @param evictionNanos how long a member must be unresponsive before it is evicted
 */
public record FailoverTiming(long tokenNanos, long evictionNanos) {
    private static final long MILLISECOND = 1_000_000;

    static FailoverTiming of(FailoverSettings settings) {
        return new FailoverTiming(
                TimeUnit.MILLISECONDS.toNanos(settings.baseTokenMillis()),
                TimeUnit.MILLISECONDS.toNanos(settings.evictionMillis()));
    }

    /** Returns the interval between checks while something is wrong (50 ms). */
    long checkNanos() {
        return Math.max(tokenNanos / 60, 5 * MILLISECOND);
    }

    /** Returns how long an expected token may be missing before the peers are probed (250 ms). */
    public long lateNanos() {
        return tokenNanos / 12;
    }

    /** Returns the same limit for an idle ring (714 ms). It is Corosync's token_retransmit for two nodes. */
    public long idleNanos() {
        return Math.max(tokenNanos * 10 / 42, 30 * MILLISECOND);
    }

    /** Returns the maximum time that an idle ring holds the token (561 ms). It is Corosync's hold for two nodes, or less if a slow rotation would make the token late. */
    long holdNanos(long rotationNanos) {
        return Math.max(
                14 * MILLISECOND, Math.min(idleNanos() * 8 / 10 - 10 * MILLISECOND, idleNanos() - 2 * rotationNanos));
    }

    /** Returns how long this node must have run without a pause before it accuses another (300 ms). */
    long steadyNanos() {
        return tokenNanos / 10;
    }

    /** Returns how long a node may ignore probes and still count as responsive (1 s). */
    long responsiveNanos() {
        return tokenNanos / 3;
    }

    /** Returns the round-trip time above which a path is slow (500 ms, also for shorter token timeouts). */
    long slowNanos() {
        return Math.max(tokenNanos / 6, 500 * MILLISECOND);
    }

    /** Returns how long the nodes of a minority get to agree on a ring before each forms its own (500 ms). */
    long graceNanos() {
        return tokenNanos / 6;
    }

    /** Returns how long a failure counts towards a quarantine (2 minutes). */
    long memoryNanos() {
        return 40 * tokenNanos;
    }
}
