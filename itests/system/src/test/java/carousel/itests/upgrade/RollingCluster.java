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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Three nodes whose version is replaced one at a time under load. The other two must stay quorate and lose no message. */
final class RollingCluster {
    private static final String GROUP = "busy";
    private static final String SIZES = "100,3000,20000";

    private final Path directory;
    private final Load load;
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Map<Integer, LoadPeer> peers = new TreeMap<>();
    private int round;

    /** Replaces the version that a node runs. */
    @FunctionalInterface
    interface Version {
        void unpack(Path home) throws IOException, InterruptedException;
    }

    /** Starts the node with this id in its home directory. */
    @FunctionalInterface
    interface Launcher {
        NodeProcess launch(int id, Path home) throws IOException, InterruptedException;
    }

    /** Starts the traffic of one running node. */
    @FunctionalInterface
    interface Load {
        Traffic begin(LoadPeer sender, long seed, String sizes) throws IOException;
    }

    RollingCluster(Path directory, Load load) {
        this.directory = directory;
        this.load = load;
    }

    static List<Integer> allBut(int id) {
        return Stream.of(1, 2, 3).filter(other -> other != id).toList();
    }

    void startIdle(Launcher launcher) throws IOException, InterruptedException {
        for (int id = 1; id <= 3; id++) {
            nodes.put(id, launcher.launch(id, home(id)));
        }
        awaitAllMembers();
    }

    /** Starts the nodes, and joins each to the group that carries the load. */
    void start(Launcher launcher) throws IOException, InterruptedException {
        startIdle(launcher);
        for (int id = 1; id <= 3; id++) {
            LoadBundle.deploy(nodes.get(id));
            join(id);
        }
    }

    NodeProcess node(int id) {
        return nodes.get(id);
    }

    Collection<NodeProcess> nodes() {
        return nodes.values();
    }

    /** Returns the number of upgrades and rollbacks so far. */
    int replacements() {
        return round;
    }

    void awaitAllMembers() throws InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.awaitMembers(1, 2, 3);
        }
    }

    private Path home(int id) {
        return directory.resolve("node" + id);
    }

    private void join(int id) throws InterruptedException {
        peers.put(id, LoadPeer.join(nodes.get(id), GROUP, directory.resolve("log." + id + "." + round)));
    }

    private void replace(int id, Version version) throws Exception {
        round++;
        List<Integer> others = allBut(id);
        Map<Integer, Long> before = new TreeMap<>();
        for (int other : others) {
            before.put(other, peers.get(other).count());
        }
        List<Traffic> senders = new ArrayList<>();
        for (int other : others) {
            senders.add(load.begin(peers.get(other), 1000L * round + other, SIZES));
        }

        assertEquals(0, nodes.get(id).stop(), nodes.get(id)::log);
        for (int other : others) {
            nodes.get(other).awaitMembers(others.get(0), others.get(1));
            String votes = nodes.get(other).shell("carousel:quorumtool -s");
            assertTrue(votes.contains("Quorate:          Yes"), votes);
        }
        version.unpack(home(id));
        nodes.get(id).restart();
        awaitAllMembers();
        join(id);
        LoadPeer returned = peers.get(id);
        Await.until("node " + id + " receives messages", () -> returned.count() > 0);

        long sent = 0;
        for (Traffic sender : senders) {
            sent += sender.stop();
        }
        for (int other : others) {
            peers.get(other).awaitCount(before.get(other) + sent);
        }
        MessageLog first = MessageLog.read(peers.get(others.get(0)).log());
        first.assertEndsLike(MessageLog.read(peers.get(others.get(1)).log()));
        Await.until("node " + id + " has the last message", () -> {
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

    void upgrade(int id) throws Exception {
        upgrade(id, home -> {});
    }

    /** Upgrades a node, and replaces the user's bundles while it is stopped. */
    void upgrade(int id, Version deployed) throws Exception {
        replace(id, home -> {
            NodeProcess.unpack(Path.of(System.getProperty("full.archive")), home);
            deployed.unpack(home);
        });
    }

    void rollBack(int id) throws Exception {
        rollBack(id, home -> {});
    }

    /** Rolls a node back, and replaces the user's bundles while it is stopped. */
    void rollBack(int id, Version deployed) throws Exception {
        replace(id, home -> {
            clear(home);
            EarlierDistribution.PREVIOUS.unpack(home);
            deployed.unpack(home);
        });
    }

    void stopAll() throws InterruptedException {
        for (NodeProcess node : nodes.values()) {
            assertEquals(0, node.stop(), node::log);
        }
    }

    void close() throws InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
    }
}
