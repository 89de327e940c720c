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
     * @param expectation what is awaited, for the failure message, for example {@code node1 to be quorate}
     * @throws AssertionError on timeout; the message describes the actual state
     */
    static void until(String expectation, Duration timeout, Condition condition, Description currentState) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            while (!condition.holds()) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new AssertionError("Timed out after " + timeout.toMillis() + " ms waiting for " + expectation
                            + ". Current state: " + currentState.text() + ".");
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while waiting for " + expectation + ".", e);
        }
    }
}
