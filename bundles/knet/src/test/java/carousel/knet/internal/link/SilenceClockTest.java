package carousel.knet.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SilenceClockTest {
    /** The peer answers each ping after 4000 time units. This node pauses from 500 to 1000. */
    @Test
    void ownPauseCountsOnlyUntilALaterPingIsAnswered() {
        SilenceClock clock = new SilenceClock();
        clock.pingSent(0);
        clock.paused(1000, 500);

        clock.answered(4000, 0, 3900);
        assertEquals(3400, clock.runningNanos(4000));

        clock.answered(5000, 1000, 3900);
        assertEquals(3900, clock.runningNanos(5000));
    }
}
