package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Browser;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the consoles of a ring in which node 1 runs this release and node 2 runs the previous one. */
@Soak.Upgrades
class ConsoleUpgradeIT {
    @Test
    void eachReleaseShowsTheOtherLikeADaemon(@TempDir Path directory) throws Exception {
        Optional<String> missing = NamespaceRing.missing(0).or(Browser::missing);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path earlier = directory.resolve("earlier");
        EarlierDistribution.PREVIOUS.unpack(earlier);
        NamespaceRing ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")), directory, 0, 2, (_, id) -> {}, "--token", "5000");
        NodeProcess old = null;
        try {
            ring.node(2).stop();
            old = new NodeProcess(
                    earlier, directory.resolve("old"), ring.cluster().inside(2), "-c", "/etc/corosync/corosync.conf");
            try (Browser page = new Browser(ring.node(1), directory)) {
                logIn(page, ring.node(1));
                page.press("node2");
                page.awaitText("No data from node2: The node runs Corosync");
            }
            try (Browser page = new Browser(old, directory)) {
                logIn(page, old);
                page.press("node1");
                page.awaitText("No data from node1: The node runs Corosync");
            }
        } finally {
            if (old != null) {
                old.close();
            }
            ring.close();
        }
    }

    private static void logIn(Browser page, NodeProcess node) throws InterruptedException {
        Await.untilAsserted("the console is served", () -> page.open(node.shell("console login")));
        page.awaitText("2 of 2 nodes");
    }
}
