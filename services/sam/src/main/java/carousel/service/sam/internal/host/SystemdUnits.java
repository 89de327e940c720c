package carousel.service.sam.internal.host;

import carousel.api.process.ThreadPools;
import carousel.api.sam.Application;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.DiskProbe;
import carousel.service.sam.internal.disk.MountPoints;
import carousel.service.sam.internal.disk.Reservations;
import carousel.service.sam.internal.stop.UnitKill;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Controls the units of applications through the host's systemd. Thread-safe. */
final class SystemdUnits implements Units {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** systemd recreates this directory whenever it reloads its units. */
    private static final File GENERATED_UNITS = new File("/run/systemd/generator");

    private final Path stateDirectory;
    private final UnitScript script;
    private final UnitDropIns dropIns;
    private final boolean isUsable;
    private final ExecutorService threads = ThreadPools.cached("carousel-sam-units");

    /** The latest chain of each restricted application. */
    private final Map<String, UnitChain> chains = new ConcurrentHashMap<>();

    private interface Task<T> {
        T run() throws IOException;
    }

    SystemdUnits(Path stateDirectory, UnitScript script) throws IOException {
        this.stateDirectory = stateDirectory;
        this.script = script;
        dropIns = new UnitDropIns(stateDirectory, script);
        isUsable = Systemd.isRunning() && Account.isNodeRoot();
    }

    UnitScript script() {
        return script;
    }

    /**
     * Returns the chain of an instance that starts now, and restricts the units that are new in it.
     *
     * @throws IOException also if the start would be dangerous
     */
    synchronized UnitChain prepareStart(Application application) throws IOException {
        UnitChain chain = discover(application, dropIns.applications());
        Optional<String> danger =
                application.isSingleton() ? UnitSafety.problem(application, chain) : UnitSafety.problem(application);
        if (danger.isEmpty() && UnitChain.isRestricted(application)) {
            try {
                install(application.name(), chain);
            } catch (IOException e) {
                danger = UnitSafety.withoutDropIn(application, String.valueOf(e.getMessage()));
            }
        }
        if (danger.isPresent()) {
            throw new IOException(danger.get());
        }
        return chain;
    }

    private UnitChain discover(Application application, Map<String, String> owners) throws IOException {
        return new ChainDiscovery(
                        application,
                        units -> UnitNames.properties(units, ChainDiscovery.PROPERTIES),
                        unit -> Optional.ofNullable(owners.get(unit)),
                        false)
                .discover();
    }

    @Override
    public CompletableFuture<Map<String, Restriction>> restrict(
            List<Application> applications, Set<String> running, Set<String> kept) {
        return isUsable
                ? call(() -> restrictAll(applications, running, kept))
                : CompletableFuture.completedFuture(Map.of());
    }

    private synchronized Map<String, Restriction> restrictAll(
            List<Application> applications, Set<String> running, Set<String> kept) throws IOException {
        Set<String> names = new HashSet<>(kept);
        applications.forEach(application -> names.add(application.name()));
        chains.keySet().retainAll(names);
        Map<String, Restriction> results = new HashMap<>();
        for (Application application : applications) {
            Map<String, String> owners = dropIns.applications();
            // A renamed application takes the drop-ins over, and with them the mounts.
            owners.replaceAll((unit, owner) -> names.contains(owner) ? owner : application.name());
            results.put(application.name(), restrict(application, running.contains(application.name()), owners));
        }
        boolean hasDeleted = false;
        for (Map.Entry<String, String> dropIn : dropIns.applications().entrySet()) {
            if (!names.contains(dropIn.getValue())) {
                giveBack(dropIn.getKey());
                hasDeleted = true;
            }
        }
        if (hasDeleted) {
            dropIns.reloadSystemd();
        }
        return results;
    }

    private Restriction restrict(Application application, boolean isRunning, Map<String, String> owners) {
        String name = application.name();
        boolean isFirst = !chains.containsKey(name);
        UnitChain chain = chains.getOrDefault(name, UnitChain.listed(application));
        String failure = "";
        boolean wasRestricted = false;
        try {
            if (isFirst || !isRunning) {
                chain = discover(application, owners);
            }
            wasRestricted = !install(name, chain) && !isFirst;
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
        }
        try {
            // While the drop-in is in effect, only an administrator's own mount command can have mounted the disk. That
            // may be for a repair, so the node reports it and leaves it.
            List<String> units = chain.restricted().keySet().stream()
                    .filter(chain.units()::contains)
                    .filter(unit -> owners.getOrDefault(unit, name).equals(name))
                    .filter(wasRestricted ? unit -> !MountPoints.isMount(unit) : unit -> true)
                    .toList();
            return new Restriction(chain, !isRunning && Systemd.isAnyInUse(units), failure);
        } catch (IOException e) {
            return new Restriction(chain, false, String.valueOf(e.getMessage()));
        }
    }

    /** Brings the drop-ins of an application up to date. Returns whether systemd had to reload them. */
    private boolean install(String name, UnitChain chain) throws IOException {
        chains.put(name, chain);
        // A node that finds this directory starts its supervisor, which deletes the drop-ins if the section has gone.
        Files.createDirectories(stateDirectory.resolve(name));
        Map<String, Map<String, String>> loaded = loadedSettings(chain);
        boolean isChanged = false;
        for (Map.Entry<String, String> unit : chain.restricted().entrySet()) {
            Map<String, String> settings = loaded.getOrDefault(unit.getKey(), Map.of());
            isChanged |= dropIns.write(
                    name, unit.getKey(), unit.getValue(), chain.aliases().get(unit.getKey()), settings);
        }
        for (Map.Entry<String, String> dropIn : dropIns.applications().entrySet()) {
            if (dropIn.getValue().equals(name) && !chain.restricted().containsKey(dropIn.getKey())) {
                giveBack(dropIn.getKey());
                isChanged = true;
            }
        }
        if (!isChanged && withoutDropIn(loaded).isEmpty()) {
            return false;
        }
        dropIns.reloadSystemd();
        Optional<String> unrestricted = withoutDropIn(loadedSettings(chain));
        if (unrestricted.isPresent()) {
            throw new IOException("systemd ignores " + UnitDropIns.file(unrestricted.get()));
        }
        return true;
    }

    /** Deletes the records of a removed application. Returns false if its units are not released or still restricted. */
    boolean forget(String name) throws IOException {
        if (!isUsable) {
            return true;
        }
        if (script.unreleased().contains(name)) {
            return false;
        }
        script.deleteRecords(name);
        return !dropIns.applications().containsValue(name);
    }

    private void giveBack(String unit) throws IOException {
        dropIns.delete(unit);
        LOG.info("systemd can start {} again without the cluster.", unit);
    }

    /** Returns the properties of each restricted unit that its drop-in concerns. */
    private static Map<String, Map<String, String>> loadedSettings(UnitChain chain) throws IOException {
        List<String> units = List.copyOf(chain.restricted().keySet());
        List<Map<String, String>> all = Systemd.properties(units, "LoadState,DropInPaths,KillMode,Type");
        Map<String, Map<String, String>> settings = new LinkedHashMap<>();
        for (int i = 0; i < units.size(); i++) {
            settings.put(units.get(i), all.get(i));
        }
        return settings;
    }

    /** Returns a restricted unit that systemd has loaded without its drop-in. */
    private static Optional<String> withoutDropIn(Map<String, Map<String, String>> settings) {
        return settings.entrySet().stream()
                .filter(unit -> "loaded".equals(unit.getValue().get("LoadState")))
                .filter(unit -> !unit.getValue().getOrDefault("DropInPaths", "").contains("/" + UnitDropIns.NAME))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    @Override
    public CompletableFuture<String> release(String name, List<String> parts, long graceMillis) {
        return call(
                () -> script.release(name, script.hasRecord(name) ? List.of() : UnitNames.resolve(parts), graceMillis));
    }

    @Override
    public List<String> mountUsers(String name, Duration maxAge) {
        return script.mountUsers(name, maxAge);
    }

    @Override
    public Optional<UnitKill> takeKill(String name) {
        try {
            return isUsable ? script.takeKill(name) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("Cannot find out whether a unit of application {} was killed: {}", name, e.toString());
            return Optional.empty();
        }
    }

    @Override
    public Set<String> unreleased() {
        return isUsable ? script.unreleased() : Set.of();
    }

    @Override
    public List<String> mounted(List<String> mountUnits) {
        if (!isUsable || mountUnits.isEmpty()) {
            return List.of();
        }
        try {
            Set<String> points = MountPoints.mounted();
            return mountUnits.stream()
                    .filter(unit -> points.contains(MountPoints.of(unit)))
                    .toList();
        } catch (IOException e) {
            LOG.debug("The mount table cannot be read, so all mounts count as active", e);
            return mountUnits;
        }
    }

    @Override
    public String fingerprint() {
        return GENERATED_UNITS.lastModified() + " "
                + chains.values().stream()
                        .flatMap(chain -> chain.restricted().keySet().stream())
                        .filter(unit -> !Files.exists(UnitDropIns.file(unit)))
                        .sorted()
                        .toList();
    }

    @Override
    public DiskProbe probe(String name, Disk disk) {
        return new DiskScript(name, disk, script, threads);
    }

    @Override
    public Reservations reservations() {
        return new ReservationScript(script, threads);
    }

    @Override
    public CompletableFuture<Optional<String>> danger(Application application) {
        return call(() -> UnitSafety.problem(application));
    }

    private <T> CompletableFuture<T> call(Task<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    result.complete(task.run());
                } catch (IOException | RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e); // the supervisor is stopping
        }
        return result;
    }

    void close() {
        threads.shutdownNow();
    }
}
