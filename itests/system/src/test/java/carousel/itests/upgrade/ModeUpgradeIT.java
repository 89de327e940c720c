package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.QuorumWatch;
import carousel.itests.fixture.RejectingFirewall;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a node whose unchanged file gave it a lease in release 0.6.0, while the holder of its promise is cut off.
 * That is the last release that stored no promises, so only its state directory tells the new process to wait.
 */
class ModeUpgradeIT {
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();

    @TempDir
    Path directory;

    private CorosyncCluster network;

    @AfterEach
    void stop() throws Exception {
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    void upgradedNodeKeepsThePromiseOfItsEarlierProcess() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1).or(CorosyncCluster::missingLibraries);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path client = CorosyncCluster.buildQuorumPeer(directory);
        Path earlier = directory.resolve("earlier");
        new EarlierDistribution("0.6.0").unpack(earlier);
        // The lease must outlast the upgrade.
        network = new CorosyncCluster(
                "mo" + ProcessHandle.current().pid(),
                "--nodes",
                "3",
                "--no-start",
                CorosyncCluster.WITHOUT_FAST_TIMES,
                "--token",
                "12000");
        start(2, earlier);
        start(3, earlier);
        network.run("partition", "1", "2,3");
        start(1, Path.of(System.getProperty("full.dir")));
        NodeProcess upgraded = nodes.get(2);
        upgraded.awaitMembers(2, 3);
        Doctor.awaitGuarantee(nodes.get(3), "lease");

        try (QuorumWatch isolated = new QuorumWatch(network, 3, client)) {
            RejectingFirewall.enable(network, 3);
            upgraded.kill(); // A clean stop would wait for the lost token.
            network.run("heal");
            NodeProcess.unpack(Path.of(System.getProperty("full.archive")), upgraded.home());
            upgraded.restart();
            try (QuorumWatch majority = new QuorumWatch(network, 1, client)) {
                long formedNanos = majority.awaitView("1,2");
                isolated.awaitView("3");
                assertTrue(isolated.lastQuorateNanos() < formedNanos, upgraded::log);
            }
        }
        Doctor.awaitGuarantee(upgraded, "timeouts");
    }

    private void start(int id, Path distribution) throws Exception {
        nodes.put(
                id,
                new NodeProcess(
                        distribution,
                        directory.resolve("node" + id),
                        network.inside(id),
                        "-c",
                        "/etc/corosync/corosync.conf"));
    }
}
