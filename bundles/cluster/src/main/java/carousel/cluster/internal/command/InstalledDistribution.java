package carousel.cluster.internal.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.cluster.internal.store.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Runs the programs of the distribution and controls its systemd service.
 *
 * @param home the directory of the distribution
 */
record InstalledDistribution(Path home) {
    private static final String UNIT = "corosync.service";

    private record Result(int status, String output) {}

    /** Returns whether systemd runs, and its corosync.service starts Carousel instead of the Corosync daemon. */
    boolean hasService() throws ClusterException {
        return Files.isDirectory(Path.of("/run/systemd/system"))
                && run("systemctl", "show", "--property=ExecStart", UNIT)
                        .output()
                        .contains("carousel-node");
    }

    void stopService() throws ClusterException {
        require("Cannot stop " + UNIT + ".", "systemctl", "stop", UNIT);
    }

    void startService() throws ClusterException {
        String failure = "The configuration is written, but the node did not start. See \"journalctl -u "
                + "corosync\", then run \"systemctl enable --now corosync\".";
        // Enabling reloads systemd, which takes long.
        if (!run("systemctl", "is-enabled", UNIT).output().equals("enabled")) {
            require(failure, "systemctl", "enable", UNIT);
        }
        require(failure, "systemctl", "restart", UNIT);
    }

    void check(Path file, String nodeName) throws ClusterException {
        require(
                "This machine cannot use the configuration. Nothing was changed.",
                program("carousel-check"),
                "--node",
                nodeName,
                file.toString());
    }

    /** Waits until the node of the service has its vote, and returns the cluster's status. */
    String awaitVote() throws ClusterException {
        return require(
                "The node was added, but has not finished joining.",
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

    private static String require(String failure, String... command) throws ClusterException {
        Result result = run(command);
        if (result.status() != 0) {
            throw new ClusterException(failure + "\n" + result.output());
        }
        return result.output();
    }

    private static Result run(String... command) throws ClusterException {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            return new Result(process.waitFor(), output);
        } catch (IOException e) {
            throw new ClusterException(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("The command was interrupted.");
        }
    }
}
