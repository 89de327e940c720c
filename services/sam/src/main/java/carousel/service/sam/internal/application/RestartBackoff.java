package carousel.service.sam.internal.application;

import carousel.api.sam.RestartRules;

/** Counts the consecutive failures of an application and computes its restart delay. */
final class RestartBackoff {
    private final RestartRules rules;
    private int count;

    /** Creates a backoff. {@code count} is the number of failures that the previous supervisor had recorded. */
    RestartBackoff(RestartRules rules, int count) {
        this.rules = rules;
        this.count = count;
    }

    int count() {
        return count;
    }

    /** Records a failure. The count restarts at 1 if the process was healthy long enough to count as stable. */
    void add(long healthyMillis) {
        count = healthyMillis >= rules.settlingMillis() ? 1 : count + 1;
    }

    /** Records an attempt that started no process. */
    void addAttempt() {
        count++;
    }

    void clear() {
        count = 0;
    }

    boolean isOverLimit() {
        return rules.limit() > 0 && count > rules.limit();
    }

    /** Returns the restart delay: 0 after the first failure, then the configured delay, doubling up to the maximum. */
    long delayMillis() {
        if (count < 2) {
            return 0;
        }
        long delayMillis = rules.delayMillis();
        for (int i = 2; i < count && delayMillis > 0 && delayMillis < rules.maxDelayMillis(); i++) {
            delayMillis *= 2;
        }
        return Math.min(rules.maxDelayMillis(), delayMillis);
    }
}
