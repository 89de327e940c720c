package carousel.service.sam.internal.application;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.DiskStatus;
import carousel.api.sam.Risk;
import carousel.common.log.Futures;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.disk.DiskProblems;
import carousel.service.sam.internal.disk.SingletonDisks;
import carousel.service.sam.internal.host.UnitChain;
import carousel.service.sam.internal.host.Units;
import carousel.service.sam.internal.host.Units.Restriction;
import carousel.service.sam.internal.singleton.placement.Availability;
import carousel.service.sam.internal.singleton.placement.Resources;
import carousel.service.sam.internal.singleton.placement.Resources.Fencing;
import carousel.service.sam.internal.stop.KillLog;
import carousel.service.sam.internal.stop.StopRecord;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the units of singletons, and of applications that need quorum, from running without an instance. systemd
 * enforces that through drop-ins. This class keeps those up to date, stops what was started without them, and keeps all
 * nodes from starting a singleton while a part of it is active here. Use only on the supervisor's event loop.
 */
public final class UnitWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Duration USERS_SHOWN = Duration.ofMinutes(10);

    /** The state of one application. Its settings are null if they are invalid or removed. */
    private static final class Entry {
        @Nullable
        Application settings;

        @Nullable
        Restriction restriction;

        @Nullable
        SupervisedApplication running;

        @Nullable
        UnitRelease release;

        /** Belongs to the release. */
        @Nullable
        StopRecord stopRecord;

        /** The exclusive mounts that are active without an instance. */
        List<String> mounted = List.of();

        /** Whether an instance of another application has one of the units, as after a change of the name. */
        boolean isShared;

        Optional<UnitChain> chain() {
            return restriction != null
                    ? Optional.of(restriction.chain())
                    : Optional.ofNullable(settings).map(UnitChain::listed);
        }
    }

    private final EventLoop loop;
    private final Units units;
    private final KillLog kills;
    private final Supplier<List<SupervisedApplication>> supervised;
    private final LongSupplier resetMillis;
    private final BooleanSupplier isWatchdogChanging;
    private final Runnable changed;
    private final LoopTimer timer;
    private final LoopTimer retry;
    private final SingletonDisks disks;
    private final SortedMap<String, Entry> entries = new TreeMap<>();

    private @Nullable SamConfiguration configuration;
    private boolean isRestricting;
    private boolean isWitness;

    /** What the latest restriction was based on. It is repeated when this changes. */
    private List<Object> restrictedFor = List.of();

    private List<Object> published = List.of();
    private List<Problem> logged = List.of();

    /**
     * Creates a watch that does nothing until it is configured.
     *
     * @param resetMillis supplies the time in which the watchdog would reset the host, or 0 if it is not armed
     * @param isWatchdogChanging supplies whether the node is just arming or disarming the watchdog
     * @param changed called when {@link #availability}, {@link #resources} or the fitness of the disks may have changed
     */
    public UnitWatch(
            EventLoop loop,
            Units units,
            KillLog kills,
            Supplier<List<SupervisedApplication>> supervised,
            LongSupplier resetMillis,
            BooleanSupplier isWatchdogChanging,
            Runnable changed) {
        this.loop = loop;
        this.units = units;
        this.kills = kills;
        this.supervised = supervised;
        this.resetMillis = resetMillis;
        this.isWatchdogChanging = isWatchdogChanging;
        this.changed = changed;
        timer = loop.newTimer(this::check);
        retry = loop.newTimer(this::restrictAgain);
        disks = new SingletonDisks(loop, units, this::check);
    }

    public SingletonDisks disks() {
        return disks;
    }

    /** Returns whether parts remain from an instance of an earlier supervisor. */
    public boolean hasLeftovers(String name) {
        Entry entry = entries.get(name);
        return entry != null && entry.release != null && entry.release.isOfEarlierInstance();
    }

    /** A witness does not see the section, so it cannot know that the singleton of a drop-in has been removed. */
    public void keepDropInsAsWitness() {
        isWitness = true;
    }

    public void configure(SamConfiguration next) {
        configuration = next;
        restrictAgain();
    }

    private void restrictAgain() {
        restrictedFor = List.of();
        check();
    }

    /** Applies the current state of the applications and of the host. */
    public void check() {
        SamConfiguration current = configuration;
        if (current == null) {
            return;
        }
        Map<String, Application> wanted = new TreeMap<>();
        Map<String, SupervisedApplication> running = new HashMap<>();
        current.applications().forEach(application -> wanted.put(application.name(), application));
        for (SupervisedApplication application : supervised.get()) {
            wanted.put(application.settings().name(), application.settings());
            if (application.hasInstance()) {
                running.put(application.settings().name(), application);
            }
        }
        wanted.values().removeIf(application -> !UnitChain.isRestricted(application));
        Set<String> unreleased = new HashSet<>(units.unreleased());
        unreleased.removeAll(running.keySet());

        wanted.keySet().forEach(name -> entries.putIfAbsent(name, new Entry()));
        unreleased.forEach(name -> entries.putIfAbsent(name, new Entry()));
        entries.forEach((name, entry) -> {
            update(entry, wanted.get(name), running.get(name), List.copyOf(running.values()));
            if (unreleased.contains(name)) {
                release(name, entry, List.of(), 0);
            }
            pollDisks(name, entry);
        });
        entries.values().removeIf(entry -> entry.settings == null && entry.release == null);
        restrict(
                List.copyOf(wanted.values()),
                running.keySet(),
                current.rejected().keySet());
        publish();
        if (!entries.isEmpty() && !timer.isRunning()) {
            // A check reads a few files, and starts a process only after a change.
            timer.start(Ticks.nanosUntilNext(loop));
        }
    }

    private void update(
            Entry entry,
            @Nullable Application settings,
            @Nullable SupervisedApplication running,
            List<SupervisedApplication> allRunning) {
        if (settings == null || !settings.equals(entry.settings)) {
            entry.restriction = null;
        }
        entry.settings = settings;
        entry.running = running;
        if (running != null && entry.release != null) {
            entry.release.cancel(); // the instance takes the parts over
            entry.release = null;
        }
        boolean isIdleSingleton = running == null && settings != null && settings.isSingleton();
        entry.mounted = isIdleSingleton
                ? units.mounted(entry.chain().map(UnitChain::exclusiveMounts).orElse(List.of()))
                : List.of();
        entry.isShared = running == null
                && settings != null
                && allRunning.stream()
                        .anyMatch(
                                other -> !Collections.disjoint(other.settings().units(), settings.units()));
    }

    private void pollDisks(String name, Entry entry) {
        if (entry.settings == null || !entry.settings.isSingleton() || entry.isShared) {
            disks.remove(name);
            return;
        }
        boolean isChanging = entry.running != null
                ? !entry.running.isServing() && !entry.running.isStuck()
                : entry.release != null && entry.release.problems().isEmpty();
        disks.poll(
                entry.settings,
                entry.restriction == null ? null : entry.restriction.chain().disks(),
                entry.running != null || entry.release != null,
                isChanging);
    }

    private void restrict(List<Application> wanted, Set<String> running, Set<String> rejected) {
        Set<String> kept = new HashSet<>(rejected);
        kept.addAll(entries.keySet());
        // A start can change the chain, so the running applications are part of the basis.
        // While a mount is active, systemd shows the actual device instead of the configured one.
        List<List<String>> mounted =
                entries.values().stream().map(entry -> entry.mounted).toList();
        List<Object> basis = List.of(wanted, Set.copyOf(running), kept, units.fingerprint(), mounted);
        if (isWitness || isRestricting || basis.equals(restrictedFor)) {
            return;
        }
        isRestricting = true;
        restrictedFor = basis;
        Futures.whenDone(
                units.restrict(wanted, Set.copyOf(running), kept),
                LOG,
                "Restricting the units of applications",
                (results, failure) -> loop.tryExecute(() -> restricted(wanted, results, failure)));
    }

    private void restricted(
            List<Application> wanted, @Nullable Map<String, Restriction> results, @Nullable Throwable failure) {
        isRestricting = false;
        String reason =
                failure == null ? "" : String.valueOf(Futures.cause(failure).getMessage());
        if (failure != null) {
            LOG.warn("Cannot update the drop-ins of the applications' systemd units: {}.", reason);
            retry.start(RETRY_NANOS);
        }
        for (Application settings : wanted) {
            Entry entry = entries.get(settings.name());
            if (entry == null || !settings.equals(entry.settings)) {
                continue;
            }
            Restriction result = new Restriction(UnitChain.listed(settings), false, reason);
            result = results == null ? result : results.getOrDefault(settings.name(), result);
            entry.restriction = result;
            if (!result.failure().isEmpty()) {
                retry.start(RETRY_NANOS);
            }
            if (result.runsUncontrolled() && entry.running == null && entry.release == null && !entry.isShared) {
                LOG.warn(
                        "Stopping {}, which was started although this node does not run application {}.",
                        settings.unit(),
                        settings.name());
                release(settings.name(), entry, result.chain().parts(), StopTimeouts.plannedMillis(settings));
            }
        }
        check();
    }

    private void release(String name, Entry entry, List<String> parts, long graceMillis) {
        if (entry.release == null) {
            StopRecord stopRecord =
                    new StopRecord(loop, units::takeKill, kills, name, predicate -> killed(name, predicate));
            stopRecord.allow(graceMillis, graceMillis > 0);
            entry.stopRecord = stopRecord;
            entry.release = new UnitRelease(loop, units, name, parts, () -> {
                stopRecord.checkUnits();
                entry.release = null;
                check();
            });
            entry.release.start(graceMillis);
        }
    }

    private void killed(String name, String predicate) {
        supervised.get().stream()
                .filter(application -> application.settings().name().equals(name))
                .forEach(application -> application.killed(predicate));
    }

    private void publish() {
        List<Object> now = List.of(
                availability(),
                resources(),
                entries.keySet().stream().map(disks::fitness).toList());
        if (!now.equals(published)) {
            published = now;
            changed.run();
        }
        List<Problem> problems = hostProblems();
        problems.stream()
                .filter(problem -> !logged.contains(problem))
                .forEach(problem -> LOG.warn("{} {}", problem.message(), problem.advice()));
        logged = problems;
    }

    /** Returns the singletons without an instance that are not ready for one, with what to report for them. */
    public Map<String, Availability> availability() {
        Map<String, Availability> limits = new TreeMap<>();
        entries.forEach((name, entry) -> {
            if (entry.settings != null && !entry.settings.isSingleton()) {
                return;
            }
            Availability ofDisks = disks.availability(name);
            if (entry.release != null
                    || entry.isShared
                    || !entry.mounted.isEmpty()
                    || ofDisks == Availability.UNCOORDINATED) {
                limits.put(name, Availability.UNCOORDINATED);
            } else if (entry.running == null && (lacksRequiredWatchdog(entry) || awaitsWatchdog(entry))) {
                limits.put(name, Availability.UNAVAILABLE);
            } else if (entry.running == null && entry.restriction == null) {
                limits.put(name, Availability.BUSY);
            } else if (ofDisks != Availability.READY) {
                limits.put(name, ofDisks);
            }
        });
        return limits;
    }

    /** An instance that may run without the watchdog must still not miss one that is about to be armed. */
    private boolean awaitsWatchdog(Entry entry) {
        return entry.running == null
                && entry.chain().filter(UnitChain::needsRelease).isPresent()
                && isWatchdogChanging.getAsBoolean();
    }

    private boolean lacksRequiredWatchdog(Entry entry) {
        return entry.settings != null
                && entry.chain().orElseThrow().requiresWatchdog(entry.settings)
                && resetMillis(entry) == 0;
    }

    private long resetMillis(Entry entry) {
        return entry.running == null ? resetMillis.getAsLong() : entry.running.resetMillis();
    }

    /** Returns what each singleton with units occupies while it runs on this node. */
    public Map<String, Resources> resources() {
        Map<String, Resources> resources = new TreeMap<>();
        entries.forEach((name, entry) -> {
            if (entry.settings != null && entry.settings.isSingleton()) {
                boolean needsRelease =
                        entry.running != null || entry.chain().orElseThrow().needsRelease();
                resources.put(
                        name,
                        new Resources(
                                entry.settings.units(),
                                needsRelease ? resetMillis(entry) : 0,
                                canBePreempted(entry) ? Fencing.RESERVATION : Fencing.NONE));
            }
        });
        return resources;
    }

    private static boolean canBePreempted(Entry entry) {
        UnitChain chain = entry.chain().orElseThrow();
        // A node without the disks starts no instance, so it must not lengthen the wait for the others.
        boolean isIdle = entry.running == null && entry.release == null;
        return entry.settings != null
                && entry.settings.reservesDisks()
                && (chain.disks().isEmpty() ? isIdle : chain.leavesOnlyDisks());
    }

    /** Returns how the disks of a singleton are protected on this node. */
    public List<DiskStatus> diskStatus(String name) {
        Entry entry = entries.get(name);
        if (entry == null || entry.settings == null || !entry.settings.isSingleton()) {
            return List.of();
        }
        return entry.chain().orElseThrow().disks().stream()
                .map(disk -> disks.status(name, disk, resetMillis(entry) != 0))
                .toList();
    }

    public List<Problem> problems() {
        List<Problem> problems = hostProblems();
        for (Entry entry : entries.values()) {
            if (entry.release != null) {
                problems.addAll(entry.release.problems());
                if (entry.release.problems().isEmpty() && entry.stopRecord != null) {
                    problems.addAll(entry.stopRecord.notes());
                }
            }
        }
        return problems;
    }

    /** Returns why this node would reject a start, if it cannot keep systemd from starting the application's units. */
    public Optional<Problem> restrictionProblem(String name) {
        Entry entry = entries.get(name);
        if (entry == null || entry.settings == null || entry.restriction == null || entry.isShared) {
            return Optional.empty();
        }
        String failure = entry.restriction.failure();
        return failure.isEmpty() || entry.settings.acceptedRisks().contains(Risk.UNIT_STARTS_BY_ITSELF)
                ? Optional.empty()
                : Optional.of(UnitProblems.notRestricted(name, failure));
    }

    private List<Problem> hostProblems() {
        List<Problem> problems = new ArrayList<>();
        entries.forEach((name, entry) -> {
            Application settings = entry.settings;
            Restriction restriction = entry.restriction;
            problems.addAll(disks.problems(name));
            List<String> users = entry.running == null ? units.mountUsers(name, USERS_SHOWN) : List.of();
            if (!users.isEmpty()) {
                problems.add(UnitProblems.usersEnded(name, users));
            }
            if (entry.release == null
                    && restriction != null
                    && !entry.isShared
                    && disks.availability(name) != Availability.UNCOORDINATED) {
                entry.mounted.forEach(mount -> problems.add(DiskProblems.withoutInstance(name, mount + " is mounted")));
            }
            if (settings == null || restriction == null) {
                return;
            }
            restrictionProblem(name).ifPresent(problems::add);
            if (lacksRequiredWatchdog(entry) && !awaitsWatchdog(entry)) {
                problems.add(
                        UnitProblems.watchdogMissing(name, restriction.chain().exclusiveMounts()));
            }
        });
        return problems;
    }
}
