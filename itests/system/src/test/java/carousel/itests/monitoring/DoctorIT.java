package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Browser;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ShellConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects network faults into three nodes, and checks how node 1 reports them. */
class DoctorIT {
    private static final int FAULTS_FOUND = 2;
    static final String SCRAPE = "import urllib.request as r;"
            + " print(r.build_opener(r.ProxyHandler({})).open('http://127.0.0.1:9666/metrics').read().decode())";

    private ConsoleRing console;
    private NamespaceRing ring;
    private Browser page;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        console = ConsoleRing.start(
                directory,
                0,
                (_, id) -> {},
                "--crypto",
                "aes256/sha256",
                "--token",
                "3000",
                "--set",
                "totem.quarantine_time=600000");
        ring = console.ring();
        page = console.browser();
        Files.writeString(ring.node(1).deploy().resolveSibling("etc/carousel.notify.cfg"), "events = fault\n");
    }

    @AfterEach
    void stop() throws Exception {
        if (console != null) {
            console.close();
        }
    }

    @Test
    void namesFaultsInDoctorMetricsEventsAndConsole() throws Exception {
        awaitDoctor(0, "No faults found.");
        page.awaitText("\u2713 Quorate");
        reportsARelayedPair();
        reportsAndReleasesAQuarantinedNode();
        ring.kill(2);
        ring.kill(3);
        awaitDoctor(FAULTS_FOUND, "not quorate", "No path works between node1 (id 1) and node2, node3.");
    }

    @Test
    void doctorNamesPartialFaultsAndMismatches() throws Exception {
        reportsOneWayAndLossyLinks();
        reportsADifferentConfiguration();
        reportsAnMtuBlackHole();
        reportsAWrongCipher();
    }

    private void reportsARelayedPair() throws Exception {
        String finding = "Traffic between node2 (id 2) and node3 is relayed through node1.";
        ring.cluster().run("partition", "2", "3");
        awaitDoctor(FAULTS_FOUND, finding, "down, via 1");
        awaitText(
                () -> ring.cluster().run("exec", "1", "python3", "-c", SCRAPE),
                "carousel_fault{kind=\"relayed\",link=\"\",node=\"2\",peer=\"3\"} 1.0");
        awaitText(() -> ring.log(1), "fault detected: " + finding);
        page.awaitText(finding);

        page.press("links");
        page.awaitText("down relayed through node1");

        page.press("overview");
        ring.cluster().run("heal");
        awaitDoctor(0, "No faults found.");
        awaitText(() -> ring.log(1), "fault cleared: " + finding);
    }

    private void reportsOneWayAndLossyLinks() throws Exception {
        ring.cluster().run("oneway", "3", "2", "--link", "1");
        awaitDoctor(FAULTS_FOUND, "On link 1, packets from node3 (id 3) do not reach node2");
        ring.cluster().run("heal");
        ring.cluster().run("loss", "30", "--to", "2", "--link", "1");
        awaitDoctor(FAULTS_FOUND, "Link 1 between node2 (id 2) and node1, node3 loses up to");
        ring.cluster().run("heal");
    }

    private void reportsADifferentConfiguration() throws Exception {
        ring.node(3).shell("cmapctl -s totem.token u32 3100");
        awaitDoctor(FAULTS_FOUND, "node3 (id 3) has a different configuration than node1, node2.");
    }

    private void reportsAnMtuBlackHole() throws Exception {
        ring.cluster()
                .run(
                        "exec",
                        "2",
                        "nft",
                        "add table inet hole; add chain inet hole in { type filter hook input priority 0; };"
                                + " add rule inet hole in iifname != lo meta length > 900 drop");
        ring.node(1).shell("cpg send large " + "x".repeat(1300));
        awaitDoctor(FAULTS_FOUND, "delivers small packets but drops large ones");
        ring.cluster().run("exec", "2", "nft", "delete table inet hole");
    }

    private void reportsAWrongCipher() throws Exception {
        ring.kill(3);
        Files.writeString(
                ring.configuration(3), Files.readString(ring.configuration(3)).replace("aes256", "aes128"));
        ring.start(3);
        awaitDoctor(FAULTS_FOUND, "Packets between node3 (id 3) and node1, node2 arrive but cannot be decrypted.");
    }

    private void reportsAndReleasesAQuarantinedNode() throws Exception {
        // The first outage quarantines the node if a busy machine has already made it lose contact.
        for (int flap = 0; flap < 2 && !ring.node(3).shell("quarantine").contains("node3 "); flap++) {
            ring.awaitRing(1, 2, 3);
            ring.cluster().run("partition", "1,2", "3");
            ring.awaitRing(1, 2);
            ring.awaitRing(3);
            ring.cluster().run("heal");
        }
        awaitText(() -> ring.node(1).shell("quarantine"), "node3  flapping");
        awaitDoctor(FAULTS_FOUND, "node3 (id 3) is quarantined");
        page.awaitText("node3 3 ! quarantined");
        page.inspect("quarantined");
        ring.node(1).shell("quarantine release node3");
        ring.awaitRing(1, 2, 3);
    }

    private void awaitDoctor(int status, String... expected) throws InterruptedException {
        Await.untilAsserted("doctor reports " + expected[0], () -> {
            try (ShellConnection shell = new ShellConnection(ring.node(1).state())) {
                ShellConnection.Result result = shell.execute("doctor");
                for (String text : expected) {
                    assertTrue(result.output().contains(text), result.output() + result.errors());
                }
                assertEquals(status, result.status(), result.output());
            }
        });
    }

    private static void awaitText(Callable<String> source, String expected) throws InterruptedException {
        Await.untilAsserted(expected, () -> {
            String text = source.call();
            assertTrue(text.contains(expected), text);
        });
    }
}
