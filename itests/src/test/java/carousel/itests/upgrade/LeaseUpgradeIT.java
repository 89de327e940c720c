package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three nodes under load from release 0.3.0, which has no quorum lease, and rolls all of them back. The lease
 * must begin and end without a gap in the quorum of the running nodes.
 */
@Timeout(400)
class LeaseUpgradeIT {
    private static final EarlierDistribution RELEASE = EarlierDistribution.FULL_0_3;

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
        RELEASE.unpack(earlier);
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
    void leaseBeginsWithTheLastUpgradeAndEndsWithTheFirstRollback() throws Exception {
        replace(1, cluster::upgrade);
        awaitGuarantee("timeouts", 1);
        assertStandbyNamesTheOlderNodes();
        isolateNodeTwo();
        replace(2, cluster::upgrade);
        awaitGuarantee("timeouts", 1, 2);
        isolateNodeTwo();
        replace(3, cluster::upgrade);
        awaitGuarantee("lease", 1, 2, 3);

        replace(1, cluster::rollBack);
        awaitGuarantee("timeouts", 2, 3);
        replace(2, cluster::rollBack);
        awaitGuarantee("timeouts", 3);
        replace(3, cluster::rollBack);
        cluster.stopAll();
    }

    private void assertStandbyNamesTheOlderNodes() {
        String error = assertThrows(IOException.class, () -> cluster.node(1).shell("cluster standby"))
                .getMessage();
        assertTrue(error.contains(": node2, node3.") && error.contains("older release"), error);
    }

    private interface Replacement {
        void apply(int id, EarlierDistribution release) throws Exception;
    }

    private void replace(int id, Replacement replacement) throws Exception {
        List<Integer> others = RollingCluster.allBut(id);
        try (QuorumWatch first = new QuorumWatch(network, others.get(0), quorumPeer);
                QuorumWatch second = new QuorumWatch(network, others.get(1), quorumPeer)) {
            replacement.apply(id, RELEASE);
            first.assertAlwaysQuorate();
            second.assertAlwaysQuorate();
        }
    }

    /** Node 3 runs the release, which takes "port unreachable" for an exit. Node 1 must delay their common ring. */
    private void isolateNodeTwo() throws IOException, InterruptedException {
        RejectingFirewall.assertQuorumsDoNotOverlap(network, 2, quorumPeer);
        cluster.awaitAllMembers();
    }

    private void awaitGuarantee(String guarantee, int... ids) throws InterruptedException {
        for (int id : ids) {
            Doctor.awaitGuarantee(cluster.node(id), guarantee);
        }
    }
}
