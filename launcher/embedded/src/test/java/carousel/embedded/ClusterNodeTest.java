package carousel.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapMap;
import carousel.api.cpg.CpgSession;
import carousel.api.crypto.CryptoProvider;
import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class ClusterNodeTest {
    @TempDir
    Path directory;

    private LoopbackNetwork network;
    private String one;
    private String two;

    @BeforeEach
    void reserve() throws IOException {
        network = LoopbackNetwork.reserve(2, 1);
        one = network.address(1, 0).getHostAddress();
        two = network.address(2, 0).getHostAddress();
    }

    @AfterEach
    void release() {
        network.close();
    }

    /** Joins the group, sends a message and returns the queue of received messages. */
    private static BlockingQueue<String> join(ClusterNode node, String text) {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        CpgSession session = node.cpg()
                .join(
                        "chat",
                        (sender, message) -> received.add(UTF_8.decode(message).toString()));
        session.joined().join();
        session.multicast(ByteBuffer.wrap(text.getBytes(UTF_8))).join();
        return received;
    }

    private static String take(BlockingQueue<String> received) throws InterruptedException {
        return String.valueOf(received.poll(30, TimeUnit.SECONDS));
    }

    /** The listeners join before any message is sent, so that all of them receive the same sequence. */
    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The test checks that every message is delivered.
    void deliversMessagesInSameOrderOnAllNodes() throws InterruptedException {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            List<BlockingQueue<String>> all = cluster.nodes().stream()
                    .map(node -> {
                        BlockingQueue<String> received = new LinkedBlockingQueue<>();
                        CpgSession session = node.cpg()
                                .join(
                                        "chat",
                                        (sender, message) -> received.add(
                                                UTF_8.decode(message).toString()));
                        session.joined().join();
                        return received;
                    })
                    .toList();
            for (ClusterNode node : cluster.nodes()) {
                CpgSession session = node.cpg().join("chat", (sender, message) -> {});
                for (int i = 0; i < 100; i++) {
                    session.multicast(ByteBuffer.wrap((node.id() + "." + i).getBytes(UTF_8)));
                }
            }
            for (int i = 0; i < 300; i++) {
                String first = take(all.get(0));
                assertTrue(first.matches("[123]\\.\\d+"), first);
                assertEquals(first, take(all.get(1)));
                assertEquals(first, take(all.get(2)));
            }
            assertTrue(cluster.node(1).quorum().state().quorate());
            cluster.node(3).close();
            assertThrows(IllegalStateException.class, () -> cluster.node(3).cpg());
        }
    }

    private static NodeBuilder inMemory(String cluster, String... addresses) {
        return Carousel.cluster(cluster).members(addresses).inMemory();
    }

    /** Simulates an application that is started several times on one machine. */
    @Test
    void applicationsOnOneMachineTakeNextFreeAddress() {
        NodeBuilder builder = inMemory("turns", two, one).awaitMajority(false);
        try (ClusterNode first = builder.start();
                ClusterNode second = builder.start()) {
            second.awaitMembers(2);
            assertEquals(List.of(one, two), List.of(first.name(), second.name()));
            assertEquals(List.of(1, 2), List.of(first.id(), second.id()));
            IllegalStateException error = assertThrows(IllegalStateException.class, builder::start);
            assertTrue(String.valueOf(error.getMessage()).contains(one + ", " + two), error.getMessage());
        }
    }

    @Test
    void startReportsItsWholeTimeoutInsteadOfTheRest() {
        NodeBuilder builder = inMemory("hasty", one, two).localAddress(one).timeout(Duration.ofMillis(1));

        String error = String.valueOf(
                assertThrows(IllegalStateException.class, builder::start).getMessage());

        assertTrue(error.contains(" 1 ms"), error);
    }

    @Test
    void onlyMembersWithSameKeyFormRing() throws InterruptedException {
        NodeBuilder builder = inMemory("sealed", one, two);
        byte[] key = new byte[128];
        key[7] = 1;
        try (ClusterNode first =
                builder.sharedSecret(key).localAddress(one).awaitMajority(false).start()) {
            NodeBuilder wrongKey = inMemory("sealed", one, two)
                    .sharedSecret(new byte[128])
                    .localAddress(two)
                    .timeout(Duration.ofSeconds(8));
            String error = String.valueOf(
                    assertThrows(IllegalStateException.class, wrongKey::start).getMessage());
            assertTrue(error.contains("the ring has the nodes [2]"), error);
            assertTrue(error.contains("The nodes [1] use another cluster key"), error);
            try (ClusterNode second = builder.localAddress(two).start()) {
                second.awaitMembers(2);
                assertEquals("hello", take(join(second, "hello")));
                String crypto = first.status().cryptoModel();
                assertTrue(crypto.contains("aes256"), crypto);
            }
        }
    }

    /** The second node's configuration names no compression, so only a packet can start its provider. */
    @Test
    void startsProvidersWhenTheyAreNeeded() throws InterruptedException {
        NodeBuilder builder = inMemory("lazy", one, two).awaitMajority(false);
        try (ClusterNode plain = builder.localAddress(two).start();
                ClusterNode compressing = builder.localAddress(one)
                        .set("totem.knet_compression_model", "zlib")
                        .start()) {
            plain.awaitMembers(2);
            BlockingQueue<String> received = join(plain, "first");
            assertEquals("first", take(received));
            join(compressing, "a".repeat(1000));
            assertEquals("a".repeat(1000), take(received));

            assertNotNull(compressing.service(CryptoProvider.class));
            assertNotNull(plain.context().getServiceReference(CryptoProvider.class));
        }
    }

    /** The file names no crypto model, so this also tests the default one. */
    @Test
    void startsFromCorosyncConf() throws IOException, InterruptedException {
        Path key = Files.write(directory.resolve("authkey"), new byte[256]);
        Path file = Files.writeString(directory.resolve("corosync.conf"), """
                totem {
                    version: 2
                    cluster_name: filed
                    transport: knet
                    crypto_cipher: aes256
                    crypto_hash: sha256
                    keyfile: %s
                }
                quorum {
                    provider: corosync_votequorum
                }
                nodelist {
                    node {
                        name: here
                        nodeid: 7
                        ring0_addr: %s
                    }
                }
                """.formatted(key, one));
        try (ClusterNode node = Carousel.fromFile(file).node("here").inMemory().start()) {
            assertEquals(
                    "7 here filed",
                    node.id() + " " + node.name() + " " + node.status().clusterName());
            assertEquals(
                    "the node is embedded",
                    node.cmap()
                            .get(CmapMap.ICMAP, "runtime.config.lease_reason")
                            .join()
                            .toString());
            assertEquals("hello", take(join(node, "hello")));
        }
    }

    @Test
    void rejectsInvalidFileAndStatesProblem() throws IOException {
        Path file = Files.writeString(directory.resolve("corosync.conf"), "totem {\n    version: 3\n}\n");
        String error = String.valueOf(assertThrows(
                        IllegalStateException.class,
                        Carousel.fromFile(file).node("a").inMemory()::start)
                .getMessage());
        assertTrue(error.contains("status 8") && error.contains("version"), error);
    }

    @Test
    void timeoutLimitsTheStartAndTheWaitForMembers() {
        NodeBuilder builder = inMemory("alone", one, two).localAddress(one).awaitMajority(false);
        Executable waiting = () -> {
            // On a busy host, each step of the start may have completed before its wait begins.
            try (ClusterNode node = builder.timeout(Duration.ZERO).start()) {
                node.awaitMembers(2);
            }
        };
        String error = assertThrows(IllegalStateException.class, waiting).toString();
        assertTrue(error.contains("within 0 ms") || error.contains("Timed out after 0 ms"), error);
    }

    /** Without this check, the node would look healthy but stay alone. */
    @Test
    void errorNamesAddressInUse() throws IOException {
        InetSocketAddress address = new InetSocketAddress(network.address(1, 0), 5405);
        try (DatagramSocket other = new DatagramSocket(address)) {
            assertEquals(address, other.getLocalSocketAddress());
            NodeBuilder builder = inMemory("taken", one, two).localAddress(one);
            String error = String.valueOf(
                    assertThrows(IllegalStateException.class, builder::start).getMessage());
            assertTrue(error.contains(one + ":5405: Address already in use"), error);
        }
    }

    @Test
    void rejectsForeignOrInvalidAddresses() {
        String error = String.valueOf(assertThrows(
                        IllegalStateException.class,
                        inMemory("elsewhere", "203.0.113.7", "203.0.113.8").unencrypted()::start)
                .getMessage());
        assertTrue(error.contains("203.0.113.7, 203.0.113.8"), error);
        assertThrows(IllegalArgumentException.class, () -> inMemory("none"));
        assertThrows(IllegalArgumentException.class, () -> inMemory("broken", "10.0.0.1\n}"));
        assertThrows(IllegalArgumentException.class, () -> Carousel.cluster("a\nb: c"));
        assertThrows(IllegalArgumentException.class, () -> inMemory("twice", "10.0.0.1", "10.0.0.1"));
    }

    /** Ignores the idle threads of the common pool and the process reaper, which exit by themselves. */
    @Test
    void closeStopsAllThreadsAndKeepsStateDirectory() throws IOException, InterruptedException {
        Path state = directory.resolve("state");
        try (ClusterNode node =
                Carousel.cluster("closed").members(one).dataDirectory(state).start()) {
            assertEquals(1, node.id());
        }
        assertTrue(Files.exists(state.resolve("corosync.conf")));
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!remainingThreads().isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            Thread.onSpinWait();
        }
        assertEquals(Map.of(), remainingThreads());
    }

    static Map<String, String> remainingThreads() {
        Map<String, String> left = new TreeMap<>();
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            String name = thread.getName();
            if (name.startsWith("carousel") || name.contains("Felix") || name.startsWith("SCR")) {
                left.put(name, List.of(stack).toString());
            }
        });
        return left;
    }
}
