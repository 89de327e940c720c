package carousel.totem.internal;

import carousel.api.totem.RingCounter;
import carousel.totem.internal.token.TokenTimes;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** The protocol counters of one ring member. */
public final class Statistics {
    /**
     * A warning is logged after this many membership (gather) rounds have failed to form a ring (protocol rule P-3).
     */
    public static final int MAX_QUIET_ROUNDS = 3;

    public final TokenTimes tokenTimes = new TokenTimes();
    public long messagesDelivered;
    public long tokensReceived;
    public long tokenRetransmits;
    /** The number of membership (gather) rounds since the last ring was installed (protocol rule P-3). */
    public int continuousGather;

    private final Map<RingCounter, Count> counts = new EnumMap<>(RingCounter.class);

    private static final class Count {
        /** Count since the member was created. */
        long total;

        /** The value of {@code total} when the counters were last cleared. */
        long cleared;
    }

    Statistics() {
        for (RingCounter counter : RingCounter.values()) {
            counts.put(counter, new Count());
        }
    }

    private Count of(RingCounter counter) {
        return Objects.requireNonNull(counts.get(counter)); // every counter has an entry
    }

    public void count(RingCounter counter) {
        of(counter).total++;
    }

    public void count(RingCounter counter, int more) {
        of(counter).total += more;
    }

    /** Returns the count since the member was created. Clearing does not affect it. */
    long total(RingCounter counter) {
        return of(counter).total;
    }

    /** Returns the number of token losses. Timeouts in GATHER, while waiting for a commit token, are not included. */
    long tokenLosses() {
        return total(RingCounter.OPERATIONAL_TOKEN_LOST)
                + total(RingCounter.COMMIT_TOKEN_LOST)
                + total(RingCounter.RECOVERY_TOKEN_LOST);
    }

    void clear() {
        counts.values().forEach(count -> count.cleared = count.total);
    }

    /** Returns every counter's increase since the last clear. Gauges are 0; the caller fills them in. */
    Map<RingCounter, Long> sinceCleared() {
        Map<RingCounter, Long> values = new EnumMap<>(RingCounter.class);
        counts.forEach((counter, count) -> values.put(counter, count.total - count.cleared));
        return values;
    }
}
