package carousel.launcher;

import carousel.launcher.resident.SpawnHelper;
import carousel.logging.FileSink;
import carousel.logging.LineFormat;
import carousel.logging.NodeLog;
import carousel.text.command.CommandFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The main class of a node, which runs one OSGi framework with one state directory. */
public final class Main {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The clock for all timeouts, which stretches them on an overloaded machine. */
    private static final LoadAwareClock CLOCK = LoadAwareClock.ofThisProcess();

    /** The time that bundles have to stop. Unless one blocks, it keeps the stop after the {@link Drain} within 10 s. */
    static final long STOP_TIMEOUT_MILLIS = 9_000;

    /** The time that queued log lines have to reach their targets at exit. */
    private static final long LOG_TIMEOUT_MILLIS = 500;

    private static final long LOG_POLL_MILLIS = 100;

    private static final long LOG_FILE_BYTES = 1 << 20;
    private static final int OLDER_LOG_FILES = 3;

    private Main() {}

    /** Runs a node and exits with its status. */
    public static void main(String[] commandLine) throws InterruptedException {
        String home = System.getProperty("carousel.home");
        if (home == null) {
            System.err.println(
                    "carousel-node: the system property carousel.home must be set to the distribution's directory");
            System.exit(NodeFailure.OTHER);
            return;
        }
        int status;
        try {
            NodeArguments arguments = NodeArguments.parse(commandLine);
            status = switch (arguments.request()) {
                case HELP -> print(NodeArguments.USAGE);
                case VERSION -> print("Carousel " + Version.text() + "\n");
                case RUN -> run(Path.of(home), arguments);
            };
        } catch (CommandFailure e) {
            System.err.println(e.message() + " (see \"carousel-node --help\")");
            status = NodeFailure.OTHER;
        } catch (NodeFailure e) {
            status = exit(e);
        } catch (IOException | RuntimeException | Error e) {
            // This is a bug. Exit explicitly, because the framework's threads would keep the process alive.
            LOGGER.error("the node exits because of an unexpected error", e);
            drainLog();
            status = NodeFailure.OTHER;
        }
        System.exit(status);
    }

    private static int print(String text) {
        System.out.print(text);
        return 0;
    }

    private static int run(Path distribution, NodeArguments arguments)
            throws NodeFailure, IOException, InterruptedException {
        String processName = arguments.processName();
        if (processName != null) {
            nameProcess(processName);
        }
        NodeSettings settings = NodeSettings.of(distribution, arguments);
        Path file = settings.configuration();
        if (file != null && !Files.isReadable(file)) {
            throw new NodeFailure(
                    NodeFailure.CONFIGURATION,
                    "Can't read file " + file + ": "
                            + (Files.exists(file) ? "Permission denied" : "No such file or directory"));
        }
        Path pidFile = arguments.pidFile();
        StateDirectory directory =
                StateDirectory.acquire(settings.state(), pidFile == null ? null : NodeSettings.absolute(pidFile));
        StandaloneFramework node;
        try {
            openLog(directory);
            TemporaryDirectory.choose(directory.path(), settings.home());
            SpawnHelper.pin();
            startTimerThread();
            StateMigration.runFor(directory.path());
            node = StandaloneFramework.start(settings, directory, CLOCK);
        } catch (NodeFailure e) {
            directory.close();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> exit(node, directory), "carousel-stop"));
        Signals.listen(node::dump);
        if (arguments.parentPipe()) {
            exitWhenInputCloses();
        }
        SpawnHelper.verify();
        int status = node.awaitExit();
        drainLog(); // At the task limit, the JVM exits without running the hook.
        return status;
    }

    /** Starts the JDK's thread for the timeouts of futures, which never exits. A later start could be denied. */
    private static void startTimerThread() {
        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {});
    }

    /** Sets the process name that pgrep and killall match. The script {@code carousel-node} sets argv[0] for pidof. */
    private static void nameProcess(String name) {
        try {
            Files.writeString(Path.of("/proc/self/comm"), name);
        } catch (IOException e) {
            LOGGER.warn("Cannot set the process name to {}: {}", name, NodeFailure.reason(e));
        }
    }

    static void drainLog() throws InterruptedException {
        long beginNanos = CLOCK.getAsLong();
        while (!NodeLog.process().drain(LOG_POLL_MILLIS)
                && CLOCK.getAsLong() - beginNanos < TimeUnit.MILLISECONDS.toNanos(LOG_TIMEOUT_MILLIS)) {
            // Wait with a timeout, so that a stuck log target cannot block the exit.
        }
    }

    /** Logs a startup failure and returns its exit status. */
    private static int exit(NodeFailure failure) throws InterruptedException {
        LOGGER.error("{}", failure.getMessage());
        failure.logExitStatus(LOGGER);
        drainLog();
        return failure.exitStatus();
    }

    /**
     * Stops the node in the shutdown hook and halts the JVM. Without the halt, a clean stop by a signal would exit with
     * the signal's status instead of 0.
     */
    private static void exit(StandaloneFramework node, StateDirectory directory) {
        int status = node.failureStatus();
        try {
            status = node.stop(STOP_TIMEOUT_MILLIS);
            drainLog();
            directory.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            System.err.println(
                    "carousel-node: " + directory.path() + " could not be cleaned up: " + NodeFailure.reason(e));
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    /** Opens {@code carousel.log}, which is written regardless of the log targets in corosync.conf. */
    private static void openLog(StateDirectory directory) throws NodeFailure {
        Path file = directory.path().resolve("carousel.log");
        try {
            NodeLog.process()
                    .always(FileSink.rolling(file, LineFormat.DEFAULT, LOG_FILE_BYTES, OLDER_LOG_FILES))
                    .join();
        } catch (IOException e) {
            if (directory.writeProblem() != null) {
                // A full disk must not prevent the start. The targets in corosync.conf still get the log.
                LOGGER.warn("The log {} cannot be written: {}", file, NodeFailure.reason(e));
                return;
            }
            throw new NodeFailure(
                    NodeFailure.STATE_DIRECTORY, "the log " + file + " cannot be written: " + NodeFailure.reason(e));
        }
    }

    private static void exitWhenInputCloses() {
        Thread reader = new Thread(
                () -> {
                    try {
                        // Discard the input. Only its end matters, which shows that the parent has exited.
                        System.in.transferTo(OutputStream.nullOutputStream());
                    } catch (IOException e) {
                        LOGGER.debug("Reading standard input failed", e);
                    }
                    LOGGER.info("the parent process is gone, stopping");
                    System.exit(0);
                },
                "carousel-parent");
        reader.setDaemon(true);
        reader.start();
    }
}
