package carousel.totem.internal.token;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** A member delays the token only if that lets small messages share a frame. */
class TokenPacingTest {
    private static final int MANY = TokenPacing.MIN_MESSAGES;
    private static final int LITTLE = TokenPacing.MAX_SENT_BYTES;

    private final TokenPacing pace = new TokenPacing();

    private void rotation(long nanos) {
        pace.passed(1_000_000);
        pace.received(1_000_000 + nanos);
    }

    @Test
    void delaysForManySmallMessagesOnFastRing() {
        rotation(TokenPacing.FAST_ROTATION_NANOS);
        assertEquals(TokenPacing.DELAY_NANOS, pace.delayNanos(MANY, 1));
        assertEquals(TokenPacing.DELAY_NANOS, pace.delayNanos(Integer.MAX_VALUE, LITTLE));
    }

    @Test
    void doesNotDelayForFewOrLargeMessages() {
        rotation(1);
        assertEquals(0, pace.delayNanos(MANY - 1, LITTLE));
        assertEquals(0, pace.delayNanos(MANY, LITTLE + 1));
        assertEquals(
                0,
                pace.delayNanos(MANY, 0),
                "nothing was sent: the window is full, or they wait for a synchronisation");
    }

    @Test
    void doesNotDelayOnSlowRing() {
        rotation(TokenPacing.FAST_ROTATION_NANOS + 1);
        assertEquals(0, pace.delayNanos(MANY, 1));
    }

    @Test
    void doesNotDelayFirstToken() {
        pace.received(5);
        assertEquals(0, pace.delayNanos(MANY, 1));
        rotation(1);
        pace.reset();
        pace.received(7);
        assertEquals(0, pace.delayNanos(MANY, 1));
    }
}
