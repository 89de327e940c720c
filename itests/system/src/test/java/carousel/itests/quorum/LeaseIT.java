package carousel.itests.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.QuorumWatch;
import carousel.itests.fixture.RejectingFirewall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks through Corosync's client libraries that two partitions are never quorate at the same time. */
class LeaseIT {
    /** With this many nodes, {@code token_coefficient} makes the token timeout four times the tolerated pause. */
    private static final int LISTED_NODES = 16;

    private static final long LONGER_THAN_A_LEASE_MILLIS = 5000;

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private Path quorumPeer;

    @BeforeEach
    void buildClient() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(2).or(CorosyncCluster::missingLibraries);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        quorumPeer = CorosyncCluster.buildQuorumPeer(directory);
    }

    @AfterEach
    void stopRing() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void leaseOutlastsAStalledDiskAndEndsBeforeAnEviction() throws Exception {
        ring = NamespaceRing.prepared(directory, 0, 3, LeaseIT::listNodesWithoutVotes, "--token", "3000");
        awaitLeases();
        reloadOnAStalledDiskKeepsTheRing();
        pauseOfAllNodesCostsNoQuorum();
        RejectingFirewall.assertQuorumsDoNotOverlap(ring.cluster(), 3, quorumPeer);
        awaitLeases();
        evictedNodeIsNotQuorateWhenItResumes();
        awaitLeases();
    }

    @Test
    void carouselNodeAmongDaemonsDoesNotTrustARejectingFirewall() throws Exception {
        ring = new NamespaceRing(directory, 2, 1);
        Doctor.awaitGuarantee(ring.node(3), "timeouts");
        for (int victim : List.of(2, 3)) {
            RejectingFirewall.assertQuorumsDoNotOverlap(ring.cluster(), victim, quorumPeer);
            ring.awaitRing(1, 2, 3);
        }
    }

    /** A promise lasts for 17 minutes here, so any wait for one fails the test. */
    @Test
    void cleanRestartsAndReturningNodesNeitherWaitNorCostQuorum() throws Exception {
        ring = new NamespaceRing(directory, 0, 3, "--token", "3000", "--set", "totem.consensus=840000");
        assertEquals(0, ring.node(3).stop());
        ring.awaitRing(1, 2);
        assertEquals(0, ring.node(2).stop());
        ring.start(2);
        ring.awaitRing(1, 2);

        assertEquals(0, ring.node(2).stop());
        Files.delete(ring.node(2).state().resolve("promises_2"));
        ring.awaitRing(1);
        ring.node(1).shell("quorumtool -e 1");
        try (QuorumWatch survivor = new QuorumWatch(ring.cluster(), 1, quorumPeer)) {
            ring.start(2);
            survivor.awaitView("1,2");
            survivor.assertAlwaysQuorate();
        }
        assertEquals("1031251", ring.node(1).shell("cmapctl -q -g runtime.totem.failover_ms"));
    }

    @Test
    void singletonOfOneFileRunsWithoutTheLeaseUntilAllNodesAskForIt() throws Exception {
        String singleton = "sam {\napplication {\nname: one\ncommand: /bin/sleep 600\nsingleton: yes\n}\n}\n";
        ring = NamespaceRing.prepared(
                directory,
                0,
                2,
                (unstarted, id) -> Files.writeString(
                        unstarted.configuration(id), id == 1 ? singleton : "", StandardOpenOption.APPEND),
                CorosyncCluster.WITHOUT_FAST_TIMES);
        Await.untilAsserted("the singleton runs without a lease", () -> {
            String text = Doctor.text(ring.node(1));
            assertTrue(text.contains("tolerant, because the file has a singleton"), text);
            assertTrue(text.contains("Guarantee timeouts"), text);
            assertFalse(text.contains("Singleton one"), text);
        });

        ring.node(2).shell("cmapctl -s totem.failure_detection str tolerant");

        Doctor.awaitGuarantee(ring.node(1), "lease");
    }

    private static void listNodesWithoutVotes(NamespaceRing ring, int id) throws IOException {
        StringBuilder nodes = new StringBuilder("nodelist {\n");
        for (int absent = 4; absent <= LISTED_NODES; absent++) {
            nodes.append("node {\nname: node%d\nnodeid: %d\nquorum_votes: 0\nring0_addr: 10.77.0.%d\n}\n"
                    .formatted(absent, absent, absent));
        }
        Path file = ring.configuration(id);
        Files.writeString(file, Files.readString(file).replace("nodelist {\n", nodes));
    }

    private void awaitLeases() throws IOException, InterruptedException {
        ring.awaitRing(1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            Doctor.awaitGuarantee(ring.node(id), "lease");
        }
    }

    /** A FIFO blocks its reader as a stalled disk does. */
    private void reloadOnAStalledDiskKeepsTheRing() throws IOException, InterruptedException {
        Path file = ring.configuration(3);
        String text = Files.readString(file).replace("totem {", "totem {\nmax_messages: 11");
        Files.delete(file);
        run("mkfifo", file.toString());
        String before = ringId();
        try (QuorumWatch stalled = new QuorumWatch(ring.cluster(), 3, quorumPeer)) {
            ring.cluster().run("reload", "1");
            Await.until("node 3 stops waiting for the disk", () -> ring.log(3).contains("takes more than"));
            Path fifo = Files.createLink(file.resolveSibling("fifo"), file);
            Files.move(Files.writeString(file.resolveSibling("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
            Files.writeString(fifo, text);
            Await.untilAsserted(
                    "the reload is applied",
                    () -> assertEquals("11", ring.node(3).shell("cmapctl -q -g totem.max_messages")));
            stalled.assertAlwaysQuorate();
        }
        assertEquals(before, ringId());
    }

    private String ringId() throws IOException {
        return ring.node(1)
                .shell("carousel:ring")
                .lines()
                .filter(line -> line.startsWith("Ring "))
                .findFirst()
                .orElseThrow();
    }

    /** The watches query all the time, so each node finds a query when it resumes without a lease. */
    private void pauseOfAllNodesCostsNoQuorum() throws IOException, InterruptedException {
        try (QuorumWatch first = new QuorumWatch(ring.cluster(), 1, quorumPeer);
                QuorumWatch second = new QuorumWatch(ring.cluster(), 2, quorumPeer);
                QuorumWatch third = new QuorumWatch(ring.cluster(), 3, quorumPeer)) {
            signalAll("-STOP");
            Thread.sleep(LONGER_THAN_A_LEASE_MILLIS);
            signalAll("-CONT");

            for (int id = 1; id <= 3; id++) {
                int node = id;
                Await.until(
                        "node " + node + " decides about its lease",
                        () -> ring.log(node).contains("The quorum lease "));
            }
            for (QuorumWatch watch : List.of(first, second, third)) {
                watch.assertAlwaysQuorate();
            }
        }
    }

    private void signalAll(String signal) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", signal));
        for (int id = 1; id <= 3; id++) {
            command.add(Long.toString(ring.node(id).pid()));
        }
        run(command.toArray(String[]::new));
    }

    /** The queries are sent while the node is stopped, so they are among the first events that it handles. */
    private void evictedNodeIsNotQuorateWhenItResumes() throws IOException, InterruptedException {
        Clients clients = new Clients(ring, directory);
        String pid = Long.toString(ring.node(1).pid());
        try (BackgroundRun quorum = clients.begin(1, quorumPeer.toString(), "quorum");
                BackgroundRun votequorum = clients.begin(1, quorumPeer.toString(), "votequorum", "1");
                QuorumWatch second = new QuorumWatch(ring.cluster(), 2, quorumPeer);
                QuorumWatch third = new QuorumWatch(ring.cluster(), 3, quorumPeer)) {
            List<BackgroundRun> libraries = List.of(quorum, votequorum);
            for (BackgroundRun library : libraries) {
                library.writeLine("before the pause");
                library.awaitLines(2);
            }
            run("kill", "-STOP", pid);
            second.awaitView("2,3");
            for (BackgroundRun library : libraries) {
                library.writeLine("after the eviction");
                library.awaitLines(3);
            }
            run("kill", "-CONT", pid);

            for (BackgroundRun library : libraries) {
                library.awaitLines(4);
                assertEquals("asking\nquorate 1\nasking\nquorate 0\n", library.output());
            }
            ring.awaitRing(1, 2, 3);
            second.assertAlwaysQuorate();
            third.assertAlwaysQuorate();
        }
    }

    private void run(String... command) throws IOException, InterruptedException {
        assertEquals(new ProgramRun(0, "", ""), ProgramRun.of(directory, List.of(command)));
    }
}
