package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BundleVariant;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeBundles;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.UnencryptedPackets;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.Traffic;
import carousel.itests.hotswap.SwapPart.Change;
import carousel.itests.hotswap.SwapPart.Guarantee;
import carousel.itests.hotswap.SwapPart.Jars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stops, updates, replaces, reinstalls and deploys each kind of bundle on node 3 while all nodes send. Node 1 is a
 * Corosync daemon. {@link SwapPart.Guarantee} states what must hold for each bundle.
 */
class SwapMatrixIT {
    private static final int DAEMON = 1;
    private static final int OTHER = 2;
    private static final int NODE = 3;

    /** The number of messages that a member must receive to show that traffic continues. */
    private static final int MIN_MESSAGES = 30;

    @TempDir
    static Path directory;

    private static NamespaceRing ring;
    private static UnencryptedPackets unencryptedPackets;
    private static NodeBundles bundles;

    private final List<GroupPeer> peers = new ArrayList<>();
    private final List<Traffic> traffic = new ArrayList<>();

    /** Also runs after a failure, because the next test needs an idle ring. */
    @AfterEach
    void stopTraffic() throws IOException {
        for (Traffic sender : traffic) {
            sender.stop();
        }
    }

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(
                directory,
                1,
                2,
                "--token",
                "3000",
                "--sched-rr",
                "no",
                "--links",
                "2",
                "--crypto",
                "aes256/sha256",
                "--compress",
                "zlib");
        unencryptedPackets = UnencryptedPackets.of(ring.cluster(), 3);
        bundles = new NodeBundles(ring.node(NODE));
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private void join(String group, int... nodes) throws IOException, InterruptedException {
        for (int node : nodes) {
            peers.add(ring.join(node, group, group + node));
        }
        awaitMembers(nodes.length);
    }

    private void send(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            traffic.add(peers.get(i).traffic(1_000_000L * (i + 1)));
        }
    }

    private GroupPeer peer(int node) {
        return peers.get(node - 1);
    }

    /** Waits until each of the first {@code count} members has received more messages. */
    private void assertTrafficContinues(int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            GroupPeer peer = peers.get(i);
            long before = peer.count();
            Await.until("messages keep arriving at node " + (i + 1), () -> peer.count() >= before + MIN_MESSAGES);
        }
    }

    private static String ringId() throws IOException {
        return ring.node(OTHER)
                .shell("carousel:ring")
                .lines()
                .filter(line -> line.startsWith("Ring "))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the messages of these senders, in the order in which a member received them. */
    private static List<String> of(List<Integer> senders, GroupPeer member) throws IOException {
        return member.messages().messages().stream()
                .filter(line -> senders.contains(Integer.valueOf(line.split(" ", 3)[1])))
                .toList();
    }

    /** Checks that all members received every message in the same order. */
    private void assertNothingLost() throws IOException, InterruptedException {
        assertNothingLost(peers);
    }

    /** Waits until nodes 1 and 2 have all of each other's messages in one order. Returns the count per sender. */
    private long[] awaitMessagesOfRemainingNodes() throws IOException, InterruptedException {
        long[] sent = new long[traffic.size()];
        for (int i = 0; i < sent.length; i++) {
            sent[i] = traffic.get(i).stop();
        }
        List<Integer> stayed = List.of(DAEMON, OTHER);
        Await.until("all messages of the remaining nodes are delivered", () -> {
            for (int member : stayed) {
                for (int sender : stayed) {
                    if (of(List.of(sender), peer(member)).size() != sent[sender - 1]) {
                        return false;
                    }
                }
            }
            return peer(DAEMON).count() == peer(OTHER).count();
        });
        peer(OTHER).messages().assertSameAs(peer(DAEMON).messages());
        return sent;
    }

    /** Also checks that node 3, which left the ring, received a subsequence of those messages. */
    private void assertRemainingNodesLostNothing() throws IOException, InterruptedException {
        long[] sent = awaitMessagesOfRemainingNodes();
        assertEquals(sent[NODE - 1], of(List.of(NODE), peer(NODE)).size(), "its own, in whatever ring");
        List<Integer> stayed = List.of(DAEMON, OTHER);
        List<String> all = of(stayed, peer(DAEMON));
        int at = 0;
        for (String message : of(stayed, peer(NODE))) {
            while (at < all.size() && !all.get(at).equals(message)) {
                at++;
            }
            assertTrue(at < all.size(), () -> "out of order at the node that was away: " + message);
            at++;
        }
    }

    /** These bundles are swapped in the same way as the quorum service and the configuration bundle. */
    @ParameterizedTest
    @Soak.Hotswap
    @EnumSource(names = {"CMAP", "CFG", "SHELL"})
    void similarPartIsSwappedUnderLoad(SwapPart part) throws Exception {
        partIsSwappedUnderLoad(part);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CPG", "CMAP", "CFG", "SHELL"})
    void partIsSwappedUnderLoad(SwapPart part) throws Exception {
        Jars jars = part.jars(directory);
        Path deploy = ring.node(NODE).deploy();
        join(part.name(), DAEMON, OTHER, NODE);
        send(3);
        boolean anyLeft = false;
        for (Change change : Change.values()) {
            boolean leaves = part.guarantee(change) == Guarantee.LEAVES;
            int logged = ring.logFile(NODE).length();
            String before = ringId();
            List<String> steps = new ArrayList<>(part.removalSteps(change, jars));
            if (part != SwapPart.SHELL) { // The test needs the shell to control the node.
                bundles.take(steps);
                steps.clear();
                assertTrafficContinues(leaves ? 2 : 3);
                if (part == SwapPart.CONFIG && change == Change.STOP_AND_START) {
                    assertReloadIsRejected();
                }
            }
            steps.addAll(part.restoreSteps(change, jars, deploy));
            bundles.take(steps);
            ring.awaitRing(DAEMON, OTHER, NODE);
            assertTrafficContinues(3);
            List<String> restore = part.restore(change, jars, deploy);
            if (!restore.isEmpty()) {
                bundles.take(restore);
                ring.awaitRing(DAEMON, OTHER, NODE);
                assertTrafficContinues(3);
            }
            Guarantee claim = hasLostAllLinks(logged) ? Guarantee.LEAVES : part.guarantee(change);
            anyLeft |= claim == Guarantee.LEAVES;
            switch (claim) {
                case UNNOTICED -> assertEquals(before, ringId(), change + " made a new ring");
                case SYNCHRONISES ->
                    assertNotEquals(before, ringId(), change + " was not followed by a synchronisation");
                case LEAVES, CLIENTS_END -> {}
            }
        }
        if (anyLeft) {
            assertRemainingNodesLostNothing();
        } else {
            assertNothingLost();
        }
        assertEquals(0, unencryptedPackets.count(), "unencrypted packets");
    }

    /** Returns whether the links went down. On a busy machine, an update can outlast the node's wait for a provider. */
    private static boolean hasLostAllLinks(int logged) throws IOException {
        return ring.logFile(NODE).substring(logged).contains("All links stay down until you install its bundle");
    }

    private static void assertReloadIsRejected() throws IOException {
        try (ShellConnection shell = new ShellConnection(ring.node(NODE).state())) {
            ShellConnection.Result result = shell.execute("carousel:reload");
            assertTrue(
                    (result.errors() + result.output()).contains("the bundle carousel.config is not active"),
                    result::toString);
        }
    }

    @ParameterizedTest
    @EnumSource(Change.class)
    void groupsAreRebuiltAfterCpgServiceRestart(Change change) throws Exception {
        SwapPart part = SwapPart.CPG;
        Jars jars = part.jars(directory);
        Path deploy = ring.node(NODE).deploy();
        String group = "rebuilt-" + change;
        join(group, DAEMON, OTHER);
        send(2);
        GroupPeer before = ring.join(NODE, group, group + NODE);
        awaitMembers(3);
        before.awaitMembers(3);
        bundles.take(part.removalSteps(change, jars));
        if (change != Change.UPDATE && change != Change.REPLACE_BY_ANOTHER) {
            awaitMembers(2);
            ring.awaitRing(DAEMON, OTHER, NODE); // the ring does not need it
        }
        assertTrafficContinues(2);
        bundles.take(part.restoreSteps(change, jars, deploy));
        awaitMembers(2); // The node's sessions have ended and do not rejoin by themselves.
        GroupPeer after = ring.join(NODE, group, group + NODE + "-again");
        awaitMembers(3);
        after.awaitMembers(3);
        assertTrafficContinues(2);
        bundles.take(part.restore(change, jars, deploy));
        ring.awaitRing(DAEMON, OTHER, NODE);
        assertNothingLost();
        assertEquals(0, unencryptedPackets.count(), "unencrypted packets");
    }

    private void awaitMembers(int count) throws InterruptedException {
        for (GroupPeer peer : peers) {
            peer.awaitMembers(count);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"carousel.knet", "carousel.totem", "carousel.engine"})
    void sessionsSurviveUpdateOfCoreBundle(String bundle) throws Exception {
        join(bundle, DAEMON, OTHER, NODE);
        send(2);
        String process = peer(NODE).members().get(2);
        Path jar = NamespaceRing.jar(bundle);
        Path newer = BundleVariant.of(jar, bundle, "0.1.1", directory.resolve(bundle + "-newer.jar"));
        for (Path next : List.of(newer, jar)) {
            long changes = changes();
            bundles.take(List.of("update " + bundle + " " + next));
            ring.awaitRing(DAEMON, OTHER, NODE);
            peer(DAEMON).awaitMembers(3);
            peer(NODE).awaitMembers(3);
            Await.until("the application sees the ring changes", () -> changes() > changes);
            assertTrue(peer(DAEMON).members().contains(process), "the session is the same");
            long before = of(List.of(NODE), peer(DAEMON)).size();
            peer(NODE).send(10, before + 1, "3000");
            Await.until(
                    "the daemon receives the session's messages",
                    () -> of(List.of(NODE), peer(DAEMON)).size() == before + 10);
            assertTrafficContinues(3);
        }
        assertTrue(peer(DAEMON).count() > MIN_MESSAGES);
        awaitMessagesOfRemainingNodes();
        assertEquals(0, unencryptedPackets.count(), "unencrypted packets");
    }

    /** Returns the number of ring changes that node 3's session has seen. */
    private long changes() throws IOException {
        peer(NODE).count();
        return Files.readAllLines(peer(NODE).log()).stream()
                .filter(line -> line.startsWith("R "))
                .count();
    }

    @Test
    void neverSendsUnencryptedWithoutCryptoProvider() throws Exception {
        join("sealed", DAEMON, OTHER, NODE);
        send(2);
        bundles.take(List.of(
                "stop carousel.crypto.libcrypto", "stop carousel.crypto.jce", "stop carousel.crypto.bouncycastle"));
        ring.awaitRing(DAEMON, OTHER);
        assertTrafficContinues(2);
        bundles.take(List.of("start carousel.crypto.bouncycastle"));
        ring.awaitRing(DAEMON, OTHER, NODE);
        bundles.take(List.of("start carousel.crypto.jce", "start carousel.crypto.libcrypto"));
        assertTrafficContinues(3);
        assertNothingLost(peers.subList(0, 2));
        assertEquals(0, unencryptedPackets.count(), "unencrypted packets");
    }

    private void assertNothingLost(List<GroupPeer> members) throws IOException, InterruptedException {
        long sent = 0;
        for (Traffic sender : traffic) {
            sent += sender.stop();
        }
        for (GroupPeer peer : members) {
            peer.awaitCount(sent);
            peer.messages().assertSameAs(members.get(0).messages());
        }
    }
}
