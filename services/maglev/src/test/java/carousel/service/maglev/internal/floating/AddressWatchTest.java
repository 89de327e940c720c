package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.maglev.internal.config.FloatingSettings.Announcements;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AddressWatchTest {
    private static final long FRIEND = 1;
    private static final long RIVAL = 2;

    private final AddressWatch watch = new AddressWatch();
    private long nowNanos;
    private boolean isSettled = true;

    /** Runs passes while these hosts respond to each probe. */
    private void run(int millis, long... responders) {
        for (int passed = 0; passed < millis; passed += 250) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(250);
            watch.update(mac -> mac == FRIEND, isSettled, nowNanos);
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
        watch.update(mac -> false, true, nowNanos);
        assertEquals(OptionalLong.empty(), watch.rival());
    }

    @Test
    void unknownHostIsNoConflictWhileItMayBeTheRightfulOwner() {
        isSettled = false;
        run(60_000, RIVAL);
        assertEquals(OptionalLong.empty(), watch.rival());
        isSettled = true;
        run(4000, RIVAL);
        assertEquals(OptionalLong.empty(), watch.rival());
        assertFalse(watch.isFree());
        watch.update(mac -> mac == RIVAL, true, nowNanos + TimeUnit.MILLISECONDS.toNanos(250));
        assertTrue(watch.isFree(), "the election has named it as the owner");
    }

    /** Returns the announcements of the first 70 s, as the time in milliseconds and the number of frames. */
    private String announcements(Announcements settings) {
        watch.restartAnnouncements();
        StringJoiner sent = new StringJoiner(" ");
        for (long millis = 0; millis <= 70_000; millis += 100) {
            int frames = watch.takeAnnouncements(settings, TimeUnit.MILLISECONDS.toNanos(millis));
            if (frames > 0) {
                sent.add(millis + "x" + frames);
            }
        }
        return sent.toString();
    }

    @Test
    void announcesAsConfigured() {
        String early = " 200x1 1000x1 2000x1 3000x1 4000x1 5000x1";
        assertEquals("0x1" + early + " 35000x1 65000x1", announcements(Announcements.DEFAULT));
        assertEquals("0x5" + early + " 10000x5 65000x2", announcements(new Announcements(5, 10_000, 60_000, 2)));
        assertEquals("0x1" + early, announcements(new Announcements(1, 0, 0, 1)));
    }

    @Test
    void laterRivalIsOnlyReported() {
        run(1000);
        run(8000, RIVAL);
        assertEquals(OptionalLong.of(RIVAL), watch.rival());
        assertTrue(watch.isFree());
        run(16_000);
        assertEquals(OptionalLong.empty(), watch.rival());
    }
}
