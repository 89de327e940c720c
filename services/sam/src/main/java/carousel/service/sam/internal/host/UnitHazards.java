package carousel.service.sam.internal.host;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.Problem.Severity;
import carousel.api.sam.Application;
import carousel.common.process.Program;
import carousel.service.sam.internal.disk.Disk;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds valid settings of systemd units that can lose data. The methods change nothing, are thread-safe and block. */
public final class UnitHazards {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final int NOTHING_FOUND_STATUS = 2;
    private static final String DRBD_MAJOR = "147:";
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
        boolean usesDrbd = disks(application).stream()
                .anyMatch(disk ->
                        disk.isDrbd() || isOnDrbd(new File("/sys/dev/block", DiskScript.number(disk.device()))));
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

    /** Follows a device's directory in sysfs to those below it, as from a logical volume. */
    private static boolean isOnDrbd(File directory) {
        File[] lower = new File(directory, "slaves").listFiles();
        return directory.getName().startsWith(DRBD_MAJOR)
                || directory.getName().startsWith("drbd")
                || (lower != null && Stream.of(lower).anyMatch(UnitHazards::isOnDrbd));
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
        if (!hasUnits(application)) {
            return List.of();
        }
        return new ChainDiscovery(
                        application.asSingleton(),
                        units -> Systemd.properties(units, ChainDiscovery.PROPERTIES),
                        unit -> Optional.empty(),
                        unit -> false)
                .discover()
                .disks();
    }
}
