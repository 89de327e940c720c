package carousel.service.sam.internal.host;

import carousel.api.process.ChildProcesses;
import carousel.api.process.ThreadPools;
import carousel.api.sam.Application;
import carousel.common.bundle.BundleFiles;
import carousel.service.sam.internal.application.output.OutputFile;
import carousel.service.sam.internal.application.output.OutputTrimmer;
import carousel.service.sam.internal.io.StateFiles;
import carousel.service.sam.internal.singleton.lease.Permit;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs applications as local processes. Each has a directory for its output under the node's state directory. */
public final class LocalHost implements ProcessHost {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String DIRECTORY_VARIABLE = "CAROUSEL_SAM";
    private static final String INSTANCE_VARIABLE = "CAROUSEL_SAM_INSTANCE";
    private static final String TOKEN_VARIABLE = "CAROUSEL_SAM_FENCING_TOKEN";

    private static final String GUARD_VARIABLE = LeftoverProcesses.GUARD_VARIABLE;

    /** These file names start with a dot, so they cannot collide with an application's directory. */
    private static final String GUARD_PROGRAM = ".guard.sh";

    private static final String CLIENT = ".carousel-sam-client.jar";

    /** The variables that select a program's encoding, in order of precedence. */
    private static final List<String> LOCALE_VARIABLES = List.of("LC_ALL", "LC_CTYPE", "LANG");

    private final Path directory;

    /**
     * The directory's device and inode, which make this node's process marks unique on the machine. The path would not
     * do: a node in a container may use the same path and process ids.
     */
    private final String directoryId;

    private final Path java;
    private final Path runtimeDirectory;
    private final boolean isRoot;
    private final Confinement confinement;
    private final SystemdUnits units;

    /** The accounts by user and group, so that health checks and automatic restarts need no lookup. */
    private final Map<List<String>, Account> accounts = new ConcurrentHashMap<>();

    /** The offset in each application's output file at which the output of its latest instance begins. */
    private final Map<String, Long> outputOffsets = new ConcurrentHashMap<>();

    private final OutputTrimmer trimmer = new OutputTrimmer(
            ThreadPools.upTo(1, "carousel-sam-output", Duration.ofSeconds(10)),
            this::output,
            (name, removedBytes) ->
                    outputOffsets.computeIfPresent(name, (_, offset) -> Math.max(0, offset - removedBytes)));

    /** Creates the directory, accessible only to the node's user, and unpacks the scripts and the client library. */
    public LocalHost(Path directory, Path runtimeDirectory) throws IOException {
        this.runtimeDirectory = runtimeDirectory;
        this.isRoot = Account.isNodeRoot();
        this.directory = directory.toAbsolutePath();
        this.java = Path.of(System.getProperty("java.home"), "bin", "java");
        Files.createDirectories(this.directory);
        Files.setPosixFilePermissions(this.directory, PosixFilePermissions.fromString("rwx------"));
        this.directoryId =
                Files.readAttributes(this.directory, BasicFileAttributes.class).fileKey() + "/";
        unpack("/guard.sh", GUARD_PROGRAM);
        unpack("/carousel-sam-client.jar", CLIENT);
        confinement = new Confinement(
                unpack("/start.sh", ".start.sh"),
                unpack("/reaper.pl", ".reaper.pl"),
                ApplicationCgroups.locate(Integer.toHexString(directoryId.hashCode())));
        unpack("/parts.sh", ".parts.sh");
        unpack("/mounts.sh", ".mounts.sh");
        unpack("/evidence.sh", ".evidence.sh");
        unpack("/signals.sh", ".signals.sh");
        Path sessionsScript = unpack("/sessions.pl", ".sessions.pl");
        if (isRoot && Systemd.isRunning()) {
            LoginSessions.leaveBeforeShutdown(sessionsScript);
        }
        unpack("/stop-order.pl", ".stop-order.pl");
        unpack("/disk.sh", DiskScript.FILE);
        unpack("/scsi.sh", ".scsi.sh");
        unpack("/reservation.sh", ReservationScript.FILE);
        units = new SystemdUnits(
                this.directory, new UnitScript(unpack("/unit.sh", ".unit.sh"), unitRecords(runtimeDirectory)));
    }

    /** Returns the directory of the files that the scripts keep for units. */
    static Path unitRecords(Path runtimeDirectory) {
        return runtimeDirectory.resolve("units");
    }

    private Path unpack(String resource, String name) throws IOException {
        StateFiles.update(directory.resolve(name), BundleFiles.read(LocalHost.class, resource));
        return directory.resolve(name);
    }

    public Path directory() {
        return directory;
    }

    /** Returns a command that runs a main class on the node's Java, with the client library on the class path. */
    public List<String> javaCommand(String mainClass, String classPath, List<String> options) {
        String client = clientLibrary().toString();
        List<String> arguments = new ArrayList<>(List.of(java.toString()));
        arguments.addAll(options);
        arguments.addAll(
                List.of("-cp", classPath.isEmpty() ? client : classPath + File.pathSeparator + client, mainClass));
        return arguments;
    }

    /**
     * Returns the value of {@link #GUARD_VARIABLE} for an application, without its last part, the guard's process id.
     */
    private String mark(String name) {
        return directoryId + name + "/";
    }

    private Path workingDirectory(Application application) {
        Path given = application.workingDirectory();
        if (given != null) {
            return given;
        }
        return application.user().isEmpty() ? directory.resolve(application.name()) : Path.of("/");
    }

    /** Removes the cgroups that have no processes. Call it after the supervisor has stopped. */
    public void close() {
        confinement.prune();
        units.close();
    }

    @Override
    public Units units() {
        return units;
    }

    /** Returns whether the units of the instance with this guard have all become active. Thread-safe. */
    boolean areUnitsReady(Application application, long guardId) throws IOException {
        return units.script().isReady(application, guardId);
    }

    @Override
    public @Nullable String problem(Application application) {
        return problem(application, false);
    }

    /** Works like {@link #problem}, but also looks for the faults that only a start would show otherwise. Thread-safe. */
    @Nullable
    String takeoverProblem(Application application) throws IOException {
        String problem = problem(application, true);
        return problem != null
                ? problem
                : HostRequirements.executionProblem(
                        application,
                        switchesUser(application) ? account(application).userId() : 0);
    }

    private @Nullable String problem(Application application, boolean isSpare) {
        String unitProblem = HostRequirements.unitProblem(application, isSpare);
        if (unitProblem != null) {
            return unitProblem;
        }
        try {
            Optional<String> danger = UnitSafety.problem(application);
            if (danger.isPresent()) {
                return danger.get();
            }
            if (!application.user().isEmpty()) {
                lookUpAccount(application);
            }
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
        return HostRequirements.commandProblem(application, arguments(application), workingDirectory(application));
    }

    /** Returns the application's command. If an update has removed the node's Java, the present one replaces it. */
    private List<String> arguments(Application application) {
        List<String> arguments = new ArrayList<>(application.command());
        if (!arguments.isEmpty() && arguments.get(0).equals(java.toString()) && !Files.exists(java)) {
            Path selected = Path.of(System.getenv().getOrDefault("JAVA_HOME", "/usr"), "bin", "java");
            arguments.set(0, Files.isExecutable(selected) ? selected.toString() : "java");
        }
        return arguments;
    }

    /** Returns why a program of the application cannot be run, or null. Thread-safe. */
    @Nullable
    String programProblem(Application application, String program) {
        return HostRequirements.programProblem(application, workingDirectory(application), program);
    }

    @Override
    public Process start(Application application, int instance, long guardId, @Nullable Permit permit)
            throws IOException {
        // The program may have been removed since the last check.
        List<String> arguments = arguments(application);
        String problem = HostRequirements.commandProblem(application, arguments, workingDirectory(application));
        if (problem != null) {
            throw new IOException(problem);
        }
        String name = application.name();
        Files.createDirectories(directory.resolve(name));
        if (application.warningSignal().equals("QUIT") && !ChildProcesses.canResetSignals()) {
            LOG.warn(
                    "{} may start with its warn_signal QUIT blocked, because /usr/bin/env lacks --default-signal."
                            + " Install GNU coreutils 8.31 or newer, or choose another signal.",
                    name);
        }
        boolean isUnit = !application.unit().isEmpty();
        boolean hasReaper = !isUnit && confinement.hasReaper();
        Process started;
        if (isUnit) {
            UnitChain chain = prepareUnits(application, permit);
            started = Systemd.startInScope(() -> {
                List<String> script =
                        units.script().instanceCommand(application, chain, ReservationScript::kernelNames);
                return ofInstance(command(application, List.of(), script, guardId), application, instance, permit);
            });
        } else {
            List<String> prefix = confinement.instancePrefix(application, guardId, instance);
            started = ChildProcesses.start(
                    ofInstance(command(application, prefix, arguments, guardId), application, instance, permit));
        }
        Process process = hasReaper ? ReapedProcess.await(started) : started;
        confinement.started(name, guardId, instance, process);
        return process;
    }

    /** Adds the output and the variables of an instance to its command. */
    private ProcessBuilder ofInstance(
            ProcessBuilder builder, Application application, int instance, @Nullable Permit permit) throws IOException {
        String name = application.name();
        boolean hasReaper = application.unit().isEmpty() && confinement.hasReaper();
        if (hasReaper) {
            Map<String, String> environment = builder.environment();
            environment.put(LeftoverProcesses.REAPER_VARIABLE, environment.remove(GUARD_VARIABLE));
            environment.put("PERL_BADLANG", "0"); // no warning about an unknown locale
        }
        builder.redirectErrorStream(!hasReaper)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(output(name).path().toFile()));
        if (application.hasSpare()) {
            builder.redirectInput(ProcessBuilder.Redirect.PIPE);
        }
        builder.environment().put(INSTANCE_VARIABLE, Integer.toString(instance));
        if (switchesUser(application)) {
            output(name).giveTo(account(application).userId());
        }
        if (permit != null) {
            if (permit.isExpired()) {
                throw new IOException("this node lost the singleton while it was preparing the start");
            }
            builder.environment().put(TOKEN_VARIABLE, Long.toString(permit.token()));
        }
        return builder;
    }

    /** Returns the units of an instance that starts now. A singleton's release is left to the watchdog too. */
    private UnitChain prepareUnits(Application application, @Nullable Permit permit) throws IOException {
        UnitChain chain = units.prepareStart(application);
        if (permit != null && chain.needsRelease() && !permit.holdWatchdog() && chain.requiresWatchdog(application)) {
            throw new IOException("its mount needs an armed watchdog, which this node does not have");
        }
        return chain;
    }

    @Override
    public void beginOutput(String name) {
        outputOffsets.put(name, output(name).sizeBytes());
        trimmer.forget(name);
    }

    /** Prepares a health command. Thread-safe. */
    ProcessBuilder checkCommand(Application application, List<String> arguments, long guardId) throws IOException {
        List<String> prefix = confinement.checkPrefix(application, guardId);
        ProcessBuilder builder = command(application, prefix, arguments, guardId);
        List<String> command = builder.command();
        if (!prefix.isEmpty()) {
            // The prefix resets the signals, so the program that would do so before setsid need not run.
            command.subList(0, Collections.indexOfSubList(command, prefix) - 1).clear();
        }
        return builder;
    }

    /** Prepares a command that runs in the application's directory and is killed with the application. */
    private ProcessBuilder command(Application application, List<String> prefix, List<String> arguments, long guardId)
            throws IOException {
        // setsid makes a new process group whose id is the pid.
        ProcessBuilder builder = ChildProcesses.builder(List.of("setsid"))
                .directory(workingDirectory(application).toFile())
                .redirectInput(new File("/dev/null"));
        builder.command().addAll(prefix);
        Map<String, String> variables = new TreeMap<>(application.environment());
        variables.keySet().removeAll(Set.of(DIRECTORY_VARIABLE, GUARD_VARIABLE, INSTANCE_VARIABLE, TOKEN_VARIABLE));
        if (application.command().stream().findFirst().equals(Optional.of(java.toString()))
                && LOCALE_VARIABLES.stream().noneMatch(variables::containsKey)) {
            useLocaleOfNode(variables);
        }
        Path shared = switchesUser(application) ? runtimeDirectory(application.name()) : directory;
        if (application.user().isEmpty() && prefix.isEmpty()) {
            builder.command().addAll(arguments);
            builder.environment().putAll(variables);
        } else if (application.user().isEmpty()) {
            DeferredVariables.appendCommand(builder, variables, arguments);
        } else {
            Account account = account(application);
            builder.environment().clear();
            builder.environment().putAll(account.environment());
            if (isRoot) {
                builder.command().addAll(account.switchCommand());
            }
            String client = shared.resolve(CLIENT).toString();
            DeferredVariables.appendCommand(
                    builder,
                    variables,
                    arguments.stream()
                            .map(argument -> argument.replace(clientLibrary().toString(), client))
                            .toList());
        }
        builder.environment()
                .put(DIRECTORY_VARIABLE, shared.resolve(application.name()).toString());
        builder.environment().put(GUARD_VARIABLE, mark(application.name()) + guardId);
        return builder;
    }

    /** Returns whether the application runs as a user who cannot enter the state directory. */
    public boolean switchesUser(Application application) {
        return isRoot && !application.user().isEmpty();
    }

    /** Returns the directory for the socket of such an application. Its name is short, and unique on the machine. */
    public Path runtimeDirectory(String name) {
        return runtimeDirectory.resolve(UUID.nameUUIDFromBytes(mark(name).getBytes(StandardCharsets.UTF_8))
                .toString());
    }

    public Path clientLibrary() {
        return directory.resolve(CLIENT);
    }

    /** Returns the account of an application that has a user. Thread-safe. */
    public Account account(Application application) throws IOException {
        Account known = accounts.get(List.of(application.user(), application.group()));
        return known == null ? lookUpAccount(application) : known;
    }

    /** Looks the account up, and replaces the cached one. Thread-safe. */
    Account lookUpAccount(Application application) throws IOException {
        Account account = HostRequirements.account(application);
        accounts.put(List.of(application.user(), application.group()), account);
        return account;
    }

    /** Passes the node's locale to a Java application, so that it decodes its arguments as the node encoded them. */
    private static void useLocaleOfNode(Map<String, String> environment) {
        for (String name : LOCALE_VARIABLES) {
            String value = System.getenv(name);
            if (value != null) {
                environment.put(name, value);
            }
        }
    }

    private OutputFile output(String name) {
        return new OutputFile(directory.resolve(name).resolve(OutputFile.NAME));
    }

    @Override
    public Process startGuard(Application application) throws IOException {
        return application.unit().isEmpty()
                ? ChildProcesses.start(guardCommand(application))
                : Systemd.startInScope(() -> guardCommand(application));
    }

    private ProcessBuilder guardCommand(Application application) throws IOException {
        String name = application.name();
        // The guard gets its own session, so that Ctrl-C in the node's terminal does not kill it.
        List<String> command = new ArrayList<>(List.of("setsid"));
        if (!application.unit().isEmpty()) {
            command.addAll(Systemd.inOwnScope("guard", name));
        }
        command.addAll(List.of(
                "sh",
                directory.resolve(GUARD_PROGRAM).toString(),
                mark(name),
                confinement.cgroupPrefix(name),
                application.unit().isEmpty() ? "" : units.script().record(name)));
        ProcessBuilder builder = ChildProcesses.builder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment()
                .keySet()
                // Remove the values that the node has inherited if it is itself a supervised application.
                .removeAll(Set.of(DIRECTORY_VARIABLE, GUARD_VARIABLE));
        return builder;
    }

    @Override
    public ExitReport inspect(String name, long guardId, int instance, Process process) {
        return confinement.inspect(name, guardId, instance, process);
    }

    @Override
    public boolean hasLeftovers(String name, long spareId) {
        return LeftoverProcesses.exist(spareId, value -> value.startsWith(mark(name)));
    }

    @Override
    public int killLeftovers(String name, long spareId) {
        // The marks also find a process that has moved to another cgroup, as su can do.
        return Math.max(
                confinement.killLeftovers(name, spareId),
                LeftoverProcesses.kill(spareId, value -> value.startsWith(mark(name))));
    }

    @Override
    public void killOrphans(Set<String> names) {
        confinement.killAll(name -> !names.contains(name));
        LeftoverProcesses.kill(
                0,
                value -> value.startsWith(directoryId)
                        && names.stream().noneMatch(name -> value.startsWith(mark(name))));
    }

    @Override
    public void deleteFilesExcept(Set<String> names) {
        outputOffsets.keySet().stream().filter(name -> !names.contains(name)).forEach(trimmer::forget);
        outputOffsets.keySet().retainAll(names);
        confinement.retain(names);
        new RemovedApplications(directory, units).deleteFilesExcept(names);
    }

    @Override
    public List<String> lastLines(String name) {
        return output(name).lastLines(outputOffsets.getOrDefault(name, 0L));
    }

    @Override
    public void trimOutput(String name) {
        trimmer.poll(name);
    }
}
