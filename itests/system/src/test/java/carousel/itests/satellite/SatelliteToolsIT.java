package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Corosync's tools on a satellite that has a join secret and no quorum section, from before its first parent to after
 * that parent's death.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SatelliteToolsIT {
    private static final int PARENT = 1;
    private static final int SATELLITE = 2;
    private static final int TOOL_TIMEOUT_SECONDS = 20;
    private static final int NOT_QUORATE = 2;
    private static final String VOTEQUORUM = "quorum {\nprovider: corosync_votequorum\n}\n";

    @TempDir
    static Path directory;

    private static CorosyncCluster network;
    private static NodeProcess satellite;
    private static NodeProcess parent;
    private static Process monitor;

    @BeforeAll
    static void startSatellite() throws Exception {
        Optional<String> missing = CorosyncCluster.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        network = new CorosyncCluster("st" + ProcessHandle.current().pid(), "--nodes", "2", "--slots", "1,2");
        writeSecret(PARENT, "a");
        writeSecret(SATELLITE, "a");
        configureSatellite(secretFile(SATELLITE));
        satellite = start("satellite", SATELLITE);
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (monitor != null) {
            monitor.descendants().forEach(ProcessHandle::destroyForcibly);
            monitor.destroyForcibly();
        }
        for (NodeProcess node : new NodeProcess[] {parent, satellite}) {
            if (node != null) {
                node.close();
            }
        }
        if (network != null) {
            network.close();
        }
    }

    private static void writeSecret(int slot, String letter) throws IOException {
        Files.writeString(directory.resolve(slot + ".secret"), letter.repeat(256));
    }

    private static String secretFile(int slot) {
        return "secretfile: " + directory.resolve(slot + ".secret") + "\n";
    }

    private static void configure(int slot, String name, int nodeId, String sections) throws IOException {
        Files.writeString(
                directory.resolve(slot + ".conf"), """
            totem {
                version: 2
                cluster_name: tools
                key: %s
            }
            nodelist {
                node {
                    name: %s
                    nodeid: %d
                    ring0_addr: 10.77.0.%d
                }
            }
            logging {
                to_stderr: yes
                to_syslog: no
            }
            """.formatted("k".repeat(200), name, nodeId, slot) + sections);
    }

    private static void configureSatellite(String credentials) throws IOException {
        configure(SATELLITE, "edge", 1001, "satellites {\n" + credentials + "}\n");
    }

    private static void configureParent(String quorum, String credentials, String grants) throws IOException {
        configure(PARENT, "hub", 1, quorum + """
                satellites {
                    %s
                    edge {
                        nodeid: 1001
                        address: 10.77.0.2
                        %s
                    }
                    absent {
                        nodeid: 1002
                        address: 127.0.0.9
                    }
                }
                """.formatted(credentials, grants));
    }

    private static NodeProcess start(String distribution, int slot) throws IOException, InterruptedException {
        return new NodeProcess(
                Path.of(System.getProperty(distribution + ".dir")),
                directory.resolve(distribution),
                network.inside(slot),
                "-c",
                directory.resolve(slot + ".conf").toString());
    }

    private static List<String> command(int slot, String line) {
        List<String> command = new ArrayList<>(network.inside(slot));
        command.addAll(List.of(line.split(" ", -1)));
        return command;
    }

    /** Runs {@code corosync-} followed by the line. */
    private static ProgramRun run(int slot, String line) throws IOException, InterruptedException {
        return ProgramRun.of(directory, command(slot, "corosync-" + line), TOOL_TIMEOUT_SECONDS);
    }

    private static void assertPrints(int slot, String line, int status, String... parts) throws Exception {
        ProgramRun run = run(slot, line);
        String printed = (run.output() + run.errors()).replaceAll("\\s+", " ");
        assertEquals(status, run.status(), () -> line + ": " + run);
        for (String part : parts) {
            assertTrue(printed.contains(part), () -> line + " does not print \"" + part + "\": " + run);
        }
    }

    private static void assertFails(String line, String error) throws Exception {
        ProgramRun run = run(SATELLITE, line);
        assertNotEquals(0, run.status(), run::toString);
        assertTrue((run.output() + run.errors()).contains(error), run::toString);
    }

    private static void await(String line, int status, String... parts) throws InterruptedException {
        Await.untilAsserted(line, () -> assertPrints(SATELLITE, line, status, parts));
    }

    private static void awaitParent(int nodeId) throws InterruptedException {
        await("cmapctl runtime.satellite.", 0, "runtime.satellite.parent (u32) = " + nodeId + " ");
    }

    private static void awaitLog(NodeProcess node, String text) throws InterruptedException {
        Await.untilAsserted(text, () -> assertTrue(node.log().contains(text), node::log));
    }

    private static void awaitMonitor(String quorate) throws InterruptedException {
        Await.untilAsserted("the monitor's last report is " + quorate, () -> {
            String printed = Files.readString(directory.resolve("monitor"));
            assertEquals(quorate, printed.replaceAll("(?s).*Quorate: +(\\w+).*", "$1"), printed);
        });
    }

    /** Returns the output of a command on the satellite, whatever its exit status. */
    private static String output(String line) {
        try {
            return satellite.shell(line);
        } catch (IOException exitStatus) {
            return exitStatus.toString();
        }
    }

    private static void awaitOutput(String line, String text) throws InterruptedException {
        Await.untilAsserted(line + " prints " + text, () -> {
            String output = output(line);
            assertTrue(output.contains(text), output);
        });
    }

    private static void assertExplains(String reason) throws InterruptedException {
        awaitOutput("ring", "none: " + reason);
        awaitOutput("doctor", "The satellite has no parent: " + reason);
        awaitOutput("cluster status --check", "CAROUSEL CRITICAL - The satellite has no parent: " + reason);
        assertFalse(output("doctor").contains("missing nodes"));
    }

    private static void assertToolsWorkWithoutAParent() throws Exception {
        await("quorumtool -s", NOT_QUORATE, "Node ID: 1001", "Quorate: No", "Activity blocked");
        assertPrints(SATELLITE, "quorumtool -l", 0, "Membership information");
        assertPrints(SATELLITE, "cpgtool", 0);
        assertPrints(SATELLITE, "cfgtool -a 1001", 0, "10.77.0.2");
        assertFails("cfgtool -s", "Could not get nodelist from cmap. error 6");
        assertFails("cmapctl -g totem.cluster_name", "CS_ERR_TRY_AGAIN");
        awaitParent(0);
    }

    @Test
    @Order(1)
    void toolsAnswerBeforeTheFirstParent() throws Exception {
        assertToolsWorkWithoutAParent();
        assertExplains("it listens on port 5405 of 10.77.0.2, but no parent has connected");
        monitor = new ProcessBuilder(command(SATELLITE, "stdbuf -oL corosync-quorumtool -m"))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("monitor").toFile())
                .start();
        awaitMonitor("No");
    }

    @Test
    @Order(2)
    void toolsShowTheParentsRing() throws Exception {
        configureParent(VOTEQUORUM, secretFile(PARENT), "");
        parent = start("full", PARENT);
        await("quorumtool -s", 0, "Node ID: 1001", "Quorate: Yes", "Total votes: 1", "1 1 hub");
        awaitMonitor("Yes");
        assertPrints(SATELLITE, "cfgtool -s", 0, "addr = 10.77.0.2", "nodeid: 1: connected", "nodeid: 1001: localhost");
        assertPrints(SATELLITE, "cfgtool -n", 0, "nodeid: 1 reachable", "(10.77.0.2->10.77.0.1) enabled connected");
        assertPrints(SATELLITE, "cfgtool -a 1002", 0, "127.0.0.9");
        assertPrints(PARENT, "cfgtool -a 1001", 0, "10.77.0.2");
        assertFails("cfgtool -a 1003", "Could not get node address");
        assertFalse(satellite.log().contains("Rejected a connection from"), satellite::log);
    }

    @Test
    @Order(3)
    void satelliteCannotControlItsParent() throws Exception {
        assertFails("cmapctl -s quorum.expected_votes u32 5", "CS_ERR_ACCESS");
        assertFails("cmapctl -s logging.logfile str " + directory.resolve("log"), "CS_ERR_ACCESS");
        assertFails("cmapctl -g logging.to_stderr", "CS_ERR_ACCESS");
        assertFails("cmapctl -m stats", "CS_ERR_ACCESS");
        assertFails("cmapctl -t logging.debug", "CS_ERR_ACCESS");
        assertFails("quorumtool -e 5", "CS_ERR_NOT_SUPPORTED");
        assertFails("quorumtool -v 5 -n 1", "CS_ERR_NOT_SUPPORTED");
        assertFails("cfgtool -k 1", "CS_ERR_NOT_SUPPORTED");
        String all = run(SATELLITE, "cmapctl").output();
        assertTrue(all.contains("totem.cluster_name") && !all.contains("secretfile"), all);
        assertPrints(SATELLITE, "cmapctl -s satellite.1001.state str ready", 0);
        assertPrints(PARENT, "cmapctl satellite.", 0, "satellite.1001.state (str) = ready");
        assertPrints(PARENT, "quorumtool -s", 0, "Expected votes: 1", "Total votes: 1");
    }

    @Test
    @Order(4)
    void grantTakesEffectAtTheReload() throws Exception {
        assertPrints(PARENT, "cmapctl -s shop.open u8 1", 0);
        assertFails("cmapctl -g shop.open", "CS_ERR_ACCESS");
        configureParent(VOTEQUORUM, secretFile(PARENT), "cmap_read: shop.\ncmap_write: shop.");
        assertPrints(PARENT, "cfgtool -R", 0);
        await("cmapctl -g shop.open", 0, "= 1");
        assertFails("cmapctl -s shop.open u8 0", "CS_ERR_ACCESS");
    }

    @Test
    @Order(5)
    void newSecretOnTheParentDisconnectsTheSatelliteAndBothLogWhy() throws Exception {
        writeSecret(PARENT, "b");
        assertPrints(PARENT, "cfgtool -R", 0);
        awaitParent(0);
        awaitLog(parent, "Cannot connect to satellite 1001 (edge): it failed to authenticate with this cluster's key");
        awaitLog(satellite, "Rejected a connection from 10.77.0.1: it rejected this node's key");
        assertExplains("the last connection, from 10.77.0.1, failed (it rejected this node's key");
        writeSecret(SATELLITE, "b");
        assertPrints(SATELLITE, "cfgtool -R", 0);
        awaitParent(1);
        awaitOutput("ring", "node 1 at 10.77.0.1");
        awaitOutput("ring --json", "\"parent\": 1,");
        awaitOutput("doctor", "Parent    node 1 at 10.77.0.1");
        awaitOutput("cluster status --check", " - The parent is node 1 at 10.77.0.1.");
        Await.until(
                "the parent lists the release",
                () -> parent.shell("satellites --json").matches("(?s).*\"release\": \"\\d+\\.\\d+\\.\\d+\".*"));
    }

    /** Both have the same {@code totem.key}. */
    @Test
    @Order(6)
    void clusterKeyDoesNotReplaceARemovedSecret() throws Exception {
        configureSatellite("");
        configureParent(VOTEQUORUM, "", "");
        for (NodeProcess node : List.of(parent, satellite)) {
            IOException rejection = assertThrows(IOException.class, () -> node.shell("reload"));
            assertTrue(rejection.toString().contains("neither secretfile nor certfile"), rejection::toString);
        }
        configureSatellite(secretFile(SATELLITE));
        awaitParent(1);
    }

    @Test
    @Order(7)
    void toolsAnswerAfterTheParentDied() throws Exception {
        awaitMonitor("Yes");
        assertPrints(SATELLITE, "cmapctl -s satellite.1001.state str idle", 0);
        parent.kill();
        assertToolsWorkWithoutAParent();
        assertExplains("its connection to node 1 ended (");
        awaitMonitor("No");
    }

    @Test
    @Order(8)
    void toolsAnswerWithAParentThatHasNoQuorumProvider() throws Exception {
        configureParent("", secretFile(PARENT), "");
        parent.restart();
        await("quorumtool -l", 0, "1 hub");
        assertPrints(SATELLITE, "cmapctl -g satellite.1001.state", 0, "= idle");
        // Without a provider, the tool of Corosync 3.1.7 fails on any node.
        ProgramRun onParent = run(PARENT, "quorumtool -s");
        ProgramRun onSatellite = run(SATELLITE, "quorumtool -s");
        assertEquals(onParent.status(), onSatellite.status(), onSatellite::toString);
        assertEquals(onParent.errors(), onSatellite.errors());
        assertPrints(SATELLITE, "cfgtool -s", 0, "nodeid: 1: connected");
    }

    @Test
    @Order(9)
    void namedSatelliteListensDespiteDebiansHostsLineAndOnANewAddress() throws Exception {
        satellite.close();
        Path file = directory.resolve(SATELLITE + ".conf");
        Files.writeString(file, Files.readString(file).replace("10.77.0.2", "edge.example"));
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.1.1 edge.example edge\n");
        List<String> prefix = new ArrayList<>(network.inside(SATELLITE));
        prefix.addAll(
                List.of("unshare", "-m", "sh", "-ec", "mount --bind $0 /etc/hosts; exec \"$@\"", hosts.toString()));
        satellite = new NodeProcess(
                Path.of(System.getProperty("satellite.dir")),
                directory.resolve("named"),
                prefix,
                "-c",
                file.toString(),
                "--node",
                "edge");
        awaitParent(1);

        assertEquals(
                0,
                ProgramRun.of(directory, command(SATELLITE, "ip address add 10.77.0.22/32 dev lo"))
                        .status());
        Path parentFile = directory.resolve(PARENT + ".conf");
        Files.writeString(parentFile, Files.readString(parentFile).replace("10.77.0.2\n", "10.77.0.22\n"));
        assertPrints(PARENT, "cfgtool -R", 0);
        awaitLog(satellite, "its assignment or address changed");
        awaitParent(1);
        assertPrints(SATELLITE, "cfgtool -R", 0);
    }
}
