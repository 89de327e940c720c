package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.maglev.internal.common.config.FloatingSettings.Announcements;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AnnouncementScheduleTest {
    private final AnnouncementSchedule schedule = new AnnouncementSchedule();

    /** Returns the announcements of the first 70 s, as the time in milliseconds and the number of frames. */
    private String announcements(Announcements settings) {
        schedule.restart();
        StringJoiner sent = new StringJoiner(" ");
        for (long millis = 0; millis <= 70_000; millis += 100) {
            long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
            boolean isPredicted = schedule.isAnnouncing() || schedule.nanosUntilNext(settings, nanos) <= 0;
            int frames = schedule.takeFirstFrames(settings, nanos);
            while (schedule.dueRefreshFrames(settings, false, nanos) > 0) {
                schedule.refreshed(nanos);
                frames++;
            }
            if (frames > 0) {
                assertTrue(isPredicted, "a node at rest would miss the announcement at " + millis);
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
}
