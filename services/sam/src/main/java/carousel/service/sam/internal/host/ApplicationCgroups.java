package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.api.sam.ResourceLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cgroups of the applications, below the cgroup in which the node was started. Thread-safe.
 *
 * <pre>
 * carousel-node/               the node and the guards, because a cgroup with controllers cannot have processes itself
 * applications-ID/             leaves a part of the task limit to the node
 *     app-NAME.GUARD/          the guard with this pid kills it if the node dies
 *         instance-N/          has the application's limits
 *         checks/              the health commands
 * </pre>
 */
final class ApplicationCgroups {
    /** The system property in which the bundle carousel.native records the cgroup that the node has left. */
    private static final String ORIGIN_PROPERTY = "carousel.cgroup.origin";

    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Path MOUNT = Path.of("/sys/fs/cgroup");
    private static final String NODE = "carousel-node";
    private static final String PREFIX = "app-";
    private static final String CHECKS = "checks";
    private static final long NODE_TASKS = 512;
    private static final int MOVE_PASSES = 5;

    private final Cgroup base;
    private final Cgroup applications;

    ApplicationCgroups(Cgroup base, String id) {
        this.base = base;
        applications = base.child("applications-" + id);
    }

    /** Returns the cgroup that the node has left to get real-time scheduling. It may belong to cgroup v1. */
    static Optional<Path> origin() {
        return Optional.ofNullable(System.getProperty(ORIGIN_PROPERTY)).map(Path::of);
    }

    /** Finds the node's cgroup without changing anything. Returns null if this host has no cgroup v2. */
    static @Nullable ApplicationCgroups locate(String id) {
        // A hybrid hierarchy has no controllers, but can track processes. Without systemd, it belongs to others.
        Path mount =
                new Cgroup(MOUNT).has("cgroup.controllers") || !Systemd.isRunning() ? MOUNT : MOUNT.resolve("unified");
        Path own = origin().filter(path -> new Cgroup(path).has("cgroup.controllers"))
                .or(() -> new Cgroup(Path.of("/proc/self"))
                        .read("cgroup").stream()
                                .filter(line -> line.startsWith("0::/") && !line.startsWith("0::/.."))
                                .findFirst()
                                .map(line -> mount.resolve(line.substring("0::/".length()))))
                .orElse(null);
        if (own == null || !new Cgroup(own).has("cgroup.controllers")) {
            return null;
        }
        return new ApplicationCgroups(new Cgroup(own.endsWith(NODE) ? own.resolveSibling("") : own), id);
    }

    Path directory() {
        return applications.directory();
    }

    /** Creates the common cgroups. Fails if the node must not or cannot do so. */
    void open() throws IOException {
        if (!Files.isWritable(base.directory())) {
            throw new IOException("the cgroup " + base.directory() + " is not writable");
        }
        boolean isExclusive = Systemd.isRunning() && requireDelegation();
        applications.create();
        boolean isRoot = !base.has("cgroup.type");
        if (isRoot || vacate(isExclusive)) {
            base.enableControllers();
            applications.enableControllers();
        }
    }

    /** Returns whether the node is the main process of its unit. Fails unless systemd has delegated the cgroup. */
    private boolean requireDelegation() throws IOException {
        Map<String, String> unit = base.name().endsWith(".service")
                        || base.name().endsWith(".scope")
                ? Systemd.properties(base.name(), base.directory().toString().contains("/user@"), "Delegate,MainPID")
                : Map.of();
        if (!"yes".equals(unit.get("Delegate"))) {
            throw new IOException("the node does not run in a systemd unit with Delegate=");
        }
        return Long.toString(ProcessHandle.current().pid()).equals(unit.get("MainPID"));
    }

    /** Moves the processes of the base into a child, unless it is shared with other programs. Returns the success. */
    private boolean vacate(boolean isExclusive) throws IOException {
        for (int pass = 0; pass < MOVE_PASSES && !base.ownProcesses().isEmpty(); pass++) {
            List<Long> processes = base.ownProcesses();
            if (!isExclusive && !processes.stream().allMatch(ApplicationCgroups::isRelative)) {
                return false;
            }
            Cgroup node = base.child(NODE).create();
            for (long pid : processes) {
                try {
                    node.write("cgroup.procs", pid);
                } catch (IOException e) {
                    LOG.debug("Cannot move process {}, which may have exited", pid, e);
                }
            }
        }
        return base.ownProcesses().isEmpty();
    }

    /** Returns whether a process is the node, or one of its ancestors or descendants. */
    private static boolean isRelative(long pid) {
        long own = ProcessHandle.current().pid();
        return descendsFrom(pid, own) || descendsFrom(own, pid);
    }

    private static boolean descendsFrom(long pid, long ancestor) {
        Optional<ProcessHandle> process = ProcessHandle.of(pid);
        while (process.isPresent() && process.get().pid() != ancestor) {
            process = process.get().parent();
        }
        return process.isPresent();
    }

    /** Returns the path of an application's cgroup without the pid of its guard. */
    String prefix(String name) {
        return applications.directory().resolve(PREFIX + name + ".").toString();
    }

    Cgroup instance(String name, long guardId, int instance) {
        return new Cgroup(Path.of(prefix(name) + guardId, "instance-" + instance));
    }

    Cgroup createForChecks(String name, long guardId) throws IOException {
        return new Cgroup(Path.of(prefix(name) + guardId, CHECKS)).create();
    }

    /** Creates the cgroup of an instance, with those limits for which it has a controller. */
    Cgroup createInstance(Application application, long guardId, int instance) throws IOException {
        new Cgroup(Path.of(prefix(application.name()) + guardId)).create().enableControllers();
        Cgroup created = instance(application.name(), guardId, instance).create();
        ResourceLimits limits = application.limits();
        if (limits.memoryBytes() > 0 && created.has("memory.max")) {
            created.write("memory.max", limits.memoryBytes());
        }
        if (created.has("pids.max")) {
            long total = taskLimit();
            long shared = total - Math.min(NODE_TASKS, total / 2);
            applications.write("pids.max", total == 0 ? "max" : shared);
            // By default, one instance cannot take all that the other applications and the health checks could use.
            long tasks = limits.tasks() > 0 ? limits.tasks() : shared - shared / 4;
            created.write("pids.max", tasks == 0 ? "max" : tasks);
        }
        return created;
    }

    /** Returns the lowest task limit of the base and its ancestors, or 0 if there is none. */
    private long taskLimit() {
        long lowest = 0;
        for (Path path = base.directory(); path != null; path = path.getParent()) {
            for (String limit : new Cgroup(path).read("pids.max")) {
                if (limit.matches("[0-9]+") && (lowest == 0 || Long.parseLong(limit) < lowest)) {
                    lowest = Long.parseLong(limit);
                }
            }
        }
        return lowest;
    }

    /**
     * Kills the processes of the matching applications, and removes their empty cgroups. Returns 0 once
     * all those processes have exited.
     */
    int kill(Predicate<String> names, @Nullable Cgroup spared) {
        int count = 0;
        for (Cgroup application : applications.children()) {
            String name = application.name();
            int end = name.lastIndexOf('.');
            if (name.startsWith(PREFIX) && end > 0 && names.test(name.substring(PREFIX.length(), end))) {
                count += kill(application, spared);
            }
        }
        return count;
    }

    private static int kill(Cgroup application, @Nullable Cgroup spared) {
        List<Cgroup> leaves = new ArrayList<>(application.children());
        boolean hasSpare = leaves.remove(spared);
        int count = 0;
        for (Cgroup leaf : leaves) {
            int killed = leaf.kill();
            // Only the removal proves that a cgroup is empty, because reading its files can fail.
            count += leaf.remove() ? 0 : Math.max(1, killed);
        }
        return hasSpare || application.remove() ? count : Math.max(1, count);
    }

    void prune() {
        applications.remove();
    }
}
