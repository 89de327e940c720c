package carousel.totem.internal.token;

import java.util.concurrent.TimeUnit;

/** Records the arrival time, visit duration and backlog of the most recent token visits. */
public final class TokenTimes {
    private static final int MAX_SAMPLES = 100;

    private final long[] receivedNanos = new long[MAX_SAMPLES];
    private final long[] visitNanos = new long[MAX_SAMPLES];
    private final int[] backlogs = new int[MAX_SAMPLES];
    private int tokens;
    private int last = -1;

    /**
     * Records the arrival of a token.
     *
     * @param backlog the number of frames queued for sending
     */
    public void received(long nowNanos, int backlog) {
        last = (last + 1) % MAX_SAMPLES;
        tokens = Math.min(tokens + 1, MAX_SAMPLES);
        receivedNanos[last] = nowNanos;
        visitNanos[last] = 0;
        backlogs[last] = backlog;
    }

    public void passed(long nowNanos) {
        visitNanos[last] = nowNanos - receivedNanos[last];
    }

    /** Returns the time since the last token arrived, or 0 before the first token. */
    public long silentMillis(long nowNanos) {
        return tokens == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNanos - receivedNanos[last]);
    }

    /** Returns the mean time between token arrivals. */
    public long meanIntervalMillis() {
        if (tokens < 2) {
            return 0;
        }
        int first = (last + 1 + MAX_SAMPLES - tokens) % MAX_SAMPLES;
        return TimeUnit.NANOSECONDS.toMillis((receivedNanos[last] - receivedNanos[first]) / (tokens - 1));
    }

    /** Returns the mean time from the arrival of a token until it was forwarded. */
    public long meanVisitMillis() {
        long sum = 0;
        for (int i = 0; i < tokens; i++) {
            sum += visitNanos[i];
        }
        return tokens == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(sum / tokens);
    }

    /** Returns the mean number of frames queued when the token arrived. */
    public long meanBacklog() {
        long sum = 0;
        for (int i = 0; i < tokens; i++) {
            sum += backlogs[i];
        }
        return tokens == 0 ? 0 : sum / tokens;
    }
}
