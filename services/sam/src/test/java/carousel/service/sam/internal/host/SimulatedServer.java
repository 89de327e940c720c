package carousel.service.sam.internal.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.host.SimulatedTarget.Response;
import carousel.service.sam.internal.singleton.EarlierOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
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
            mpathpersist() { ask scsi "$@"; }
            multipathd() { ask "$@"; }
            perl() { ask open; }
            blockdev() { :; }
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
        boolean isDisabled;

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

    private final ScriptHost host;
    private @Nullable Process process;
    private @Nullable String request;

    SimulatedServer(String name, ScriptHost host, List<SimulatedTarget> targets, int pathCount) throws IOException {
        this.host = host;
        host.define(PROGRAMS);
        for (int i = 0; i < targets.size(); i++) {
            for (int j = 0; j < pathCount; j++) {
                String pathName = "sd" + (char) ('a' + paths.size());
                Link path = new Link(
                        pathName, pathCount == 1 ? pathName : "dm-" + i, targets.get(i), name + "-" + pathName);
                paths.add(path);
                setUp(path, true);
                host.write("sys/block/" + pathName + "/queue/logical_block_size", "512\n");
                if (pathCount > 1) {
                    host.write("sys/block/" + path.disk + "/dm/uuid", "");
                    host.write("sys/block/" + path.disk + "/slaves/" + pathName, "");
                }
            }
        }
    }

    void setUp(Link path, boolean isUp) throws IOException {
        path.isUp = isUp;
        host.write("sys/block/" + path.name + "/device/state", isUp ? "running\n" : "blocked\n");
    }

    void start(String action, long newToken) throws IOException {
        token = newToken;
        isStopping = false;
        Files.deleteIfExists(host.path("db.reserved"));
        Files.deleteIfExists(host.path("db.unreserved"));
        String disks = paths.stream().map(path -> path.disk).distinct().collect(Collectors.joining(" "));
        process = host.command("reservation " + action + " ./db " + token + " " + disks)
                .start();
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

    /** Runs enough passes for one of them to test the paths. */
    void runPathTest() throws IOException {
        for (int pass = 0; pass < 10; pass++) {
            runPass();
        }
    }

    private Response execute(List<String> words) {
        String device = words.get(words.size() - 1);
        switch (words.get(0)) {
            case "sleep" -> {
                return new Response(isStopping ? 1 : 0, "");
            }
            case "open" -> {
                return new Response(mountedToken == 0 ? 0 : 1, "");
            }
            case "fail", "reinstate" -> {
                paths.stream()
                        .filter(path -> path.name.equals(device))
                        .forEach(path -> path.isDisabled = words.contains("fail"));
                return Response.OK;
            }
            default -> {
                assertFalse(
                        words.contains("--register-ignore") && mountedToken != 0, "It registers under an old mount");
                assertTrue(SimulatedTarget.parameter(words, "sark") <= (1L << 62) + token, "It preempts a higher key");
                return paths.stream()
                        .filter(path -> path.isUp
                                && (words.contains("/dev/" + path.name) || words.contains("/dev/" + path.disk)))
                        .findFirst()
                        .map(path -> path.target.execute(path.connection, words))
                        .orElse(new Response(99, "transport error"));
            }
        }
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
        for (String file : List.of("reserved", "unreserved", "earlier", "excluded", "unused")) {
            Files.deleteIfExists(host.path("db." + file));
        }
        for (Link path : paths) {
            path.isDisabled = false;
            path.target.endSession(path.connection);
        }
    }
}
