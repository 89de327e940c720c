package carousel.itests.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.RingOutput;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reloads a Corosync daemon and two Carousel nodes under load (config reference 9.3, 9.4). */
@Soak.Reload
class ReloadMoreIT {
    @TempDir
    Path directory;

    private ReloadRing reload;
    private NamespaceRing ring;

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        if (reload != null) {
            reload.close();
        }
    }

    private void start(String... options) throws IOException, InterruptedException {
        start(1, 2, options);
    }

    private void start(int real, int carousel, String... options) throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(real);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        reload = new ReloadRing(directory, real, carousel, options);
        ring = reload.ring();
    }

    @Test
    void removesAndRestoresNodeByReload() throws Exception {
        start();
        String whole = Files.readString(ring.configuration(1));
        assertEquals(0, ring.node(3).stop(), () -> ring.node(3).log());
        reload.removeLastPeer();
        ring.awaitRing(1, 2);
        int third = whole.indexOf("\tnode {\n\t\tname: node3");
        reload.edit(text -> whole.substring(0, third) + "}\n");
        reload.underLoad(1, 2, () -> {
            ring.node(2).shell("carousel:reload");
            awaitGone(2, "10.77.0.3");
            awaitDaemonKey(2, "runtime.votequorum.ev_barrier");
        });

        reload.edit(text -> whole);
        reload.underLoad(2, 2, () -> {
            ring.cluster().run("reload", "1");
            awaitDaemonKey(3, "runtime.votequorum.ev_barrier");
            Await.until(
                    "node 2 has a link to 3 again",
                    () -> ring.node(2).shell("carousel:links").contains("10.77.0.3"));
        });
        ring.start(3);
        ring.awaitRing(1, 2, 3);
        reload.join(3, "back3");
        reload.underLoad(3, 3, () -> {});
    }

    @Test
    void compressionChangesUnderLoad() throws Exception {
        start();
        assertEquals(0, reload.daemonPackets("tx_compressed_packets"));
        reload.edit(text -> text.replace(
                "\ttoken:", "\tknet_compression_model: zlib\n\tknet_compression_threshold: 200\n\ttoken:"));
        reload.underLoad(1, 3, () -> {
            ring.node(2).shell("carousel:reload");
            awaitModel("zlib");
        });

        reload.edit(text -> text.replace("model: zlib", "model: lz4"));
        reload.underLoad(2, 3, () -> {
            ring.cluster().run("reload", "1");
            awaitModel("lz4");
        });

        reload.edit(text -> text.replaceAll("(?m)^\\s*knet_compression_.*\\n", ""));
        reload.underLoad(3, 3, () -> {
            ring.node(3).shell("carousel:reload");
            awaitCompression(""); // A daemon keeps compressing until it restarts.
            reload.awaitDaemonCountsNoMore("rx_compressed_packets");
        });
    }

    /** Waits until all nodes use the model, and both Carousel and Corosync compress. */
    private void awaitModel(String model) throws IOException, InterruptedException {
        awaitCompression(model);
        Await.until(
                "the daemon's model is " + model,
                () -> ring.cluster()
                        .run("exec", "1", "corosync-cmapctl", "-g", "totem.knet_compression_model")
                        .strip()
                        .endsWith("= " + model));
        reload.awaitDaemonCounts("tx_compressed_packets");
        reload.awaitDaemonCounts("rx_compressed_packets");
    }

    private void awaitCompression(String model) throws InterruptedException {
        for (int id = 2; id <= 3; id++) {
            int node = id;
            Await.until(
                    "node " + id + " compresses by '" + model + "'",
                    () -> usedCompression(node).equals(model));
        }
    }

    private void awaitGone(int id, String address) throws InterruptedException {
        Await.until(
                "node " + id + " has no link to " + address,
                () -> !ring.node(id).shell("carousel:links").contains(address));
    }

    private void awaitDaemonKey(long value, String key) throws InterruptedException {
        Await.until("the daemon's " + key + " is " + value, () -> reload.daemonKey("-g", key) == value);
    }

    private void awaitTokenTimeout(int millis) throws InterruptedException {
        awaitDaemonKey(millis, "runtime.config.totem.token");
        for (int id = 2; id <= 3; id++) {
            int node = id;
            Await.until(
                    "node " + id + " has the token timeout " + millis,
                    () -> ring.node(node)
                            .shell("carousel:cmapctl -g runtime.config.totem.token")
                            .endsWith("= " + millis));
        }
    }

    /** Returns the compression model that a Carousel node uses, if any. */
    private String usedCompression(int id) throws IOException {
        return ring.node(id)
                .shell("carousel:providers")
                .lines()
                .filter(line -> line.startsWith("compression") && line.endsWith("in use"))
                .map(line -> line.strip().split("\\s+", -1)[1])
                .findFirst()
                .orElse("");
    }

    /** Verifies the timeout by pausing the daemon for a time between the short and the long token timeout. */
    @Test
    void changesTokenTimeoutAndDerivedTimeouts() throws Exception {
        start();
        edit("token: 3000", "token: 8000\n\tmerge: 300\n\tfail_recv_const: 3000\n\thold: 200");
        reload.underLoad(1, 3, () -> {
            ring.node(2).shell("carousel:reload");
            awaitTokenTimeout(8650);
        });
        String longTimeout = reload.ringId(3);
        ring.cluster().run("pause", "1");
        Thread.sleep(4000); // The fault: a pause between the old and the new token timeout.
        ring.cluster().run("resume", "1");
        reload.underLoad(2, 3, () -> {});
        assertEquals(longTimeout, reload.ringId(3), "no node is evicted within 8650 ms");

        edit("token: 8000", "token: 2000");
        reload.underLoad(3, 3, () -> {
            ring.cluster().run("reload", "1");
            awaitTokenTimeout(2650);
        });
        int logged2 = ring.logFile(2).length();
        int logged3 = ring.logFile(3).length();
        ring.cluster().run("pause", "1");
        Await.until(
                "the daemon is missed, and not as late as with what was before: some 19 s",
                Duration.ofSeconds(15),
                () -> RingOutput.members(ring.node(3).shell("carousel:ring")).size() == 2);
        ring.cluster().run("resume", "1");
        ring.awaitRing(1, 2, 3);
        assertNotEquals(longTimeout, reload.ringId(3));
        Matcher timeout = Pattern.compile("token timed out \\((\\d+)ms\\)")
                .matcher(ring.logFile(2).substring(logged2) + ring.logFile(3).substring(logged3));
        assertTrue(timeout.find(), "the nodes log the reason");
        assertEquals("2650", timeout.group(1));
    }

    private void edit(String from, String to) throws IOException {
        reload.edit(text -> text.replace(from, to));
    }

    /** A node with only the old key stays isolated, and joins once it has the new key. */
    @Test
    void rejectsOldKeyAfterKeyChange() throws Exception {
        start("--nodes", "4", "--slots", "2,3,4", "--crypto", "aes256/sha256");
        long[] before = keysRead();
        reload.newKey(1);
        reload.underLoad(1, 3, () -> {
            ring.node(2).shell("carousel:reload");
            awaitKeys(before, 1);
        });
        reload.newKey(2);
        reload.underLoad(2, 3, () -> {
            ring.cluster().run("reload", "1");
            awaitKeys(before, 2);
        });

        Path key = Files.write(directory.resolve("key4"), ReloadRing.key(1));
        String text = Files.readString(ring.configuration(4)).replace("totem {", "totem {\n\tkeyfile: " + key);
        NodeProcess fourth = ring.startUnlistedNode(4, Files.writeString(directory.resolve("fourth.conf"), text));
        fourth.awaitMembers(4);
        reload.underLoad(3, 3, () -> {});
        ring.awaitRing(1, 2, 3);
        fourth.awaitMembers(4);
        assertEquals(0, fourth.stop(), fourth::log);

        Files.write(key, ReloadRing.key(2));
        fourth.restart();
        fourth.awaitMembers(1, 2, 3, 4);
        ring.node(2).awaitMembers(1, 2, 3, 4);
        ring.cluster().run("wait", "-t", "40", "--members", "1,2,3,4", "1");
    }

    /**
     * Each reload may overlap the key change phases of the previous one, under constant packet loss. Corosync would
     * fail this test, because it drops a key before it knows that the other nodes have the next one.
     */
    @Test
    void keysChangeInQuickSuccessionWhilePacketsAreLost() throws Exception {
        start(0, 3, "--crypto", "aes256/sha256", "--token", "3000");
        long[] before = keysRead();
        ring.cluster().run("loss", "0.5");
        reload.underLoad(1, 3, () -> {
            for (int change = 1; change <= 6; change++) {
                reload.newKey(change);
                ring.node(1 + change % 3).shell("carousel:reload");
                awaitKeys(before, change);
            }
        });
        ring.cluster().run("heal");
        reload.underLoad(2, 3, () -> {});
    }

    /**
     * A node that misses a reload is locked out with the old key, as in Corosync. A further reload brings it back
     * without a restart, whichever kind of node was isolated and whichever node requests the reload.
     */
    @Test
    void nodeThatMissedNewKeyRejoinsAfterLocalReload() throws Exception {
        start(2, 1, "--crypto", "aes256/sha256");
        ring.cluster().run("partition", "1,2", "3");
        ring.awaitRing(1, 2);
        ring.awaitRing(3);
        reload.newKey(1);
        ring.cluster().run("reload", "1");
        ring.cluster().run("heal");
        ring.node(3).shell("carousel:reload");
        ring.awaitRing(1, 2, 3);

        ring.cluster().run("partition", "1,3", "2");
        ring.awaitRing(1, 3);
        ring.awaitRing(2);
        reload.newKey(2);
        ring.node(3).shell("carousel:reload");
        ring.cluster().run("heal");
        ring.cluster().run("reload", "2");
        ring.awaitRing(1, 2, 3);
        reload.awaitPeers();
    }

    /** Returns the number of keys that each Carousel node has read, or {@code -1} for a daemon. */
    private long[] keysRead() throws IOException {
        long[] keys = new long[3];
        for (int id = 1; id <= 3; id++) {
            keys[id - 1] = ring.isReal(id) ? -1 : reload.keysTaken(id);
        }
        return keys;
    }

    /** Waits until every Carousel node has accepted this many new keys, so that the next one can be written. */
    private void awaitKeys(long[] before, int count) throws InterruptedException {
        for (int id = 1; id <= 3; id++) {
            int node = id;
            if (!ring.isReal(id)) {
                Await.until(
                        "node " + id + " has read key " + count,
                        () -> reload.keysTaken(node) == before[node - 1] + count);
            }
        }
    }
}
