package carousel.service.cpg.internal;

/**
 * Decides whether local senders are busy enough that the loop should poll (linger) instead of being woken for each
 * message.
 */
final class LingerPolicy {
    /** The polling interval. It is shorter than a token rotation, which the messages must wait for anyway. */
    static final long LINGER_NANOS = 100_000;

    /** This many messages are queued together only if the sender does not wait for each result. */
    static final int MANY_MESSAGES = 4;

    /**
     * The number of closely spaced wake-ups after which the loop tries lingering. A loop that preempts the sender at
     * every message would otherwise never find many messages queued. A sender that waits for each result loses one
     * polling interval per this many messages.
     */
    static final int CLOSE_WAKE_UPS = 32;

    private long lastNanos;
    private int closeWakeUps;

    /** Records how many messages the loop found, and returns whether it should linger. */
    boolean shouldLinger(int messages, long nowNanos) {
        if (messages == 0) {
            return false;
        }
        closeWakeUps = nowNanos - lastNanos < LINGER_NANOS ? closeWakeUps + 1 : 0;
        lastNanos = nowNanos;
        if (messages < MANY_MESSAGES && closeWakeUps < CLOSE_WAKE_UPS) {
            return false;
        }
        closeWakeUps = 0;
        return true;
    }
}
