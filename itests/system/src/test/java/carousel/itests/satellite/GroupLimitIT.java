package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The limit of 128 members with libcpg, in a ring of a Corosync daemon and two Carousel nodes with a satellite. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GroupLimitIT {
    private static final int DAEMON = 1;
    private static final int SATELLITE = 4;
    private static final String TOO_BIG = "cpgpeer: join: CS_ERR_TOO_BIG (26)\n";

    @TempDir
    static Path directory;

    private static NamespaceRing ring;
    private static NodeProcess satellite;
    private static Path program;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        program = CorosyncCluster.buildPeer(directory);
        Path secret = Files.write(directory.resolve("join-secret"), new SecureRandom().generateSeed(256));
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("r--------"));
        // The long token keeps a busy machine from partitioning the ring.
        String[] options = {
            "--slots", "2,3,4", "--crypto", "aes256/sha256", "--token", "8000", CorosyncCluster.WITHOUT_FAST_TIMES
        };
        ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")), directory, 1, 2, GroupLimitIT::prepare, options);
        ring.awaitRing(1, 2, 3);
        satellite = new NodeProcess(
                Path.of(System.getProperty("satellite.dir")),
                directory.resolve("satellite"),
                ring.cluster().inside(SATELLITE),
                "-c",
                "/etc/corosync/corosync.conf");
        satellite.awaitMembers(1, 2, 3);
    }

    private static void prepare(NamespaceRing made, int id) throws IOException {
        String section = "satellites {\nsecretfile: " + directory.resolve("join-secret") + "\n";
        rewrite(
                made.configuration(id),
                "\tnode \\{\\s+name: node4.*?\\}\n\\}",
                "}\n" + section + "edge {\nnodeid: 1001\naddress: 10.77.0.4\n}\n}");
        if (id == DAEMON) {
            rewrite(
                    made.configuration(SATELLITE),
                    "nodelist \\{.*",
                    "nodelist {\nnode {\nname: edge\nnodeid: 1001\nring0_addr: 10.77.0.4\n}\n}\n" + section + "}\n");
        }
    }

    private static void rewrite(Path file, String pattern, String text) throws IOException {
        Files.writeString(file, Files.readString(file).replaceFirst("(?s)" + pattern, text));
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (satellite != null) {
            satellite.close();
        }
        if (ring != null) {
            ring.close();
        }
    }

    private static ProgramRun run(int slot, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ring.cluster().inside(slot));
        command.addAll(List.of(arguments));
        return ProgramRun.of(directory, command);
    }

    /** Runs a C client that joins a group and prints the result of {@code cpg_membership_get}. */
    private static ProgramRun joinAndList(int slot, String group) throws IOException, InterruptedException {
        return run(slot, "sh", "-c", "echo members | \"$0\" \"$1\" /dev/null", program.toString(), group);
    }

    private static int crowd(int node, String group, int count) throws IOException {
        return Integer.parseInt(ring.node(node).shell("load:crowd " + group + " " + count));
    }

    /** Returns the lines of {@code corosync-cpgtool} for the members of a group. */
    private static List<String> members(int slot, String group) throws IOException, InterruptedException {
        return run(slot, "corosync-cpgtool", "-e")
                .output()
                .lines()
                .dropWhile(line -> !line.equals(group))
                .skip(1)
                .takeWhile(line -> line.startsWith("\t"))
                .map(line -> line.replaceFirst(" \\(.*", ""))
                .sorted()
                .toList();
    }

    private static int longestList(GroupPeer peer) throws IOException {
        return Files.readAllLines(peer.log()).stream()
                .filter(line -> line.startsWith("C "))
                .mapToInt(line -> Integer.parseInt(line.split(" ", 3)[1]))
                .max()
                .orElseThrow();
    }

    private static void awaitSameMembers(String group, int count, int... slots) throws InterruptedException {
        Await.untilAsserted("all nodes list the same members of " + group, () -> {
            List<String> expected = members(slots[0], group);
            assertEquals(count, expected.size());
            for (int slot : slots) {
                assertEquals(expected, members(slot, group));
            }
        });
    }

    @Test
    @Order(1)
    void satellitesStayOutOfTheInternalGroups() throws Exception {
        awaitSameMembers("carousel.health", 2, DAEMON, 2, SATELLITE);
        assertFalse(run(DAEMON, "corosync-cpgtool", "-e").output().contains(" 1001 ("));
    }

    @Test
    @Order(2)
    void simultaneousJoinsNeverOverfillTheListOfADaemonsClient() throws Exception {
        GroupPeer onDaemon = ring.join(DAEMON, "full", "daemon");
        FutureTask<Integer> onThree = new FutureTask<>(() -> crowd(3, "full", 150));
        Thread.ofVirtual().start(onThree);

        assertEquals(127, crowd(2, "full", 150) + Await.result("node 3 has joined", onThree));

        assertEquals(new ProgramRun(1, "", TOO_BIG), joinAndList(2, "full"));
        assertEquals(new ProgramRun(1, "", TOO_BIG), joinAndList(SATELLITE, "full"));
        awaitSameMembers("full", 128, DAEMON, 2, 3, SATELLITE);
        onDaemon.awaitMembers(128);
        assertEquals(128, longestList(onDaemon));

        onDaemon.close();
        awaitSameMembers("full", 127, DAEMON, 2, 3);
        assertEquals(new ProgramRun(0, "members 1 128\n", ""), joinAndList(SATELLITE, "full"));
    }

    @Test
    @Order(3)
    void joinReturnsWhileTheRingIsStalled() throws Exception {
        ring.cluster().run("partition", "1", "2", "3");

        // The client lists no member, so its join has returned before the ring delivered it.
        assertEquals("members 1 0\n", joinAndList(2, "stalled").output());
    }

    @Test
    @Order(4)
    void daemonSurvivesTheMergeOfTwoFullGroups() throws Exception {
        ring.cluster().run("partition", "1", "2", "3", "--instead");
        ring.awaitRing(1);
        ring.awaitRing(2);
        ring.awaitRing(3);
        GroupPeer onDaemon = ring.join(DAEMON, "merged", "merged");
        assertEquals(128, crowd(2, "merged", 128));
        assertEquals(128, crowd(3, "merged", 128));

        // The second merge removes the members that the first has shown to the daemon.
        ring.cluster().run("partition", "1,3", "2", "--instead");
        ring.awaitRing(1, 3);
        awaitSameMembers("merged", 128, DAEMON, 3);
        ring.cluster().run("heal");

        ring.awaitRing(1, 2, 3);
        awaitSameMembers("merged", 128, DAEMON, 2, 3);
        onDaemon.awaitMembers(128);
        assertEquals(128, longestList(onDaemon));
        assertTrue((ring.log(2) + ring.log(3)).contains("add the group to totem.large_groups"));
    }

    @Test
    @Order(5)
    void namedGroupGrowsAndItsCClientsGetNoTruncatedList() throws Exception {
        ring.cluster().run("stop", "1");
        ring.awaitRing(2, 3);
        satellite.awaitMembers(2, 3);
        for (int node = 2; node <= 3; node++) {
            rewrite(ring.configuration(node), "totem \\{", "totem {\nlarge_groups: other, fleet");
        }
        assertEquals(0, run(2, "corosync-cfgtool", "-R").status());

        assertEquals(200, crowd(2, "fleet", 200));

        assertEquals(new ProgramRun(0, "members 26 0\n", ""), joinAndList(3, "fleet"));
        assertEquals(new ProgramRun(0, "members 26 0\n", ""), joinAndList(SATELLITE, "fleet"));
    }

    @Test
    @Order(6)
    void daemonStartsInARingWithoutNamedGroups() throws Exception {
        for (int node = 2; node <= 3; node++) {
            rewrite(ring.configuration(node), "large_groups: other, fleet", "");
        }
        assertEquals(0, run(2, "corosync-cfgtool", "-R").status());
        assertEquals(128, crowd(2, "unnamed", 600));
        assertEquals(new ProgramRun(1, "", TOO_BIG), joinAndList(2, "unnamed"));
        awaitSameMembers("fleet", 200, 2, 3);

        ring.start(DAEMON);

        ring.awaitRing(1, 2, 3);
        awaitSameMembers("unnamed", 128, DAEMON, 2, 3);
        awaitSameMembers("fleet", 128, DAEMON, 2, 3);
    }
}
