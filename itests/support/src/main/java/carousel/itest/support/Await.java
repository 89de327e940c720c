package carousel.itest.support;

import java.time.Duration;

/** Polls a condition until it holds or a timeout expires. */
final class Await {
    private static final long POLL_MILLIS = 10;

    private Await() {}

    /** A condition that is polled until it is true. */
    interface Condition {
        boolean holds() throws InterruptedException;
    }

    /** Describes the actual state after a timeout, without a final full stop. */
    interface Description {
        String text() throws InterruptedException;
    }

    /**
     * Blocks until the condition holds.
     *
     * @param expectation a clause for the failure message, for example {@code node 1 is quorate}
     * @throws AssertionError on timeout; the message describes the actual state
     */
    static void until(String expectation, Duration patience, Condition condition, Description seen) {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        try {
            while (!condition.holds()) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new AssertionError("Within " + patience.toMillis() + " ms it did not come to be that "
                            + expectation + ". Instead: " + seen.text() + ".");
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while waiting until " + expectation + ".", e);
        }
    }
}
