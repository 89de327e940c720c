package carousel.itest.simulator;

/**
 * The silences after which the Carousel nodes of a run evict a member.
 *
 * @param adaptiveMillis the time with {@code failure_detection: adaptive}
 * @param tolerantMillis the time with {@code failure_detection: tolerant}: the token and consensus timeouts
 * @param initial the setting with which the nodes begin
 * @param usesBoth whether a node has the other times at some point of the run
 */
public record EvictionTimes(long adaptiveMillis, long tolerantMillis, DetectionSetting initial, boolean usesBoth) {
    public boolean startsTolerant() {
        return initial != DetectionSetting.ADAPTIVE;
    }

    /** Returns whether all Carousel nodes have the tolerant times throughout the run. */
    public boolean isOnlyTolerant() {
        return startsTolerant() && !usesBoth;
    }

    public long shortestMillis() {
        return isOnlyTolerant() ? tolerantMillis : adaptiveMillis;
    }

    public long longestMillis() {
        return startsTolerant() || usesBoth ? tolerantMillis : adaptiveMillis;
    }
}
