package carousel.service.maglev.internal.floating;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Waits for the next {@link FloatingPass}. It polls meanwhile if an address follows an application that is no singleton,
 * because the exit of a main process causes no event while other processes of the application remain.
 *
 * @param wakeups ends the wait with a permit, which {@code requirements} must also release when it changes
 */
record PassTimer(
        Semaphore wakeups, LongSupplier clockNanos, BooleanSupplier isQuorate, OwnerRequirements requirements) {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * Returns true after the interval, or false as soon as something has changed.
     *
     * @param needsPolls whether an address follows such an application. Otherwise nothing is polled
     * @param wasQuorate the quorum on which the last pass has acted
     */
    boolean await(long intervalNanos, boolean needsPolls, boolean wasQuorate) throws InterruptedException {
        long endNanos = clockNanos.getAsLong() + intervalNanos;
        while (needsPolls && endNanos - clockNanos.getAsLong() > POLL_NANOS) {
            if (wakeups.tryAcquire(POLL_NANOS, TimeUnit.NANOSECONDS) || isQuorate.getAsBoolean() != wasQuorate) {
                return false;
            }
            requirements.poll();
        }
        return !wakeups.tryAcquire(endNanos - clockNanos.getAsLong(), TimeUnit.NANOSECONDS);
    }
}
