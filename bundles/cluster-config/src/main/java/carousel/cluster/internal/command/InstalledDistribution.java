package carousel.cluster.internal.command;

import carousel.cluster.internal.store.ClusterException;
import carousel.common.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs the programs of the distribution and controls its systemd service.
 *
 * @param home the directory of the distribution
 * @param timeout the limit for each program, apart from those that stop or restart the service
 */
record InstalledDistribution(Path home, Duration timeout) {
    private static final String UNIT = "corosync.service";

    /** Well above the longest wait of a program, which is that of {@code cluster status --wait}. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    /** Stopping the service stops Pacemaker first, whose unit allows 30 minutes for that. */
    private static final Duration STOP_TIMEOUT = Duration.ofHours(1);

    InstalledDistribution(Path home) {
        this(home, DEFAULT_TIMEOUT);
    }

    /** Returns whether systemd runs, and its corosync.service starts Carousel instead of the Corosync daemon. */
    boolean hasService() throws ClusterException {
        return Files.isDirectory(Path.of("/run/systemd/system"))
                && query("systemctl", "show", "--property=ExecStart", UNIT).contains("carousel-node");
    }

    boolean isServiceEnabledAndActive() throws ClusterException {
        return query("systemctl", "is-enabled", UNIT).equals("enabled")
                && query("systemctl", "is-active", UNIT).equals("active");
    }

    void stopService() throws ClusterException {
        require("Cannot stop " + UNIT + ".", STOP_TIMEOUT, "systemctl", "stop", UNIT);
    }

    /** Enables the service, and runs {@code verb}, which is start or restart. */
    void startService(String verb) throws ClusterException {
        String failure = "The configuration is written, but the node did not start. See \"journalctl -u "
                + "corosync\", then run \"systemctl enable --now corosync\".";
        // Enabling reloads systemd, which takes long.
        if (!query("systemctl", "is-enabled", UNIT).equals("enabled")) {
            require(failure, timeout, "systemctl", "enable", UNIT);
        }
        require(failure, STOP_TIMEOUT, "systemctl", verb, UNIT);
    }

    /** Runs the lenient check, because a machine may join before it has what a section needs, such as a certificate. */
    void check(Path file, String nodeName) throws ClusterException {
        require(
                "This machine cannot use the configuration. Nothing was changed.",
                timeout,
                program("carousel-check"),
                "-t",
                "--node",
                nodeName,
                file.toString());
    }

    /** Waits until the node of the service has its vote, and returns the cluster's status. */
    String awaitVote() throws ClusterException {
        return require(
                "The node was added, but has not finished joining.",
                timeout,
                program("carousel"),
                "cluster",
                "--state",
                "/var/lib/corosync",
                "status",
                "--wait");
    }

    String program(String name) {
        return home.resolve("bin").resolve(name).toString();
    }

    private static String require(String failure, Duration limit, String... command) throws ClusterException {
        Program.Result result = execute(limit, command);
        String output = result.output().strip();
        if (result.timedOut()) {
            throw new ClusterException((failure + "\n" + timeoutMessage(limit, command) + "\n" + output).strip());
        } else if (!result.succeeded()) {
            throw new ClusterException(failure + "\n" + output);
        }
        return output;
    }

    /** Returns a program's output, whatever its exit status. */
    private String query(String... command) throws ClusterException {
        Program.Result result = execute(timeout, command);
        if (result.timedOut()) {
            throw new ClusterException(timeoutMessage(timeout, command));
        }
        return result.output().strip();
    }

    private static String timeoutMessage(Duration limit, String... command) {
        return "\"" + String.join(" ", command) + "\" did not finish within " + limit.toSeconds()
                + " s and was killed.";
    }

    private static Program.Result execute(Duration limit, String... command) throws ClusterException {
        try {
            return Program.of(List.of(command)).run(limit);
        } catch (IOException e) {
            throw new ClusterException(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("The command was interrupted.");
        }
    }
}
