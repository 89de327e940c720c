package carousel.itest.simulator;

/** The monotonic clock of a host, which also drives its timers. It can run faster or slower than real time. */
final class HostClock {
    private final VirtualTime time;

    /** The share by which the clock is too fast; negative if it is too slow. */
    private double drift;

    /** The real time of the last change of the drift. */
    private long changedNanos;

    /** How far the clock was ahead of real time then. */
    private long leadNanos;

    HostClock(VirtualTime time) {
        this.time = time;
    }

    long nowNanos() {
        return time.nowNanos() + leadNanos + (long) ((time.nowNanos() - changedNanos) * drift);
    }

    /** Returns the real time at which the clock reaches a value. It is in the future if that value is. */
    long realNanosAt(long clockNanos) {
        long remainingNanos = clockNanos - nowNanos();
        return time.nowNanos() + (drift == 0 ? remainingNanos : (long) Math.ceil(remainingNanos / (1 + drift)));
    }

    double drift() {
        return drift;
    }

    void setDrift(double share) {
        leadNanos = nowNanos() - time.nowNanos();
        changedNanos = time.nowNanos();
        drift = share;
    }
}
