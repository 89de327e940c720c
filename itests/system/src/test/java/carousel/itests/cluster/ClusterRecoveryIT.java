package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Edits the configuration as an administrator does, and follows the procedures of docs/operating/backup.md and
 * docs/operating/nodes.md.
 */
@Soak.Management
class ClusterRecoveryIT {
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
    void editsReplacesANodeAndRebuildsFromABackup() throws Exception {
        try {
            cluster.join(2, cluster.init().get(0));
            cluster.start(2);
            cluster.run(2, "status --wait");
            cluster.awaitAgreement(1, 2);
            editsWithoutLosingAnUpdate();
            asksOnlyOnATerminal();
            reportsACleanStop();
            replacesOneOfTwoNodes();
            rebuildsBothNodes();
        } catch (AssertionError | IOException e) {
            throw new AssertionError(e.getMessage() + "\n" + cluster.logs(), e);
        }
    }

    /** Release 0.8.0 has accepted the key {@code folder}. */
    @Test
    void rebuildsFromABackupWithARemovedKey() throws Exception {
        cluster.join(2, cluster.init().get(0));
        cluster.start(2);
        cluster.run(2, "status --wait");
        cluster.awaitAgreement(1, 2);
        String addsApplication =
                "printf 'sam {\\napplication {\\nname: web\\ncommand: sleep 600\\nfolder: /\\n}\\n}\\n' >>";
        shell(0, addsApplication, cluster.commandLine(1, "edit --force"));
        shell(0, "", cluster.commandLine(1, "backup old.backup"));
        lose(1);
        lose(2);

        ProgramRun restore = cluster.setUp(1, "restore old.backup --force");
        assertEquals(0, restore.status(), restore::toString);
        cluster.start(1);
        String join = ManagedCluster.printedCommands(restore.output()).get(0) + " --replace";
        assertContains(cluster.setUp(2, join).errors(), "use --force");
        try (ServerSocket _ = new ServerSocket(5420, 1, InetAddress.getByName("127.0.0.2"))) {
            assertContains(cluster.setUp(2, join + " --force").errors(), "Cannot listen on TCP port");
        }
        cluster.join(2, join + " --force");
        cluster.start(2);
        cluster.awaitAgreement(1, 2);

        shell(0, "sed -i s/folder/working_dir/", cluster.commandLine(1, "edit"));
        Await.until("the application runs", () -> cluster.node(2).shell("sam").contains("running"));
    }

    /** Runs a shell command as a user of sudo, and returns all its output. */
    private String shell(int status, String editor, String command) throws Exception {
        ProgramRun run = ProgramRun.of(
                directory,
                List.of("env", "HOME=" + directory, "SUDO_USER=alice", "EDITOR=" + editor, "sh", "-c", command),
                300);
        assertEquals(status, run.status(), run::toString);
        return run.output() + run.errors();
    }

    private static String onTerminal(String typed, String command) {
        return "printf '" + typed + "' | script -qec '" + command + "' /dev/null";
    }

    private void editsWithoutLosingAnUpdate() throws Exception {
        String addsApplication =
                "printf 'sam {\\napplication {\\nname: web\\ncommand: sleep 600\\nsingleton: yes\\n}\\n}\\n' >>";
        assertContains(shell(0, addsApplication, cluster.commandLine(1, "edit")), "Singleton web starts on one node.");

        String isOvertaken = cluster.commandLine(1, "rotate-key") + "; sed -i s/600/601/";
        String output = shell(1, isOvertaken, cluster.commandLine(2, "edit"));
        assertContains(output, "on node1: rotate-key");
        assertContains(output, "+ sam.application[web].command: sleep 601");
        assertContains(output, "Your edit is kept in " + directory);
        assertContains(cluster.sharedText(1), "sleep 600");
    }

    private void asksOnlyOnATerminal() throws Exception {
        String output = shell(1, "", onTerminal("n\\n", cluster.commandLine(2, "rollback")));
        assertContains(output, "Singleton web stops.");
        assertContains(output, "was not confirmed");
        assertContains(shell(0, "sed -i s/600/602/", onTerminal("y\\n", cluster.commandLine(2, "edit"))), "[y/N]");
        assertContains(cluster.sharedText(1), "sleep 602");
        assertFalse(shell(0, "", onTerminal("", cluster.commandLine(1, "rollback --yes")))
                .contains("[y/N]"));
        assertContains(cluster.sharedText(2), "sleep 600");
        shell(0, "", cluster.commandLine(1, "rollback"));
        assertContains(cluster.sharedText(2), "sleep 602");
    }

    /** Kills a node and erases its machine. */
    private void lose(int id) throws Exception {
        cluster.node(id).kill();
        for (String name : List.of("etc" + id, "node" + id)) {
            try (Stream<Path> files = Files.walk(directory.resolve(name))) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private void replacesOneOfTwoNodes() throws Exception {
        String before = cluster.sharedText(1);
        String join = ManagedCluster.printedCommands(cluster.run(1, "token --replace"))
                .get(0);
        lose(2);
        cluster.node(1).awaitMembers(1);
        assertContains(cluster.setUp(2, join).errors(), "add --replace");
        cluster.join(2, join + " --replace");
        cluster.start(2);
        cluster.run(2, "status --wait");
        cluster.awaitAgreement(1, 2);
        assertEquals(before, cluster.sharedText(2));
        assertContains(cluster.run(2, "history"), "rollback");
    }

    private void rebuildsBothNodes() throws Exception {
        Path backup = directory.resolve("shop.backup");
        cluster.run(2, "disable web");
        shell(0, "", cluster.commandLine(2, "backup shop.backup"));
        long lostToken = enableAndReadToken();
        assertEquals(PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(backup));
        String before = cluster.sharedText(1);
        Path key = Files.copy(cluster.key(1), directory.resolve("old-key"));
        cluster.node(1).kill();
        lose(2);

        ProgramRun restore = cluster.setUp(2, "restore " + backup);
        assertEquals(0, restore.status(), restore::toString);
        assertContains(restore.output(), "--replace --name node1");
        cluster.start(2);
        shutsOutTheOldMachine(key);
        cluster.join(1, ManagedCluster.printedCommands(restore.output()).get(0) + " --replace --force");
        cluster.node(1).restart();
        cluster.awaitAgreement(1, 2);
        assertContains(withoutVersion(cluster.sharedText(1)), withoutVersion(before));
        assertNotEquals(-1, Files.mismatch(key, cluster.key(1)));
        Await.until(
                "the singleton is disabled", () -> cluster.node(1).shell("sam").contains("disabled"));
        assertContains(restore.output(), "Singleton web stays disabled.");
        assertTrue(enableAndReadToken() > lostToken);

        cluster.run(1, "rollback 4");
        assertFalse(cluster.sharedText(2).contains("sleep"));
        assertNotEquals(-1, Files.mismatch(key, cluster.key(2)));
    }

    private long enableAndReadToken() throws Exception {
        cluster.run(2, "enable web");
        NodeProcess node = cluster.node(2);
        Pattern token = Pattern.compile("fencing_token\": ?\"?([1-9][0-9]*)");
        Await.until(
                "the singleton has a token",
                () -> token.matcher(node.shell("sam --json")).find());
        return Long.parseLong(token.matcher(node.shell("sam --json"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    /** Boots node 1 with the files that it had before the restore. Its vote would make node 2 quorate. */
    private void shutsOutTheOldMachine(Path oldKey) throws Exception {
        cluster.node(1).restart();
        for (int id = 1; id <= 2; id++) {
            NodeProcess node = cluster.node(id);
            Await.until("it rejects the other's packets", () -> node.log().contains("Cannot decrypt or authenticate"));
            node.awaitMembers(id);
            assertContains(cluster.run(id, "status"), "NOT QUORATE");
        }
        assertEquals(-1, Files.mismatch(oldKey, cluster.key(1)));
        cluster.node(1).stop();
    }

    /** The status has one problem for the stopped node, which does not blame the network. */
    private void reportsACleanStop() throws Exception {
        cluster.node(2).stop();
        cluster.node(1).awaitMembers(1);
        String status = cluster.run(1, "status");
        assertContains(status, "no, stopped");
        assertContains(status, "node2 (id 2) stopped cleanly");
        assertFalse(status.contains("TCP port") || status.contains("firewall"), status);
        cluster.node(2).restart();
        cluster.awaitAgreement(1, 2);
    }

    private static String withoutVersion(String text) {
        return text.replaceFirst("config_version: [0-9]+", "");
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
