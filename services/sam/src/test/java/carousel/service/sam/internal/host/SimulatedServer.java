package carousel.service.sam.internal.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.host.SimulatedTarget.Response;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server that runs the real {@code reservation.sh} against simulated targets. The script waits before each of its
 * programs until {@link #step} executes it, so a test decides how the commands of all servers interleave.
 */
final class SimulatedServer implements AutoCloseable {
    private static final String PROGRAMS = """
            exec 3>&1 4<&0 > output
            ask() { echo "$*" >&3; read -r fake_status fake_text <&4 || exit 99; echo "$fake_text"; return $fake_status; }
            sg_persist() { ask scsi "$@"; }
            sg_raw() { ask scsi "$@"; }
            mpathpersist() { grep -qs 'reservation_key file' multipathd.conf && ask mpathpersist "$@"; }
            multipathd() {
                case $* in
                    'show config') cat multipathd.conf ;;
                    'show paths'*) cat multipathd.paths ;;
                    reconfigure) cp etc/multipath/conf.d/carousel.conf multipathd.conf ;;
                esac
            }
            perl() { ask open; }
            blockdev() { ask blockdev "$@"; }
            yes() { :; }
            sleep() { ask sleep || command kill -s TERM $$; }
            """;

    /** One connection to a disk. */
    static final class Link {
        final String name;
        final String disk;
        final SimulatedTarget target;
        String connection;
        boolean isUp = true;

        /** Whether multipathd takes the path for working. */
        boolean isActive = true;

        Link(String name, String disk, SimulatedTarget target, String connection) {
            this.name = name;
            this.disk = disk;
            this.target = target;
            this.connection = connection;
        }
    }

    final List<Link> paths = new ArrayList<>();

    /** The token of the instance, or 0. */
    long token;

    /** The token under which the disks were mounted, or 0 if they are not. */
    long mountedToken;

    boolean isStopping;

    /** The programs that the script has run, with their arguments. */
    final List<String> calls = new ArrayList<>();

    final ScriptHost host;

    /** The command with which multipathd registers a path, by disk. It outlasts a reboot. */
    private final Map<String, List<String>> registrations = new HashMap<>();

    private @Nullable Process process;
    private @Nullable String request;

    SimulatedServer(String name, ScriptHost host, List<SimulatedTarget> targets, int pathCount) throws IOException {
        this.host = host;
        host.define(PROGRAMS);
        host.write("multipathd.conf", "defaults {\n\treservation_key file\n}\n");
        for (int i = 0; i < targets.size(); i++) {
            for (int j = 0; j < pathCount; j++) {
                String pathName = "sd" + (char) ('a' + paths.size());
                Link path = new Link(
                        pathName, pathCount == 1 ? pathName : "dm-" + i, targets.get(i), name + "-" + pathName);
                paths.add(path);
                setUp(path, true);
                host.write("sys/block/" + path.disk + "/queue/logical_block_size", "512\n");
                if (pathCount > 1) {
                    host.write("sys/block/" + path.disk + "/dm/uuid", "");
                }
            }
        }
    }

    /** Changes the state of a path, and lets multipathd notice that. */
    void setUp(Link path, boolean isUp) throws IOException {
        setUpUnnoticed(path, isUp);
        if (isUp && !path.isActive) {
            registerIfAllowed(path);
        }
        path.isActive = isUp;
        host.write(
                "multipathd.paths",
                paths.stream()
                        .map(each -> each.name + (each.isActive ? " ready\n" : " faulty\n"))
                        .collect(Collectors.joining()));
    }

    void setUpUnnoticed(Link path, boolean isUp) throws IOException {
        path.isUp = isUp;
        host.write("sys/block/" + path.disk + "/slaves/" + path.name + "/device/state", isUp ? "running" : "blocked");
    }

    /** Replaces the session of a path, as a logout and a login do. */
    void logInAgain(Link path) {
        path.target.endSession(path.connection);
        path.connection += "'";
        registerIfAllowed(path);
    }

    /** Does what multipathd does for a returning path, without a pause between its two commands. */
    private void registerIfAllowed(Link path) {
        List<String> command = registrations.get(path.disk);
        if (path.isUp
                && command != null
                && path.target.keys.containsValue(SimulatedTarget.parameter(command, "sark"))) {
            register(path, command);
        }
    }

    private static Response register(Link path, List<String> command) {
        Response response = path.target.execute(path.connection, command);
        return response.status() == SimulatedTarget.UNIT_ATTENTION ? register(path, command) : response;
    }

    void start(String action, long newToken) throws IOException {
        String disks = paths.stream().map(path -> path.disk).distinct().collect(Collectors.joining(" "));
        launch("reservation " + action + " ./db " + newToken + " " + disks, newToken);
    }

    /** Starts any script; see {@link ScriptHost#run}. */
    void launch(String commandLine, long newToken) throws IOException {
        token = newToken;
        isStopping = false;
        Files.deleteIfExists(host.path("db.reserved"));
        Files.deleteIfExists(host.path("db.unreserved"));
        process = host.command(commandLine).start();
        request = process.inputReader(UTF_8).readLine();
    }

    void setEarlierOwners(EarlierOwners state) throws IOException {
        host.write("db.earlier", token + " " + state + "\n");
    }

    boolean isReserved() {
        return token != 0 && Files.exists(host.path("db.reserved"));
    }

    String file(String name) throws IOException {
        return host.read(name).strip();
    }

    /** Executes the program for which the script waits, and lets the script run until its next one. */
    void step() throws IOException {
        if (process != null && request != null) {
            Response response = execute(List.of(request.split(" ", -1)));
            process.outputWriter(UTF_8)
                    .append(response.status() + " " + response.output() + "\n")
                    .flush();
            request = process.inputReader(UTF_8).readLine();
        }
        if (request == null) {
            token = 0;
        }
    }

    /** Runs the script through its current pause, until its next pause or its end. */
    void runPass() throws IOException {
        do {
            step();
        } while (request != null && !request.equals("sleep"));
    }

    private Response execute(List<String> words) {
        calls.add(String.join(" ", words));
        return switch (words.get(0)) {
            case "sleep" -> new Response(isStopping ? 1 : 0, "");
            case "open" -> new Response(mountedToken == 0 ? 0 : 1, "");
            case "blockdev" -> Response.OK;
            default -> send(words);
        };
    }

    /** A multipath device passes a command to one path, and mpathpersist sends it through all that work. */
    private Response send(List<String> words) {
        assertFalse(words.contains("--register-ignore") && mountedToken != 0, "It registers under an old mount");
        assertTrue(SimulatedTarget.parameter(words, "sark") <= (1L << 62) + token, "It preempts a higher key");
        // This is what sg_persist 1.46 does when the path fails during its command.
        Response response = words.contains("--no-inquiry")
                ? new Response(0, "reserve in: transport: Host_status=0x0e PR generation=0x0, NO reservation")
                : new Response(99, "transport error");
        for (Link path : paths) {
            if (!path.isUp || !words.contains("/dev/" + path.disk)) {
                continue;
            }
            if (!words.get(0).equals("mpathpersist")) {
                return path.target.execute(path.connection, words);
            }
            registrations.put(path.disk, words);
            response = register(path, words);
        }
        return response;
    }

    /** Ends the script wherever it is. Its subshells exit when they find their input closed. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
            process.onExit().join();
        }
        request = null;
        token = 0;
    }

    void reboot() throws IOException {
        close();
        mountedToken = 0;
        for (String file : List.of("reserved", "unreserved", "earlier", "excluded", "foreign")) {
            Files.deleteIfExists(host.path("db." + file));
        }
        for (Link path : paths) {
            path.target.endSession(path.connection);
            registerIfAllowed(path);
        }
    }
}
