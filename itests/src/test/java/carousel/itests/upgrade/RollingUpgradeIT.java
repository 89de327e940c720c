package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.LoadBundle;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.UnpackedNode;
import carousel.itests.fixture.traffic.LoadPeer;
import carousel.itests.fixture.traffic.MessageLog;
import carousel.itests.fixture.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster node by node from each release, as docs/upgrading.md describes, and rolls one node back. The other
 * nodes must stay quorate and lose no message.
 */
@Timeout(400)
class RollingUpgradeIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String GROUP = "busy";
    private static final String SIZES = "100,3000,20000";

    @TempDir
    Path directory;

    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Map<Integer, LoadPeer> peers = new TreeMap<>();
    private int round;

    /** Replaces the version that a node runs. */
    @FunctionalInterface
    private interface Version {
        void unpack(Path home) throws IOException, InterruptedException;
    }

    @AfterEach
    void stopNodes() throws InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
    }

    private Path home(int id) {
        return directory.resolve("node" + id);
    }

    private void start(EarlierDistribution release, String sections, Version settings) throws Exception {
        Path earlier = Files.createDirectory(directory.resolve("earlier"));
        release.unpack(earlier);
        settings.unpack(earlier);
        StringBuilder text = new StringBuilder("""
                system {
                  sched_rr: no
                }
                totem {
                  version: 2
                  cluster_name: updated
                  transport: knet
                  token: 3000
                  token_coefficient: 0
                  interface {
                    linknumber: 0
                    mcastport: 6105
                  }
                }
                quorum {
                  provider: corosync_votequorum
                }
                nodelist {
                """);
        for (int id = 1; id <= 3; id++) {
            text.append("  node {\n    name: node%d\n    nodeid: %d\n    ring0_addr: 127.0.0.%d\n  }\n"
                    .formatted(id, id, id));
        }
        Path configuration = Files.writeString(
                directory.resolve("corosync.conf"), text.append("}\n").append(sections));
        for (int id = 1; id <= 3; id++) {
            nodes.put(
                    id,
                    new NodeProcess(
                            earlier, home(id), List.of(), "-c", configuration.toString(), "--node", "node" + id));
        }
        for (int id = 1; id <= 3; id++) {
            nodes.get(id).awaitMembers(TIMEOUT, 1, 2, 3);
            LoadBundle.deploy(nodes.get(id));
            join(id);
        }
    }

    private void join(int id) throws InterruptedException {
        peers.put(id, LoadPeer.join(nodes.get(id), GROUP, directory.resolve("log." + id + "." + round)));
    }

    private void replace(int id, Version version) throws Exception {
        round++;
        List<Integer> others = Stream.of(1, 2, 3).filter(other -> other != id).toList();
        Map<Integer, Long> before = new TreeMap<>();
        for (int other : others) {
            before.put(other, peers.get(other).count());
        }
        List<Traffic> senders = new ArrayList<>();
        for (int other : others) {
            senders.add(peers.get(other).traffic(1000L * round + other, SIZES));
        }

        assertEquals(0, nodes.get(id).stop(), nodes.get(id)::log);
        for (int other : others) {
            nodes.get(other).awaitMembers(TIMEOUT, others.get(0), others.get(1));
            String votes = nodes.get(other).shell("carousel:quorumtool -s");
            assertTrue(votes.contains("Quorate:          Yes"), votes);
        }
        version.unpack(home(id));
        nodes.get(id).restart();
        for (NodeProcess node : nodes.values()) {
            node.awaitMembers(TIMEOUT, 1, 2, 3);
        }
        join(id);
        LoadPeer returned = peers.get(id);
        Await.until("node " + id + " receives messages", TIMEOUT, () -> returned.count() > 0);

        long sent = 0;
        for (Traffic sender : senders) {
            sent += sender.stop();
        }
        for (int other : others) {
            peers.get(other).awaitCount(before.get(other) + sent, TIMEOUT);
        }
        MessageLog first = MessageLog.read(peers.get(others.get(0)).log());
        first.assertEndsLike(MessageLog.read(peers.get(others.get(1)).log()));
        Await.until("node " + id + " has the last message", TIMEOUT, () -> {
            returned.count(); // writes the log
            first.assertEndsLike(MessageLog.read(returned.log()));
            return true;
        });
    }

    /** Deletes a version's scripts and bundles, and keeps settings, deployed bundles and state. */
    private static void clear(Path home) throws IOException {
        for (String own : List.of("bin", "bundles", "defaults", "lib")) {
            if (Files.exists(home.resolve(own))) {
                try (Stream<Path> all = Files.walk(home.resolve(own))) {
                    for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(path);
                    }
                }
            }
        }
    }

    @Test
    void upgradesNodesUnderLoadAndRollsOneBack() throws Exception {
        EarlierDistribution release = EarlierDistribution.MINIMAL_0_1;
        start(release, "", home -> {});
        for (int id = 1; id <= 3; id++) {
            upgrade(id, release);
        }
        rollBack(2, release);
        stopAll();
    }

    @Test
    void builtInServicesOfBothVersionsCooperateDuringAnUpgrade() throws Exception {
        EarlierDistribution release = EarlierDistribution.FULL_0_2;
        start(release, "maglev {\npool {\nweb {\nbackends: 10.77.0.1\n}\n}\n}\n", home -> {
            Path key = Files.writeString(home.resolve("etc/administration.key"), "a key for this test\n".repeat(16));
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
            Files.writeString(home.resolve("etc/carousel.administration.cfg"), "key=administration.key\n");
        });
        for (int id = 1; id <= 3; id++) {
            upgrade(id, release);
            assertServicesCooperate();
        }
        rollBack(2, release);
        assertServicesCooperate();
        stopAll();
    }

    /** Administration commands and changes of the load balancer's configuration from each node reach all nodes. */
    private void assertServicesCooperate() throws Exception {
        for (int id : nodes.keySet()) {
            NodeProcess node = nodes.get(id);
            Await.untilAsserted(
                    "node " + id + " reaches all nodes",
                    TIMEOUT,
                    () -> assertEquals(
                            "node1: 1\nnode2: 2\nnode3: 3",
                            node.shell("on all 'cmapctl -q -g runtime.votequorum.this_node_id'")));
            String backend = "10.77." + round + "." + id;
            node.shell("cmapctl -s maglev.pool.web.backends str " + backend);
            for (NodeProcess other : nodes.values()) {
                Await.untilAsserted(
                        "the backend of node " + id + " is known to all",
                        TIMEOUT,
                        () -> assertEquals(backend, other.shell("cmapctl -q -g maglev.pool.web.backends")));
            }
        }
    }

    private void upgrade(int id, EarlierDistribution from) throws Exception {
        replace(id, home -> UnpackedNode.unpack(from.currentArchive(), home));
    }

    private void rollBack(int id, EarlierDistribution to) throws Exception {
        replace(id, home -> {
            clear(home);
            to.unpack(home);
        });
    }

    private void stopAll() throws InterruptedException {
        for (NodeProcess node : nodes.values()) {
            assertEquals(0, node.stop(), node::log);
        }
    }
}
