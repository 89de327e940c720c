package carousel.service.sam.internal.host;

import carousel.api.process.ChildProcesses;
import carousel.api.sam.Application;
import carousel.api.sam.ResourceLimits;
import carousel.common.process.Program;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps track of all descendants of an instance, with the best means that the host offers. It chooses them at the first
 * start of a process. Thread-safe.
 */
final class Confinement {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);

    /** The number of the system call prctl, by the JVM's name of the architecture. */
    private static final Map<String, Integer> PRCTL = Map.of(
            "amd64",
            157,
            "aarch64",
            167,
            "riscv64",
            167,
            "loongarch64",
            167,
            "ppc64",
            171,
            "ppc64le",
            171,
            "s390x",
            172,
            "arm",
            172,
            "i386",
            172,
            "x86",
            172);

    enum Means {
        /** A subreaper is added if it can run, for processes that a login session moves to another cgroup. */
        CGROUP,
        SUBREAPER,
        /** Only the process group and the environment identify the processes, but they get ordinary limits. */
        MARKS,
        /** Like {@link #MARKS}, on a host that cannot run {@code start.sh}. */
        NONE
    }

    private record Started(long pid, Cgroup cgroup) {}

    private final Path startScript;
    private final Path reaperScript;
    private final @Nullable ApplicationCgroups cgroups;

    /** The latest process of each application, which may be its spare. */
    private final Map<String, Started> latest = new ConcurrentHashMap<>();

    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    private @Nullable Means chosen;
    private boolean canReap;

    Confinement(Path startScript, Path reaperScript, @Nullable ApplicationCgroups cgroups) {
        this.startScript = startScript;
        this.reaperScript = reaperScript;
        this.cgroups = cgroups;
    }

    synchronized Means means() throws IOException {
        if (chosen == null) {
            chosen = choose();
        }
        return chosen;
    }

    /** Returns whether the instances run below a subreaper. */
    synchronized boolean hasReaper() throws IOException {
        return means() != Means.NONE && canReap;
    }

    private Means choose() throws IOException {
        String consequence = "A process that starts a session and changes its environment can outlive its application.";
        if (!probe(List.of("env", "-S", "true")).succeeded()) {
            LOG.warn(
                    "Applications are not confined, because env has no option -S. {} Install GNU coreutils 8.30 or newer.",
                    consequence);
            return Means.NONE;
        }
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(reaperCommand("TERM"));
        command.add("true");
        canReap = PRCTL.containsKey(System.getProperty("os.arch"))
                && probe(command).succeeded();
        String reason = "this host has no cgroup v2";
        if (cgroups != null) {
            try {
                cgroups.open();
                LOG.info("Applications run in cgroups below {}.", cgroups.directory());
                if (!canReap) {
                    LOG.warn("The subreaper cannot run, so a process that opens a login session, as \"su -\" does, can"
                            + " outlive its application. Install Perl.");
                }
                return Means.CGROUP;
            } catch (IOException e) {
                reason = String.valueOf(e.getMessage());
            }
        }
        if (canReap) {
            LOG.info("Applications run below a subreaper instead of in cgroups, because {}.", reason);
            return Means.SUBREAPER;
        }
        LOG.warn(
                "Applications are not confined, because {} and the subreaper cannot run. {} Install Perl.",
                reason,
                consequence);
        return Means.MARKS;
    }

    private static Program.Result probe(List<String> command) throws IOException {
        return Programs.run(Program.of(command).discardOutput(), PROBE_TIMEOUT);
    }

    private List<String> reaperCommand(String stopSignal) {
        return List.of(
                "perl",
                reaperScript.toString(),
                PRCTL.getOrDefault(System.getProperty("os.arch"), 0).toString(),
                stopSignal);
    }

    private @Nullable ApplicationCgroups cgroupsInUse() throws IOException {
        return means() == Means.CGROUP ? cgroups : null;
    }

    /** Returns the path of an application's cgroup without the pid of its guard, or an empty string. */
    String cgroupPrefix(String name) throws IOException {
        ApplicationCgroups tree = cgroupsInUse();
        return tree == null ? "" : tree.prefix(name);
    }

    /** Prepares the start of an instance, and returns the prefix for its command. */
    List<String> instancePrefix(Application application, long guardId, int instance) throws IOException {
        ApplicationCgroups tree = cgroupsInUse();
        Cgroup cgroup = tree == null ? null : tree.createInstance(application, guardId, instance);
        ResourceLimits limits = application.limits();
        checkLimit(application, limits.memoryBytes() > 0, "memory_max", cgroup != null && cgroup.has("memory.max"));
        checkLimit(application, limits.tasks() > 0, "tasks_max", cgroup != null && cgroup.has("pids.max"));
        List<String> prefix = new ArrayList<>(hasReaper() ? reaperCommand(application.warningSignal()) : List.of());
        prefix.addAll(startCommand(cgroup, List.of()));
        return prefix;
    }

    private void checkLimit(Application application, boolean isSet, String key, boolean isAvailable) {
        if (isSet && !isAvailable && warned.add(application.name() + " " + key)) {
            LOG.warn(
                    "The {} of application {} has no effect, because the node has no cgroup with that controller. It"
                            + " needs cgroup v2, and \"Delegate=memory pids\" in its systemd unit.",
                    key,
                    application.name());
        }
    }

    /** Returns the prefix for a health command. Unless it is empty, it also resets the signals. */
    List<String> checkPrefix(Application application, long guardId) throws IOException {
        ApplicationCgroups tree = cgroupsInUse();
        return startCommand(
                tree == null ? null : tree.createForChecks(application.name(), guardId),
                ChildProcesses.canResetSignals() ? List.of("--default-signal") : List.of());
    }

    private List<String> startCommand(@Nullable Cgroup cgroup, List<String> envOptions) throws IOException {
        if (means() == Means.NONE) {
            return List.of();
        }
        // The cgroups of applications are below the origin, unless that belongs to cgroup v1.
        String origin = ApplicationCgroups.origin()
                .filter(path -> cgroup == null || !new Cgroup(path).has("cgroup.controllers"))
                .map(Path::toString)
                .orElse("");
        List<String> command = new ArrayList<>(List.of(
                "sh",
                startScript.toString(),
                origin,
                cgroup == null ? "" : cgroup.directory().toString(),
                canLockAllMemory() ? "yes" : ""));
        command.addAll(envOptions);
        command.add("--");
        return List.copyOf(command);
    }

    /** A shell would read this file with one system call per byte. */
    private static boolean canLockAllMemory() throws IOException {
        try (InputStream limits = new FileInputStream("/proc/self/limits")) {
            return new String(limits.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .anyMatch(line -> line.startsWith("Max locked memory") && line.contains("unlimited"));
        }
    }

    /** Records the process that was started with {@link #instancePrefix}. */
    void started(String name, long guardId, int instance, Process process) {
        if (cgroups != null) {
            latest.put(name, new Started(process.pid(), cgroups.instance(name, guardId, instance)));
        }
    }

    ExitReport inspect(String name, long guardId, int instance, Process process) {
        int reapedLeftovers = 0;
        if (process instanceof ReapedProcess reaped) {
            reaped.killWithoutReaper();
            reapedLeftovers = reaped.leftovers();
        }
        if (cgroups == null) {
            return new ExitReport(reapedLeftovers, false, false);
        }
        Cgroup cgroup = cgroups.instance(name, guardId, instance);
        return new ExitReport(
                Math.max(reapedLeftovers, cgroup.allProcesses().size()),
                cgroup.count("memory.events", "oom_kill") > 0,
                cgroup.count("pids.events", "max") > 0);
    }

    /** Kills the processes in an application's cgroups, except for the spare. Returns how many are left. */
    int killLeftovers(String name, long spareId) {
        Started spare = latest.get(name);
        return cgroups == null
                ? 0
                : cgroups.kill(name::equals, spare != null && spare.pid() == spareId ? spare.cgroup() : null);
    }

    void killAll(Predicate<String> names) {
        if (cgroups != null) {
            cgroups.kill(names, null);
        }
    }

    /** Forgets all other applications. */
    void retain(Set<String> names) {
        latest.keySet().retainAll(names);
    }

    /** Removes the cgroups that have no processes. */
    void prune() {
        if (cgroups != null) {
            cgroups.prune();
        }
    }
}
