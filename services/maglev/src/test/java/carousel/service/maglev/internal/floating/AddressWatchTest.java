package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AddressWatchTest {
    private static final long FRIEND = 1;
    private static final long RIVAL = 2;

    private final AddressWatch watch = new AddressWatch();
    private long nowNanos;

    /** Runs passes while these hosts respond to each probe. */
    private void run(int millis, long... responders) {
        for (int passed = 0; passed < millis; passed += 250) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(250);
            watch.update(mac -> mac == FRIEND, nowNanos);
            if (watch.takeProbe(true, nowNanos)) {
                for (long mac : responders) {
                    watch.claimed(mac, nowNanos);
                }
            }
        }
    }

    @Test
    void addressIsFreeOnlyAfterProbesThatOnlyOwnerAnswers() {
        run(750, FRIEND);
        assertFalse(watch.isFree());
        run(250, FRIEND);
        assertTrue(watch.isFree());
    }

    @Test
    void rivalBlocksAddressUntilItFallsSilent() {
        run(60_000, FRIEND, RIVAL);
        assertFalse(watch.isFree());
        assertEquals(OptionalLong.of(RIVAL), watch.rival());
        run(4000);
        assertTrue(watch.isFree());
    }

    @Test
    void ownersResponseIsNoConflictAfterThisNodeHasLeftTheElection() {
        run(1000, FRIEND);
        watch.update(mac -> false, nowNanos);
        assertEquals(OptionalLong.empty(), watch.rival());
    }

    @Test
    void laterRivalIsOnlyReported() {
        run(1000);
        run(6000, RIVAL);
        assertEquals(OptionalLong.of(RIVAL), watch.rival());
        assertTrue(watch.isFree());
        run(16_000);
        assertEquals(OptionalLong.empty(), watch.rival());
    }
}
