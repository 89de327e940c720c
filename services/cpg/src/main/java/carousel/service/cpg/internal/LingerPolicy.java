package carousel.service.cpg.internal;

/** Decides whether the event loop should poll the send queues (linger) instead of being woken for each message. */
final class LingerPolicy {
    /** The polling interval. It is shorter than a token rotation, which the messages must wait for anyway. */
    static final long LINGER_NANOS = 100_000;

    /** Finding this many queued messages shows that the sender does not wait for each result. */
    static final int MANY_MESSAGES = 4;

    /**
     * The number of closely spaced wake-ups after which the event loop tries polling. Otherwise it could preempt the
     * sender at every message and never find many queued. A sender that waits for each result loses one polling
     * interval per this many messages.
     */
    static final int CLOSE_WAKE_UPS = 32;

    private long lastNanos;
    private int closeWakeUps;

    /** Records how many queued messages the event loop found, and returns whether it should switch to polling. */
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
