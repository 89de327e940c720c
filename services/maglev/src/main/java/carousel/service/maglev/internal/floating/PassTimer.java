package carousel.service.maglev.internal.floating;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Waits for the next {@link FloatingPass}. It polls meanwhile if an address follows an application that is no singleton,
 * because the exit of a main process causes no event while other processes of the application remain.
 *
 * @param isAnswered returns whether the other nodes have responded to the last probes
 * @param wakeups ends the wait with a permit, which {@code requirements} must also release when it changes
 */
record PassTimer(
        Semaphore wakeups,
        LongSupplier clockNanos,
        BooleanSupplier isQuorate,
        BooleanSupplier isAnswered,
        OwnerRequirements requirements) {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * Returns the interval that replaces a regular one at rest, on a node that owns no address.
     *
     * <p>At the regular interval, a failed node gets its second probe within two intervals: one until the first probe,
     * and one until a pass misses the response. At rest, {@link #await} misses it after one poll, so the rounds can be
     * almost twice as far apart with the same limit. A pass that is due comes no later than otherwise.
     */
    static long restMillis(long regularMillis, long nanosSinceRound, long nanosUntilPass) {
        long untilRoundNanos = 2 * TimeUnit.MILLISECONDS.toNanos(regularMillis) - POLL_NANOS - nanosSinceRound;
        return Math.max(
                regularMillis,
                Math.ceilDiv(Math.min(untilRoundNanos, nanosUntilPass), TimeUnit.MILLISECONDS.toNanos(1)));
    }

    /**
     * Returns true after the interval, or false as soon as something has changed.
     *
     * @param isResting whether this interval or the last is that of {@link #restMillis}. A missing response then
     *     ends the wait
     * @param needsPolls whether an address follows such an application. Otherwise nothing is polled
     * @param wasQuorate the quorum on which the last pass has acted
     */
    boolean await(long intervalNanos, boolean isResting, boolean needsPolls, boolean wasQuorate)
            throws InterruptedException {
        long endNanos = clockNanos.getAsLong() + intervalNanos;
        BooleanSupplier missesResponse = () -> isResting && !isAnswered.getAsBoolean();
        while ((needsPolls || missesResponse.getAsBoolean()) && endNanos - clockNanos.getAsLong() > POLL_NANOS) {
            if (wakeups.tryAcquire(POLL_NANOS, TimeUnit.NANOSECONDS)
                    || isQuorate.getAsBoolean() != wasQuorate
                    || missesResponse.getAsBoolean()) {
                return false;
            }
            if (needsPolls) {
                requirements.poll();
            }
        }
        return !wakeups.tryAcquire(endNanos - clockNanos.getAsLong(), TimeUnit.NANOSECONDS);
    }
}
