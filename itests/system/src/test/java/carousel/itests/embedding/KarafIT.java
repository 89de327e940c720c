package carousel.itests.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/java/karaf.md step by step, in one Karaf that joins two Corosync daemons as the third node. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KarafIT {
    private static final String FURTHER_FEATURES = "carousel-ipc carousel-metrics carousel-compression";

    @TempDir
    static Path directory;

    private static CorosyncCluster cluster;
    private static Karaf karaf;

    @BeforeAll
    static void start() throws Exception {
        Optional<String> missing = NamespaceRing.missing(2);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        cluster = new CorosyncCluster(
                "kar" + ProcessHandle.current().pid() % 10_000,
                "--nodes",
                "3",
                "--slots",
                "3",
                "--crypto",
                "aes256/sha256");
        karaf = new Karaf(directory.resolve("karaf"), cluster.inside(3));
        // Release 0.8.0 kept the state in the data directory.
        Files.writeString(Files.createDirectories(karaf.file("data/carousel")).resolve("marker"), "earlier");
        karaf.start();
        // Karaf can forget a feature that is installed while it still installs its boot features.
        awaitLog("| Done.");
        karaf.await("feature:repo-add " + System.getProperty("karaf.features"), "Adding feature url");
        assertEquals("", karaf.shell("feature:install carousel"));
    }

    @AfterAll
    static void stop() throws Exception {
        if (karaf != null) {
            karaf.kill();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void featureStartsOneNodeCluster() throws Exception {
        awaitMembers(1);
        assertContains("The event loop runs on epoll", karaf.log());
        assertTrue(Files.exists(karaf.file("carousel/ringid_1")));
        assertEquals("earlier", Files.readString(karaf.file("carousel/marker")));
        assertEquals(
                "", karaf.program("find", karaf.file("carousel").toString(), "-type", "s"), "no shell besides Karaf's");
        assertContains("unrecognized option '--nonsense'", karaf.shell("carousel:ring --nonsense"));
        assertContains("cpg members GROUP", karaf.shell("carousel:cpg -h | grep members"));
        assertContains("List Threshold", karaf.shell("bundle:list")); // Karaf's own command
    }

    @Test
    @Order(2)
    void invalidConfigurationStopsOnlyTheNode() throws Exception {
        Files.writeString(karaf.file("etc/corosync.conf"), "totem {\n    version: 2\n    token: soon\n}\n");
        karaf.shell("bundle:restart carousel.engine");
        awaitLog("The node stopped with status 8");
        assertContains("corosync.conf:3", karaf.log());
        assertEquals("Resolved", karaf.shell("bundle:status carousel.engine"));
    }

    @Test
    @Order(3)
    void exchangesMessagesWithCorosyncDaemons() throws Exception {
        karaf.program("cp", "/etc/corosync/corosync.conf", karaf.file("etc").toString());
        karaf.shell("bundle:start carousel.engine");
        awaitMembers(3);
        GroupPeer real =
                new CpgPeer(cluster, 1, CorosyncCluster.buildPeer(directory), "chat", directory.resolve("real.log"));
        try {
            karaf.shell("carousel:cpg join chat");
            real.awaitMembers(2);
            karaf.shell("carousel:cpg send chat hello");
            real.awaitCount(1);
        } finally {
            real.close();
        }
    }

    @Test
    @Order(4)
    void installsFurtherFeaturesWithoutRestart() throws Exception {
        long starts = countNodeStarts();
        assertEquals("", karaf.shell("feature:install -r " + FURTHER_FEATURES));
        awaitToolsAndMetrics();
        String providers = karaf.shell("carousel:providers").replaceAll(" +", " ");
        for (String model : List.of("bzip2", "lz4", "lzma", "lzo2", "zstd")) {
            assertContains("compression " + model + " ", providers);
        }
        assertEquals(starts, countNodeStarts());
    }

    @Test
    @Order(5)
    void runsUserBundleFromDeployDirectory() throws Exception {
        Path jar = Files.copy(Path.of(System.getProperty("map.jar")), directory.resolve("map.jar"));
        Files.move(jar, karaf.file("deploy/map.jar"));
        karaf.await("carousel:map put colour red", "done");
        assertEquals("red", karaf.shell("carousel:map get colour"));
        assertEquals("", karaf.shell("bundle:uninstall carousel.sample.map"));
        Files.delete(karaf.file("deploy/map.jar"));
    }

    @Test
    @Order(6)
    void cfgtoolShutdownStopsOnlyTheNode() throws Exception {
        karaf.program("corosync-cfgtool", "-H");
        awaitLog("The node stopped with status 0");
        cluster.awaitMembers("1,2");
        assertEquals("Resolved", karaf.shell("bundle:status carousel.engine"));
    }

    @Test
    @Order(7)
    void uninstallsAndReinstallsFeatures() throws Exception {
        assertEquals("", karaf.shell("feature:uninstall carousel " + FURTHER_FEATURES));
        // An idle thread of the shared executor exits only after a few seconds.
        Await.untilAsserted("Carousel's threads have exited", () -> {
            String threads = karaf.shell("shell:threads --list");
            assertContains("FelixStartLevel", threads);
            assertFalse(threads.contains("carousel-"), threads);
        });
        assertEquals("", karaf.shell("feature:install -r " + FURTHER_FEATURES));
        awaitToolsAndMetrics();
    }

    @Test
    @Order(8)
    void startsWithKarafAndRestrictsViewerRole() throws Exception {
        karaf.stop();
        assertContains("Corosync Cluster Engine exiting normally", karaf.log());
        karaf.append(
                "etc/system.properties", "karaf.local.roles=viewer", "carousel.state=" + directory.resolve("state"));
        karaf.start();
        awaitToolsAndMetrics();
        assertTrue(Files.exists(directory.resolve("state/ringid_3")));
        karaf.await("carousel:ring", "OPERATIONAL");
        assertContains("Command not found", karaf.shell("carousel:shutdown --force"));
        assertContains("Command not found", karaf.shell("carousel:cmapctl -s colour str red"));
    }

    private static void awaitMembers(int count) throws InterruptedException {
        karaf.await("carousel:quorumtool -s", "Total votes:      " + count);
    }

    private static void awaitToolsAndMetrics() throws InterruptedException {
        Await.untilAsserted("Corosync's tool and Prometheus see the cluster", () -> {
            assertContains("Total votes:      3", karaf.program("corosync-quorumtool", "-s"));
            String request =
                    "exec 3<> /dev/tcp/127.0.0.1/9666; printf 'GET /metrics HTTP/1.0\\r\\nHost: localhost:9666\\r\\n\\r\\n' >&3; cat <&3";
            assertContains("\ncorosync_quorate 1", karaf.program("timeout", "20", "bash", "-c", request));
        });
    }

    private static void awaitLog(String text) throws InterruptedException {
        Await.until("Karaf's log has " + text, () -> karaf.log().contains(text));
    }

    private static long countNodeStarts() throws Exception {
        return karaf.log()
                .lines()
                .filter(line -> line.endsWith(") starting up"))
                .count();
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> "expected \"" + expected + "\" in:\n" + text);
    }
}
