package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.api.sam.Recovery;
import carousel.api.sam.RestartRules;
import java.util.OptionalLong;

/**
 * Records the failures of one application on this node, and decides whether and when it restarts. Use only on the
 * supervisor's event loop.
 */
final class FailureHistory {
    /** After this many consecutive failures, a singleton moves to another node. */
    private static final int CRASH_LOOP_FAILURES = 3;

    private final Recovery recovery;
    private final RestartBackoff backoff;
    private final Probation probation;

    private long restarts;
    private String last;
    private boolean isCrashLooping;
    private boolean hasGivenUp;
    private boolean isRetrying;

    /** Whether {@link #last} is the reason for which the current instance is stopping. */
    private boolean isReasonForStop;

    FailureHistory(Application settings, Probation probation, ApplicationSnapshot snapshot) {
        this.recovery = settings.recovery();
        this.backoff = new RestartBackoff(settings.restarts(), snapshot.failures());
        this.probation = probation;
        this.restarts = snapshot.restarts();
        this.last = snapshot.lastFailure();
    }

    /** Records the failure of an instance. Returns the delay of the restart in milliseconds, if there is to be one. */
    OptionalLong instanceFailed(String reason, long healthyMillis, boolean isFinal) {
        last = reason;
        isRetrying = true;
        backoff.add(healthyMillis);
        isCrashLooping = backoff.count() >= CRASH_LOOP_FAILURES;
        boolean isLast = recovery == Recovery.QUIT || isFinal || backoff.isOverLimit();
        hasGivenUp = isCrashLooping || isLast;
        if (backoff.count() > 1) {
            probation.failedAgain(healthyMillis);
        }
        return isLast ? OptionalLong.empty() : OptionalLong.of(backoff.delayMillis());
    }

    /** Records that no process could be created. The retry is never immediate, because it would fail alike. */
    OptionalLong startFailed(String reason) {
        return instanceFailed(reason, 0, false).stream()
                .map(delayMillis -> Math.max(delayMillis, RestartRules.DEFAULT.delayMillis()))
                .findFirst();
    }

    /** Records why an instance was stopped, without counting it towards the restart limit. */
    void setLast(String reason) {
        last = reason;
        isReasonForStop = true;
    }

    /** Records that a stop has ended with a kill. The reason for the stop stays, if that was a failure. */
    void killed(String predicate) {
        last = isReasonForStop ? last + ", and " + predicate : predicate;
        isReasonForStop = false;
    }

    void instanceStarted() {
        isReasonForStop = false;
    }

    /** Records that an instance was stopped before it failed. */
    void instanceStopped() {
        isRetrying = false;
    }

    void restarted() {
        restarts++;
    }

    /** Begins a new series of failures, because a start was requested. */
    void startRequested() {
        backoff.clear();
        isRetrying = false;
        hasGivenUp = false;
    }

    /** Records that this node is a singleton's owner again. The series continues if the instance fails too. */
    void ownershipGranted() {
        isRetrying &= !hasGivenUp;
        isCrashLooping = false;
        hasGivenUp = false;
    }

    /** Returns the latest failure as a predicate about the application, or an empty string. */
    String last() {
        return last;
    }

    long restarts() {
        return restarts;
    }

    int consecutiveFailures() {
        return backoff.count();
    }

    long delayMillis() {
        return backoff.delayMillis();
    }

    boolean isCrashLooping() {
        return isCrashLooping;
    }

    /** Returns whether an instance has failed, and this node is trying again by itself. */
    boolean isRetrying() {
        return isRetrying;
    }

    /** Returns whether the latest failure made this node give up, and no start has followed. */
    boolean hasGivenUp() {
        return hasGivenUp;
    }
}
