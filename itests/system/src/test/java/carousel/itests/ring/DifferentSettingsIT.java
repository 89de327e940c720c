package carousel.itests.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.configuration.ReloadRing;
import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.GroupTraffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a ring of a daemon (node 1) and two Carousel nodes (2, 3) whose settings differ where that is allowed. */
@Alone
@Soak.Reload
class DifferentSettingsIT {
    /** The shortest valid key, counting its terminating zero byte. */
    private static final String KEY = "k".repeat(126) + "!";

    private static final String NETWORK = "fd77:5:5::";

    private static final Map<Integer, String> CRYPTO_MODELS = Map.of(1, "openssl", 2, "nss", 3, "openssl");
    private static final Map<Integer, String> COMPRESSION_MODELS = Map.of(1, "zlib", 2, "lz4", 3, "bzip2");

    @TempDir
    Path directory;

    private NamespaceRing ring;

    @BeforeEach
    void checkMachine() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
    }

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private static void prepare(NamespaceRing ring, int id) throws IOException, InterruptedException {
        ring.cluster()
                .run("exec", Integer.toString(id), "ip", "addr", "add", NETWORK + id + "/64", "dev", "l1", "nodad");
        Path file = ring.configuration(id);
        String text = Files.readString(file);
        for (int node = 1; node <= 3; node++) {
            text = text.replace("ring1_addr: 10.77.1." + node + "\n", "ring1_addr: " + NETWORK + node + "\n");
        }
        Files.writeString(
                file,
                text.replace("crypto_model: openssl", "crypto_model: " + CRYPTO_MODELS.get(id) + "\n\tkey: " + KEY)
                        .replace("model: zlib", "model: " + COMPRESSION_MODELS.get(id)));
        // a node that uses this value cannot join the ring
        Path authkey = file.resolveSibling("authkey");
        Files.delete(authkey);
        Files.write(authkey, ReloadRing.key(id));
    }

    /** All traffic uses the link of the second address family. */
    @Test
    void formsRingWithBothAddressFamiliesDifferentModelsAndInlineKey() throws Exception {
        ring = NamespaceRing.prepared(
                directory,
                1,
                2,
                DifferentSettingsIT::prepare,
                "--links",
                "2",
                "--crypto",
                "aes256/sha256",
                "--compress",
                "zlib:1:200",
                "--set",
                "interface.1.knet_link_priority=10");
        List<GroupPeer> peers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            peers.add(ring.join(id, "unlike", "unlike" + id));
        }
        for (GroupPeer peer : peers) {
            peer.awaitMembers(3);
        }
        GroupTraffic traffic = GroupTraffic.begin(peers, 1, "64,1500,30000");
        for (int id = 2; id <= 3; id++) {
            awaitLinks(id);
            String providers = ring.node(id).shell("carousel:providers");
            assertInUse(providers, "crypto", CRYPTO_MODELS.get(id));
            assertInUse(providers, "compression", COMPRESSION_MODELS.get(id));
        }
        traffic.awaitFlow();
        traffic.finish();
        traffic.assertSameEvents();
        for (int id = 1; id <= 3; id++) {
            for (String counter : List.of("tx_compressed_packets", "rx_compressed_packets", "rx_crypt_packets")) {
                assertTrue(statistic(id, "handle." + counter) > 0, "node " + id + ": " + counter);
            }
            int other = id % 3 + 1;
            assertTrue(
                    statistic(id, "node" + other + ".link1.tx_data_packets")
                            > statistic(id, "node" + other + ".link0.tx_data_packets"),
                    "node " + id + " sends by the link of the higher priority");
        }
    }

    /** Checks that both links to both peers are up and that the IPv6 link is active. */
    private void awaitLinks(int id) throws InterruptedException {
        Await.until("the links of node " + id + " are up", () -> {
            String text = ring.node(id).shell("carousel:links");
            List<List<String>> links = text.lines()
                    .map(line -> Arrays.asList(line.strip().split("\\s+", -1)))
                    .filter(arguments -> arguments.contains("connected"))
                    .toList();
            long old = links.stream()
                    .filter(arguments -> arguments.get(5).startsWith("10.77.0.")
                            && arguments.get(7).equals("no"))
                    .count();
            long other = links.stream()
                    .filter(arguments -> arguments.get(5).contains("fd77:5:5:")
                            && arguments.get(7).equals("yes"))
                    .count();
            if (old != 2 || other != 2) {
                throw new IllegalStateException(text);
            }
            return true;
        });
    }

    private static void assertInUse(String providers, String kind, String model) {
        assertEquals(
                List.of(model),
                providers
                        .lines()
                        .filter(line -> line.startsWith(kind) && line.endsWith("in use"))
                        .map(line -> line.split("\\s+", -1)[1])
                        .toList(),
                providers);
    }

    private long statistic(int id, String key) throws IOException, InterruptedException {
        String arguments = "-m stats -g stats.knet." + key;
        List<String> tool = new ArrayList<>(List.of("exec", Integer.toString(id), "corosync-cmapctl"));
        tool.addAll(Arrays.asList(arguments.split(" ", -1)));
        String response = ring.isReal(id)
                ? ring.cluster().run(tool.toArray(String[]::new))
                : ring.node(id).shell("carousel:cmapctl " + arguments);
        return Long.parseLong(response.strip().substring(response.strip().lastIndexOf(' ') + 1));
    }

    /** Both sides keep their configuration, and the node logs why it cannot join. */
    @Test
    void logsEncryptionMismatch() throws Exception {
        ring = new NamespaceRing(directory, 1, 1, "--crypto", "aes256/sha256");
        String sealed = Files.readString(ring.configuration(2));
        String clear = sealed.replaceAll("(?m)^\\s*crypto_.*\\n", "");
        assertEquals(0, ring.node(2).stop(), () -> ring.node(2).log());
        Files.writeString(ring.configuration(2), clear);
        ring.start(2);
        awaitLog("host: 1 seems to encrypt its packets, and this node does not");

        assertEquals(0, ring.node(2).stop(), () -> ring.node(2).log());
        Files.writeString(ring.configuration(2), sealed);
        ring.cluster().run("stop", "1");
        Files.writeString(ring.configuration(1), clear);
        ring.start(1);
        ring.start(2);
        awaitLog("host: 1 does not encrypt its packets, and this node does");
    }

    private void awaitLog(String errorMessage) throws InterruptedException {
        Await.until("node 2 logs: " + errorMessage, () -> ring.log(2).contains(errorMessage));
    }
}
