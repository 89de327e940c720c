package carousel.itest.simulator;

/**
 * The monotonic clock of a host, which also drives its timers. It can run faster or slower than real time, and stands
 * still while the host is suspended or frozen by its hypervisor.
 */
public final class HostClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final VirtualTime time;

    /** The share by which the clock is too fast; negative if it is too slow. */
    private double drift;

    /** The real time from which the clock runs at its current rate. It is in the future while the clock stands still. */
    private long runsFromNanos;

    /** The reading of this clock at {@link #runsFromNanos}. */
    private long baseNanos;

    private long suspendedNanos;
    private long suspendedUntilNanos;
    private boolean wasFrozen;
    private long frozenAtNanos;

    HostClock(VirtualTime time) {
        this.time = time;
    }

    long nowNanos() {
        long elapsedNanos = Math.max(0, time.nowNanos() - runsFromNanos);
        return baseNanos + elapsedNanos + (long) (elapsedNanos * drift);
    }

    /** Returns the real time at which the clock reaches a value. It is in the future if that value is. */
    long realNanosAt(long clockNanos) {
        long remainingNanos = clockNanos - nowNanos();
        return Math.max(time.nowNanos(), runsFromNanos)
                + (drift == 0 ? remainingNanos : (long) Math.ceil(remainingNanos / (1 + drift)));
    }

    /** Returns the share by which the clock is too fast. */
    public double drift() {
        return drift;
    }

    void setDrift(double share) {
        stopUntil(time.nowNanos());
        drift = share;
    }

    /** Suspends the host. Its kernel counts that time separately, and packets to it are lost. */
    public void suspend(long millis) {
        long untilNanos = time.nowNanos() + millis * NANOS_PER_MILLI;
        suspendedNanos += Math.max(0, untilNanos - Math.max(time.nowNanos(), runsFromNanos));
        suspendedUntilNanos = Math.max(suspendedUntilNanos, untilNanos);
        stopUntil(untilNanos);
    }

    /** Pauses the host as a hypervisor does. No clock shows that time, and packets to the host are queued. */
    public void freeze(long millis) {
        wasFrozen = true;
        frozenAtNanos = nowNanos();
        stopUntil(time.nowNanos() + millis * NANOS_PER_MILLI);
    }

    private void stopUntil(long nanos) {
        baseNanos = nowNanos();
        runsFromNanos = Math.max(runsFromNanos, nanos);
    }

    /** Returns whether nothing runs on the host, not even the clients of its node. */
    public boolean isStopped() {
        return time.nowNanos() < runsFromNanos;
    }

    /** Returns whether the host is suspended. */
    public boolean isSuspended() {
        return time.nowNanos() < suspendedUntilNanos;
    }

    /** Returns whether the clock has advanced by less than this time since the host was last frozen. */
    public boolean wasFrozenWithin(long millis) {
        return wasFrozen && nowNanos() - frozenAtNanos < millis * NANOS_PER_MILLI;
    }

    long runsFromNanos() {
        return runsFromNanos;
    }

    long suspendedNanos() {
        return suspendedNanos;
    }
}
