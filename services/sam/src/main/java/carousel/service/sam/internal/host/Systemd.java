package carousel.service.sam.internal.host;

import carousel.api.process.ChildProcesses;
import carousel.common.process.Program;
import carousel.service.sam.internal.application.requirement.UnitRequirements;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queries systemd through {@code systemctl}, which needs no D-Bus daemon for root. The methods block. */
final class Systemd {
    static final String NODE_UNIT = "corosync.service";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final long POLL_MILLIS = 5;
    private static final long REEXECUTION_POLL_MILLIS = 100;

    /** systemd recreates this socket at each {@code daemon-reexec}, which interrupts all requests. */
    private static final File SOCKET = new File("/run/systemd/private");

    private static final Pattern COMMAND_BEGIN = Pattern.compile("Exec\\w+=\\{ path=");
    private static final Pattern COMMAND_END = Pattern.compile(" ; code=\\S+ ; status=\\S+ }$");

    /** Prepares a process. Each call of {@link #inOwnScope} returns a new name. */
    @FunctionalInterface
    interface Launch {
        ProcessBuilder prepare() throws IOException;
    }

    private Systemd() {}

    /** Runs a program that sends a request to systemd. The request must do no harm if it is repeated. */
    static Program.Result request(List<String> command, Duration timeout) throws IOException {
        long beginNanos = System.nanoTime();
        while (true) {
            long socketMillis = SOCKET.lastModified();
            Program.Result result = Programs.run(Program.of(command), timeout);
            if (result.succeeded() || result.timedOut() || !wasReexecuted(socketMillis, beginNanos)) {
                return result;
            }
        }
    }

    /** Starts a shell script with the prefix of {@link #inOwnScope}, and waits until systemd has created its scope. */
    static Process startInScope(Launch launch) throws IOException {
        long beginNanos = System.nanoTime();
        while (true) {
            long socketMillis = SOCKET.lastModified();
            Process process = ChildProcesses.start(launch.prepare());
            while (process.isAlive() && !isShell(process) && !isOverdue(beginNanos) && pause(POLL_MILLIS)) {
                // systemd-run becomes the shell when the scope exists.
            }
            if (process.isAlive() || !wasReexecuted(socketMillis, beginNanos)) {
                return process;
            }
        }
    }

    private static boolean isShell(Process process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/comm")).equals("sh\n");
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits until systemd responds, and returns whether it has been re-executed since the socket had this time. */
    private static boolean wasReexecuted(long socketMillis, long beginNanos) throws IOException {
        Program query = Program.of(List.of("systemctl", "show", "--property=Version"));
        while (isRunning() && Account.isNodeRoot() && !isOverdue(beginNanos)) {
            if (Programs.run(query, TIMEOUT).succeeded()) {
                return SOCKET.lastModified() != socketMillis;
            }
            if (!pause(REEXECUTION_POLL_MILLIS)) {
                break;
            }
        }
        return false;
    }

    private static boolean isOverdue(long beginNanos) {
        return System.nanoTime() - beginNanos >= TIMEOUT.toNanos();
    }

    /** Returns false if the thread is interrupted. */
    private static boolean pause(long millis) {
        try {
            Thread.sleep(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns whether the host was booted with systemd, as sd_booted(3) does. */
    static boolean isRunning() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    /**
     * Returns whether systemd is stopping one of the units on request, as for {@code systemctl restart} or a shutdown,
     * and began less than this time ago. Returns false if systemd does not respond.
     */
    static boolean isStoppingOnRequest(List<String> units, long limitMillis) {
        try {
            return UnitNames.properties(units, "ActiveState,Job,ActiveExitTimestampMonotonic").stream()
                    .anyMatch(unit -> isStoppingOnRequest(unit, System.nanoTime(), limitMillis));
        } catch (IOException e) {
            return false;
        }
    }

    /** A unit whose process has crashed also deactivates, but has no job. Both times are those of CLOCK_MONOTONIC. */
    static boolean isStoppingOnRequest(Map<String, String> unit, long nowNanos, long limitMillis) {
        String sinceMicros = unit.getOrDefault("ActiveExitTimestampMonotonic", "");
        return "deactivating".equals(unit.get("ActiveState"))
                && !unit.getOrDefault("Job", "").isEmpty()
                && sinceMicros.matches("[0-9]{1,18}")
                && TimeUnit.NANOSECONDS.toMillis(nowNanos) - Long.parseLong(sinceMicros) / 1000 < limitMillis;
    }

    /** Returns properties of a unit. {@code names} are separated by commas. */
    static Map<String, String> properties(String unit, boolean isUserUnit, String names) throws IOException {
        return show(List.of(unit), isUserUnit, names).get(0);
    }

    /** Returns properties of system units, in the same order. */
    static List<Map<String, String>> properties(List<String> units, String names) throws IOException {
        return units.isEmpty() ? List.of() : show(units, false, names);
    }

    private static List<Map<String, String>> show(List<String> units, boolean isUserUnit, String names)
            throws IOException {
        // With Id, the output for each unit has at least one line.
        List<String> command = new ArrayList<>(
                List.of("systemctl", isUserUnit ? "--user" : "--system", "show", "--property=Id," + names, "--"));
        command.addAll(units);
        Program.Result result = request(command, TIMEOUT);
        List<Map<String, String>> all = parse(result.output());
        if (!result.succeeded() || all.size() != units.size()) {
            throw new IOException(
                    "systemctl cannot show " + String.join(" ", units) + " (" + Programs.failure(result) + ")");
        }
        return all;
    }

    /**
     * Parses {@code systemctl show}, in which an empty line separates the units. The line breaks in a command's
     * arguments, which it prints unchanged, become spaces, so that each command has one line in the result.
     */
    static List<Map<String, String>> parse(String output) {
        List<Map<String, String>> all = new ArrayList<>();
        Map<String, String> properties = new HashMap<>();
        for (Iterator<String> lines = output.strip().lines().iterator(); lines.hasNext(); ) {
            String last = lines.next();
            StringBuilder line = new StringBuilder(last);
            boolean isCommand = COMMAND_BEGIN.matcher(last).lookingAt();
            while (isCommand && !COMMAND_END.matcher(last).find() && lines.hasNext()) {
                last = lines.next();
                line.append(' ').append(last);
            }
            String[] pair = line.toString().split("=", 2);
            if (line.isEmpty()) {
                all.add(properties);
                properties = new HashMap<>();
            } else if (pair.length == 2) {
                properties.merge(
                        pair[0], pair[1], (earlier, next) -> hasManyLines(pair[0]) ? earlier + "\n" + next : next);
            }
        }
        all.add(properties);
        return all;
    }

    private static boolean hasManyLines(String property) {
        return property.startsWith("Exec") || property.equals("EnvironmentFiles");
    }

    /** Splits a property that lists units. systemctl quotes a name with a backslash as a shell would need it. */
    static List<String> unitNames(String property) {
        return Stream.of(property.split(" "))
                .filter(name -> !name.isEmpty())
                .map(name -> name.startsWith("\"") ? name.replace("\"", "").replace("\\\\", "\\") : name)
                .toList();
    }

    static boolean isInactive(Map<String, String> properties) {
        return Set.of("inactive", "failed").contains(properties.getOrDefault("ActiveState", ""));
    }

    private static boolean areActive(List<String> properties) throws IOException {
        List<String> units = properties.stream()
                .flatMap(property -> unitNames(property).stream())
                .filter(unit -> !unit.endsWith(".slice"))
                .toList();
        return properties(units, "ActiveState").stream().allMatch(unit -> "active".equals(unit.get("ActiveState")));
    }

    /** Returns whether a unit is active. With KillMode=process, an inactive unit can still have processes. */
    static boolean isAnyInUse(List<String> units) throws IOException {
        return properties(units, "ActiveState,ControlGroup").stream()
                .anyMatch(unit -> !isInactive(unit)
                        || !unit.getOrDefault("ControlGroup", "").isEmpty());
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

    /** Returns why the node cannot run a chain of units, or null. {@code isSpare} adds the checks that a start makes. */
    static @Nullable String problem(List<String> units, boolean isSpare) {
        try {
            if (!isRunning()) {
                return "its unit " + units.get(0) + " requires systemd, which does not run on this host";
            }
            if (!Account.isNodeRoot()) {
                return "its unit " + units.get(0) + " requires a node that runs as root";
            }
            List<Map<String, String>> all = UnitNames.properties(
                    units, "Type,CanStart,CanStop,MainPID,ExecStop,ConsistsOf," + UnitRequirements.PROPERTIES);
            for (int i = 0; i < units.size(); i++) {
                String problem = problem(units.get(i), all.get(i), units.size() == 1);
                if (problem != null) {
                    return problem;
                }
            }
            return isSpare
                    ? UnitRequirements.problem(all.get(0), Systemd::areActive, Account::find)
                            .orElse(null)
                    : null;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    static @Nullable String problem(String unit, Map<String, String> properties, boolean isAlone) {
        String state = properties.getOrDefault("LoadState", "not-found");
        if (!state.equals("loaded")) {
            return state.equals("not-found")
                    ? "there is no unit " + unit
                    : "systemd has not loaded its unit " + unit + " (" + state + ")";
        }
        if (NODE_UNIT.equals(properties.get("Id"))
                || Long.toString(ProcessHandle.current().pid()).equals(properties.get("MainPID"))) {
            return "its unit " + unit + " runs the node itself";
        }
        // Such a wrapper would let the singleton move while the real server is still stopping.
        boolean isWrapper = properties.getOrDefault("ExecStop", "").isEmpty()
                && !properties.getOrDefault("ConsistsOf", "").isEmpty();
        if ("oneshot".equals(properties.get("Type")) && (isAlone || isWrapper)) {
            return "its unit " + unit + " has Type=oneshot, and so no processes that the node could watch and kill;"
                    + " name the unit that runs the server, such as postgresql@15-main.service";
        }
        if ("no".equals(properties.get("CanStart")) || "no".equals(properties.get("CanStop"))) {
            return "its unit " + unit + " refuses to be started or stopped with systemctl";
        }
        return null;
    }
}
