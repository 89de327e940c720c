package carousel.service.sam.internal.host;

import carousel.text.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Queries systemd through {@code systemctl}, which needs no D-Bus daemon for root. The methods block. */
final class Systemd {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Systemd() {}

    /** Returns whether the host was booted with systemd, as sd_booted(3) does. */
    static boolean isRunning() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    /** Returns properties of a unit. {@code names} are separated by commas. */
    static Map<String, String> properties(String unit, boolean isUserUnit, String names) throws IOException {
        Program.Result result = Programs.run(
                Program.of(List.of(
                        "systemctl", isUserUnit ? "--user" : "--system", "show", "--property=" + names, "--", unit)),
                TIMEOUT);
        if (!result.succeeded()) {
            throw new IOException("systemctl cannot show " + unit + " (" + Programs.failure(result) + ")");
        }
        Map<String, String> properties = new HashMap<>();
        result.output()
                .lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> properties.put(pair[0], pair[1]));
        return properties;
    }

    /**
     * Returns a command prefix that moves a process out of the node's unit, so that it survives when systemd kills or
     * freezes that unit. The process keeps its pid and its pipes, and is not stopped early at a system shutdown.
     */
    static List<String> inOwnScope(String role, String application) {
        return List.of(
                "systemd-run",
                "--scope",
                "--quiet",
                "--collect",
                "--unit=carousel-" + role + "-" + application + "-"
                        + UUID.randomUUID().toString().substring(0, 8),
                "--description=Carousel: " + role + " of the application " + application,
                "--property=DefaultDependencies=no");
    }

    /** Returns why the node cannot run a unit, or null. */
    static @Nullable String problem(String unit) {
        try {
            if (!isRunning()) {
                return "its unit " + unit + " requires systemd, which does not run on this host";
            }
            if (!Account.isNodeRoot()) {
                return "its unit " + unit + " requires a node that runs as root";
            }
            return problem(unit, properties(unit, false, "Id,LoadState,Type,CanStart,CanStop,MainPID"));
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    static @Nullable String problem(String unit, Map<String, String> properties) {
        String state = properties.getOrDefault("LoadState", "not-found");
        if (!state.equals("loaded")) {
            return state.equals("not-found")
                    ? "there is no unit " + unit
                    : "systemd has not loaded its unit " + unit + " (" + state + ")";
        }
        if ("corosync.service".equals(properties.get("Id"))
                || Long.toString(ProcessHandle.current().pid()).equals(properties.get("MainPID"))) {
            return "its unit " + unit + " runs the node itself";
        }
        if ("oneshot".equals(properties.get("Type"))) {
            return "its unit " + unit + " has Type=oneshot, and so no processes that the node could watch and kill;"
                    + " name the unit that runs the server, such as postgresql@15-main.service";
        }
        if ("no".equals(properties.get("CanStart")) || "no".equals(properties.get("CanStop"))) {
            return "its unit " + unit + " refuses to be started or stopped with systemctl";
        }
        return null;
    }

    /** Returns how systemd would start a unit by itself and how to prevent that, or an empty string. */
    static String autostart(String unit) throws IOException {
        Map<String, String> properties = properties(unit, false, "UnitFileState,TriggeredBy");
        String triggers = properties.getOrDefault("TriggeredBy", "");
        return switch (properties.getOrDefault("UnitFileState", "")) {
            case "enabled" -> unit + " is enabled at boot. Run \"systemctl disable " + unit + "\".";
            case "enabled-runtime" ->
                unit + " is enabled in /run, probably at each boot by a generator. Turn its automatic start off.";
            default -> triggers.isEmpty() ? "" : unit + " is triggered by " + triggers + ". Disable and stop that.";
        };
    }
}
