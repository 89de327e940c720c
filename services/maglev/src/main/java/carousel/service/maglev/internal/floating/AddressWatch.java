package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.config.FloatingSettings.Announcements;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Decides when to probe and to announce one floating address, and detects other hosts that answer for it. A conflict
 * keeps the node from taking an address that it has never found free. A later conflict is only reported, so that a
 * misconfigured host cannot make all nodes abandon a running service. Only {@link #claimed} is thread-safe.
 */
final class AddressWatch {
    private static final int FIRST_PROBES = 3;
    private static final long FIRST_PROBE_NANOS = millis(200);
    private static final long CONFLICT_PROBE_NANOS = millis(1000);
    private static final long OWNER_PROBE_NANOS = millis(5000);

    /** The number of probe intervals after which a silent host no longer counts as a conflict. */
    private static final int CLAIM_INTERVALS = 3;

    private static final int MAX_CLAIMS = 64;

    /** How long a host must answer for an address that was never free. It may be an owner whose ring this node joins. */
    private static final long FIRST_RIVAL_NANOS = millis(5000);

    /** The same later. A new owner's announcement can arrive before the result of the election. */
    private static final long LATER_RIVAL_NANOS = millis(2000);

    /**
     * The delays between a new owner's announcements. They continue beyond the time for which a killed owner's kernel
     * may still answer for a plain address.
     */
    private static final long[] ANNOUNCEMENT_DELAYS_MILLIS = {200, 800, 1000, 1000, 1000, 1000};

    /** When each MAC address last claimed the address. */
    private final Map<Long, Long> claimedNanos = new HashMap<>();

    private OptionalLong rival = OptionalLong.empty();
    private long unsuspectedNanos;
    private boolean isConflict;
    private boolean isFree;
    private int probes;
    private long probedNanos;
    private int announcements;
    private long announcedNanos;
    private long firstAnnouncedNanos;
    private boolean awaitsDelayedAnnouncement;

    private static long millis(long count) {
        return TimeUnit.MILLISECONDS.toNanos(count);
    }

    synchronized void claimed(long mac, long nowNanos) {
        if (claimedNanos.size() < MAX_CLAIMS || claimedNanos.containsKey(mac)) {
            claimedNanos.put(mac, nowNanos);
        }
    }

    /**
     * Evaluates the responses so far.
     *
     * @param isFriend accepts the MAC addresses that may answer
     * @param isSettled whether this node knows the owners; until then, any host may be the rightful one
     */
    synchronized void update(LongPredicate isFriend, boolean isSettled, long nowNanos) {
        long lifetimeNanos = CLAIM_INTERVALS * (isFree ? OWNER_PROBE_NANOS : CONFLICT_PROBE_NANOS);
        claimedNanos.values().removeIf(nanos -> nowNanos - nanos > lifetimeNanos);
        // An owner's response must not turn into a conflict when this node later loses track of that owner.
        claimedNanos.keySet().removeIf(isFriend::test);
        if (rival.isEmpty() || !isSettled) {
            unsuspectedNanos = nowNanos;
        }
        rival = claimedNanos.keySet().stream().mapToLong(Long::longValue).min();
        isConflict = rival.isPresent()
                && (isConflict || nowNanos - unsuspectedNanos >= (isFree ? LATER_RIVAL_NANOS : FIRST_RIVAL_NANOS));
        isFree |= rival.isEmpty() && probes >= FIRST_PROBES && nowNanos - probedNanos >= FIRST_PROBE_NANOS;
    }

    /** Returns the MAC address of another host that answers for the address, once that is a lasting conflict. */
    OptionalLong rival() {
        return isConflict ? rival : OptionalLong.empty();
    }

    /** Returns whether the address was found free at some time. */
    boolean isFree() {
        return isFree;
    }

    /** Returns whether a probe is due, and if so counts it as sent. */
    boolean takeProbe(boolean isOwner, long nowNanos) {
        long searchNanos = probes < FIRST_PROBES ? FIRST_PROBE_NANOS : CONFLICT_PROBE_NANOS;
        boolean isDue = isFree
                ? isOwner && nowNanos - probedNanos >= OWNER_PROBE_NANOS
                : probes == 0 || nowNanos - probedNanos >= searchNanos;
        if (isDue) {
            probes = Math.min(probes + 1, FIRST_PROBES);
            probedNanos = nowNanos;
        }
        return isDue;
    }

    /** Makes the next announcement due immediately, and the following ones soon. */
    void restartAnnouncements() {
        announcements = 0;
    }

    /** Returns whether the first, frequent announcements are still to be sent. */
    boolean isAnnouncing() {
        return announcements <= ANNOUNCEMENT_DELAYS_MILLIS.length;
    }

    /** Returns how many announcements are due, and counts them as sent. */
    int takeAnnouncements(Announcements settings, long nowNanos) {
        int count = countDue(settings, nowNanos);
        if (announcements == 0) {
            firstAnnouncedNanos = nowNanos;
            awaitsDelayedAnnouncement = settings.delayMillis() > 0;
        }
        if (count > 0) {
            announcements = Math.min(announcements + 1, ANNOUNCEMENT_DELAYS_MILLIS.length + 1);
            announcedNanos = nowNanos;
        }
        if (awaitsDelayedAnnouncement && nowNanos - firstAnnouncedNanos >= millis(settings.delayMillis())) {
            awaitsDelayedAnnouncement = false;
            return Math.max(count, settings.repeat());
        }
        return count;
    }

    private int countDue(Announcements settings, long nowNanos) {
        long elapsedNanos = nowNanos - announcedNanos;
        if (announcements == 0) {
            return settings.repeat();
        }
        if (isAnnouncing()) {
            return elapsedNanos >= millis(ANNOUNCEMENT_DELAYS_MILLIS[announcements - 1]) ? 1 : 0;
        }
        boolean isDue = (settings.refreshMillis() > 0 && elapsedNanos >= millis(settings.refreshMillis()))
                || (rival.isPresent() && elapsedNanos >= OWNER_PROBE_NANOS);
        return isDue ? settings.refreshRepeat() : 0;
    }
}
