package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.configuration.ReloadRing;
import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes whose links are over TLS, alone, beside UDP, and through a firewall. */
class TlsLinksIT {
    private static final Path DISTRIBUTION = Path.of(System.getProperty("full.dir"));
    private static final int NODES = 3;
    private static final String OVER_TLS = "interface.0.knet_transport=tls";

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private ReloadRing load;

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    /**
     * Uses a long token timeout, because the tests check links and not timing. The nodes of tests have only the quick
     * compiler and so encrypt without the CPU's AES instructions, which stalls them for seconds on a busy machine.
     */
    private void start(NamespaceRing.Preparation preparation, String... options) throws Exception {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        String[] all =
                Stream.concat(Stream.of("--token", "10000"), Stream.of(options)).toArray(String[]::new);
        ring = NamespaceRing.started(DISTRIBUTION, directory, 0, NODES, preparation, all);
        ring.awaitRing(1, 2, 3);
        load = new ReloadRing(ring, NODES);
    }

    /** Waits until each node has as many connected links of a transport. */
    private void awaitLinks(String transport, int count) throws InterruptedException {
        for (int id = 1; id <= NODES; id++) {
            NodeProcess node = ring.node(id);
            Await.until(count + " links over " + transport + " at node " + id, () -> {
                String text = node.shell("carousel:links");
                long connected = text.lines()
                        .filter(line -> line.contains(" " + transport + " ") && line.contains(" connected "))
                        .count();
                if (connected != count) {
                    throw new IllegalStateException(text);
                }
                return true;
            });
        }
    }

    private void assertNoException() throws IOException {
        for (int id = 1; id <= NODES; id++) {
            assertFalse(ring.log(id).contains("Exception"), "see the log of node " + id + " in " + directory);
        }
    }

    @Test
    @Soak.Transports
    void recoversFromAKilledNodeAndACutLinkUnderLoad() throws Exception {
        start((_, id) -> {}, "--set", OVER_TLS);
        awaitLinks("tls", NODES - 1);
        load.underLoad(1, 1, () -> {});

        killUnderLoad();
        load.removeLastPeer();
        ring.start(3);
        ring.awaitRing(1, 2, 3);
        load.join(3, "back3");
        load.underLoad(2, 1, () -> {});

        ring.cluster().run("partition", "1,2", "3");
        ring.awaitRing(1, 2);
        ring.awaitRing(3);
        ring.cluster().run("heal");
        ring.awaitRing(1, 2, 3);
        exchangeMessages();
        assertNoException();
    }

    private void killUnderLoad() throws Exception {
        GroupPeer witness = load.peers().get(0);
        CompletableFuture<Void> interruptedSend = load.peers().get(2).sendInBackground(100_000, 77, "1500");
        long before = witness.count();
        Await.until("node 3 sends", () -> witness.count() > before);
        ring.kill(3);
        Await.result("the sender has finished", interruptedSend.handle((done, problem) -> problem));
        ring.awaitRing(1, 2);
        awaitLog(1, "Node 3 was removed from the ring");
    }

    /** Sends messages from all nodes and checks that all deliver them in the same order. */
    private void exchangeMessages() throws IOException, InterruptedException {
        List<GroupPeer> peers = new ArrayList<>();
        for (int id = 1; id <= NODES; id++) {
            peers.add(ring.join(id, "healed", "healed" + id));
        }
        for (GroupPeer peer : peers) {
            peer.awaitMembers(NODES);
        }
        for (GroupPeer peer : peers) {
            peer.send(100, 1 + peers.indexOf(peer), "100000");
        }
        for (GroupPeer peer : peers) {
            peer.awaitCount(100 * NODES);
            peer.messages().assertSameAs(peers.get(0).messages());
        }
    }

    /**
     * The ring does not change while either link is cut. The token timeout exceeds the initial timeout of a new link,
     * which is ten times the configured one.
     */
    @Test
    @Soak.Transports
    void failsOverBetweenUdpAndTlsLinks() throws Exception {
        List<String> options = new ArrayList<>(List.of("--links", "2", "--crypto", "aes256/sha256"));
        for (String setting : List.of(
                "1.knet_transport=tls",
                "0.knet_ping_interval=100",
                "1.knet_ping_interval=100",
                "0.knet_ping_timeout=500",
                "1.knet_ping_timeout=500")) {
            options.addAll(List.of("--set", "interface." + setting));
        }
        start((_, id) -> {}, options.toArray(String[]::new));
        List<String> transports = List.of("udp", "tls");
        for (int link = 0; link < transports.size(); link++) {
            awaitLinks("udp", NODES - 1);
            awaitLinks("tls", NODES - 1);
            String cut = Integer.toString(link);
            String transport = transports.get(link);
            load.underLoad(1 + link, 1, () -> {
                ring.cluster().run("partition", "1", "2", "3", "--link", cut);
                awaitLinks(transport, 0);
            });
            ring.cluster().run("heal");
        }
        awaitLinks("tls", NODES - 1);
        assertNoException();
    }

    /**
     * Node 3 follows three changes of the key during a flood, and misses the fourth. The token waits behind the flood in
     * each connection, so the nodes need the CPUs for themselves. A long token timeout would hide an interruption.
     */
    @Test
    @Alone
    void aKeyChangeKeepsTheRingAndExcludesNodesWithTheOldKey() throws Exception {
        start((_, id) -> {}, "--set", OVER_TLS, "--set", "totem.ip_dscp=46", "--token", "3000");
        String sockets = ring.cluster()
                .run(
                        "exec",
                        "1",
                        "ss",
                        "-tnH",
                        "--tos",
                        "state",
                        "established",
                        "state",
                        "listening",
                        "src",
                        "10.77.0.1");
        assertTrue(sockets.contains("LISTEN") && sockets.contains("ESTAB"), sockets);
        assertTrue(
                sockets.lines().allMatch(line -> line.contains("tos:0xb8") && line.contains("class_id:0x6")), sockets);
        load.underFlood(1, 1, () -> {
            for (int change = 1; change <= 3; change++) {
                load.newKey(change);
                ring.cluster().run("exec", "1", "corosync-cfgtool", "-R");
                awaitKeyChanges(change);
            }
        });
        for (int id = 1; id <= NODES; id++) {
            assertFalse(ring.log(id).contains("different cluster key"), ring.log(id));
        }

        Path keyOfThree = ring.configuration(3).resolveSibling("authkey");
        load.newKey(4);
        Files.write(keyOfThree, ReloadRing.key(3));
        ring.cluster().run("exec", "1", "corosync-cfgtool", "-R");
        ring.awaitRing(1, 2);
        awaitLog(1, "refuses 10.77.0.3:");
        awaitLog(3, "it has a different cluster key");
        String status = ring.node(3).shell("carousel:ring");
        assertTrue(status.contains("Not authenticated"), status);
        assertNoException();
    }

    private void awaitKeyChanges(int count) throws InterruptedException {
        for (int id = 1; id <= NODES; id++) {
            int node = id;
            Await.until(
                    "node " + id + " has changed its key " + count + " times",
                    () -> ring.log(node)
                                    .lines()
                                    .filter(line -> line.contains("Links over tls use a new key"))
                                    .count()
                            == count);
        }
    }

    private void awaitLog(int id, String text) throws InterruptedException {
        Await.until("node " + id + " logs: " + text, () -> ring.log(id).contains(text));
    }

    /** One node can open connections but accepts none. */
    @Test
    void nodeThatBlocksIncomingConnectionsJoinsTheRing() throws Exception {
        start(
                (prepared, id) -> {
                    if (id == 3) {
                        nft(prepared, "add table inet wall");
                        nft(prepared, "add chain inet wall in { type filter hook input priority 0 ; }");
                        nft(prepared, "add rule inet wall in tcp flags & (syn|ack) == syn counter drop");
                    }
                },
                "--set",
                OVER_TLS);
        awaitLinks("tls", NODES - 1);
        load.underLoad(1, 3, () -> {});
        String rules = nft(ring, "list table inet wall");
        assertTrue(rules.contains("counter packets ") && !rules.contains("counter packets 0 "), rules);
        assertNoException();
    }

    private static String nft(NamespaceRing prepared, String command) throws IOException, InterruptedException {
        return prepared.cluster().run("exec", "3", "nft", command);
    }
}
