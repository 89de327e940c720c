package carousel.itest.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockDriftTest {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final VirtualTime time = new VirtualTime();
    private final HostClock clock = new HostClock(time);
    private final SimulatedLoop loop = new SimulatedLoop(time, clock, 1);

    @ParameterizedTest
    @ValueSource(doubles = {-0.1, 0.1})
    void runningTimerFollowsANewRateOfTheClock(double drift) {
        AtomicLong shownNanos = new AtomicLong();
        AtomicLong realNanos = new AtomicLong();
        loop.newTimer(() -> {
                    shownNanos.set(loop.nanoTime());
                    realNanos.set(time.nowNanos());
                })
                .start(3 * SECOND_NANOS);
        time.at(SECOND_NANOS, () -> {
            clock.setDrift(drift);
            loop.driftChanged();
        });

        while (time.step(4 * SECOND_NANOS)) {
            // the condition of the loop runs the events
        }

        assertEquals(SECOND_NANOS + 2 * SECOND_NANOS / (1 + drift), realNanos.doubleValue(), 2);
        assertTrue(
                shownNanos.get() >= 3 * SECOND_NANOS && shownNanos.get() <= 3 * SECOND_NANOS + 2, shownNanos::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stoppedClockDelaysTimersAndOnlyASuspendShows(boolean isSuspend) {
        AtomicLong realNanos = new AtomicLong();
        loop.newTimer(() -> realNanos.set(time.nowNanos())).start(3 * SECOND_NANOS);
        time.at(SECOND_NANOS, isSuspend ? () -> clock.suspend(5000) : () -> clock.freeze(5000));

        while (time.step(10 * SECOND_NANOS)) {
            // the condition of the loop runs the events
        }

        assertEquals(8 * SECOND_NANOS, realNanos.get());
        assertEquals(time.nowNanos() - 5 * SECOND_NANOS, loop.nanoTime());
        assertEquals(isSuspend ? 5 * SECOND_NANOS : 0, loop.suspendedNanos());
    }
}
