package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.clients.PacemakerIT;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.JoinSecret;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeMemory;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.StatusJudge;
import carousel.itests.fixture.TestLogs;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A real daemon (1) and two parents (2 and 3) in a ring, and a satellite outside of it (1001, in the place of node 4). */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SatelliteIT {
    static final int SATELLITE_SLOT = 4;
    static final int ID = 1001;

    /** Each namespace sees the directory of its own configuration under this path. */
    private static final String SECRET = "/etc/corosync/join-secret";

    @TempDir
    static Path directory;

    private static NamespaceRing ring;
    private static NodeProcess satellite;
    private static GroupPeer inRing;
    private static GroupPeer outside;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")),
                directory,
                1,
                2,
                SatelliteIT::prepare,
                "--slots",
                "2,3,4",
                "--crypto",
                "aes256/sha256");
        ring.awaitRing(1, 2, 3);
        satellite = new NodeProcess(
                Path.of(System.getProperty("satellite.dir")),
                directory.resolve("satellite"),
                ring.cluster().inside(SATELLITE_SLOT),
                "-c",
                "/etc/corosync/corosync.conf");
        awaitParent("\\d");
    }

    /** The ring's nodes know the satellite and are none of its place; the satellite knows itself alone. */
    static void prepare(NamespaceRing made, int id) throws IOException {
        rewrite(
                made,
                id,
                "\tnode \\{\\s+name: node4.*?\\}\n\\}",
                "}\nsatellites {\n\tsecretfile: " + SECRET + "\n\tedge {\n\t\tnodeid: " + ID
                        + "\n\t\taddress: 10.77.0.4\n\t\tcmap_read: *\n\t}\n}");
        if (id == 1) {
            rewrite(
                    made,
                    SATELLITE_SLOT,
                    "nodelist \\{.*",
                    "nodelist {\n\tnode {\n\t\tname: edge\n\t\tnodeid: " + ID + "\n\t\tring0_addr: 10.77.0.4\n\t}\n}\n"
                            + "satellites {\n\tsecretfile: " + SECRET + "\n}\n");
        }
    }

    private static void rewrite(NamespaceRing made, int id, String pattern, String text) throws IOException {
        Path file = made.configuration(id);
        JoinSecret.file(file.getParent());
        String before = Files.readString(file);
        String after = before.replaceFirst("(?s)" + pattern, text);
        assertFalse(after.equals(before), before);
        Files.writeString(file, after);
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (outside != null) {
            outside.close();
        }
        if (satellite != null) {
            satellite.close();
        }
        if (ring != null) {
            ring.close();
        }
    }

    private static String tool(int slot, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ring.cluster().inside(slot));
        command.addAll(List.of(arguments));
        ProgramRun run = ProgramRun.of(directory, command);
        assertEquals(0, run.status(), () -> command + ": " + run);
        return run.output();
    }

    private static void awaitParent(String pattern) throws InterruptedException {
        Await.until("the parent is " + pattern, () -> {
            String parentKey = tool(SATELLITE_SLOT, "corosync-cmapctl", "-g", "runtime.satellite.parent");
            if (!parentKey.strip().matches("runtime.satellite.parent \\(u32\\) = [1-9]")
                    || !parentKey.strip().matches(".* " + pattern)) {
                throw new IllegalStateException(parentKey);
            }
            return true;
        });
    }

    /** The same program in C on both sides: the same members, messages and order, with the satellite's own id. */
    @Test
    @Order(1)
    void cClientsExchangeGroupMessages() throws Exception {
        Path program = CorosyncCluster.buildPeer(directory);
        inRing = new CpgPeer(ring.cluster(), 1, program, "g", directory.resolve("ring.log"));
        outside = new CpgPeer(ring.cluster(), SATELLITE_SLOT, program, "g", directory.resolve("outside.log"));
        inRing.awaitMembers(2);
        outside.send(50, 1, "1500,=70000");
        inRing.send(50, 2, "1500,=70000");
        inRing.awaitCount(100);
        outside.awaitCount(100);
        assertEquals(messages("ring.log"), messages("outside.log"));
        assertTrue(messages("ring.log").stream().anyMatch(line -> line.startsWith("M " + ID + " ")));
        assertTrue(tool(1, "corosync-cpgtool", "-e").matches("(?s).*\\s" + ID + " \\(.*"));
        String listed = tool(2, "corosync-cpgtool");
        assertTrue(listed.contains(ID + " (10.77.0.4)"), listed);
    }

    private static List<String> messages(String log) throws IOException {
        return Files.readAllLines(directory.resolve(log)).stream()
                .filter(line -> line.startsWith("M "))
                .toList();
    }

    @Test
    @Order(2)
    void ringDoesNotCountTheSatellite() throws Exception {
        assertFalse(tool(1, "corosync-quorumtool", "-l").contains("" + ID));
        String satelliteOutput = tool(SATELLITE_SLOT, "corosync-quorumtool", "-s");
        assertTrue(satelliteOutput.contains("Quorate:          Yes"), satelliteOutput);
        assertTrue(satelliteOutput.contains("Node ID:          " + ID), satelliteOutput);
        assertTrue(satelliteOutput.contains("         3          1 node3"), satelliteOutput);
    }

    private static int parent() throws IOException, InterruptedException {
        return Integer.parseInt(tool(SATELLITE_SLOT, "corosync-cmapctl", "-g", "runtime.satellite.parent")
                .replaceAll(".* ", "")
                .strip());
    }

    @Test
    @Order(3)
    void showsCmapOfParent() throws Exception {
        String own = "satellite." + ID + ".greeting";
        tool(SATELLITE_SLOT, "corosync-cmapctl", "-s", own, "str", "hello");
        assertEquals(own + " (str) = hello\n", tool(parent(), "corosync-cmapctl", "-g", own));
        tool(parent(), "corosync-cmapctl", "-s", "user.answer", "u32", "42");
        assertEquals("user.answer (u32) = 42\n", tool(SATELLITE_SLOT, "corosync-cmapctl", "-g", "user.answer"));
        assertEquals(
                "runtime.satellite.nodeid (u32) = " + ID + "\n",
                tool(SATELLITE_SLOT, "corosync-cmapctl", "-g", "runtime.satellite.nodeid"));
    }

    @Test
    @Order(3)
    void quorumtoolAnswersDuringAMove() throws Exception {
        int next = 5 - parent();
        List<String> quorumtool = new ArrayList<>(ring.cluster().inside(SATELLITE_SLOT));
        quorumtool.addAll(List.of("corosync-quorumtool", "-s"));
        List<ProgramRun> runs = new ArrayList<>();
        ring.node(next).shell("carousel:satellites move " + ID + " " + next);
        Await.until("the satellite has moved", () -> {
            runs.add(ProgramRun.of(directory, quorumtool));
            return parent() == next;
        });
        for (ProgramRun run : runs) {
            assertTrue(run.output().contains("Quorate:"), run::toString);
        }
        Await.untilAsserted("the satellite sees the ring again", () -> {
            String links = tool(SATELLITE_SLOT, "corosync-cfgtool", "-s", "-b");
            assertTrue(links.contains("status\t= 333n"), links);
        });
        inRing.awaitMembers(2);
        outside.awaitMembers(2);
    }

    @Test
    @Order(3)
    void ownKeyFollowsTheSatelliteAndLeavesNoCopy() throws Exception {
        String key = "satellite." + ID + ".state";
        for (String state : List.of("busy", "idle")) {
            int previous = parent();
            tool(SATELLITE_SLOT, "corosync-cmapctl", "-s", key, "str", state);

            ring.node(previous).shell("carousel:satellites move " + ID + " " + (5 - previous));
            awaitParent("" + (5 - previous));

            assertEquals(key + " (str) = " + state + "\n", tool(SATELLITE_SLOT, "corosync-cmapctl", "-g", key));
            Await.until(
                    "the previous parent has deleted the key",
                    () -> !tool(previous, "corosync-cmapctl").contains(key));
        }
        inRing.awaitMembers(2);
        outside.awaitMembers(2);
    }

    /** All its connections were made by somebody else: they end at the port where it listens. */
    @Test
    @Order(4)
    void satelliteOpensNoOutgoingConnection() throws Exception {
        List<String> connections = tool(SATELLITE_SLOT, "ss", "-Htn", "state", "established")
                .lines()
                .toList();
        assertFalse(connections.isEmpty());
        for (String connection : connections) {
            String own = connection.strip().split("\\s+", -1)[2].replaceAll("[\\[\\]]|::ffff:", "");
            assertEquals("10.77.0.4:5405", own);
        }
    }

    /** Whether a buffer that is left to the kernel grows is a matter of chance; its size at rest is not. */
    @Test
    @Order(4)
    void socketBuffersAreLimitedToOneMebibyte() throws Exception {
        long max = Long.parseLong(
                Files.readAllLines(Path.of("/proc/sys/net/core/rmem_max")).get(0));
        String sockets = tool(SATELLITE_SLOT, "ss", "-Htnm", "state", "established");
        Set<Long> sizes = Pattern.compile(",rb(\\d+),")
                .matcher(sockets)
                .results()
                .map(size -> Long.parseLong(size.group(1)))
                .collect(Collectors.toSet());
        assertEquals(Set.of(2 * Math.min(max, 1 << 20)), sizes, sockets);
    }

    @Test
    @Order(5)
    void localClientCanVetoSatelliteShutdown() throws Exception {
        String output = tool(
                SATELLITE_SLOT,
                CorosyncCluster.buildVotePeer(directory).toString(),
                "track 1",
                "ask 1 0",
                "seen 1 2000",
                "reply 1 no",
                "result 1 2000");
        assertTrue(output.contains("result 1 2000: 10\n"), output);
        ring.awaitRing(1, 2, 3);
        awaitParent("\\d");
    }

    @Test
    @Order(6)
    void statusFollowsTheSatellitesClient() throws Exception {
        int first = parent();
        NodeProcess other = ring.node(5 - first);
        ring.cluster().run("partition", "1,2,3", "4");
        inRing.awaitMembers(1);
        StatusJudge.expectOutage(other);
        other.awaitProblem("1 of 1 satellites has no parent: edge");
        ring.cluster().run("heal");
        inRing.awaitMembers(2);
        StatusJudge.awaitOk(other);
        other.shell("bundle:stop carousel.service.satellite");
        ring.node(first).awaitProblem("needs the bundle carousel.service.satellite");
        awaitParent("" + first);
        other.shell("bundle:start carousel.service.satellite");
        StatusJudge.awaitSafeToStop(ring.node(first));
        assertEquals(0, ring.node(first).stop());
        awaitParent("" + (5 - first));
        inRing.awaitMembers(2);
        ring.start(first);
        StatusJudge.awaitOk(other);
        outside.awaitMembers(2);
    }

    /** Behind all use. */
    @Test
    @Order(8)
    void satelliteIsSmall() throws Exception {
        long kilobytes = NodeMemory.anonymousKilobytes(satellite.pid());
        assertTrue(kilobytes < 80_000, "it has " + kilobytes + " kB in memory");
    }

    /** Pacemaker is told the ring's nodes and their quorum. It does not go on, since the satellite is none of them. */
    @Test
    @Order(5)
    void pacemakerSeesQuorumAndMembers() throws Exception {
        Optional<String> missing = PacemakerIT.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        tool(SATELLITE_SLOT, "sh", "-ec", PacemakerIT.PREPARE);
        // Pacemaker cannot admit its group through cmap, because a satellite writes only its own keys.
        Files.writeString(
                ring.configuration(SATELLITE_SLOT), "uidgid {\ngid: haclient\n}\n", StandardOpenOption.APPEND);
        tool(SATELLITE_SLOT, "corosync-cfgtool", "-R");
        List<String> command = new ArrayList<>(ring.cluster().inside(SATELLITE_SLOT));
        command.add("/usr/sbin/pacemakerd");
        Process pacemaker = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(TestLogs.add(directory.resolve("pacemakerd")))
                .start();
        try {
            Await.untilAsserted("Pacemaker sees the ring", () -> {
                String output = tool(SATELLITE_SLOT, "cat", "/var/log/pacemaker/pacemaker.log");
                assertTrue(output.contains("Quorum acquired"), output);
                assertTrue(output.matches("(?s).*Quorum retained \\| membership=\\d+ members=3.*"), output);
            });
        } finally {
            PacemakerIT.kill(pacemaker);
        }
    }

    /** The ring delivers 20 MB meanwhile, without waiting for the satellite. */
    @Test
    @Order(6)
    void stalledSatelliteIsDisconnectedAndReconnects() throws Exception {
        long before = inRing.count();
        signal("STOP");
        try {
            inRing.send(400, 4, "=50000");
            inRing.awaitCount(before + 400);
            inRing.awaitMembers(1);
            assertTrue(
                    changes().get(changes().size() - 1).matches("C 1 1:\\d+ -" + ID + ":\\d+/3"), changes()::toString);
            for (String socket : tool(SATELLITE_SLOT, "ss", "-Htn").lines().toList()) {
                long unreadBytes = Long.parseLong(socket.strip().split("\\s+", -1)[1]);
                assertTrue(unreadBytes <= 2 << 20, socket); // the kernel doubles what it is asked for
            }
        } finally {
            signal("CONT");
        }
        inRing.awaitMembers(2);
        outside.awaitMembers(2);
        assertTrue(changes().get(changes().size() - 1).matches(".* \\+" + ID + ":\\d+/1"), changes()::toString);
    }

    private static void signal(String name) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("kill", "-" + name, "" + satellite.pid())
                        .start()
                        .waitFor());
    }

    /** What the program beside the real daemon was told of its group's members. */
    private static List<String> changes() throws IOException {
        inRing.count();
        return Files.readAllLines(directory.resolve("ring.log")).stream()
                .filter(line -> line.startsWith("C "))
                .toList();
    }

    /** Its programs hear that the others left and came back, the others that it did, and no id changes. */
    @Test
    @Order(7)
    void anotherParentTakesTheOrphan() throws Exception {
        int before = changes().size();
        int parent = parent();
        Await.untilAsserted(
                "the other parent stands by",
                () -> assertEquals(
                        "spare connections to 1 of 1 satellites",
                        ring.node(5 - parent).shell("carousel:satellites spares")));
        String connections = tool(SATELLITE_SLOT, "ss", "-Htn", "state", "established");
        ring.kill(parent);
        awaitParent("" + (5 - parent));
        Await.until(
                "the satellite left and came back",
                () -> changes().size() == before + 2 && inRing.members().size() == 2);
        outside.awaitMembers(2);
        String caller = tool(SATELLITE_SLOT, "ss", "-Htn", "state", "established")
                .strip()
                .replaceAll("(?s).*\\s", "");
        assertTrue(connections.contains(caller), () -> caller + " is none of " + connections);
        long messages = inRing.count();
        outside.send(10, 3, "=100");
        inRing.awaitCount(messages + 10);
    }

    @Test
    @Order(9)
    void shutdownStopsOnlyTheSatellite() throws Exception {
        tool(SATELLITE_SLOT, "corosync-cfgtool", "-H");
        assertEquals(0, satellite.awaitExit());
        inRing.awaitMembers(1);
        assertTrue(tool(1, "corosync-quorumtool", "-s").contains("Nodes:            2"));
    }
}
