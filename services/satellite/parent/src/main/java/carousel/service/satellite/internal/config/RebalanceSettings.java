package carousel.service.satellite.internal.config;

/**
 * The keys of the section {@code satellites} that control automatic rebalancing.
 *
 * @param delaySeconds how long a parent must be available before it takes satellites from others
 * @param movesPerSecond the maximum rate at which a parent takes satellites
 */
public record RebalanceSettings(boolean isEnabled, int delaySeconds, int movesPerSecond) {
    public static final RebalanceSettings DEFAULT = new RebalanceSettings(true, 30, 5);
    public static final RebalanceSettings OFF =
            new RebalanceSettings(false, DEFAULT.delaySeconds, DEFAULT.movesPerSecond);
    static final int MAX_DELAY_SECONDS = 86_400;

    /** Each move needs a handshake, so this is also the limit for concurrent standby handshakes. */
    public static final int MAX_MOVES_PER_SECOND = 16;

    private static final int MAX_DOUBLINGS = 6;

    /** Returns the time to wait after this many failures: the delay, doubled for each failure after the first. */
    public long backoffSeconds(int failures) {
        return (long) delaySeconds << Math.min(MAX_DOUBLINGS, Math.max(0, failures - 1));
    }

    /** Returns the time after which failures are forgotten, which is twice the longest backoff. */
    public long forgetSeconds() {
        return (long) delaySeconds << (MAX_DOUBLINGS + 1);
    }
}
