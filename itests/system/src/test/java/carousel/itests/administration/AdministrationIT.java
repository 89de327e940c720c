package carousel.itests.administration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.OrdersBundle;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.ShellConnection;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import jdk.security.jarsigner.JarSigner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes of the distribution full are administered as one. Node 3 takes signed bundles only, and is in the group web. */
class AdministrationIT {
    private static final String PASSWORD = "changeit";
    private static final String CLUSTER = """
            system {
              sched_rr: no
            }
            quorum {
              provider: corosync_votequorum
            }
            totem {
              version: 2
              cluster_name: administered
              token: 3000
              failure_detection: adaptive
              token_coefficient: 0
            }
            """;

    @TempDir
    Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.close();
        }
    }

    @Test
    void deploysRunsAndConfiguresOnThreeNodes() throws Exception {
        startNodes();
        onlyNodesWithTheKeyTakePart();
        collectsCommandOutput();
        reportsUsageErrors();
        startsNothingWhenOneNodeRejects();
        failedStartRestoresEarlierVersion();
        configurationIsSharedByGroup();
        rollsBackWhenInitiatorDiesAndUpdatesItLater();

        node(2).shell("undeploy orders");
        assertEquals(List.of("", "", ""), orders());
        assertEquals("Nothing is deployed.", node(3).shell("deploy"));
    }

    private void onlyNodesWithTheKeyTakePart() throws Exception {
        Await.untilAsserted("the commands are there", () -> assertFails("on all ring", "is disabled on this node"));
        assertFalse(node(1).shell("cpg groups").contains("carousel.administration"));
        node(1).shell("keygen -k " + directory.resolve("key"));
        giveKey(1, "");
        giveKey(2, "");
        awaitPeers(1, 2);
        node(3).shell("cpg join carousel.administration; cpg send carousel.administration hello");
        assertFails("on node3 ring", "node3 does not take part");
        assertFails("on all ring", "The command was not run on node3.");
        giveKey(3, "Web");
        for (int id = 1; id <= 3; id++) {
            awaitPeers(id, 3);
        }
    }

    private void collectsCommandOutput() throws Exception {
        assertEquals("node2: 2\nnode3: 3", node(1).shell("on 3,node2 'cmapctl -q -g runtime.votequorum.this_node_id'"));
        assertContains(assertFails("on --json all nonsense", "failed on node1, node2, node3"), "\"status\": 127");
        assertContains(
                assertFails("on --json 2 'keygen -k " + directory.resolve("no/key") + "'", "failed on node2"),
                "\"status\": 2,");
    }

    private void reportsUsageErrors() throws Exception {
        assertContains(node(1).shell("help carousel:deploy"), "node by node");
        assertContains(node(1).shell("config -h"), "FACTORY~NAME");
        assertFails("on node4 ring", "There is no node \"node4\"");
        assertFails("on --timeout 0 all ring", "--timeout, expected 1 to 3600");
        assertContains(node(1).shell("on 2 'ring; bundle:list | grep carousel.knet'"), "carousel.knet");
        assertFails("deploy " + directory.resolve("none.jar"), "No such file");
        assertFails("deploy " + directory.resolve("corosync.conf"), "is not a bundle");
        assertFails("undeploy carousel.engine", "No bundle carousel.engine is deployed");
        assertFails("config set orders limit", "expected KEY=VALUE");
        assertFails("config set carousel.administration key=other", "cannot be shared");
    }

    private void startsNothingWhenOneNodeRejects() throws Exception {
        assertFails(
                "deploy " + OrdersBundle.write(directory.resolve("unsigned.jar"), "1", Map.of()),
                "node3: it is not signed");
        assertFails(
                "deploy " + signed("1", Map.of("Import-Package", "com.example.absent")),
                "node2: it does not resolve: nothing provides (osgi.wiring.package=com.example.absent)");
        // The node logs the name and version of each bundle that it installs or starts.
        assertFalse(node(1).log().contains("bundle orders 1.0.0"), node(1)::log);
    }

    private void failedStartRestoresEarlierVersion() throws Exception {
        assertEquals(
                "node1: started\nnode2: started\nnode3: started\norders 1.0.0 is deployed.",
                node(2).shell("deploy " + signed("1", Map.of())));
        assertEquals(
                "node1: started\n",
                assertFails(
                        "deploy " + signed("2", Map.of("Fails-On", "node2")),
                        "node2: its component orders failed: java.io.IOException: no database"));
        assertEquals(List.of("1 -", "1 -", "1 -"), orders());
    }

    private void configurationIsSharedByGroup() throws Exception {
        node(1).shell("config set orders limit=10");
        node(2).shell("config --group web set orders 'limit=a lot'");
        awaitOrders("1 10", "1 10", "1 a lot");
        assertEquals("all orders limit=10\nweb orders limit=a lot", node(3).shell("config"));

        Path own = Files.writeString(etc(2).resolve("orders.cfg"), "limit=own\n");
        awaitOrders("1 10", "1 own", "1 a lot");
        assertFails("config set orders limit=20", "node2: the node's local configuration");
        Files.delete(own);
        awaitOrders("1 20", "1 20", "1 a lot");
        for (int limit = 21; limit < 30; limit++) {
            node(1).shell("config unset orders; config set orders limit=" + limit);
            awaitOrders("1 " + limit, "1 " + limit, "1 a lot");
        }
        assertFalse(node(2).log().contains("Config Admin has not delivered its events"), node(2)::log);
        node(1).shell("config unset orders");
        awaitOrders("1 -", "1 -", "1 a lot");
    }

    private void rollsBackWhenInitiatorDiesAndUpdatesItLater() throws Exception {
        Path crashingBundle = signed("3", Map.of("Kills", "node3"));
        assertThrows(IOException.class, () -> node(3).shell("deploy " + crashingBundle));
        assertEquals(9, node(3).awaitExit());
        awaitOrders("1 -", "1 -", "");
        assertContains(node(1).log(), "bundle orders 3.0.0 runs");

        node(1).awaitMembers(1, 2);
        assertContains(
                assertFails(
                        "deploy --json " + signed("4", Map.of()), "is deployed, but these nodes were skipped: node3."),
                "{\"node_id\": 3, \"name\": \"node3\", \"in_ring\": false}");
        assertFails("config --group web set orders limit=30", "is changed, but these nodes were skipped: node3.");
        int logged = node(3).log().length();
        runsItsStoredVersionWithoutPeers();
        node(3).restart();
        awaitOrders("4 -", "4 -", "4 30");
        String restarted = node(3).log().substring(logged);
        assertContains(restarted, "bundle orders 4.0.0");
        assertFalse(restarted.contains("bundle orders 3.0.0"), restarted);
        awaitPeers(2, 3);
        assertEquals("orders 4.0.0\n  node1: runs\n  node2: runs\n  node3: runs", node(2).shell("deploy"));
    }

    /** With running peers, their catalogue could arrive before node 3 starts its bundles. */
    private void runsItsStoredVersionWithoutPeers() throws Exception {
        assertEquals(List.of(0, 0), List.of(node(1).stop(), node(2).stop()));
        node(3).restart();
        Await.untilAsserted("node 3 runs its stored version", () -> assertEquals("1 a lot", orders().get(2)));
        assertEquals(0, node(3).stop());
        node(1).restart();
        node(2).restart();
        node(1).awaitMembers(1, 2);
    }

    private void startNodes() throws Exception {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        ProgramRun made = ProgramRun.of(
                directory,
                List.of(
                        keytool,
                        "-genkeypair",
                        "-keystore",
                        "signers.p12",
                        "-storepass",
                        PASSWORD,
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=me"));
        assertEquals(0, made.status(), made::errors);
        Files.writeString(
                Files.createDirectories(etc(3)).resolve("framework.properties"),
                "carousel.signers=" + directory.resolve("signers.p12") + "\ncarousel.signers.password=" + PASSWORD);
        String nodelist = Stream.of(1, 2, 3)
                .map("node {\nname: node%1$d\nnodeid: %1$d\nring0_addr: 127.0.24.%1$d\n}\n"::formatted)
                .collect(Collectors.joining("", "nodelist {\n", "}\n"));
        Path configuration = Files.writeString(directory.resolve("corosync.conf"), CLUSTER + nodelist);
        for (String name : List.of("node1", "node2", "node3")) {
            nodes.add(new NodeProcess(
                    Path.of(System.getProperty("full.dir")),
                    directory.resolve(name),
                    List.of(),
                    "-c",
                    configuration.toString(),
                    "--node",
                    name));
        }
        for (NodeProcess node : nodes) {
            node.awaitMembers(1, 2, 3);
        }
    }

    /** As an editor of Windows saves it. */
    private void giveKey(int id, String groups) throws IOException {
        Path written = Files.writeString(
                directory.resolve("settings"),
                "\uFEFFkey=" + directory.resolve("key") + "\r\ngroups = " + groups + "\r\n");
        Files.move(written, etc(id).resolve("carousel.administration.cfg"));
    }

    private Path signed(String version, Map<String, String> headers) throws Exception {
        char[] password = PASSWORD.toCharArray();
        KeyStore.Entry key = KeyStore.getInstance(
                        directory.resolve("signers.p12").toFile(), password)
                .getEntry("mykey", new KeyStore.PasswordProtection(password));
        Path jar = directory.resolve("orders.jar");
        try (ZipFile unsigned = new ZipFile(OrdersBundle.write(directory.resolve("unsigned.jar"), version, headers)
                        .toFile());
                OutputStream out = Files.newOutputStream(jar)) {
            new JarSigner.Builder((KeyStore.PrivateKeyEntry) key).build().sign(unsigned, out);
        }
        return jar;
    }

    private NodeProcess node(int id) {
        return nodes.get(id - 1);
    }

    private Path etc(int id) {
        return directory.resolve("node" + id).resolve("etc");
    }

    private void awaitPeers(int id, int count) throws InterruptedException {
        Await.until(count + " nodes take part", () -> {
            try (ShellConnection shell = new ShellConnection(node(id).state())) {
                return shell.execute("on all 'cmapctl -g totem.token'")
                                .output()
                                .lines()
                                .count()
                        == count;
            }
        });
    }

    private List<String> orders() throws IOException {
        List<String> reported = new ArrayList<>();
        for (NodeProcess node : nodes) {
            Path file = node.state().resolve("orders");
            reported.add(Files.exists(file) ? Files.readString(file) : "");
        }
        return reported;
    }

    private void awaitOrders(String... expected) throws InterruptedException {
        Await.untilAsserted("versions and settings", () -> assertEquals(List.of(expected), orders()));
    }

    /** Runs a line on node 1, and returns its output. */
    private String assertFails(String line, String reason) throws IOException {
        try (ShellConnection shell = new ShellConnection(node(1).state())) {
            ShellConnection.Result result = shell.execute(line);
            assertEquals(1, result.status(), result::toString);
            assertContains(result.errors(), reason);
            return result.output();
        }
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> "expected \"" + part + "\" in: " + text);
    }
}
