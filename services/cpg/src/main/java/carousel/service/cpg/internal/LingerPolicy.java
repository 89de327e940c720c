package carousel.service.cpg.internal;

/** Decides whether the event loop should poll the send queues (linger) instead of being woken for each message. */
final class LingerPolicy {
    /** The polling interval. It is shorter than a token rotation, which the messages must wait for anyway. */
    static final long LINGER_NANOS = 100_000;

    /**
     * If this many messages are queued, the sender is not waiting for each result, so polling will not slow it down.
     */
    static final int MANY_MESSAGES = 4;

    /**
     * After this many wake-ups in quick succession, the event loop tries polling the send queues. Without this rule it
     * might never start to poll, because it can preempt the sending thread at every message and so never find a
     * backlog. The attempt delays a sender that waits for each result by one polling interval.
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
