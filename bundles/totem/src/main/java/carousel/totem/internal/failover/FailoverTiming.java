package carousel.totem.internal.failover;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.internal.totem.FailoverSettings;
import java.util.concurrent.TimeUnit;

/**
 * The timeouts of failure detection. They derive from the token timeout, so that one setting scales them all. The
 * values in parentheses are for the default token timeout of 3 s and {@code failure_detection: adaptive}.
 *
 * @param tokenNanos the configured token timeout, without {@code token_coefficient}
 * @param evictionNanos how long a member must be unresponsive before it is evicted
 * @param interruptionNanos the longest interruption that the lease must outlast
 * @param isActive whether these are the timeouts of a ring that has just carried messages (protocol rule U-9)
 */
public record FailoverTiming(long tokenNanos, long evictionNanos, long interruptionNanos, boolean isActive) {
    private static final long MILLISECOND = 1_000_000;

    /**
     * How long the token is held while a message is missing. Without any hold, the ring could reach {@code
     * fail_recv_const} before the link layer has adapted to a path that drops large packets.
     */
    static final long REPAIR_HOLD_NANOS = 14 * MILLISECOND;

    /**
     * Linux lets a time daemon change the clock's rate by 10 %, and chrony uses up to 8.3 % by default. While a fast clock
     * advances by {@code FAST_CLOCK_STEPS}, a slow one advances by at least {@code SLOW_CLOCK_STEPS}.
     */
    private static final long FAST_CLOCK_STEPS = 11;

    private static final long SLOW_CLOCK_STEPS = 9;

    static FailoverTiming of(FailoverSettings settings) {
        return new FailoverTiming(
                TimeUnit.MILLISECONDS.toNanos(settings.baseTokenMillis()),
                TimeUnit.MILLISECONDS.toNanos(settings.evictionMillis()),
                TimeUnit.MILLISECONDS.toNanos(settings.interruptionMillis()),
                false);
    }

    FailoverTiming whileActive() {
        return new FailoverTiming(tokenNanos, evictionNanos, interruptionNanos, true);
    }

    /** Returns timeouts that are at least as long as those of any node with this eviction time. */
    static FailoverTiming longestFor(long evictionNanos) {
        return new FailoverTiming(evictionNanos, evictionNanos, evictionNanos, false);
    }

    /** Returns timeouts whose lease is at most as long as that of any node with this eviction time. */
    static FailoverTiming shortestFor(long evictionNanos) {
        return new FailoverTiming(0, evictionNanos, evictionNanos, false);
    }

    /** Returns the interval between failure checks while a fault is suspected (50 ms by default). */
    long checkNanos() {
        return Math.max(tokenNanos / 60, 5 * MILLISECOND);
    }

    /** Returns how long an expected token may be missing before the peers are probed (250 ms). */
    public long lateNanos() {
        return tokenNanos / 12;
    }

    /**
     * Returns how long an idle ring's token may be missing before the peers are probed (714 ms by default). This equals
     * Corosync's token_retransmit for two nodes. It is 300 ms while the ring is active.
     */
    public long idleNanos() {
        return Math.max(isActive ? tokenNanos / 10 : tokenNanos * 10 / 42, 30 * MILLISECOND);
    }

    /**
     * Returns the maximum time that the token is held back while the ring is idle (561 ms by default). This equals
     * Corosync's hold time for two nodes. It is shortened if the token rotates slowly, so that the other nodes do not
     * consider the token late.
     */
    long holdNanos(long rotationNanos) {
        return Math.max(
                14 * MILLISECOND, Math.min(idleNanos() * 8 / 10 - 10 * MILLISECOND, idleNanos() - 2 * rotationNanos));
    }

    /**
     * Returns the silence at which a member is evicted (3150 ms). A node that returns just before the eviction time
     * answers only the next probe, which can be 100 ms later.
     */
    public long silenceNanos() {
        return evictionNanos + probeMarginNanos();
    }

    private long probeMarginNanos() {
        return Math.max(tokenNanos / 20, 120 * MILLISECOND);
    }

    /** Returns how long the lease must last at any moment to outlast a tolerated interruption (3150 ms). */
    public long leaseReserveNanos() {
        return interruptionNanos + probeMarginNanos();
    }

    /**
     * Returns the interval at which the lease is renewed (600 ms). It is a whole number of heartbeats. If the tolerated
     * interruption is shorter than the eviction time, the interval fits into the difference, which limits the failover.
     */
    private long renewalNanos() {
        long spareNanos = evictionNanos - interruptionNanos;
        long nanos = spareNanos == 0 ? tokenNanos / 5 : Math.min(tokenNanos / 5, spareNanos);
        return Math.max(1, nanos / HeartbeatUser.HEARTBEAT_NANOS) * HeartbeatUser.HEARTBEAT_NANOS;
    }

    /** Returns the longest lease (3750 ms). Even just before its renewal, it then has its reserve. */
    public long leaseNanos() {
        return leaseReserveNanos() + renewalNanos();
    }

    /** Returns the longest promise (4583 ms), which gives the longest lease. */
    public long promiseNanos() {
        return promiseNanos(0);
    }

    /** Returns the promise for a lease that is shorter by a penalty, but still outlasts the token timeout. */
    long promiseNanos(long penaltyNanos) {
        return (leaseNanos() - Math.min(penaltyNanos, interruptionNanos - tokenNanos))
                / SLOW_CLOCK_STEPS
                * FAST_CLOCK_STEPS;
    }

    /** Returns how much of a promise its holder may count, although its clock may be slow and the giver's fast. */
    public static long withoutDrift(long promiseNanos) {
        return promiseNanos / FAST_CLOCK_STEPS * SLOW_CLOCK_STEPS;
    }

    /** Returns how long this node must run without a pause before it may declare a peer failed (300 ms). */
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

    /** Returns how long a node's failure is remembered when deciding whether to quarantine that node (2 minutes). */
    long memoryNanos() {
        return 40 * tokenNanos;
    }
}
