package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.config.FloatingSettings.Announcements;
import java.util.concurrent.TimeUnit;

/** Decides when the owner announces one floating address. Not thread-safe. */
final class AnnouncementSchedule {
    /** The delays between a new owner's announcements. */
    private static final long[] DELAYS_MILLIS = {200, 800, 1000, 1000, 1000, 1000};

    private static final long CONFLICT_REFRESH_MILLIS = 5000;

    private int announcements;
    private long announcedNanos;
    private long firstAnnouncedNanos;
    private boolean awaitsDelayedAnnouncement;
    private int refreshFramesLeft;

    /** Makes the next announcement due immediately, and the following ones soon. */
    void restart() {
        announcements = 0;
        refreshFramesLeft = 0;
    }

    /** Returns whether the first, frequent announcements are still to be sent. */
    boolean isAnnouncing() {
        return announcements <= DELAYS_MILLIS.length;
    }

    /** Returns how many frames of a new owner's announcements are due, and counts them as sent. */
    int takeFirstFrames(Announcements settings, long nowNanos) {
        int count = 0;
        if (announcements == 0) {
            count = settings.repeat();
            firstAnnouncedNanos = nowNanos;
            awaitsDelayedAnnouncement = settings.delayMillis() > 0;
        } else if (isAnnouncing() && hasPassed(DELAYS_MILLIS[announcements - 1], announcedNanos, nowNanos)) {
            count = 1;
        }
        if (count > 0) {
            announcements++;
            announcedNanos = nowNanos;
        }
        if (awaitsDelayedAnnouncement && hasPassed(settings.delayMillis(), firstAnnouncedNanos, nowNanos)) {
            awaitsDelayedAnnouncement = false;
            return Math.max(count, settings.repeat());
        }
        return count;
    }

    /** Returns how many frames of a periodic announcement are due. They stay due until {@link #refreshed}. */
    int dueRefreshFrames(Announcements settings, boolean hasConflict, long nowNanos) {
        boolean isDue = (settings.refreshMillis() > 0 && hasPassed(settings.refreshMillis(), announcedNanos, nowNanos))
                || (hasConflict && hasPassed(CONFLICT_REFRESH_MILLIS, announcedNanos, nowNanos));
        if (refreshFramesLeft == 0 && !isAnnouncing() && isDue) {
            refreshFramesLeft = settings.refreshRepeat();
        }
        return refreshFramesLeft;
    }

    /** Returns the time until a delayed or periodic announcement is due, if there is no conflict. */
    long nanosUntilNext(Announcements settings, long nowNanos) {
        long delayedNanos = TimeUnit.MILLISECONDS.toNanos(settings.delayMillis()) - (nowNanos - firstAnnouncedNanos);
        long refreshNanos = TimeUnit.MILLISECONDS.toNanos(settings.refreshMillis()) - idleNanos(nowNanos);
        return Math.min(
                awaitsDelayedAnnouncement ? delayedNanos : Long.MAX_VALUE,
                settings.refreshMillis() > 0 ? refreshNanos : Long.MAX_VALUE);
    }

    /** Counts one frame of a periodic announcement as sent. */
    void refreshed(long nowNanos) {
        refreshFramesLeft = Math.max(0, refreshFramesLeft - 1);
        announcedNanos = nowNanos;
    }

    long idleNanos(long nowNanos) {
        return nowNanos - announcedNanos;
    }

    private static boolean hasPassed(long millis, long sinceNanos, long nowNanos) {
        return nowNanos - sinceNanos >= TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
