package carousel.service.cpg.internal;

/** Whether a node's senders are so brisk that the loop had better look for their messages now and then than be woken for each. */
final class Briskness {
    /** From one look to the next: less than a rotation of the token, which the messages wait for anyway. */
    static final long LINGER_NANOS = 100_000;

    /** Messages that wait at once only when their sender does not wait for each. */
    static final int MANY_MESSAGES = 4;

    /**
     * Wake-ups close behind each other after which lingering is tried. A loop that takes the processor from the sender at each message never finds
     * many. A sender that waits for each result loses one pause in so many messages.
     */
    static final int CLOSE_WAKE_UPS = 32;

    private long lastNanos;
    private int closeWakeUps;

    /** Notes how many messages the loop has found, and answers whether it is to linger. */
    boolean found(int messages, long nowNanos) {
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
