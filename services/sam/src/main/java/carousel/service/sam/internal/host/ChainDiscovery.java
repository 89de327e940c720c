package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.MountPoints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the mounts that the start of a singleton's units would activate. Use an object once. */
final class ChainDiscovery {
    static final String PROPERTIES =
            "ActiveState,Type,What,FragmentPath,Requires,Wants,BindsTo,Upholds,RequiredBy,WantedBy,After,"
                    + "PAMName,ExecStartPre,ExecStart,ExecStop,ExecStopPost,MainPID,ControlGroup";

    /** These services write to a mount's device, and systemd starts them even if it then skips the mount. */
    private static final Pattern DEVICE_WRITER = Pattern.compile("systemd-(fsck|makefs)@.*\\.service");

    /** Units of other types cannot lead to a mount of the application. */
    private static final Pattern FOLLOWED = Pattern.compile(".*\\.(service|socket|mount|automount|target)");

    private static final Pattern NETWORK_SOURCE = Pattern.compile("//.*|[^/]*:/.*");
    private static final Set<String> CLUSTER_FILE_SYSTEMS = Set.of("ceph", "gfs2", "glusterfs", "ocfs2");

    /** Returns the {@link #PROPERTIES}, {@code Id} and {@code LoadState} of units, in the same order. */
    @FunctionalInterface
    interface Query {
        List<Map<String, String>> show(List<String> units) throws IOException;
    }

    private final Application application;
    private final Query query;
    private final Function<String, Optional<String>> restrictedBy;
    private final boolean wasStartedUnrecorded;

    private final Set<String> seen = new HashSet<>();
    private final List<String> parts = new ArrayList<>();
    private final Map<String, String> restricted = new LinkedHashMap<>();
    private final List<Disk> disks = new ArrayList<>();
    private final UnitHazards hazards = new UnitHazards();

    /** The listed units that have been started without a record of the mounts that this activated. */
    private final Set<String> startedUnrecorded = new HashSet<>();

    /**
     * Prepares a discovery.
     *
     * @param restrictedBy returns the application for which a unit has a drop-in
     * @param wasStartedUnrecorded whether the node may have started the units without recording the mounts that they need
     */
    ChainDiscovery(
            Application application,
            Query query,
            Function<String, Optional<String>> restrictedBy,
            boolean wasStartedUnrecorded) {
        this.wasStartedUnrecorded = wasStartedUnrecorded;
        this.application = application;
        this.query = query;
        this.restrictedBy = restrictedBy;
    }

    /** Returns the chain. Fails if systemd does not respond, or if a mount belongs to another application. */
    UnitChain discover() throws IOException {
        List<Map<String, String>> all = query.show(application.units());
        List<String> listed = new ArrayList<>();
        Map<String, String> aliases = new HashMap<>();
        for (String name : application.units()) {
            String unit = all.get(listed.size()).getOrDefault("Id", name);
            if (!seen.add(unit)) {
                throw new IOException("it lists " + unit + " twice, once by an alias");
            }
            listed.add(unit);
            if (!unit.equals(name)) {
                aliases.put(unit, name);
            }
        }
        List<String> stoppedBeforeNode = new ArrayList<>();
        boolean needsStopCommands = false;
        for (int i = 0; i < listed.size(); i++) {
            String unit = listed.get(i);
            Map<String, String> properties = all.get(i);
            requireUnclaimed(unit);
            boolean runsUncontrolled =
                    !Systemd.isInactive(properties) && restrictedBy.apply(unit).isEmpty();
            if (runsUncontrolled || wasStartedUnrecorded) {
                startedUnrecorded.add(unit);
            }
            if (application.isSingleton()) {
                addDependencies(properties, unit);
            }
            boolean isContainer =
                    ServiceUnits.startsOutsideContainer(properties) && !"oneshot".equals(properties.get("Type"));
            parts.add(isContainer ? UnitChain.CONTAINER + unit : unit);
            restrict(unit, properties, unit);
            hazards.examineListed(unit, properties);
            needsStopCommands |= ServiceUnits.needsStopCommands(properties);
            if (names(properties, "After").anyMatch(Set.of(Systemd.NODE_UNIT, "multi-user.target")::contains)) {
                stoppedBeforeNode.add(unit);
            }
        }
        return new UnitChain(
                parts,
                restricted,
                needsStopCommands,
                stoppedBeforeNode,
                disks,
                aliases,
                application.isSingleton() ? hazards.found() : Map.of());
    }

    /** Adds the mounts that a unit needs directly or indirectly, each after those that it needs itself. */
    private void addDependencies(Map<String, String> dependent, String listedUnit) throws IOException {
        List<String> units = names(dependent, "Requires", "Wants", "BindsTo", "Upholds")
                .filter(unit -> FOLLOWED.matcher(unit).matches())
                .filter(unit -> !MountPoints.isMount(unit) || !MountPoints.belongsToHost(unit))
                .filter(seen::add)
                .toList();
        List<Map<String, String>> all = units.isEmpty() ? List.of() : query.show(units);
        for (int i = 0; i < units.size(); i++) {
            String unit = units.get(i);
            Map<String, String> properties = all.get(i);
            if (!"loaded".equals(properties.get("LoadState"))) {
                continue;
            }
            if (MountPoints.isMount(unit)) {
                addMount(unit, properties, listedUnit);
            } else if (unit.endsWith(".automount")) {
                examineAutomount(unit, properties);
            } else if (!unit.endsWith(".target") || Systemd.isInactive(properties)) {
                addDependencies(properties, listedUnit);
            }
        }
    }

    private void examineAutomount(String unit, Map<String, String> properties) throws IOException {
        String mount = unit.replaceFirst("automount$", "mount");
        if (!isPartOfBoot(properties)) {
            Map<String, String> mounted = query.show(List.of(mount)).get(0);
            if (!CLUSTER_FILE_SYSTEMS.contains(mounted.getOrDefault("Type", ""))
                    && Disk.of(mount, mounted.getOrDefault("What", ""), false).isPresent()) {
                hazards.addAutomount(unit);
            }
        }
    }

    private static boolean isPartOfBoot(Map<String, String> properties) {
        return names(properties, "RequiredBy", "WantedBy").anyMatch(name -> name.endsWith(".target"));
    }

    private void addMount(String unit, Map<String, String> properties, String listedUnit) throws IOException {
        requireUnclaimed(unit);
        // Other software may need a mount of the boot, or a file system that is made for several hosts.
        boolean isExclusive = !isPartOfBoot(properties)
                && !NETWORK_SOURCE.matcher(properties.getOrDefault("What", "")).matches()
                && !CLUSTER_FILE_SYSTEMS.contains(properties.getOrDefault("Type", ""));
        boolean isOnDemand =
                isExclusive && !properties.getOrDefault("FragmentPath", "").isEmpty();
        // The drop-in remembers a mount that an earlier start has activated. Without one, the start of the unit is the
        // only reason that the configuration gives for such a mount to be active.
        boolean isOwn = restrictedBy.apply(unit).isPresent() || (isOnDemand && startedUnrecorded.contains(listedUnit));
        if (isOwn || Systemd.isInactive(properties)) {
            addDependencies(properties, listedUnit);
            parts.add(UnitChain.IMPLIED + unit);
            if (isOwn || isExclusive) {
                restrict(unit, properties, listedUnit);
            }
        } else if (isOnDemand) {
            hazards.addUnmovedMount(unit);
        }
    }

    private void restrict(String unit, Map<String, String> properties, String listedUnit) {
        restricted.put(unit, listedUnit);
        if (MountPoints.isMount(unit)) {
            names(properties, "Requires", "Wants")
                    .filter(name -> DEVICE_WRITER.matcher(name).matches())
                    .forEach(name -> restricted.putIfAbsent(name, listedUnit));
            addDisk(unit, properties);
        }
    }

    private void addDisk(String unit, Map<String, String> properties) {
        boolean isActivated = Stream.concat(parts.stream(), names(properties, "Requires", "Wants", "BindsTo"))
                .anyMatch(name -> name.endsWith(".service")
                        && !DEVICE_WRITER.matcher(name).matches());
        String type = properties.getOrDefault("Type", "");
        if (!CLUSTER_FILE_SYSTEMS.contains(type)) {
            Optional<Disk> disk = Disk.of(unit, properties.getOrDefault("What", ""), isActivated);
            disk.ifPresent(disks::add);
            hazards.examineMount(unit, type, disk);
        }
    }

    private void requireUnclaimed(String unit) throws IOException {
        Optional<String> other = restrictedBy.apply(unit).filter(name -> !name.equals(application.name()));
        if (other.isPresent()) {
            throw new IOException("it needs " + unit + ", which moves with application " + other.get()
                    + "; list the units of both in one application");
        }
    }

    private static Stream<String> names(Map<String, String> properties, String... keys) {
        return Stream.of(keys).flatMap(key -> Systemd.unitNames(properties.getOrDefault(key, "")).stream());
    }
}
