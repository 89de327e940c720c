package carousel.service.sam.internal.disk;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.sam.Application;
import carousel.api.sam.DiskStatus;
import carousel.api.sam.DiskStatus.Protection;
import carousel.service.sam.internal.host.Units;
import carousel.service.sam.internal.singleton.Fitness;
import carousel.service.sam.internal.singleton.placement.Availability;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The disks of all singletons on this node. Use only on the supervisor's event loop, unless stated otherwise. */
public final class SingletonDisks {
    /** The watches of one singleton. {@code disks} is null until systemd has described its mounts. */
    private record Watched(
            Application settings,
            @Nullable List<Disk> disks,
            List<DiskWatch> watches,
            Optional<ReservationWatch> reservation,
            Optional<LeftoverWatch> leftovers) {}

    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final EventLoop loop;
    private final Units units;
    private final Runnable changed;
    private final Map<String, Watched> singletons = new ConcurrentHashMap<>();

    /** The token of each singleton's healthy instance on another node. */
    private Map<String, Long> otherOwners = Map.of();

    public SingletonDisks(EventLoop loop, Units units, Runnable changed) {
        this.loop = loop;
        this.units = units;
        this.changed = changed;
    }

    /** Polls the disks of a singleton; see {@link DiskWatch#poll}. */
    public void poll(Application settings, @Nullable List<Disk> disks, boolean isHeld, boolean isChanging) {
        String name = settings.name();
        Watched before = singletons.get(name);
        if (before == null || !before.settings().equals(settings) || !Objects.equals(before.disks(), disks)) {
            watches(name).forEach(DiskWatch::close);
            List<DiskWatch> watches = (disks == null ? List.<Disk>of() : disks)
                    .stream()
                            .map(disk -> new DiskWatch(loop, settings, disk, units.probe(name, disk), changed))
                            .toList();
            Optional<ReservationWatch> reservation = Optional.ofNullable(disks)
                    .filter(known -> settings.reservesDisks() && !known.isEmpty())
                    .map(known -> new ReservationWatch(loop, name, known, units.reservations()));
            Optional<LeftoverWatch> leftovers = Optional.ofNullable(disks)
                    .filter(known -> !settings.reservesDisks() && !known.isEmpty())
                    .map(known -> new LeftoverWatch(loop, name, known, units.reservations()));
            singletons.put(name, new Watched(settings, disks, watches, reservation, leftovers));
        }
        watches(name).forEach(watch -> watch.poll(isHeld, isChanging));
        reservation(name).ifPresent(watch -> watch.poll(isHeld, otherOwners.getOrDefault(name, 0L)));
        leftovers(name).ifPresent(watch -> watch.poll(isHeld));
    }

    /** Sets the token of each singleton that has a healthy instance on another node. */
    public void setOtherOwners(Map<String, Long> tokens) {
        otherOwners = tokens;
    }

    /** Passes the state of the earlier owners to this node's instance, if that reserves its disks. */
    public void setEarlierOwners(String name, long token, EarlierOwners state) {
        Watched watched = singletons.get(name);
        if (watched != null && watched.settings().reservesDisks()) {
            try {
                units.reservations().setEarlierOwners(name, token, state);
            } catch (IOException e) {
                LOG.error(
                        "Singleton {} may not start, because this node cannot write to its runtime directory: {}.",
                        name,
                        e.toString());
            }
        }
    }

    private Optional<ReservationWatch> reservation(String name) {
        return Optional.ofNullable(singletons.get(name)).flatMap(Watched::reservation);
    }

    private Optional<LeftoverWatch> leftovers(String name) {
        return Optional.ofNullable(singletons.get(name)).flatMap(Watched::leftovers);
    }

    /** Returns whether this node holds all disks, and a successor could abort its commands. */
    public boolean canBeAborted(String name) {
        return reservation(name).filter(ReservationWatch::canBeAborted).isPresent();
    }

    public DiskStatus status(String name, Disk disk, boolean hasWatchdog) {
        return reservation(name)
                .map(watch -> new DiskStatus(disk.device(), Protection.RESERVATION, watch.detail(disk)))
                .orElseGet(
                        () -> new DiskStatus(disk.device(), hasWatchdog ? Protection.WATCHDOG : Protection.NONE, ""));
    }

    public void remove(String name) {
        watches(name).forEach(DiskWatch::close);
        singletons.remove(name);
    }

    /** Ends all probes. Call it after the event loop has stopped. */
    public void close() {
        singletons.keySet().forEach(this::remove);
    }

    private Stream<DiskWatch> watches(String name) {
        Watched watched = singletons.get(name);
        return watched == null ? Stream.empty() : watched.watches().stream();
    }

    /** Returns whether a disk is mounted here without the singleton, or has not been examined yet. Thread-safe. */
    public boolean mayBeInUseNow(String name) {
        Watched watched = singletons.get(name);
        return watched != null && (watched.disks() == null || watches(name).anyMatch(DiskWatch::mayBeInUseNow));
    }

    public Availability availability(String name) {
        return watches(name)
                .map(DiskWatch::availability)
                .max(Comparator.naturalOrder())
                .orElse(Availability.READY);
    }

    public Fitness fitness(String name) {
        return watches(name).map(DiskWatch::fitness).reduce(Fitness.FIT, Fitness::worse);
    }

    public List<Problem> problems(String name) {
        List<Problem> problems = new ArrayList<>();
        watches(name).forEach(watch -> watch.problem().ifPresent(problems::add));
        problems.addAll(reservationProblems(name));
        return problems;
    }

    public List<Problem> reservationProblems(String name) {
        List<Problem> problems = new ArrayList<>();
        reservation(name).ifPresent(watch -> problems.addAll(watch.problems()));
        leftovers(name).ifPresent(watch -> problems.addAll(watch.problems()));
        return problems;
    }
}
