package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.EarlierDistribution;
import carousel.itests.fixture.LoadBundle;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.traffic.LoadPeer;
import carousel.itests.fixture.traffic.MessageLog;
import carousel.itests.fixture.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Two satellites of the previous release, which receive messages while their parent is drained and replaced. They may
 * miss messages only at a change of their group, and must afterwards send and receive through the replaced parent.
 */
final class RollingSatellites {
    private static final int FIRST = 1001;

    @FunctionalInterface
    interface Replacement {
        void run() throws Exception;
    }

    private final Path directory;
    private final RollingCluster cluster;
    private final Map<Integer, NodeProcess> satellites = new TreeMap<>();

    RollingSatellites(Path directory, RollingCluster cluster) {
        this.directory = directory;
        this.cluster = cluster;
    }

    /** Adds the satellites to the configuration, of which node 1 has this file, and starts them. */
    void start(Path configuration) throws Exception {
        Path secret = Files.writeString(directory.resolve("join.secret"), "a secret for this test\n".repeat(16));
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("r--------"));

        Path changed = Files.writeString(
                directory.resolve("satellites.conf"),
                Files.readString(configuration)
                        + "satellites {\nsecretfile: %s\nedge {\nnodeid: %d\naddress: 127.0.0.21\ncount: 2\n}\n}\n"
                                .formatted(secret, FIRST));
        cluster.node(1).shell("cluster apply " + changed);

        Path release = directory.resolve("released-satellite");
        EarlierDistribution.PREVIOUS.unpackSatellite(release);
        start(FIRST, release);
        start(FIRST + 1, release);
    }

    private void start(int id, Path distribution) throws Exception {
        Path home = Files.createTempDirectory(directory, "satellite" + id);
        String name = cluster.node(1).shell("cmapctl -q -g totem.cluster_name");
        Path file = Files.writeString(home.resolve("corosync.conf"), """
                system {
                    sched_rr: no
                }
                totem {
                    version: 2
                    cluster_name: %s
                }
                nodelist {
                    node {
                        name: edge
                        nodeid: %d
                        ring0_addr: 127.0.0.%d
                    }
                }
                satellites {
                    secretfile: %s
                }
                """.formatted(
                        name, id, id - FIRST + 21, directory.resolve("join.secret")));
        NodeProcess satellite = new NodeProcess(distribution, home, List.of(), "-c", file.toString(), "--node", "edge");
        satellites.put(id, satellite);
        LoadBundle.deploy(satellite);
        Await.until("satellite " + id + " has a parent", () -> parentOf(id) != 0);
    }

    /** Upgrades the first satellite, so that the two have different releases. */
    void upgradeOne() throws Exception {
        assertEquals(0, satellites.get(FIRST).stop());
        start(FIRST, Path.of(System.getProperty("satellite.dir")));
    }

    void replaceParent(int id, Replacement replacement) throws Exception {
        NodeProcess other = cluster.node(id % 3 + 1);
        moveAllTo(id, other);
        String group = "fleet" + cluster.replacements();
        LoadPeer member = LoadPeer.join(other, group, directory.resolve(group));
        List<LoadPeer> peers = new ArrayList<>();
        for (int satellite : satellites.keySet()) {
            peers.add(LoadPeer.join(satellites.get(satellite), group, directory.resolve(group + "." + satellite)));
        }
        Traffic traffic = member.lightTraffic(id, Traffic.SIZES);
        awaitMessages(peers);
        String drained = other.shell("satellites drain " + id);
        if (cluster.replacements() >= 2) { // From then on, the other node runs this release.
            assertTrue(drained.contains("have missed the messages in between"), drained);
        }
        for (int satellite : satellites.keySet()) {
            Await.until(
                    "satellite " + satellite + " has left node " + id,
                    () -> !List.of(0, id).contains(parentOf(satellite)));
        }
        replacement.run();
        moveAllTo(id, other);
        awaitMessages(peers);
        member.awaitCount(traffic.stop());

        for (LoadPeer peer : peers) {
            long count = member.count();
            peer.send(1, peer.node().pid(), Traffic.SIZES);
            member.awaitCount(count + 1);
        }
        for (LoadPeer peer : peers) {
            assertNoSilentGap(peer, MessageLog.read(member.log()));
        }
    }

    private void moveAllTo(int parent, NodeProcess node) throws InterruptedException {
        for (int id : satellites.keySet()) {
            Await.until("satellite " + id + " is on node " + parent, () -> {
                node.shell("satellites move " + id + " " + parent);
                return parentOf(id) == parent;
            });
        }
    }

    /** Waits until the satellites are members again, which they are when they receive more than a batch in flight. */
    private static void awaitMessages(List<LoadPeer> peers) throws Exception {
        for (LoadPeer peer : peers) {
            long count = peer.count() + Traffic.PACED_MESSAGES;
            Await.until("a satellite receives messages", () -> peer.count() > count);
        }
    }

    private static void assertNoSilentGap(LoadPeer peer, MessageLog complete) throws Exception {
        Await.untilAsserted("a satellite has the last message", () -> {
            peer.count(); // writes the log
            List<String> messages = MessageLog.read(peer.log()).messages();
            assertEquals(complete.messages().get(complete.messages().size() - 1), messages.get(messages.size() - 1));
        });
        for (String part : Files.readString(peer.log()).split("(?m)^C ", -1)) {
            List<String> messages =
                    part.lines().filter(line -> line.startsWith("M ")).toList();
            if (!messages.isEmpty()) {
                new MessageLog(messages).assertContiguousPartOf(complete);
            }
        }
    }

    private int parentOf(int id) throws IOException {
        return Integer.parseInt(satellites.get(id).shell("cmapctl -q -g runtime.satellite.parent"));
    }

    void close() throws InterruptedException {
        for (NodeProcess satellite : satellites.values()) {
            satellite.close();
        }
        satellites.clear();
    }
}
