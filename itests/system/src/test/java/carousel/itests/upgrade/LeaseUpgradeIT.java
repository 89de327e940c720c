package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.QuorumWatch;
import carousel.itests.fixture.RejectingFirewall;
import carousel.itests.fixture.traffic.LoadPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three nodes under load from the previous release, and rolls all of them back. The lease must hold
 * throughout, without a gap in the quorum of the running nodes.
 */
class LeaseUpgradeIT {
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
                "up" + ProcessHandle.current().pid(),
                "--nodes",
                "3",
                "--no-start",
                "--set",
                "totem.token_coefficient=0");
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
    void leaseHoldsThroughAnUpgradeAndARollback() throws Exception {
        for (int id = 1; id <= 3; id++) {
            replace(id, cluster::upgrade);
            if (id < 3) {
                isolateNodeTwo();
            }
        }
        for (int id = 1; id <= 3; id++) {
            replace(id, cluster::rollBack);
        }
        cluster.stopAll();
    }

    private interface Replacement {
        void apply(int id) throws Exception;
    }

    private void replace(int id, Replacement replacement) throws Exception {
        List<Integer> others = RollingCluster.allBut(id);
        try (QuorumWatch first = new QuorumWatch(network, others.get(0), quorumPeer);
                QuorumWatch second = new QuorumWatch(network, others.get(1), quorumPeer)) {
            replacement.apply(id);
            first.assertAlwaysQuorate();
            second.assertAlwaysQuorate();
        }
        for (NodeProcess node : cluster.nodes()) {
            Doctor.awaitGuarantee(node, "lease");
        }
    }

    private void isolateNodeTwo() throws IOException, InterruptedException {
        RejectingFirewall.assertQuorumsDoNotOverlap(network, 2, quorumPeer);
        cluster.awaitAllMembers();
    }
}
