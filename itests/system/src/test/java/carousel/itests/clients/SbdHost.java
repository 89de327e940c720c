package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A simulated host with a Carousel node, diskless sbd and Pacemaker. A reset kills all its processes. The script {@code
 * sbd-host} explains why it cannot affect the real machine, so start every program of the host through this class.
 */
final class SbdHost {
    private static final String SCRIPT =
            Path.of(System.getProperty("native.dir"), "sbd-host").toString();

    /** The default of sbd. */
    private static final int WATCHDOG_SECONDS = 5;

    private static final List<String> ENVIRONMENT = List.of(
            "env",
            "SBD_WATCHDOG_TIMEOUT=" + WATCHDOG_SECONDS,
            "SBD_SYNC_RESOURCE_STARTUP=yes",
            // These two keep sbd from flushing the disks and using the cgroups of the real machine.
            "SBD_TIMEOUT_ACTION=noflush,reboot",
            "SBD_MOVE_TO_ROOT_CGROUP=no");

    private final Path directory;
    private final BackgroundRun boot;
    private final ProcessHandle init;

    SbdHost(CorosyncCluster cluster, int node, Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        List<String> command = new ArrayList<>(cluster.inside(node));
        command.addAll(List.of(SCRIPT, "boot", Integer.toString(WATCHDOG_SECONDS)));
        boot = new BackgroundRun(directory, command);
        boot.awaitText("ready");
        init = boot.handle().children().findFirst().orElseThrow();
    }

    private List<String> inside(String... arguments) {
        List<String> command = new ArrayList<>(List.of(SCRIPT, "run", Long.toString(init.pid())));
        command.addAll(ENVIRONMENT);
        command.addAll(List.of(arguments));
        return command;
    }

    NodeProcess startNode() throws IOException, InterruptedException {
        return new NodeProcess(
                Path.of(System.getProperty("standard.dir")),
                directory.resolve("node"),
                inside(),
                "-c",
                "/etc/corosync/corosync.conf");
    }

    void startSbdAndPacemaker() throws IOException, InterruptedException {
        run("sh", "-ec", PacemakerIT.PREPARE);
        run("/usr/sbin/sbd", "-T", "-p", "/run/sbd.pid", "watch");
        run("PCMK_logfile=" + directory.resolve("pacemaker.log"), "setsid", "--fork", "/usr/sbin/pacemakerd");
    }

    /** Runs a program that must succeed, and returns what it printed. */
    String run(String... arguments) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(directory, inside(arguments));
        assertEquals(0, run.status(), () -> List.of(arguments) + ": " + run);
        return run.output();
    }

    /** Returns false once the host has been reset and all its processes have exited. */
    boolean isUp() {
        return init.isAlive();
    }

    /** Returns whether the host is up and has a file with this absolute path. */
    boolean hasFile(String path) {
        return Files.exists(Path.of("/proc/" + init.pid() + "/root" + path));
    }

    void powerOff() {
        init.destroyForcibly();
        boot.close();
    }
}
