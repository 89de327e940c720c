package carousel.service.sam.internal.host;

import carousel.common.process.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the drop-ins with which systemd skips every start of a unit that no instance has allowed. They are in /etc, so
 * that they also apply at the boot and while the node is down. The methods block.
 *
 * <p>A failed condition is no error. An assertion would fail package scripts, and the boot if fstab has the mount.
 *
 * @param stateDirectory identifies the node, which changes no drop-in of another node on this host
 */
record UnitDropIns(Path stateDirectory, UnitScript script) {
    private static final Path UNITS = Path.of("/etc/systemd/system");

    /** The name sorts last, because a later drop-in could reset the conditions. */
    static final String NAME = "zz-carousel.conf";

    /** Marks the stop command that keeps {@code TimeoutStopSec} from beginning before the node sends the signals. */
    static final String WAITING_COMMAND = "CAROUSEL_SAM_WAIT";

    private static final String APPLICATION = "# Application: ";
    private static final String ALIAS = "# Listed as: ";
    private static final String NO_STOP_SIGNAL = "KillSignal=SIGCONT\n";
    private static final String WAIT_FOR_ALL = "KillMode=control-group\n";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    static Path file(String unit) {
        return UNITS.resolve(unit + ".d").resolve(NAME);
    }

    private String header() {
        return "# Carousel lets this unit start only when the cluster runs it on this node.\n"
                + "# The node rewrites this file, and deletes it when the application is removed.\n"
                + "# Node: " + stateDirectory.toString().replaceAll("[\\p{Cntrl}\\\\]", "?") + "\n"
                + APPLICATION;
    }

    /** Returns the application of each unit that has a drop-in of this node. */
    Map<String, String> applications() throws IOException {
        Map<String, String> applications = new TreeMap<>();
        contents().forEach((unit, content) -> {
            if (content.startsWith(header())) {
                applications.put(unit, content.substring(header().length()).split("\n", 2)[0]);
            }
        });
        return applications;
    }

    /** Returns the unit that had this alias when its drop-in was written. */
    static Optional<String> unitWithAlias(String alias) throws IOException {
        return contents().entrySet().stream()
                .filter(dropIn -> dropIn.getValue().contains("\n" + ALIAS + alias + "\n"))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Map<String, String> contents() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(UNITS, "*.{service,mount}.d")) {
            for (Path directory : directories) {
                String unit = String.valueOf(directory.getFileName()).replaceFirst("\\.d$", "");
                contents.put(unit, read(unit));
            }
        }
        return contents;
    }

    private static String read(String unit) throws IOException {
        return Files.exists(file(unit)) ? new String(Files.readAllBytes(file(unit)), StandardCharsets.UTF_8) : "";
    }

    /**
     * Lets a unit start only while {@code listedUnit} may. Returns whether that has changed the file.
     *
     * @param alias the name by which the application lists the unit, or null if that is its real name
     * @param settings the unit's present {@code KillMode} and {@code Type}
     */
    boolean write(
            String application, String unit, String listedUnit, @Nullable String alias, Map<String, String> settings)
            throws IOException {
        Path permit = script.directory().resolve(listedUnit);
        String present = read(unit);
        String content = header() + application + "\n"
                + (alias == null ? "" : ALIAS + alias + "\n")
                + "# On a machine that has left the cluster, disable the unit, delete this file, and reload systemd.\n"
                + "[Unit]\n"
                + "CollectMode=inactive\n" // systemd must remember a failed stop
                + "ConditionPathExists=" + permit + ".env\n"
                + "ConditionPathExists=!" + permit + ".stopping\n";
        boolean isListedService = unit.equals(listedUnit) && unit.endsWith(".service");
        // For nodes of 0.8.0: an instance that such a node has started relies on the signals of systemd.
        if (isListedService && (present.contains(NO_STOP_SIGNAL) || !script.hasRecord(application))) {
            content += signalSettings(
                    "mixed".equals(settings.get("KillMode")) || present.contains(WAIT_FOR_ALL),
                    "oneshot".equals(settings.get("Type")));
        }
        if (present.equals(content)) {
            return false;
        }
        script.createDirectory();
        Path staged = Files.writeString(script.directory().resolve(NAME), content);
        Path file = file(unit);
        runOnHost("install", "-D", "--mode=0644", staged.toString(), file.toString());
        run(List.of("sync", file.toString(), String.valueOf(file.getParent()), UNITS.toString()));
        return true;
    }

    /** Returns the settings that leave the stop signals to {@code signals.sh}, which otherwise adds them at a start. */
    private static String signalSettings(boolean isMixed, boolean isOneshot) {
        return "# The node sends the unit's own stop signal, in an order that lets all processes finish.\n"
                + "[Service]\n"
                + "Environment=CAROUSEL_SAM_UNIT=%n XDG_SESSION_DESKTOP=%n\n"
                + "SendSIGHUP=no\n"
                + "RestartKillSignal=SIGCONT\n"
                + (isOneshot
                        ? ""
                        : "ExecStop=-+/usr/bin/env " + WAITING_COMMAND
                                + "=1 sh -c 'grep -qsx -e su -e runuser /proc/$$MAINPID/comm || exec sleep 5'\n")
                + NO_STOP_SIGNAL
                + (isMixed ? WAIT_FOR_ALL : "");
    }

    void delete(String unit) throws IOException {
        runOnHost("rm", "-f", file(unit).toString());
        runOnHost(
                "rmdir", "--ignore-fail-on-non-empty", String.valueOf(file(unit).getParent()));
    }

    void reloadSystemd() throws IOException {
        run(List.of("systemctl", "daemon-reload"));
    }

    /** Has systemd run a command, so that /etc can stay read-only for the node and its applications. */
    private static void runOnHost(String... command) throws IOException {
        List<String> line = new ArrayList<>(List.of(
                "systemd-run",
                "--quiet",
                "--collect",
                "--service-type=oneshot",
                "--property=DefaultDependencies=no",
                "--description=Carousel: update a drop-in"));
        line.addAll(List.of(command));
        run(line, String.join(" ", command));
    }

    private static void run(List<String> command) throws IOException {
        run(command, String.join(" ", command));
    }

    private static void run(List<String> command, String shown) throws IOException {
        Program.Result result = Systemd.request(command, TIMEOUT);
        if (!result.succeeded()) {
            throw new IOException("\"" + shown + "\" has failed (" + Programs.failure(result) + ")");
        }
    }
}
