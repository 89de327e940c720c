package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.DiskProbe;
import carousel.service.sam.internal.disk.Reservations;
import carousel.service.sam.internal.host.UnitChain;
import carousel.service.sam.internal.host.Units;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import carousel.service.sam.internal.stop.UnitKill;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A fake systemd, whose operations complete immediately. */
public final class FakeUnits implements Units, Reservations {
    /** The applications that have drop-ins. */
    final Set<String> restricted = new HashSet<>();

    /** The applications whose units were started without the node. */
    final Set<String> uncontrolled = new HashSet<>();

    public final Set<String> unreleased = new HashSet<>();
    final Set<String> mounted = new HashSet<>();
    public final Map<String, UnitChain> chains = new HashMap<>();

    /** The kills that the scripts have recorded, by application. */
    public final Map<String, UnitKill> kills = new HashMap<>();

    /** The unit that cannot be released, or an empty string. */
    public String stuck = "";

    String failure = "";
    public Optional<String> danger = Optional.empty();
    String fingerprint = "";
    int restrictions;
    public final FakeDisk disk = new FakeDisk();

    public Reservations.State reservation = Reservations.State.NONE;
    public String checkFailure = "";
    public List<Leftover> leftovers = List.of();
    public List<String> mountUsers = List.of();

    /** The argument of the latest release. */
    long graceMillis = -1;

    @Override
    public CompletableFuture<Map<String, Restriction>> restrict(
            List<Application> applications, Set<String> running, Set<String> kept) {
        restrictions++;
        restricted.retainAll(kept);
        Map<String, Restriction> results = new HashMap<>();
        for (Application application : applications) {
            String name = application.name();
            restricted.add(name);
            UnitChain chain = chains.getOrDefault(name, UnitChain.listed(application));
            results.put(name, new Restriction(chain, uncontrolled.contains(name), failure));
        }
        return CompletableFuture.completedFuture(results);
    }

    @Override
    public CompletableFuture<String> release(String name, List<String> parts, long newGraceMillis) {
        graceMillis = newGraceMillis;
        if (stuck.isEmpty()) {
            uncontrolled.remove(name);
            unreleased.remove(name);
        }
        return CompletableFuture.completedFuture(stuck);
    }

    @Override
    public List<String> mountUsers(String name, Duration maxAge) {
        return mountUsers;
    }

    @Override
    public Optional<UnitKill> takeKill(String name) {
        return Optional.ofNullable(kills.remove(name));
    }

    @Override
    public Set<String> unreleased() {
        return unreleased;
    }

    @Override
    public List<String> mounted(List<String> mountUnits) {
        return mountUnits.stream().filter(mounted::contains).toList();
    }

    @Override
    public String fingerprint() {
        return fingerprint;
    }

    @Override
    public DiskProbe probe(String name, Disk probed) {
        return disk;
    }

    @Override
    public CompletableFuture<Optional<String>> danger(Application application) {
        return CompletableFuture.completedFuture(danger);
    }

    @Override
    public Reservations reservations() {
        return this;
    }

    @Override
    public Reservations.State state(String name, List<Disk> disks) {
        return reservation;
    }

    @Override
    public void setEarlierOwners(String name, long token, EarlierOwners state) {}

    @Override
    public CompletableFuture<String> check(String name, long token, List<Disk> disks) {
        return CompletableFuture.completedFuture(checkFailure);
    }

    @Override
    public CompletableFuture<List<Leftover>> leftovers(String name, List<Disk> disks) {
        return CompletableFuture.completedFuture(leftovers);
    }

    public static final class FakeDisk implements DiskProbe {
        public final List<CompletableFuture<Reading>> blocked = new ArrayList<>();
        public State state = State.READABLE;
        public boolean hangs;
        public Optional<String> mountPoint = Optional.empty();

        public void resume() {
            hangs = false;
            blocked.forEach(read -> read.complete(new Reading(state, "")));
            blocked.clear();
        }

        @Override
        public CompletableFuture<Reading> read(boolean isHeld) {
            CompletableFuture<Reading> read = new CompletableFuture<>();
            blocked.add(read);
            if (!hangs) {
                resume();
            }
            return read;
        }

        @Override
        public Optional<String> mountPoint() {
            return mountPoint;
        }

        @Override
        public void close() {}
    }
}
