package carousel.service.sam.internal.disk;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.sam.Application;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.RunningTime;
import carousel.service.sam.internal.disk.DiskProbe.Reading;
import carousel.service.sam.internal.disk.DiskProbe.State;
import carousel.service.sam.internal.singleton.Fitness;
import carousel.service.sam.internal.singleton.placement.Availability;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes one disk of a singleton, on its owner and on an idle node. At most one probe is pending. Use only on the
 * supervisor's event loop, except for {@link #mayBeInUseNow}.
 */
final class DiskWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    static final long PERIOD_MILLIS = 3000;

    /** A probe that has been pending for this long is reported, and the disk no longer counts as working. */
    static final long STALL_MILLIS = 4000;

    private static final Reading NO_FAULT = new Reading(State.READABLE, "");
    private static final Reading STALLED = new Reading(State.UNREADABLE, "it does not respond");

    private final EventLoop loop;
    private final Application settings;
    private final Disk disk;
    private final DiskProbe probe;
    private final Runnable changed;
    private final RunningTime time;
    private volatile boolean isHeld;

    /** Whether a probe has ended or stalled since {@link #isHeld} last changed. */
    private volatile boolean isCurrent;

    /** Counts the changes of {@link #isHeld}, so that a probe from before a start or a stop does not apply after it. */
    private int generation;

    private Reading reading = NO_FAULT;
    private Optional<String> mountPoint = Optional.empty();
    private boolean isPending;
    private long nowMillis;
    private long probedMillis;

    /** When the first of the current series of unsuccessful probes began. */
    private long faultMillis;

    DiskWatch(EventLoop loop, Application settings, Disk disk, DiskProbe probe, Runnable changed) {
        this.loop = loop;
        this.settings = settings;
        this.disk = disk;
        this.probe = probe;
        this.changed = changed;
        time = new RunningTime(loop);
    }

    /**
     * Starts a probe if one is due. Call it at least once per second.
     *
     * @param isHeldNow whether the singleton has an instance or unreleased parts on this node
     * @param isChanging whether its parts are starting or stopping normally
     */
    void poll(boolean isHeldNow, boolean isChanging) {
        nowMillis = time.millis();
        if (isHeld != isHeldNow) {
            isCurrent = false;
            isHeld = isHeldNow;
            generation++;
            if (isHeld) {
                faultMillis = nowMillis;
            }
            if (!isUnreadable() || is(State.INCOMPLETE_VOLUME)) {
                reading = NO_FAULT;
            }
        }
        mountPoint = isHeld ? Optional.empty() : probe.mountPoint();
        if (isPending) {
            if (nowMillis - probedMillis >= STALL_MILLIS) {
                apply(STALLED);
            }
        } else if (disk.isDrbd() && !isHeld) {
            apply(NO_FAULT);
        } else if ((!isCurrent || nowMillis - probedMillis >= PERIOD_MILLIS)
                // An open device would make the deactivation of a volume fail.
                && !(isChanging && disk.isActivated())) {
            begin();
        }
    }

    private void begin() {
        isPending = true;
        probedMillis = nowMillis;
        int begun = generation;
        Futures.whenDone(
                probe.read(isHeld),
                LOG,
                "Probing " + disk,
                (result, failure) -> loop.tryExecute(() -> {
                    isPending = false;
                    boolean isNews = !isCurrent || !reading.equals(result);
                    if (begun == generation) {
                        apply(result == null ? new Reading(State.UNKNOWN, String.valueOf(failure)) : result);
                    }
                    if (isNews) {
                        changed.run();
                    }
                }));
    }

    private void apply(Reading next) {
        if (!isUnreadable()) {
            faultMillis = probedMillis;
        }
        reading = next;
        isCurrent = true;
    }

    private boolean isUnreadable() {
        return is(State.UNREADABLE) || is(State.INCOMPLETE_VOLUME) || (is(State.ABSENT) && !disk.isActivated());
    }

    private boolean is(State state) {
        return reading.state() == state;
    }

    private boolean isInUse() {
        return mountPoint.isPresent() || is(State.IN_USE);
    }

    /** Such a volume can write to its disks without a mount. The key says that the disks are not shared. */
    private boolean hasActiveStack() {
        return is(State.ACTIVE_STACK) && !settings.allowsMountWithoutWatchdog();
    }

    /** Returns whether a start anywhere must wait. It reads the mount table, which may have just changed. Thread-safe. */
    boolean mayBeInUseNow() {
        return !isHeld && (!isCurrent || probe.mountPoint().isPresent());
    }

    /** Returns what the disk allows this node. An absent device allows a start, because systemd may create it then. */
    Availability availability() {
        if (isHeld) {
            return Availability.READY;
        }
        if (isInUse() || hasActiveStack()) {
            return Availability.UNCOORDINATED;
        }
        if (is(State.UNREADABLE)) {
            return Availability.UNAVAILABLE;
        }
        return isCurrent ? Availability.READY : Availability.BUSY;
    }

    Fitness fitness() {
        if (is(State.ABORTED)) {
            return new Fitness(Fitness.Level.NEEDS_RESTART, "has a failed file system on " + disk);
        }
        if (is(State.TOO_SMALL)) {
            return new Fitness(Fitness.Level.UNFIT, "has an outdated size of " + disk);
        }
        if (isUnreadable()) {
            boolean hasFailed = !isHeld || nowMillis - faultMillis >= settings.diskTimeoutMillis();
            return new Fitness(hasFailed ? Fitness.Level.UNFIT : Fitness.Level.DOUBTFUL, "cannot read " + disk);
        }
        return is(State.UNKNOWN) && !isHeld ? new Fitness(Fitness.Level.DOUBTFUL, "cannot check " + disk) : Fitness.FIT;
    }

    Optional<Problem> problem() {
        String name = settings.name();
        if (isInUse()) {
            return Optional.of(DiskProblems.inUse(name, disk, mountPoint));
        }
        if (isUnreadable()) {
            return Optional.of(
                    isHeld
                            ? DiskProblems.unreadableOnOwner(
                                    name, disk, reading.detail(), fitness().level() == Fitness.Level.UNFIT)
                            : DiskProblems.unavailable(name, disk, reading.detail(), is(State.INCOMPLETE_VOLUME)));
        }
        return switch (reading.state()) {
            case FULL -> Optional.of(DiskProblems.full(name, disk, reading.detail()));
            case ABORTED -> Optional.of(DiskProblems.aborted(name, disk));
            case DAMAGED -> Optional.of(DiskProblems.damaged(name, disk));
            case TOO_SMALL -> Optional.of(DiskProblems.tooSmall(name, disk, reading.detail()));
            case ACTIVE_VOLUME, ACTIVE_STACK -> Optional.of(DiskProblems.activeVolume(name, disk, hasActiveStack()));
            case UNKNOWN -> Optional.of(DiskProblems.unchecked(name, disk, reading.detail()));
            default -> Optional.empty();
        };
    }

    void close() {
        probe.close();
    }
}
