package carousel.service.sam.internal.host;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.Problem.Severity;
import carousel.api.sam.Application;
import carousel.common.process.Program;
import carousel.service.sam.internal.disk.DeviceStack;
import carousel.service.sam.internal.disk.Disk;
import carousel.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds valid settings of systemd units that can lose data. The methods change nothing, are thread-safe and block. */
public final class UnitHazards {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final int NOTHING_FOUND_STATUS = 2;
    /** A mount that is not active may leave its type open. */
    private static final Set<String> SUPPORTED_TYPES = Set.of("", "auto", "ext2", "ext3", "ext4", "xfs");

    private static final Pattern DRBD = Pattern.compile("(^|[\\s/=])drbd(adm|setup|[-@.])");
    private static final String DECIDE =
            "Set \"singleton: yes\" for a shared disk, or \"singleton: no\" if each node has its own disk.";

    private UnitHazards() {}

    /** Returns the warnings. {@code undecided} names the applications without the key {@code singleton}. */
    public static List<Problem> of(List<Application> applications, Set<String> undecided) throws IOException {
        List<Problem> problems = new ArrayList<>();
        for (Application application : applications) {
            String name = application.name();
            if (application.isSingleton() && hasUnits(application)) {
                addOfSingleton(application, problems);
            } else if (undecided.contains(name)) {
                disks(application)
                        .forEach(disk -> problems.add(new Problem(
                                Severity.WARNING,
                                "mount_on_every_node",
                                name,
                                "Application " + name + " lacks the key singleton, so every node mounts " + disk
                                        + ". That destroys a shared disk.",
                                DECIDE)));
            }
        }
        return problems;
    }

    private static void addOfSingleton(Application application, List<Problem> problems) throws IOException {
        String name = application.name();
        UnitChain chain = chain(application);
        addOfStorage(name, chain, problems);
        boolean usesDrbd = chain.disks().stream()
                .anyMatch(disk -> disk.isDrbd() || DeviceStack.of(disk.device()).hasDrbd());
        for (Map<String, String> unit :
                Systemd.properties(application.units(), "ExecStart,Requires,MainPID,ControlGroup")) {
            usesDrbd |= unit.values().stream().anyMatch(DRBD.asPredicate());
            if (ServiceUnits.startsOutsideContainer(unit) || ServiceUnits.runsOutsideContainer(unit)) {
                problems.add(
                        new Problem(
                                Severity.WARNING,
                                "container_outside_unit",
                                name,
                                "The container of " + unit.get("Id")
                                        + " runs outside that unit's cgroup, so the node cannot kill it, and singleton "
                                        + name + " can run twice.",
                                "Start it with \"podman run --cgroups=split\", as docs/features/singletons.md shows. Docker has no such option."));
            }
        }
        if (usesDrbd) {
            problems.add(new Problem(
                    Severity.WARNING,
                    "singleton_on_drbd",
                    name,
                    "Singleton " + name
                            + " uses DRBD. Carousel does not know which copy is current, so a move or a failover can lose data.",
                    "Use a shared disk, or let Pacemaker or drbd-reactor manage this service."));
        }
    }

    /** Adds a warning for each mount whose storage is not in the manual's table. An inactive stack shows no layers. */
    private static void addOfStorage(String name, UnitChain chain, List<Problem> problems) throws IOException {
        List<String> mounts = chain.exclusiveMounts();
        List<Map<String, String>> all = Systemd.properties(mounts, "Type");
        for (int i = 0; i < mounts.size(); i++) {
            String mount = mounts.get(i);
            String type = all.get(i).getOrDefault("Type", "");
            Optional<Disk> disk = chain.disks().stream()
                    .filter(each -> each.unit().equals(mount))
                    .findAny();
            List<String> layers = new ArrayList<>();
            // The mount of a ZFS dataset names no device.
            if (disk.isPresent() ? !SUPPORTED_TYPES.contains(type) : type.equals("zfs")) {
                layers.add("the file system " + type);
            }
            disk.ifPresent(each -> layers.addAll(DeviceStack.of(each.device()).unsupportedLayers()));
            if (!layers.isEmpty()) {
                problems.add(new Problem(
                        Severity.WARNING,
                        "storage_unsupported",
                        name,
                        "The mount " + mount + " of singleton " + name + " uses "
                                + Printable.masked(String.join(" and ", layers))
                                + ", which Carousel does not support. A move or a failover can lose data.",
                        "Use storage from the table in docs/features/shared-disks.md."));
            }
        }
    }

    /** Returns an error for each file system of an application, by UUID. It applies if another node sees that UUID. */
    public static Map<String, String> fileSystems(Application application) throws IOException {
        Map<String, String> errors = new TreeMap<>();
        for (Disk disk : disks(application)) {
            String uuid = uuid(disk);
            if (!uuid.isEmpty()) {
                errors.put(
                        "file system " + uuid,
                        "Application " + application.name() + " would mount it on each of them, and destroy it. "
                                + DECIDE);
            }
        }
        return errors;
    }

    /** Returns the UUID of a disk's file system, or an empty string if it has none. */
    static String uuid(Disk disk) throws IOException {
        Program.Result result = Programs.run(
                Program.of(List.of("blkid", "--probe", "--match-tag=UUID", "--output=value", disk.device()))
                        .discardErrors(),
                READ_TIMEOUT);
        if (!result.succeeded() && result.status() != NOTHING_FOUND_STATUS) {
            throw new IOException("blkid cannot identify " + disk + ": " + Programs.failure(result));
        }
        return result.output().strip();
    }

    private static boolean hasUnits(Application application) {
        return !application.unit().isEmpty() && Systemd.isRunning();
    }

    static List<Disk> disks(Application application) throws IOException {
        return hasUnits(application) ? chain(application).disks() : List.of();
    }

    private static UnitChain chain(Application application) throws IOException {
        return new ChainDiscovery(
                        application.asSingleton(),
                        units -> Systemd.properties(units, ChainDiscovery.PROPERTIES),
                        unit -> Optional.empty(),
                        unit -> false)
                .discover();
    }
}
