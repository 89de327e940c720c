package carousel.service.sam.internal.disk;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.RunningTime;
import carousel.service.sam.internal.disk.Reservations.Leftover;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for reservations on the disks of a singleton without {@code disk_reservation}. An owner that has failed leaves
 * one, and after the removal of the key no instance takes it over. Use only on the supervisor's event loop.
 */
final class LeftoverWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final EventLoop loop;
    private final String name;
    private final List<Disk> disks;
    private final Reservations host;
    private final RunningTime time;
    private List<Leftover> leftovers = List.of();
    private long nextSearchMillis;
    private boolean isSearching;
    private boolean wasHeld;

    LeftoverWatch(EventLoop loop, String name, List<Disk> disks, Reservations host) {
        this.loop = loop;
        this.name = name;
        this.disks = disks;
        this.host = host;
        time = new RunningTime(loop);
        // The last instance with the key may still be giving its reservation up.
        nextSearchMillis = time.millis() + ReservationWatch.RETRY_MILLIS;
    }

    /** Starts a search if one is due. Call it at least once per second. */
    void poll(boolean isHeld) {
        long nowMillis = time.millis();
        if (isHeld != wasHeld) { // a mount may have failed
            wasHeld = isHeld;
            nextSearchMillis = Math.min(nextSearchMillis, nowMillis + ReservationWatch.RETRY_MILLIS);
        }
        if (!isSearching && nowMillis >= nextSearchMillis) {
            isSearching = true;
            Futures.whenDone(
                    host.leftovers(name, disks),
                    LOG,
                    "Looking for reservations on the disks of " + name,
                    (found, failure) -> loop.tryExecute(() -> searched(found == null ? leftovers : found)));
        }
    }

    private void searched(List<Leftover> found) {
        isSearching = false;
        leftovers = found;
        nextSearchMillis =
                time.millis() + (found.isEmpty() ? ReservationWatch.RECHECK_MILLIS : ReservationWatch.RETRY_MILLIS);
    }

    List<Problem> problems() {
        return leftovers.stream()
                .map(leftover -> DiskProblems.leftover(name, leftover))
                .toList();
    }
}
