package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code carousel cluster} on real nodes of an unpacked distribution. */
class ClusterLifeCycleIT {
    /** A node replaces two files to validate a change, one to promise, and one to accept. */
    private static final int FILES_UNTIL_ACCEPTED = 4;

    /** A commit then replaces the state, corosync.conf and the state again. */
    private static final int FILES_UNTIL_INSTALLED = 7;

    @TempDir
    Path directory;

    private ManagedCluster cluster;

    @BeforeEach
    void create() {
        cluster = new ManagedCluster(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.close();
    }

    @Test
    void growsChangesAndShrinks() throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/sbin/corosync"))
                        && Files.isExecutable(Path.of("/usr/sbin/pcs"))
                        && "root".equals(System.getProperty("user.name")),
                "skipped: needs root, corosync and pcs");
        try {
            growsWithoutLosingQuorum();
            rejectsBadFiles();
            rejectsAnOlderCopyAndRollsBack();
            changesLinksAndKeyWithoutANewRing();
            addsALinkWithADeployedTransport();
            finishesRotationOfKilledInitiator();
            worksWithPcsAndCorosync();
            shrinks();
        } catch (AssertionError | IOException e) {
            throw new AssertionError(e.getMessage() + "\n" + cluster.logs(), e);
        }
    }

    private void growsWithoutLosingQuorum() throws Exception {
        List<String> joins = cluster.init();
        cluster.join(2, joins.get(0));
        cluster.awaitAgreement(1);
        assertContains(cluster.run(1, "status --json"), "\"joining\"");
        cluster.start(2);
        assertContains(cluster.run(2, "status --wait"), "add a witness");
        assertContains(cluster.setUp(3, joins.get(0)).errors(), "already been used");
        assertFalse(Files.exists(cluster.configuration(3)));
        cluster.join(3, joins.get(1));
        cluster.start(3);
        assertContains(cluster.run(3, "status --wait"), "3 of 3 votes");
        cluster.awaitAgreement(1, 2, 3);
        assertFalse(cluster.node(1).log().contains("non-primary"), "node 1 lost quorum");
        assertContains(cluster.sharedText(3), "# Allow for slow machines.");
    }

    private String apply(String from, String to) throws IOException {
        return "apply "
                + Files.writeString(
                        directory.resolve("new.conf"),
                        Files.readString(cluster.configuration(1)).replace(from, to));
    }

    private void rejectsBadFiles() throws Exception {
        String before = cluster.sharedText(2);
        cluster.assertFails(1, apply("token: 5000", "token: soon"), "soon");
        cluster.assertFails(1, apply("127.0.0.3", "127.0.0.9"), "gives node3 (id 3) a different address");
        cluster.assertFails(1, apply("cluster_name: carousel", "cluster_name: other"), "cannot be changed at run-time");
        cluster.assertFails(
                1, apply("token: 5000", "interface {\nlinknumber: 0\nmcastport: 6000\n}"), "port of link 0");
        cluster.assertFails(1, apply("logging {", "sam {\napplication {\nname: web\n}\n}\nlogging {"), "command");
        String application = "sam {\napplication {\nname: web\n%s\n}\n}\nlogging {";
        cluster.assertFails(
                1,
                apply("logging {", application.formatted("command: /bin/slepe")),
                "node1, node2, node3 would reject application web");
        cluster.assertFails(
                1, apply("logging {", application.formatted("command: /bin/true\ncolour: red")), "unknown to Carousel");
        cluster.assertFails(1, apply("quorum {", "quorum {\nexpected_votes: 9"), "would lose quorum");
        cluster.assertFails(
                1, "add-link '1=192.0.2.1' '2=192.0.2.2' '3=192.0.2.3' --dry-run", "not an address of this node");
        assertEquals(before, cluster.sharedText(2));
    }

    private void rejectsAnOlderCopyAndRollsBack() throws Exception {
        String before = cluster.sharedText(1);
        Path older = Files.writeString(
                directory.resolve("older.conf"),
                Files.readString(cluster.configuration(2)).replace("to_syslog: yes", "to_syslog: no"));
        cluster.run(1, apply("token: 5000", "token: 5500"));
        cluster.assertFails(2, "apply " + older, "+ totem.token: 5500");
        assertContains(cluster.run(3, "history"), "join node2");
        assertContains(cluster.run(3, "diff --json"), "\"old\": \"5000\", \"new\": \"5500\"");
        assertContains(cluster.run(3, "rollback --json"), "\"result\": \"applied\"");
        assertEquals(before.replace("config_version: 6", "config_version: 8"), cluster.sharedText(1));
    }

    private long formedRings() {
        return cluster.node(1)
                .log()
                .lines()
                .filter(line -> line.contains("A new membership"))
                .count();
    }

    private void changesLinksAndKeyWithoutANewRing() throws Exception {
        long rings = formedRings();
        assertTrue(rings >= 3);
        Path oldKey = Files.copy(cluster.key(3), directory.resolve("old-key"));
        cluster.run(2, "rotate-key");
        assertNotEquals(-1, Files.mismatch(oldKey, cluster.key(3)));
        cluster.run(1, "add-link 'node1=127.0.1.1' 'node2=127.0.1.2' '3=127.0.1.3'");
        Await.untilAsserted("link 1 connects, so that link 0 may go", () -> cluster.run(3, "remove-link 0"));
        assertFalse(cluster.sharedText(2).contains("ring0_addr"));
        cluster.run(1, "add-link '1=127.0.0.1' '2=127.0.0.2' '3=127.0.0.3'");
        cluster.awaitAgreement(1, 2, 3);
        assertEquals(rings, formedRings());
    }

    private void addsALinkWithADeployedTransport() throws Exception {
        String command = "add-link '1=127.0.2.1' '2=127.0.2.2' '3=127.0.2.3' --transport tcp";
        cluster.assertFails(1, command, "no bundle of this node offers");
        for (int id = 1; id <= 3; id++) {
            Deployment.drop(cluster.node(id), Path.of(System.getProperty("tcp.jar")));
        }
        for (int id = 1; id <= 3; id++) {
            Deployment.awaitProvider(cluster.node(id), "transport", "tcp");
        }
        cluster.run(1, command);
        Await.untilAsserted("link 2 connects over tcp", () -> {
            String links = cluster.node(3).shell("links");
            assertEquals(
                    2,
                    links.lines()
                            .filter(line -> line.matches(".* 2 +tcp .* connected .*"))
                            .count(),
                    links);
        });
        cluster.run(2, "remove-link 2");
        cluster.awaitAgreement(1, 2, 3);
    }

    private void finishesRotationOfKilledInitiator() throws Exception {
        String before = cluster.sharedText(2);
        cluster.killInitiator("rotate-key", FILES_UNTIL_ACCEPTED);
        cluster.awaitAgreement(2, 3);
        assertNotEquals(before, cluster.sharedText(2));
        assertContains(cluster.run(2, "rotate-key"), "Not reachable: node1");
        cluster.node(1).restart();
        cluster.awaitAgreement(1, 2, 3);
    }

    private void worksWithPcsAndCorosync() throws Exception {
        Path copy = Files.copy(cluster.configuration(1), directory.resolve("pcs.conf"));
        ProgramRun pcs = ProgramRun.of(
                directory,
                List.of(
                        "/usr/sbin/pcs",
                        "cluster",
                        "config",
                        "update",
                        "totem",
                        "token=6000",
                        "--corosync_conf",
                        copy.toString()));
        assertEquals(0, pcs.status(), pcs::toString);
        cluster.node(3).stop();
        String script =
                "hostname node3 && mount -t tmpfs none /var/lib/corosync && exec /usr/sbin/corosync -f -c \"$0\"";
        cluster.node(1).awaitMembers(1, 2);
        try (BackgroundRun daemon = new BackgroundRun(
                directory,
                List.of(
                        "unshare",
                        "--uts",
                        "--mount",
                        "sh",
                        "-c",
                        script,
                        cluster.configuration(3).toString()))) {
            cluster.node(1).awaitMembers(1, 2, 3);
            cluster.assertFails(1, "rotate-key", "To make the change by hand");
            assertTrue(daemon.isAlive());
        }
        cluster.node(1).awaitMembers(1, 2);
        assertContains(cluster.run(1, "apply " + copy), "+ totem.token: 6000");

        // The node returns without its state, as if it had never been managed.
        Files.delete(cluster.configuration(3).resolveSibling("carousel-cluster/state"));
        Files.writeString(
                cluster.configuration(3),
                cluster.sharedText(1).replace("KEY", cluster.key(3).toString()));
        cluster.node(3).restart();
        cluster.assertFails(3, "rotate-key", "does not manage this node");
        cluster.run(
                3,
                ManagedCluster.printedCommands(cluster.run(2, "token")).get(0).replace("join", "adopt"));
        cluster.awaitAgreement(1, 2, 3);
    }

    private void shrinks() throws Exception {
        int logLength = cluster.node(1).log().length();
        assertContains(cluster.run(1, "remove node3"), "Stopped node3");
        assertEquals(0, cluster.node(3).awaitExit());
        assertFalse(Files.exists(cluster.configuration(3)));
        cluster.awaitAgreement(1, 2);
        assertFalse(cluster.node(1).log().substring(logLength).contains("non-primary"), "node 1 lost quorum");
        cluster.node(2).kill();
        cluster.node(1).awaitMembers(1);
        cluster.assertFails(1, "rollback", "no quorum");
        cluster.assertFails(1, "history", "add --force");
        cluster.assertFails(1, "remove node2", "remove --force node2");
        cluster.run(1, "remove --force node2");
        cluster.awaitAgreement(1);
    }

    @Test
    void replacesOnlyTheExampleConfigurationWithoutForce() throws Exception {
        Path file = Files.createDirectory(directory.resolve("etc1")).resolve("corosync.conf");
        Files.writeString(file, "totem {\n\tcluster_name: production\n}\n");
        assertContains(cluster.setUp(1, "init").errors(), "corosync.conf already exists");
        Files.writeString(file, "totem {\n\tcluster_name: debian\n}\n");
        Files.writeString(cluster.key(1), "key");
        assertContains(cluster.setUp(1, "init").errors(), "authkey already exists");
        Files.delete(cluster.key(1));
        assertContains(cluster.setUp(1, "init").output(), "corosync.conf.backup");
        assertContains(cluster.setUp(1, "init").errors(), "already belongs to a cluster");
        assertContains(cluster.setUp(1, "init --force").output(), "corosync.conf.backup.2");
    }

    @Test
    void adoptionKeepsTheFailureDetectionAlsoForNodesThatJoin() throws Exception {
        cluster.init();
        cluster.node(1).stop();
        Path file = cluster.configuration(1);
        Files.delete(file.resolveSibling("carousel-cluster/state"));
        Files.writeString(file, Files.readString(file).replace("failure_detection: adaptive", ""));
        cluster.node(1).restart();
        cluster.node(1).awaitMembers(1);
        assertContains(Doctor.text(cluster.node(1)), "corosync (no quorum lease");

        String loaded = Files.readString(file);
        Files.writeString(file, loaded.replace("token: 5000", "token: 6000"));
        cluster.assertFails(1, "adopt", "does not run with its current files");
        Files.writeString(file, loaded);
        cluster.run(1, "adopt");
        cluster.node(1).stop();
        cluster.node(1).restart();
        cluster.node(1).awaitMembers(1);
        cluster.join(2, ManagedCluster.printedCommands(cluster.run(1, "token")).get(0));
        cluster.start(2);
        cluster.run(2, "status --wait");
        for (int id = 1; id <= 2; id++) {
            assertContains(Doctor.text(cluster.node(id)), "corosync (no quorum lease");
        }
    }

    @Test
    void keyWithANameAppliesAgainWhenItsNodeJoinsWithAnotherId() throws Exception {
        cluster = new ManagedCluster(Path.of(System.getProperty("full.dir")), directory);
        List<String> joins = cluster.init();
        cluster.join(2, joins.get(0));
        cluster.start(2);
        cluster.awaitAgreement(1, 2);
        String section = "maglev {\ntunnel.%s: 10.99.0.2\n}\nlogging {";
        cluster.assertFails(
                1, apply("logging {", section.formatted("nod2")), "The nodes are node1 (id 1), node2 (id 2)");
        cluster.run(1, apply("logging {", section.formatted("node2")));
        assertEquals("10.99.0.2", cluster.node(1).shell("cmapctl -q -g maglev.tunnel.2"));

        assertContains(cluster.run(1, "remove node2"), "maglev.tunnel.node2 refers to the node node2");
        assertEquals(0, cluster.node(2).awaitExit());
        Await.untilAsserted(
                "the status reports the key", () -> assertContains(cluster.run(1, "status --json"), "node_unknown"));

        cluster.join(2, joins.get(1));
        cluster.node(2).restart();
        cluster.node(2).awaitMembers(1, 3);
        Await.untilAsserted("the key applies to the new id", () -> {
            for (int id = 1; id <= 2; id++) {
                String keys = cluster.node(id).shell("cmapctl maglev.tunnel");
                assertEquals("maglev.tunnel.3 (str) = 10.99.0.2", keys.strip());
            }
            String status = cluster.run(1, "status --json");
            assertFalse(status.matches("(?s).*(node_unknown|not_in_file|file_not_|load_balancer).*"), status);
        });
    }

    @Test
    @Soak.Management
    void adoptedClusterSurvivesTheInitiatorsDeathAtEachStep() throws Exception {
        growsWithoutLosingQuorum();
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).stop();
            Files.delete(cluster.configuration(id).resolveSibling("carousel-cluster/state"));
            cluster.node(id).restart();
        }
        cluster.run(1, "adopt");
        for (int id = 2; id <= 3; id++) {
            cluster.assertFails(1, "rotate-key", "not managed: node" + id);
            cluster.run(
                    id, ManagedCluster.printedCommands(cluster.run(1, "token")).get(0));
        }
        for (int files = 2; files <= FILES_UNTIL_INSTALLED + 1; files++) {
            cluster.killInitiator("rotate-key", files);
            cluster.node(1).restart();
            cluster.awaitAgreement(1, 2, 3);
        }
        cluster.run(1, "remove node2 node3");
        cluster.awaitAgreement(1);
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
