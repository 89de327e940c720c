package carousel.itests.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.GroupTraffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A ring whose configuration changes while a group member on each node sends messages. */
public final class ReloadRing {
    private static final String GROUP = "reload";
    private static final String SIZES = "64,64,64,1500,30000";
    private static final int KEY_BYTES = 256;

    private final NamespaceRing ring;
    private final int nodes;
    private final List<GroupPeer> peers = new ArrayList<>();

    /**
     * Nodes 1 to {@code real} are Corosync daemons and the others are Carousel nodes. See {@link NamespaceRing} for
     * {@code options}. The token timeout is long, so that a busy machine does not cause a new ring.
     */
    public ReloadRing(Path directory, int real, int carousel, String... options)
            throws IOException, InterruptedException {
        this(new NamespaceRing(directory, real, carousel, withLongTokenTimeout(options)), real + carousel);
    }

    /** Uses an existing ring, and closes it if its nodes do not form a membership. */
    public ReloadRing(NamespaceRing ring, int nodes) throws IOException, InterruptedException {
        this.ring = ring;
        this.nodes = nodes;
        boolean joined = false;
        try {
            for (int id = 1; id <= nodes; id++) {
                peers.add(ring.join(id, GROUP, "reload" + id));
            }
            awaitPeers();
            joined = true;
        } finally {
            if (!joined) {
                ring.close();
            }
        }
    }

    private static String[] withLongTokenTimeout(String... options) {
        return Stream.concat(Stream.of("--token", "3000"), Stream.of(options)).toArray(String[]::new);
    }

    public NamespaceRing ring() {
        return ring;
    }

    public List<GroupPeer> peers() {
        return peers;
    }

    /** Waits until each member sees all members. */
    void awaitPeers() throws InterruptedException {
        for (GroupPeer peer : peers) {
            peer.awaitMembers(peers.size());
        }
    }

    /** Removes the member of a node that has left. */
    public GroupPeer removeLastPeer() {
        return peers.remove(peers.size() - 1);
    }

    /** Adds a group member on a node. */
    public void join(int id, String name) throws IOException, InterruptedException {
        peers.add(ring.join(id, GROUP, name));
        awaitPeers();
    }

    /** Changes the configuration of all nodes, also of those that do not run. */
    public void edit(UnaryOperator<String> change) throws IOException {
        for (int id = 1; id <= nodes; id++) {
            Path file = ring.configuration(id);
            Files.writeString(file, change.apply(Files.readString(file)));
        }
    }

    /** Gives all nodes another key. */
    public void newKey(int fill) throws IOException {
        for (int id = 1; id <= nodes; id++) {
            Path file = ring.configuration(id).resolveSibling("authkey");
            Path next = Files.write(file.resolveSibling("authkey.new"), key(fill));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    public static byte[] key(int fill) {
        byte[] key = new byte[KEY_BYTES];
        Arrays.fill(key, (byte) fill);
        return key;
    }

    /** Returns the ring id that a Carousel node reports. */
    String ringId(int carouselNode) throws IOException {
        return ring.node(carouselNode)
                .shell("carousel:ring")
                .lines()
                .filter(line -> line.startsWith("Ring "))
                .findFirst()
                .orElseThrow();
    }

    /** A change that runs under load. */
    public interface Change {
        void run() throws Exception;
    }

    /**
     * Runs a change while all members send continuously, and then compares what they received.
     *
     * @param round a number that is unique for each call
     * @param observer a Carousel node, whose ring must be the same before and after
     * @param change returns when all nodes have applied it
     */
    public void underLoad(int round, int observer, Change change) throws Exception {
        String before = ringId(observer);
        runChange(GroupTraffic.begin(peers, round, SIZES), change);
        assertSameRing(before, observer);
    }

    /** Runs a change as {@link #underLoad} does, but all members send as fast as they can. */
    public void underFlood(int round, int observer, Change change) throws Exception {
        String before = ringId(observer);
        runChange(GroupTraffic.flood(peers, round, SIZES), change);
        assertSameRing(before, observer);
    }

    private void assertSameRing(String before, int observer) throws IOException {
        assertEquals(before, ringId(observer), ring.log(observer));
    }

    private static void runChange(GroupTraffic traffic, Change change) throws Exception {
        change.run();
        traffic.awaitFlow();
        traffic.finish();
        traffic.assertSameEvents();
    }

    /** Returns a number from the cmap of node 1, a daemon. */
    long daemonKey(String... cmapctl) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("exec", "1", "corosync-cmapctl"));
        command.addAll(List.of(cmapctl));
        String response = ring.cluster().run(command.toArray(String[]::new)).strip();
        return Long.parseLong(response.substring(response.lastIndexOf(' ') + 1));
    }

    /** Returns a knet counter of the daemon, such as {@code tx_crypt_packets}. */
    long daemonPackets(String counter) throws IOException, InterruptedException {
        return daemonKey("-m", "stats", "-g", "stats.knet.handle." + counter);
    }

    /** Waits until the daemon counts more of these packets than now. */
    void awaitDaemonCounts(String counter) throws IOException, InterruptedException {
        long before = daemonPackets(counter);
        Await.until("the daemon's " + counter + " grow", () -> daemonPackets(counter) > before);
    }

    /** Waits until the daemon counts no more of these packets while traffic goes on. */
    void awaitDaemonCountsNoMore(String counter) throws InterruptedException {
        long[] last = {-1};
        Await.until("the daemon's " + counter + " stand still", () -> {
            long before = last[0];
            last[0] = daemonPackets(counter);
            return last[0] == before;
        });
    }

    /** Returns how many keys a Carousel node has read, and asserts that it has rejected none. */
    long keysTaken(int node) throws IOException {
        String log = Files.readString(ring.node(node).state().resolve("carousel.log"));
        assertFalse(log.contains("Unable to reload"), log);
        return log.lines()
                .filter(line -> line.matches(".* crypto: (nss|openssl) aes256/sha256 is provided by .*"))
                .count();
    }

    public void close() throws IOException, InterruptedException {
        ring.close();
    }
}
