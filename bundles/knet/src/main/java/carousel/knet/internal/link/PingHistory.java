package carousel.knet.internal.link;

/** The last 64 pings on one path, and the loss, delay and health that follow from them (knet-connectivity 3). */
public final class PingHistory {
    /** At or above this loss, a path is probed continuously and does not take over traffic from other paths. */
    public static final int HIGH_LOSS_PERCENT = 10;

    /** A path counts as failed only after at least this many consecutive unanswered pings. */
    static final int PINGS_TO_FAIL = 4;

    private static final int CAPACITY = Long.SIZE;
    private static final int LOSS_WINDOW = 32;

    /** This many consecutive lost pings are an outage. They stop counting as packet loss once a response arrives. */
    private static final int OUTAGE_PINGS = 10;

    private static final int RUNS_TO_BE_LOSSY = 2;
    private static final int RESPONSES_TO_WORK = 2;
    private static final int RESPONSES_TO_RECOVER = 10;
    private static final long MIN_TIMEOUT_NANOS = 80_000_000L;
    private static final long MAX_TIMEOUT_NANOS = 1_000_000_000L;
    private static final long FAILURE_DELAY_NANOS = 200_000_000L;
    private static final long RECENT_RESPONSE_NANOS = 1_000_000_000L;
    private static final long MAX_ROUND_TRIP_NANOS = 60_000_000_000L;

    private final long[] sentNanos = new long[CAPACITY];
    private int newestIndex;
    private int size;

    /** Bit N is set if the ping that was sent N pings before the newest one was answered. */
    private long answered;

    /** The last round-trip times; 0 marks an unused element. */
    private final long[] roundTripsNanos = new long[4];

    private int nextRoundTrip;
    private long lastResponseNanos;
    private int timelyResponses;

    /** How often a series of lost pings has ended since the path last answered enough pings in a row. */
    private int lossRuns;

    private boolean isSuspect;

    /** Whether a ping was lost or the path was avoided since it last recovered. A pong that is only late is neither. */
    private boolean hasFailed;

    /** Records a ping. Several pings with the same time count as one. */
    public void sent(long now) {
        if (size > 0 && sentAt(0) == now) {
            return;
        }
        newestIndex = (newestIndex + 1) % CAPACITY;
        sentNanos[newestIndex] = now;
        size = Math.min(size + 1, CAPACITY);
        answered <<= 1;
    }

    /**
     * Records a pong.
     *
     * @param pingNanos the time that the pong echoes; arbitrary if the pong is forged
     * @param backlogNanos the longest time that ping and pong may have waited for the event loops of the two nodes
     * @return whether it is the first response to a known ping
     */
    public boolean answered(long now, long pingNanos, long backlogNanos) {
        long roundTripNanos = now - pingNanos;
        if (size == 0 || roundTripNanos < 0 || roundTripNanos > MAX_ROUND_TRIP_NANOS) {
            return false;
        }
        int age = 0;
        while (age < size && sentAt(age) != pingNanos) {
            age++;
        }
        if (age == size || isAnswered(age)) {
            return false;
        }
        answered |= 1L << age;
        // The backlog is an upper bound, so subtracting it must not lower the estimate.
        roundTripNanos = Math.max(roundTripNanos - backlogNanos, Math.min(roundTripNanos, roundTripNanos()));
        roundTripsNanos[nextRoundTrip] = Math.max(1, roundTripNanos);
        nextRoundTrip = (nextRoundTrip + 1) % roundTripsNanos.length;
        lastResponseNanos = now;
        int lostBefore = 0;
        while (age + lostBefore + 1 < size && !isAnswered(age + lostBefore + 1)) {
            lostBefore++;
        }
        hasFailed |= lostBefore > 0;
        // On a path that keeps losing pings, a long run is a sign of heavy loss instead.
        if (lostBefore >= OUTAGE_PINGS && lossRuns < RUNS_TO_BE_LOSSY) {
            answered |= ((1L << lostBefore) - 1) << (age + 1);
        }
        if (roundTripNanos > timeoutNanos()) {
            timelyResponses = 0;
        } else {
            timelyResponses = lostBefore > 0 ? 1 : Math.min(timelyResponses + 1, RESPONSES_TO_RECOVER);
        }
        lossRuns = timelyResponses == RESPONSES_TO_RECOVER ? 0 : lossRuns + Math.min(lostBefore, 1);
        return true;
    }

    /** Marks all pings before the newest answered one as answered, so that an outage does not count as packet loss. */
    public void forgetLosses() {
        answered |= -answered;
    }

    /** Marks the path as suspect until it has answered a series of pings in time. */
    public void suspect() {
        isSuspect = true;
        hasFailed = true;
        timelyResponses = 0;
    }

    /**
     * Marks the path as suspect if a pong is overdue, and clears the mark once it has recovered. Call it periodically.
     */
    public void update(long now) {
        if (isOverdue(now)) {
            isSuspect = true;
            timelyResponses = 0;
        } else if ((isSuspect || hasFailed)
                && timelyResponses >= (hasFailed ? RESPONSES_TO_RECOVER : RESPONSES_TO_WORK)
                && lossPercent() < HIGH_LOSS_PERCENT) {
            isSuspect = false;
            hasFailed = false;
        }
    }

    /** Returns whether a response was overdue and the path has not recovered since. */
    public boolean isSuspect() {
        return isSuspect;
    }

    /** Returns whether a pong was late or lost, and too few timely ones have followed. Older losses do not count. */
    public boolean isUnsteady() {
        return (isSuspect || hasFailed) && timelyResponses < RESPONSES_TO_RECOVER;
    }

    /** Returns whether the path keeps losing pings. A single outage, or pongs that are merely late, are not enough. */
    public boolean isLossy(long now) {
        return lossRuns + (isOverdue(now) ? 1 : 0) >= RUNS_TO_BE_LOSSY;
    }

    /** Returns whether the response to a ping is late and no newer ping was answered. */
    public boolean isOverdue(long now) {
        int unanswered = unansweredCount();
        return unanswered > 0 && now - sentAt(unanswered - 1) > timeoutNanos();
    }

    /** Returns whether so many responses are missing that traffic should use another path. */
    public boolean isFailing(long now) {
        return unansweredCount() >= PINGS_TO_FAIL
                && now - sentAt(unansweredCount() - 1) >= timeoutNanos() + FAILURE_DELAY_NANOS;
    }

    /** Returns whether more pings in a row are unanswered than packet loss explains. */
    public boolean isInOutage() {
        return unansweredCount() >= OUTAGE_PINGS;
    }

    /** Returns whether the last pings were answered in time. */
    public boolean isWorking(long now) {
        return timelyResponses >= RESPONSES_TO_WORK && !isOverdue(now);
    }

    /** Returns whether responses still arrive, even if they are late or many are lost. */
    public boolean isResponding(long now) {
        return roundTripNanos() != 0 && (!isFailing(now) || now - lastResponseNanos < RECENT_RESPONSE_NANOS);
    }

    /** Returns the number of pings after the newest one that was answered. */
    public int unansweredCount() {
        return Math.min(size, Long.numberOfTrailingZeros(answered));
    }

    /** Returns whether the newest ping is at least this old. */
    public boolean isIdleFor(long now, long nanos) {
        return size == 0 || now - sentAt(0) >= nanos;
    }

    /** Returns the age of the first recorded ping that was sent after {@code timeNanos}, or -1 if there is none. */
    long ageOfFirstPingAfter(long now, long timeNanos) {
        long ageNanos = -1;
        for (int age = 0; age < size && sentAt(age) - timeNanos > 0; age++) {
            ageNanos = now - sentAt(age);
        }
        return ageNanos;
    }

    /** Returns the shortest recent round-trip time, or 0. Unlike a mean, it is not distorted by a pause of a node. */
    public long roundTripNanos() {
        long shortest = 0;
        for (long sample : roundTripsNanos) {
            if (sample != 0 && (shortest == 0 || sample < shortest)) {
                shortest = sample;
            }
        }
        return shortest;
    }

    /** Returns how long a response may take. */
    public long timeoutNanos() {
        return Math.min(MAX_TIMEOUT_NANOS, MIN_TIMEOUT_NANOS + 2 * roundTripNanos());
    }

    /**
     * Returns the percentage of lost pings among the newest answered one and the 31 before it, or 100 if none of the
     * last 64 was answered. Later pings are skipped, because they or their pongs may be waiting for a paused node.
     */
    public int lossPercent() {
        int pending = unansweredCount();
        if (pending == CAPACITY) {
            return 100;
        }
        int count = Math.min(LOSS_WINDOW, size - pending);
        return count == 0 ? 0 : Long.bitCount((~answered >>> pending) & ((1L << count) - 1)) * 100 / LOSS_WINDOW;
    }

    private boolean isAnswered(int age) {
        return (answered >>> age & 1) != 0;
    }

    private long sentAt(int age) {
        return sentNanos[Math.floorMod(newestIndex - age, CAPACITY)];
    }
}
