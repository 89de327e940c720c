package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeMemory;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.ToolText;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.LoadPeer;
import carousel.itests.fixture.traffic.MessageLog;
import carousel.itests.fixture.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs C clients and Corosync's tools against two real daemons (1 and 2) and a Carousel node (3) in one ring. Their
 * output must be the same on both.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClientsIT {
    private static final int DAEMON = 1;
    private static final int NODE = 3;
    private static final String GROUP = "clients";

    @TempDir
    static Path directory;

    private static Clients clients;
    private static NamespaceRing ring;
    private static Path cpgPeer;
    private static Path ipcPeer;
    private static Path misusePeer;
    private static Path garbagePeer;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        // A lower limit shortens the tests that reach it. ClientBacklogIT uses the default.
        Path settings = Files.createDirectories(directory.resolve("node" + NODE).resolve("etc"));
        Files.writeString(settings.resolve("framework.properties"), "carousel.ipc.client-backlog-mib=64\n");
        clients = Clients.start(directory, "--set", "totem.large_groups=crowd");
        ring = clients.ring();
        cpgPeer = CorosyncCluster.buildPeer(directory);
        ipcPeer = CorosyncCluster.buildIpcPeer(directory);
        misusePeer = CorosyncCluster.buildMisusePeer(directory);
        garbagePeer = CorosyncCluster.buildGarbagePeer(directory);
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (clients != null) {
            clients.ring().close();
        }
    }

    private static ProgramRun run(int node, String... arguments) throws IOException, InterruptedException {
        return clients.run(node, arguments);
    }

    /** Runs the program that calls everything. */
    private static ProgramRun api(int node) throws IOException, InterruptedException {
        return run(node, ipcPeer.toString(), "api", "3");
    }

    private static ProgramRun misuse(int node, String... arguments) throws IOException, InterruptedException {
        return run(node, arguments(misusePeer, arguments));
    }

    private static BackgroundRun beginMisuse(int node, String... arguments) throws IOException {
        return clients.begin(node, arguments(misusePeer, arguments));
    }

    /** Runs the program that needs no client library. */
    private static ProgramRun raw(int node, String... arguments) throws IOException, InterruptedException {
        return run(node, arguments(garbagePeer, arguments));
    }

    private static String[] arguments(Path program, String... arguments) {
        return Stream.concat(Stream.of(program.toString()), Stream.of(arguments))
                .toArray(String[]::new);
    }

    private static GroupPeer member(int node, String group) throws IOException, InterruptedException {
        return clients.member(node, cpgPeer, group, group + node + ".log");
    }

    /** The resources that a node holds for its clients: shared memory files, mappings, and descriptors by kind. */
    private record ClientResources(long files, long mappings, Map<String, Long> descriptors) {
        /** The node's own flight recorder may be there, too. */
        static boolean isOfClients(String line) {
            return (line.contains("qb-") || line.contains("corosync_zerocopy")) && !line.contains("blackbox");
        }

        /** Waits until the node has removed the files of earlier clients, which it does after they have exited. */
        static ClientResources withoutClients() throws IOException, InterruptedException {
            Await.until("the files of earlier clients are removed", () -> {
                ClientResources now = now();
                return now.files == 0 && now.mappings == 0;
            });
            return now();
        }

        static ClientResources now() throws IOException, InterruptedException {
            Path process = Path.of("/proc", Long.toString(pid()));
            long files = run(NODE, "ls", "/dev/shm")
                    .output()
                    .lines()
                    .filter(ClientResources::isOfClients)
                    .count();
            try (Stream<String> maps = Files.lines(process.resolve("maps"));
                    Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
                return new ClientResources(
                        files,
                        maps.filter(ClientResources::isOfClients).count(),
                        descriptors.collect(
                                Collectors.groupingBy(ClientResources::kind, TreeMap::new, Collectors.counting())));
            }
        }

        /** Classifies a descriptor as a socket, a pipe, another anonymous object, a client's file or another file. */
        private static String kind(Path descriptor) {
            try {
                String name = Files.readSymbolicLink(descriptor).toString();
                return name.startsWith("/") ? (isOfClients(name) ? "client's" : "file") : name.replaceAll(":.*", "");
            } catch (IOException e) {
                return "gone";
            }
        }

        /** Only the sockets used to query the node, such as its shell, may have closed since. */
        boolean isNoMoreThan(ClientResources before) {
            return files == before.files
                    && mappings == before.mappings
                    && descriptors.entrySet().stream()
                            .allMatch(kind -> kind.getValue() <= before.descriptors.getOrDefault(kind.getKey(), 0L));
        }
    }

    private static long pid() throws IOException {
        return Long.parseLong(
                Files.readString(ring.node(NODE).state().resolve("pid")).strip());
    }

    private static void awaitNothingLeft(ClientResources before) throws InterruptedException {
        Await.until("nothing is left of the clients", () -> {
            ClientResources now = ClientResources.now();
            if (now.isNoMoreThan(before)) {
                return true;
            }
            throw new IllegalStateException(before + " before, now " + now);
        });
    }

    @Essential
    @Test
    @Order(1)
    void allLibraryCallsBehaveAsWithDaemon() throws Exception {
        ClientResources before = ClientResources.withoutClients();
        ProgramRun daemon = api(DAEMON);
        assertEquals(0, daemon.status(), daemon::errors);
        assertTrue(daemon.output().contains("\nsam ended 0\n"), daemon::output);
        assertEquals(daemon.output(), api(NODE).output());
        awaitNothingLeft(before);
    }

    /** Uses names, values and messages just within and just beyond the limits, and with unusual characters. */
    @Test
    @Order(2)
    void hasSameLimitsAsDaemon() throws Exception {
        String program = CorosyncCluster.buildBorderPeer(directory).toString();
        ProgramRun daemon = run(DAEMON, program);
        assertEquals(0, daemon.status(), daemon::errors);
        assertTrue(daemon.output().endsWith("\nquorum_finalize 1\n"), daemon::output);
        assertEquals(daemon.output(), run(NODE, program).output());
    }

    @Essential
    @Test
    @Order(4)
    void deliversMessagesInSameOrderOnAllNodes() throws Exception {
        List<GroupPeer> peers = new ArrayList<>();
        try {
            for (int node : new int[] {1, 2, NODE}) {
                peers.add(member(node, GROUP));
            }
            peers.add(LoadPeer.join(ring.node(NODE), GROUP, directory.resolve("java.log")));
            for (GroupPeer peer : peers) {
                peer.awaitMembers(4);
            }
            List<java.util.concurrent.CompletableFuture<Void>> senders = new ArrayList<>();
            for (int i = 0; i < peers.size(); i++) {
                senders.add(peers.get(i).sendInBackground(500, 10 + i, "64,1500,30000"));
            }
            for (var sender : senders) {
                Await.result("the sender has finished", sender);
            }
            for (GroupPeer peer : peers) {
                peer.awaitCount(2000);
            }
            for (GroupPeer peer : peers) {
                peer.send(4, 20 + peers.indexOf(peer), "=3000000"); // longer than one message may be
            }
            for (GroupPeer peer : peers) {
                peer.awaitCount(2016);
            }
            MessageLog first = MessageLog.events(peers.get(0).log(), 4);
            for (GroupPeer peer : peers) {
                first.assertSameAs(MessageLog.events(peer.log(), 4));
            }
        } finally {
            for (GroupPeer peer : peers) {
                peer.close();
            }
        }
    }

    /**
     * Kills clients during small messages, key updates, fragmented messages, zero-copy sends, iterations and tracking.
     */
    @Test
    @Order(5)
    void killedClientsLeakNothingAndDoNotAffectOthers() throws Exception {
        ClientResources before = ClientResources.withoutClients();
        GroupPeer witness = member(NODE, "storm");
        try {
            ProgramRun storm = misuse(NODE, "storm", "1000", "7");
            assertEquals(new ProgramRun(0, "storm 1000\n", ""), storm);
            witness.awaitMembers(1);
            long count = witness.count();
            witness.send(100, 1, "=1500");
            witness.awaitCount(count + 100);
            assertEquals(
                    Set.of("64", "1000000", Integer.toString(3 << 20), "1500"),
                    witness.messages().messages().stream()
                            .map(line -> line.split(" ", -1)[3])
                            .collect(Collectors.toSet()),
                    "clients of each kind got as far as to send, and no message is a part of one");
        } finally {
            witness.close();
        }
        awaitNothingLeft(before);
    }

    @Test
    @Order(6)
    void servesTwoHundredConcurrentClients() throws Exception {
        ClientResources before = ClientResources.withoutClients();
        GroupPeer witness = member(NODE, "calm");
        try (BackgroundRun crowd = beginMisuse(NODE, "crowd", "200")) {
            crowd.awaitText("together 200\n");
            assertTrue(Long.parseLong(clients.value(NODE, "stats", "stats.ipcs.global.active")) > 200);
            witness.send(100, 1, "1500");
            witness.awaitCount(100);
            crowd.writeLine("go");
            witness.send(100, 2, "1500");
            witness.awaitCount(200);
            assertEquals(new ProgramRun(0, "together 200\ncrowd 200\n", ""), crowd.end());
        } finally {
            witness.close();
        }
        awaitNothingLeft(before);
    }

    /** Each violation gets an error response or a disconnect. */
    @Test
    @Order(7)
    void protocolViolationsDoNotAffectOtherClients() throws Exception {
        ClientResources before = ClientResources.withoutClients();
        GroupPeer witness = member(NODE, "calm");
        Traffic traffic = witness.traffic(1);
        try {
            assertEquals(new ProgramRun(0, """
                    noise 0
                    absurd sizes 0
                    noise in chunks 0
                    noise everywhere 0
                    absurd lengths 0
                    short files 0
                    garbage 600
                    """, ""), raw(NODE, "garbage", "600", "3"));
            long sent = traffic.stop();
            witness.awaitCount(sent);
            assertTrue(sent > 100, "only " + sent + " messages meanwhile");
            witness.send(100, 1, "1500");
            witness.awaitCount(sent + 100);
        } finally {
            traffic.stop();
            witness.close();
        }
        awaitNothingLeft(before);
    }

    /**
     * The client falls behind until it is disconnected. The ring and the other clients, also on that node, continue.
     */
    @Test
    @Order(8)
    void disconnectsOnlyClientThatNeverReads() throws Exception {
        ClientResources before = ClientResources.withoutClients();
        GroupPeer sender = member(DAEMON, "lazy");
        GroupPeer witness = member(NODE, "lazy");
        try (BackgroundRun lazy = beginMisuse(NODE, "lazy", "60")) {
            lazy.awaitText("joined 0\n");
            long sent = 0;
            while (lazy.isAlive()) {
                assertTrue(sent < 4000, "it still has its connection behind " + sent + " messages");
                sender.send(50, sent, "=100000");
                sent += 50;
                sender.awaitCount(sent);
                witness.awaitCount(sent);
            }
            assertEquals("joined 0\nlost 0\n", lazy.output());
            assertTrue(ring.log(NODE).contains("its unread events exceed 64 MiB"), "the node says why");
            sender.awaitMembers(2);
            witness.send(100, sent, "1500");
            witness.awaitCount(sent + 100);
            sender.awaitCount(sent + 100);
            witness.messages().assertSameAs(sender.messages());
        } finally {
            sender.close();
            witness.close();
        }
        awaitNothingLeft(before);
    }

    /** Its messages are sent until its backlog reaches the limit, and no other client has to wait for it. */
    @Test
    @Order(9)
    void admitsNonReadingSenderUpToMemoryLimit() throws Exception {
        ClientResources before = ClientResources.withoutClients();
        GroupPeer witness = member(NODE, "calm");
        try (BackgroundRun deaf = beginMisuse(NODE, "deaf", "300")) {
            deaf.awaitText("got all 1\n");
            witness.send(100, 1, "1500");
            witness.awaitCount(100);
            deaf.awaitText("lost 1\n");
            assertEquals(new ProgramRun(0, "sent 1\ngot all 1\nlost 1\n", ""), deaf.end());
        } finally {
            witness.close();
        }
        awaitNothingLeft(before);
    }

    /**
     * Runs the loop of Corosync's cpgverify with each way of sending: three clients on the node and one on a daemon.
     * Together they send about 45 MiB, which is less than a client's backlog limit. More could disconnect a client,
     * because the node cannot delay the daemon's client, and the scheduler decides how much a client reads at a time.
     */
    @Test
    @Order(9)
    void admitsClientsThatReadOnlyAfterEachMessage() throws Exception {
        ClientResources before = ClientResources.withoutClients();
        String printed = "messages 1\nshared 1\nlong 1\nlongest in one piece 1\ngot all 1\n";
        assertEquals(printed, misuse(NODE, "stubborn", "200", "1").output());
        List<BackgroundRun> all = new ArrayList<>();
        try {
            for (int i = 0; i < 4; i++) {
                all.add(beginMisuse(i == 0 ? DAEMON : NODE, "stubborn", "24", Integer.toString(i)));
            }
            for (BackgroundRun one : all) {
                one.awaitText("got all 1\n");
                assertEquals(
                        printed, one.end().output().replaceAll("sleep. counter=.*\n", ""), "but for what libcpg says");
            }
        } finally {
            for (BackgroundRun one : all) {
                one.close();
            }
        }
        awaitNothingLeft(before);
    }

    /**
     * A round has about 300 connections. A leak would add objects in every round. The size of the heap cannot show a
     * small leak, because any round may allocate a reusable buffer (at most 4 MB in all). Outside the heap, the
     * compilers and the allocator take a few MB per round.
     */
    @Test
    @Order(10)
    void releasesMemoryOfClosedConnections() throws Exception {
        NodeMemory.heap(pid()); // the first query makes the JVM open a socket
        ClientResources before = ClientResources.withoutClients();
        List<String> held = new ArrayList<>();
        NodeMemory.Heap[] heaps = new NodeMemory.Heap[4];
        long[] residentKilobytes = new long[4];
        for (int i = 0; i < 4; i++) {
            assertEquals("storm 100\n", misuse(NODE, "storm", "100", "1" + i).output());
            assertEquals("together 40\ncrowd 40\n", misuse(NODE, "crowd", "40").output());
            assertTrue(raw(NODE, "garbage", "60", "2" + i).output().endsWith("garbage 60\n"));
            awaitNothingLeft(before);
            heaps[i] = NodeMemory.heap(pid());
            residentKilobytes[i] = NodeMemory.anonymousKilobytes(pid());
            held.add(heaps[i].kilobytes() + " KB of heap, " + residentKilobytes[i] + " KB in all");
        }
        Set<String> leaked = heaps[2].grownSince(heaps[1], 100);
        leaked.retainAll(heaps[3].grownSince(heaps[2], 100));
        assertEquals(Set.of(), leaked, "classes whose instances grow in every round");
        assertTrue(heaps[3].kilobytes() - heaps[1].kilobytes() < (4 << 10) + 512, held::toString);
        assertTrue(residentKilobytes[3] - residentKilobytes[1] < 32 << 10, held::toString);
    }

    /** Compares the statistics of one client's connection on a daemon and on the node. */
    @Test
    @Order(11)
    void updatesConnectionStatistics() throws Exception {
        assertEquals(connectionStatistics(DAEMON), connectionStatistics(NODE));
    }

    private static List<String> connectionStatistics(int node) throws Exception {
        GroupPeer member = member(node, "counted");
        List<String> printed = new ArrayList<>();
        try {
            ConnectionKeys first = ConnectionKeys.of(clients, node, "cpgpeer");
            member.send(50, 1, "=100");
            member.awaitCount(50);
            ConnectionKeys then = ConnectionKeys.of(clients, node, "cpgpeer");
            printed.add("keys " + then.names());
            printed.add("requests " + (then.number("requests") - first.number("requests")));
            printed.add("responses " + (then.number("responses") - first.number("responses")));
            printed.add("events " + (then.number("dispatched") - first.number("dispatched")));
            printed.add("others " + then.number("invalid_request") + " " + then.number("queued"));
            printed.add("one more is closed "
                    + (then.closed() - first.closed())
                    + ", active are "
                    + then.active()
                    + " and "
                    + first.active());
            assertEquals(0, run(node, "corosync-cmapctl", "-C", "ipc").status());
            ConnectionKeys cleared = ConnectionKeys.of(clients, node, "cpgpeer");
            printed.add("cleared " + cleared.number("requests") + " " + cleared.number("dispatched") + " "
                    + cleared.closed());
        } finally {
            member.close();
        }
        Await.until(
                "its keys are gone",
                () -> !run(node, "corosync-cmapctl", "-m", "stats", "stats.ipcs.")
                        .output()
                        .contains("= cpgpeer\n"));
        return printed;
    }

    /** Sets {@code system.qb_ipc_type} on a daemon and on the node, after checking the default. */
    @Test
    @Order(12)
    void servesClientsOverSockets() throws Exception {
        assertEquals("cpg 1\n", raw(NODE, "type", "cpg").output());
        assertEquals("cpg 1\n", raw(DAEMON, "type", "cpg").output());
        begin("socket");
        for (String service : List.of("cpg", "cmap", "cfg", "quorum", "votequorum")) {
            assertEquals(new ProgramRun(0, service + " 0\n", ""), raw(DAEMON, "type", service));
            assertEquals(new ProgramRun(0, service + " 0\n", ""), raw(NODE, "type", service));
        }
        ClientResources before = ClientResources.withoutClients();
        ProgramRun daemon = api(DAEMON);
        assertEquals(daemon.output(), api(NODE).output());
        assertEquals(
                ToolText.common(run(DAEMON, "corosync-quorumtool", "-s")),
                ToolText.common(run(NODE, "corosync-quorumtool", "-s")));
        assertEquals(new ProgramRun(0, "storm 200\n", ""), misuse(NODE, "storm", "200", "5"));
        assertEquals(new ProgramRun(0, "together 50\ncrowd 50\n", ""), misuse(NODE, "crowd", "50"));
        awaitNothingLeft(before);
    }

    @Test
    @Order(13)
    void servesClientsOverSharedMemoryWhenConfigured() throws Exception {
        begin("shm");
        for (int node : new int[] {DAEMON, NODE}) {
            assertEquals(new ProgramRun(0, "cpg 1\n", ""), raw(node, "type", "cpg"));
            assertEquals(0, run(node, "corosync-quorumtool", "-s").status());
        }
    }

    private static void begin(String type) throws IOException, InterruptedException {
        for (int node : new int[] {DAEMON, NODE}) {
            Path file = ring.configuration(node);
            String text = Files.readString(file).replaceAll("(?m)^\\s*qb_ipc_type: .*\n", "");
            assertTrue(text.contains("system {"), text);
            Files.writeString(file, text.replace("system {", "system {\n    qb_ipc_type: " + type));
            ring.kill(node);
            ring.start(node);
        }
        ring.awaitRing(1, 2, 3);
    }
}
