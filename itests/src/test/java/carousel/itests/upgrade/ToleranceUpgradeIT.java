package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.RejectingFirewall;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.LoadPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three nodes under load from the previous release, and rolls all of them back. Their file has no {@code
 * failure_detection}, so the lease ends with the first upgrade, and returns with the last rollback.
 */
@Soak.Upgrades
class ToleranceUpgradeIT {
    private static final long DAEMON_MILLIS = 3650 + 4380;

    @TempDir
    Path directory;

    private CorosyncCluster network;
    private RollingCluster cluster;
    private Path quorumPeer;

    @BeforeEach
    void startRelease() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1).or(CorosyncCluster::missingLibraries);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        quorumPeer = CorosyncCluster.buildQuorumPeer(directory);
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
    void modeChangesWithAnUpgradeAndARollback() throws Exception {
        cluster.upgrade(1);
        assertTrue(Doctor.text(cluster.node(1)).contains("corosync (no quorum lease"));
        assertTrue(Files.exists(cluster.node(1).state().resolve("cache/stores-promises")));
        awaitGuarantee("timeouts");
        cluster.upgrade(2);
        cluster.upgrade(3);
        cluster.rollBack(1);
        assertFalse(Files.exists(cluster.node(1).state().resolve("cache/stores-promises")));
        cluster.rollBack(2);
        awaitGuarantee("timeouts");
        cluster.rollBack(3);
        Doctor.awaitToleratedPause(cluster.node(2), DAEMON_MILLIS);
        awaitGuarantee("lease");
        RejectingFirewall.assertQuorumsDoNotOverlap(network, 2, quorumPeer);
        cluster.awaitAllMembers();
        cluster.stopAll();
    }

    private void awaitGuarantee(String guarantee) throws InterruptedException {
        for (NodeProcess node : cluster.nodes()) {
            Doctor.awaitGuarantee(node, guarantee);
        }
    }
}
