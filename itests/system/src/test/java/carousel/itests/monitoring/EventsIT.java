package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a node's notifications with those of {@code corosync-notifyd} on the same node: lines, traps and order. */
class EventsIT {
    private static final int NODE = 3;
    private static final int ORIGINAL_PORT = 162;
    private static final int OWN_PORT = 1162;

    @TempDir
    Path directory;

    private Clients clients;
    private BackgroundRun manager;
    private BackgroundRun originalManager;
    private BackgroundRun original;
    private BackgroundRun bus;
    private BackgroundRun signals;

    @BeforeEach
    void start() throws Exception {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        assumeTrue(Files.exists(Path.of("/usr/sbin/snmptrapd")), "skipped: snmptrapd is missing (.ci/run installs it)");
        clients = Clients.start(directory);
        manager = snmptrapd(OWN_PORT);
        originalManager = snmptrapd(ORIGINAL_PORT);
        Path socket = directory.resolve("bus");
        bus = clients.begin(
                NODE, "dbus-daemon", "--session", "--nofork", "--print-address", "--address=unix:path=" + socket);
        bus.awaitText("unix:path=");
        signals = clients.begin(NODE, "dbus-monitor", "--address", "unix:path=" + socket, "interface=org.corosync");
        signals.awaitText("NameAcquired");
        original = clients.begin(NODE, "corosync-notifyd", "-f", "-o", "-n", "-s", "-m", "127.0.0.1");
        original.awaitText("corosync-notify is now disconnected");
        Path program = Files.writeString(directory.resolve("told"), "#!/bin/sh\necho \"$1\" >> " + reported() + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        Files.createFile(reported());
        NodeProcess node = clients.ring().node(NODE);
        Files.writeString(node.deploy().resolveSibling("etc").resolve("carousel.notify.cfg"), """
                snmp.managers=127.0.0.1:%d
                snmp.community=
                stdout=true
                dns.lookup=false
                dbus=unix:path=%s
                command=%s
                command.events=node, quorum, link, application
                """.formatted(
                        OWN_PORT, socket, program));
        Deployment.drop(node, Path.of(System.getProperty("notify.jar")));
        Await.until("quorum is reported", () -> lines().contains("node3[3] is now quorate"));
    }

    private BackgroundRun snmptrapd(int port) throws Exception {
        BackgroundRun run = clients.begin(
                NODE,
                "env",
                "SNMP_PERSISTENT_DIR=" + directory,
                "sh",
                "-c",
                "exec /usr/sbin/snmptrapd -f -C -X -n -m '' -On -Lo --disableAuthorization=yes -F '%P %v\\n' udp:127.0.0.1:"
                        + port);
        run.awaitText("NET-SNMP version");
        return run;
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        for (BackgroundRun run : new BackgroundRun[] {original, signals, bus, manager, originalManager}) {
            if (run != null) {
                run.close();
            }
        }
        if (clients != null) {
            clients.ring().close();
        }
    }

    private Path reported() {
        return directory.resolve("told.txt");
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(reported()).stream()
                .filter(EventsIT::isClusterEvent)
                .toList();
    }

    @Test
    void reportsTheSameEventsAsCorosyncNotifyd() throws Exception {
        int known = lines().size();
        int knownToOriginal = notices(original.output()).size();
        clients.ring().cluster().run("partition", "1,2", "" + NODE);
        original.awaitText(" has lost quorum\n");
        original.awaitText("link 1 to node 2 is now disconnected\n");
        clients.ring().cluster().run("heal");
        clients.ring().awaitRing(1, 2, NODE);
        Await.untilAsserted("all events are reported", () -> {
            List<String> expected =
                    notices(original.output()).stream().skip(knownToOriginal).toList();
            assertEquals(4 + 8 + 2, expected.stream().distinct().count(), "members, links, quorum: " + expected);
            assertEquals(bySource(expected.stream()), bySource(lines().stream().skip(known)));
            assertEquals(lines(), notices(clients.ring().node(NODE).log()), "standard output");
            assertEquals(lines().stream().map(EventsIT::state).toList(), signalledStates(), "D-Bus");
            assertEquals(lines().size(), traps(manager).size(), manager.output());
            assertEquals(bySource(traps(originalManager).stream()), bySource(traps(manager).stream()));
        });
        signals.awaitText("""
                member=NodeStateChange
                   string "10.77.1.1"
                   uint32 1
                   string "10.77.1.1"
                   string "joined"
                """);
        signals.awaitText("""
                member=QuorumStateChange
                   string "node3"
                   uint32 3
                   string "not quorate"
                """);
        signals.awaitText("""
                member=LinkStateChange
                   string "node3"
                   uint32 3
                   uint32 2
                   uint32 1
                   string "operational"
                """);
    }

    private static String state(String line) {
        return line.endsWith("has lost quorum") ? "not quorate" : line.substring(line.lastIndexOf(' ') + 1);
    }

    /** Returns the state of each cluster signal, in order. */
    private List<String> signalledStates() throws IOException {
        return Pattern.compile(
                        "(?s)member=(?:Node|Quorum|Link)StateChange.*?\"(joined|left|quorate|not quorate|operational|disconnected)\"")
                .matcher(signals.output())
                .results()
                .map(signal -> signal.group(1))
                .toList();
    }

    /** Excludes client connections, which occur independently of the test. */
    private static boolean isClusterEvent(String line) {
        return !line.endsWith(" corosync");
    }

    private static List<String> notices(String output) {
        return output.lines()
                .filter(line -> line.startsWith("[notice] ") && isClusterEvent(line))
                .map(line -> line.substring("[notice] ".length()))
                .toList();
    }

    /** Returns the version, community and typed objects of each trap, without the sender's uptime. */
    private static List<String> traps(BackgroundRun manager) throws IOException {
        return manager.output()
                .lines()
                .filter(line -> line.startsWith("TRAP"))
                .map(line -> line.replaceFirst("Timeticks: [^\t]*", ""))
                .toList();
    }

    /**
     * Groups events by source. {@code corosync-notifyd} uses one connection per source and keeps no order across them.
     */
    private static Map<String, List<String>> bySource(Stream<String> events) {
        return events.collect(Collectors.groupingBy(event -> {
            if (event.contains("quor")) {
                return "quorum";
            }
            return event.matches(".*(joined|left).*") ? "members" : event.replaceAll("operational|disconnected", "");
        }));
    }
}
