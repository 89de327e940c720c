package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.LoadPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three nodes under load from the previous release, and rolls all of them back. Their file has no {@code
 * failure_detection}, so all nodes must keep Corosync's behaviour throughout.
 */
@Soak.Upgrades
class ToleranceUpgradeIT {
    @TempDir
    Path directory;

    private CorosyncCluster network;
    private RollingCluster cluster;

    @BeforeEach
    void startRelease() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path earlier = directory.resolve("earlier");
        EarlierDistribution.PREVIOUS.unpack(earlier);
        network = new CorosyncCluster(
                "tol" + ProcessHandle.current().pid(),
                "--nodes",
                "3",
                "--no-start",
                CorosyncCluster.WITHOUT_FAST_TIMES);
        cluster = new RollingCluster(directory, LoadPeer::lightTraffic);
        cluster.start(
                (id, home) -> new NodeProcess(earlier, home, network.inside(id), "-c", "/etc/corosync/corosync.conf"));
    }

    @AfterEach
    void stopNodes() throws IOException, InterruptedException {
        if (network != null) {
            cluster.close();
            network.close();
        }
    }

    @Test
    void modeStaysThroughAnUpgradeAndARollback() throws Exception {
        assertCorosyncMode();
        for (int id = 1; id <= 3; id++) {
            cluster.upgrade(id);
            assertCorosyncMode();
        }
        for (int id = 1; id <= 3; id++) {
            cluster.rollBack(id);
            assertCorosyncMode();
        }
        cluster.stopAll();
    }

    private void assertCorosyncMode() throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            Doctor.awaitGuarantee(node, "timeouts");
            assertTrue(Doctor.text(node).contains("corosync (no quorum lease"));
        }
    }
}
