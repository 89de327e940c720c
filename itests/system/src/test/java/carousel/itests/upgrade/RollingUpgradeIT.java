package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.LoadPeer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster node by node, as docs/operating/upgrading.md describes, and rolls one node back.
 * The other nodes must stay quorate and lose no message.
 */
@Soak.Upgrades
class RollingUpgradeIT {

    @TempDir
    Path directory;

    private RollingCluster cluster;

    @BeforeEach
    void createCluster() {
        cluster = new RollingCluster(directory, LoadPeer::traffic);
    }

    @AfterEach
    void stopNodes() throws InterruptedException {
        cluster.close();
    }

    private void start(String sections, RollingCluster.Version settings) throws Exception {
        Path earlier = Files.createDirectory(directory.resolve("earlier"));
        EarlierDistribution.PREVIOUS.unpack(earlier);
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
        cluster.start((id, home) ->
                new NodeProcess(earlier, home, List.of(), "-c", configuration.toString(), "--node", "node" + id));
    }

    @Test
    void builtInServicesOfBothVersionsCooperateDuringAnUpgrade() throws Exception {
        start("maglev {\npool {\nweb {\nbackends: 10.77.0.1\n}\n}\n}\n", home -> {
            Path key = Files.writeString(home.resolve("etc/administration.key"), "a key for this test\n".repeat(16));
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
            Files.writeString(home.resolve("etc/carousel.administration.cfg"), "key=administration.key\n");
        });
        for (int id = 1; id <= 3; id++) {
            cluster.upgrade(id);
            assertServicesCooperate();
        }
        cluster.rollBack(2);
        assertServicesCooperate();
        cluster.stopAll();
    }

    /** Administration commands and changes of the load balancer's configuration from each node reach all nodes. */
    private void assertServicesCooperate() throws Exception {
        for (int id = 1; id <= 3; id++) {
            NodeProcess node = cluster.node(id);
            Await.untilAsserted(
                    "node " + id + " reaches all nodes",
                    () -> assertEquals(
                            "node1: 1\nnode2: 2\nnode3: 3",
                            node.shell("on all 'cmapctl -q -g runtime.votequorum.this_node_id'")));
            String backend = "10.77." + cluster.replacements() + "." + id;
            node.shell("cmapctl -s maglev.pool.web.backends str " + backend);
            for (NodeProcess other : cluster.nodes()) {
                Await.untilAsserted(
                        "the backend of node " + id + " is known to all",
                        () -> assertEquals(backend, other.shell("cmapctl -q -g maglev.pool.web.backends")));
            }
        }
    }
}
