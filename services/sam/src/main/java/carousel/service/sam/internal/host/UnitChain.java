package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.api.sam.Risk;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.MountPoints;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The systemd units that an instance of an application occupies on this host, by their real names.
 *
 * @param parts the arguments of {@code unit.sh}, in the order of their start: the listed units, and {@link #IMPLIED}
 *     followed by each mount that systemd starts for the next listed unit
 * @param restricted the units that only an instance may start, each with the listed unit whose start allows that
 * @param needsStopCommands whether a service holds something that killing its processes does not free
 * @param stoppedBeforeNode the listed units that systemd stops before the node at a shutdown
 * @param disks the block devices of the restricted mounts
 * @param aliases the name in the settings, for each unit that they list by an alias
 * @param hazards a description of each dangerous set-up that was found, without a final period
 */
public record UnitChain(
        List<String> parts,
        Map<String, String> restricted,
        boolean needsStopCommands,
        List<String> stoppedBeforeNode,
        List<Disk> disks,
        Map<String, String> aliases,
        Map<Risk, String> hazards) {
    static final String IMPLIED = "+";

    /** Precedes a listed service whose container runs outside its cgroup. */
    static final String CONTAINER = "@";

    /** Returns the chain as far as it is known without asking systemd. */
    public static UnitChain listed(Application application) {
        Map<String, String> restricted = new LinkedHashMap<>();
        application.units().forEach(unit -> restricted.put(unit, unit));
        return new UnitChain(application.units(), restricted, false, List.of(), List.of(), Map.of(), Map.of());
    }

    /** Returns whether an application's units may run only while the node runs an instance. */
    public static boolean isRestricted(Application application) {
        return !application.unit().isEmpty() && (application.isSingleton() || application.needsQuorum());
    }

    /** Returns whether an instance must not start unless the watchdog is armed. */
    public boolean requiresWatchdog(Application application) {
        // An implied mount without a block device, such as a tmpfs, has nothing that a second host could damage.
        boolean mayBeShared = !disks.isEmpty() || exclusiveMounts().stream().anyMatch(parts::contains);
        return application.isSingleton() && mayBeShared && !application.allowsMountWithoutWatchdog();
    }

    /** Returns whether killing the processes does not free everything. */
    public boolean needsRelease() {
        return needsStopCommands || !mounts().isEmpty();
    }

    /** Returns whether killing the processes leaves nothing but the mounts of {@link #disks}. */
    public boolean leavesOnlyDisks() {
        return !needsStopCommands && disks.stream().map(Disk::unit).toList().containsAll(mounts());
    }

    /** Returns the names of all parts. */
    public List<String> units() {
        return parts.stream()
                .map(part -> part.startsWith(IMPLIED) || part.startsWith(CONTAINER) ? part.substring(1) : part)
                .toList();
    }

    public List<String> mounts() {
        return units().stream().filter(MountPoints::isMount).toList();
    }

    /** Returns the mounts that must not be active on a node without an instance. */
    public List<String> exclusiveMounts() {
        return mounts().stream().filter(restricted::containsKey).toList();
    }
}
