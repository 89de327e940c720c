package carousel.api.process;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Prepares child processes of the node. A plain {@link ProcessBuilder} passes on the node's ignored signals, and
 * environment variables that are meant for the node alone.
 *
 * <p>All methods are thread-safe. They access the disk and must not be called on the event loop.
 */
public final class ChildProcesses {
    /** The environment variable in which the start script lists the variables it changed, separated by spaces. */
    private static final String CHANGED_VARIABLES = "CAROUSEL_CHANGED_ENV";

    /**
     * The prefix of the variables in which the start script saves original values: the value of NAME is saved in {@code
     * CAROUSEL_ORIGINAL_NAME}.
     */
    private static final String ORIGINAL_PREFIX = "CAROUSEL_ORIGINAL_";

    /** The variables with which systemd and the shell describe the node's own process. */
    private static final Set<String> PROCESS_VARIABLES = Set.of(
            "NOTIFY_SOCKET",
            "WATCHDOG_PID",
            "WATCHDOG_USEC",
            "LISTEN_PID",
            "LISTEN_FDS",
            "LISTEN_FDNAMES",
            "INVOCATION_ID",
            "JOURNAL_STREAM",
            "SYSTEMD_EXEC_PID",
            "MEMORY_PRESSURE_WATCH",
            "MEMORY_PRESSURE_WRITE",
            "STATE_DIRECTORY",
            "LOGS_DIRECTORY",
            "RUNTIME_DIRECTORY",
            "PWD",
            "_");

    /** Unblocks all signals and restores their default dispositions. GNU coreutils 8.31 introduced the option. */
    private static final List<String> SIGNAL_RESET = List.of("/usr/bin/env", "--default-signal");

    private static volatile boolean isSignalResetAvailable;

    private ChildProcesses() {}

    /**
     * Returns a builder for a program that starts with the environment that the administrator gave the node. If
     * {@link #canResetSignals} is true, the program also starts with an empty signal mask and default dispositions.
     * The process id is the program's own.
     *
     * @param command the program and its arguments. A name without a slash is looked up in the node's {@code PATH}.
     *     If the program does not exist, {@link ProcessBuilder#start} throws an {@link IOException} as usual.
     */
    public static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(withSignalReset(command));
        restoreEnvironment(builder.environment());
        return builder;
    }

    /**
     * Starts a process. Use this instead of {@link ProcessBuilder#start}, which throws an error and leaves the new
     * process running if the JDK cannot start the thread that waits for it.
     *
     * @throws IOException if the program cannot be started; it is not running then
     */
    public static Process start(ProcessBuilder builder) throws IOException {
        Optional<List<String>> earlier = childrenOfThisThread();
        try {
            return builder.start();
        } catch (OutOfMemoryError e) {
            DaemonThreads.countFailedStart();
            for (String pid : childrenOfThisThread().orElse(List.of())) {
                if (earlier.isPresent() && !earlier.get().contains(pid)) {
                    ProcessHandle.of(Long.parseLong(pid)).ifPresent(ChildProcesses::kill);
                }
            }
            throw new IOException("the node is at its task limit or short of memory", e);
        }
    }

    /** Returns the ids of the processes that the current thread has started, if the kernel lists them. */
    private static Optional<List<String>> childrenOfThisThread() {
        // Unlike a channel, this stream also works on an interrupted thread.
        try (InputStream list = new FileInputStream("/proc/thread-self/children")) {
            String pids = new String(list.readAllBytes(), StandardCharsets.US_ASCII).strip();
            return Optional.of(pids.isEmpty() ? List.of() : List.of(pids.split(" ", -1)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Waits for a process to exit. Kills it and its descendants on a timeout or an interrupt.
     *
     * @return true if the process exited by itself within the timeout
     */
    public static boolean waitOrKill(Process process, long timeoutMillis) throws InterruptedException {
        try {
            return process.waitFor(timeoutMillis, TimeUnit.MILLISECONDS);
        } finally {
            if (process.isAlive()) {
                // List the descendants first, because they get a new parent when the process dies.
                List<ProcessHandle> descendants = process.descendants().toList();
                process.destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static void kill(ProcessHandle process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns whether this system's {@code env} can reset signals. BusyBox and old versions of coreutils cannot. */
    public static boolean canResetSignals() {
        // Only success is cached, because a failure may be a temporary shortage of processes or memory.
        if (!isSignalResetAvailable && probeSignalReset()) {
            isSignalResetAvailable = true;
        }
        return isSignalResetAvailable;
    }

    private static boolean probeSignalReset() {
        try {
            Process probe = start(new ProcessBuilder(SIGNAL_RESET)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD));
            return probe.waitFor() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static List<String> withSignalReset(List<String> command) {
        File program = find(command.get(0));
        if (program == null || !canResetSignals()) {
            return new ArrayList<>(command);
        }
        List<String> wrapped = new ArrayList<>(SIGNAL_RESET);
        if (program.getPath().contains("=")) {
            // env would parse a path with "=" as an assignment, so run the program through "nice -n 0".
            wrapped.addAll(List.of("nice", "-n", "0"));
        }
        wrapped.add(program.getPath());
        wrapped.addAll(command.subList(1, command.size()));
        return wrapped;
    }

    /** Returns the absolute path of an executable program, or null if there is none. */
    private static @Nullable File find(String program) {
        if (program.contains("/")) {
            return executable(new File(program));
        }
        String path = System.getenv().getOrDefault("PATH", "/bin:/usr/bin");
        for (String directory : path.split(File.pathSeparator, -1)) {
            File found = executable(new File(directory.isEmpty() ? "." : directory, program));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static @Nullable File executable(File file) {
        return file.isFile() && file.canExecute() ? file.getAbsoluteFile() : null;
    }

    /** Reverts the changes of the start script, and removes the variables that describe the node's process. */
    static void restoreEnvironment(Map<String, String> environment) {
        String changed = environment.remove(CHANGED_VARIABLES);
        if (changed != null) {
            for (String name : Set.copyOf(List.of(changed.split(" ", -1)))) {
                String original = environment.remove(ORIGINAL_PREFIX + name);
                if (original == null) {
                    environment.remove(name);
                } else {
                    environment.put(name, original);
                }
            }
        }
        PROCESS_VARIABLES.forEach(environment::remove);
    }
}
