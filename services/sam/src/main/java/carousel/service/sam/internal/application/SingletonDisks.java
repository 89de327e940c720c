package carousel.service.sam.internal.application;

import carousel.api.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.sam.Application;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.host.Units;
import carousel.service.sam.internal.singleton.Availability;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The disks of all singletons on this node. Use only on the supervisor's event loop, unless stated otherwise. */
public final class SingletonDisks {
    /** The watches of one singleton. {@code disks} is null until systemd has described its mounts. */
    private record Watched(Application settings, @Nullable List<Disk> disks, List<DiskWatch> watches) {}

    private final EventLoop loop;
    private final Units units;
    private final Runnable changed;
    private final Map<String, Watched> singletons = new ConcurrentHashMap<>();

    SingletonDisks(EventLoop loop, Units units, Runnable changed) {
        this.loop = loop;
        this.units = units;
        this.changed = changed;
    }

    /** Polls the disks of a singleton; see {@link DiskWatch#poll}. */
    void poll(Application settings, @Nullable List<Disk> disks, boolean isHeld, boolean isChanging) {
        String name = settings.name();
        Watched before = singletons.get(name);
        if (before == null || !before.settings().equals(settings) || !Objects.equals(before.disks(), disks)) {
            watches(name).forEach(DiskWatch::close);
            List<DiskWatch> watches = (disks == null ? List.<Disk>of() : disks)
                    .stream()
                            .map(disk -> new DiskWatch(loop, settings, disk, units.probe(name, disk), changed))
                            .toList();
            singletons.put(name, new Watched(settings, disks, watches));
        }
        watches(name).forEach(watch -> watch.poll(isHeld, isChanging));
    }

    void remove(String name) {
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

    Availability availability(String name) {
        return watches(name)
                .map(DiskWatch::availability)
                .max(Comparator.naturalOrder())
                .orElse(Availability.READY);
    }

    public Fitness fitness(String name) {
        return watches(name).map(DiskWatch::fitness).reduce(Fitness.FIT, Fitness::worse);
    }

    List<Problem> problems(String name) {
        return watches(name).flatMap(watch -> watch.problem().stream()).toList();
    }
}
