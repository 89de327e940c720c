package carousel.service.satellite.internal;

/**
 * The keys of the section {@code satellites} that control automatic rebalancing.
 *
 * @param delaySeconds how long a parent must be available before it takes satellites from others
 * @param movesPerSecond the maximum rate at which a parent takes satellites
 */
record RebalanceSettings(boolean isEnabled, int delaySeconds, int movesPerSecond) {
    static final RebalanceSettings DEFAULT = new RebalanceSettings(true, 30, 5);
    static final RebalanceSettings OFF = new RebalanceSettings(false, DEFAULT.delaySeconds, DEFAULT.movesPerSecond);
    static final int MAX_DELAY_SECONDS = 86_400;

    private static final int MAX_DOUBLINGS = 6;

    /** Returns the time to wait after this many failures: the delay, doubled for each failure after the first. */
    long backoffSeconds(int failures) {
        return (long) delaySeconds << Math.min(MAX_DOUBLINGS, Math.max(0, failures - 1));
    }

    /** Returns the time after which failures are forgotten, which is twice the longest backoff. */
    long forgetSeconds() {
        return (long) delaySeconds << (MAX_DOUBLINGS + 1);
    }
}
