package carousel.knet.internal.link;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.internal.knet.LinkSettings;

/**
 * The heartbeat state of one link: when the next ping is due, the latency, and the timeout after which the link is down
 * (knet-wire 4.2, 4.3). {@link HeartbeatTimer} and {@code PacketReceiver} use it.
 */
public final class LinkHeartbeat {
    /** The initial timeout multiplier of a link that comes up. It decreases by one each second, down to 1. */
    private static final int INITIAL_BACKOFF = 10;

    private static final long INITIAL_TIMEOUT_MICROS = 2_000_000L * INITIAL_BACKOFF;
    private static final long NANOS_PER_MICRO = 1000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * The minimum time between pings while a new link comes up. Each end of such a link sends a ping whenever it
     * receives one, so without this limit the two ends would ping each other endlessly.
     */
    private static final long MIN_EARLY_PING_INTERVAL_NANOS = NANOS_PER_MILLI;

    /** Effect of a pong on a link. */
    public enum Pong {
        /** The link is already up, or the pong does not count. */
        IGNORED,
        /** The pong was counted, and more are needed. */
        COUNTED,
        /** Enough pongs have arrived to bring the link up. */
        ENOUGH
    }

    private final LinkCounters counters;
    private LinkSettings settings;
    private long pingIntervalNanos;
    private long pingTimeoutMicros;

    private boolean hasSentPing;
    private long lastPingNanos;
    private boolean hasReceivedPong;
    private long lastPongNanos;
    private int pongCount;
    private int backoff = INITIAL_BACKOFF;
    private long adjustedTimeoutMicros = INITIAL_TIMEOUT_MICROS;
    private long latencyMicros;
    private int latencySamples;

    LinkHeartbeat(LinkSettings settings, LinkCounters counters) {
        this.counters = counters;
        this.settings = settings;
        applySettings();
    }

    /**
     * Applies a new interval and timeout. A longer timeout takes effect immediately, because the link would otherwise
     * go down when pings become less frequent.
     */
    void update(LinkSettings changed) {
        settings = changed;
        applySettings();
        adjustedTimeoutMicros = Math.max(adjustedTimeoutMicros, timeoutMicros());
    }

    /** Converts the configured times. A shorter timeout takes effect at the next adjustment. */
    private void applySettings() {
        pingIntervalNanos = settings.pingIntervalMillis() * NANOS_PER_MILLI;
        pingTimeoutMicros = settings.pingTimeoutMillis() * 1000;
    }

    private long timeoutMicros() {
        return pingTimeoutMicros * backoff + 2 * latencyMicros;
    }

    /** Resets the state for a newly opened transport link. */
    void opened() {
        adjustedTimeoutMicros = INITIAL_TIMEOUT_MICROS;
        hasSentPing = false;
    }

    /**
     * Lowers the timeout when the link comes up. A new link can come up before the first periodic adjustment, and would
     * otherwise keep the initial timeout.
     */
    void wentUp() {
        adjustedTimeoutMicros = Math.min(adjustedTimeoutMicros, timeoutMicros());
    }

    /** Resets the pong count and the timeout multiplier. */
    void wentDown() {
        pongCount = 0;
        hasReceivedPong = false;
        backoff = INITIAL_BACKOFF;
    }

    boolean isPingDue(long now) {
        return !hasSentPing || now - lastPingNanos >= pingIntervalNanos;
    }

    /** Returns whether a new link may send another ping before the regular interval has passed. */
    public boolean isEarlyPingDue(long now) {
        return !hasSentPing || now - lastPingNanos >= MIN_EARLY_PING_INTERVAL_NANOS;
    }

    boolean hasSentPing() {
        return hasSentPing;
    }

    public void pingSent(long now) {
        hasSentPing = true;
        lastPingNanos = now;
    }

    /** Returns whether pongs were arriving and have now stopped for longer than the timeout. */
    boolean isSilent(long now) {
        return hasReceivedPong && now - lastPongNanos >= adjustedTimeoutMicros * NANOS_PER_MICRO;
    }

    /** Returns whether pongs have stopped for longer than twice the timeout. */
    boolean isSilentForTwoTimeouts(long now) {
        return now - lastPongNanos >= 2 * adjustedTimeoutNanos();
    }

    /** Returns the real time between regular pings, which is at most one tick longer than the interval. */
    long pingPeriodNanos() {
        return pingIntervalNanos + HeartbeatUser.HEARTBEAT_NANOS;
    }

    /** Returns whether a time is longer than the configured ping timeout. */
    boolean exceedsTimeout(long nanos) {
        return nanos / NANOS_PER_MICRO > pingTimeoutMicros;
    }

    /** Returns the longest time that regular pings need to bring a link up, which takes one more pong than the count. */
    long regularRecoveryNanos() {
        return (settings.pongCount() + 1) * pingPeriodNanos();
    }

    /** Lowers the timeout multiplier and recalculates the timeout. Called once per second. */
    void adjustTimeout() {
        backoff = Math.max(1, backoff - 1);
        adjustedTimeoutMicros = timeoutMicros();
    }

    long adjustedTimeoutNanos() {
        return adjustedTimeoutMicros * NANOS_PER_MICRO;
    }

    /** Returns the running mean of the time from a ping to its pong. */
    long latencyMicros() {
        return latencyMicros;
    }

    int latencySamples() {
        return latencySamples;
    }

    /** Returns the time of the last pong, or 0 if none has arrived since the link last went down. */
    long lastPongNanos() {
        return hasReceivedPong ? lastPongNanos : 0;
    }

    public boolean hasPongAfter(long nanos) {
        return hasReceivedPong && lastPongNanos - nanos > 0;
    }

    /** Returns whether a pong has been counted since the link last went down. */
    public boolean hasPong() {
        return pongCount > 0;
    }

    /**
     * Counts a pong and updates the latency.
     *
     * @param sentNanos the send time of the ping, as echoed by the pong; arbitrary if the pong is forged
     */
    public Pong pongReceived(long now, long sentNanos, boolean isLinkUp) {
        hasReceivedPong = true;
        lastPongNanos = now;
        long sampleMicros = (now - sentNanos) / NANOS_PER_MICRO;
        if (sampleMicros < 0 || sampleMicros > pingTimeoutMicros) {
            return Pong.IGNORED;
        }
        latencySamples = Math.min(latencySamples + 1, settings.pingPrecision());
        latencyMicros = (latencyMicros * (latencySamples - 1) + sampleMicros) / latencySamples;
        counters.latency(latencyMicros);
        if (isLinkUp || latencyMicros >= adjustedTimeoutMicros) {
            return Pong.IGNORED;
        }
        if (pongCount >= settings.pongCount()) {
            return Pong.ENOUGH;
        }
        pongCount++;
        return Pong.COUNTED;
    }
}
