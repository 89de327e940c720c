package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.TestLogs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Debian's Pacemaker on three Carousel nodes, from the election of a DC to a clean shutdown. */
@Essential
@Tag("long")
public class PacemakerIT {
    /** The children of pacemakerd: based, fenced, execd, attrd, schedulerd and controld. */
    private static final int CHILDREN = 6;

    private static final String DUMMY = "<primitive id=\"dummy\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">"
            + "<operations><op id=\"dummy-monitor\" name=\"monitor\" interval=\"10s\" timeout=\"20s\"/></operations></primitive>";
    /** Pacemaker uses fixed directories, so each node needs private copies. */
    public static final String PREPARE = """
            for folder in /var/lib/pacemaker /var/log/pacemaker; do mount -t tmpfs tmpfs $folder; done
            mkdir -p /var/lib/pacemaker/cib /var/lib/pacemaker/pengine /var/lib/pacemaker/blackbox /var/lib/pacemaker/cores /run/crm /run/resource-agents
            chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker /run/crm
            """;

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private final Map<Integer, Process> daemons = new TreeMap<>();

    public static Optional<String> missing() throws IOException, InterruptedException {
        for (String program : List.of("pacemakerd", "crm_mon", "cibadmin", "crm_resource")) {
            if (!Files.exists(Path.of("/usr/sbin", program))) {
                return Optional.of("Pacemaker's " + program + " is missing (.ci/run installs it)");
            }
        }
        return NamespaceRing.missing(0);
    }

    /** Kills pacemakerd and its children. It is stopped first, or it would start new children that outlive the test. */
    public static void kill(Process daemon) throws IOException, InterruptedException {
        if (daemon.isAlive()) {
            new ProcessBuilder("kill", "-STOP", "" + daemon.pid()).start().waitFor();
            daemon.descendants().toList().forEach(ProcessHandle::destroyForcibly);
            daemon.destroyForcibly().waitFor();
        }
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        for (Process daemon : daemons.values()) {
            kill(daemon);
        }
        if (ring != null) {
            ring.close();
        }
    }

    private ProgramRun run(int node, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ring.cluster().inside(node));
        command.addAll(List.of(arguments));
        return ProgramRun.of(directory, command);
    }

    /** Runs a program that must succeed, and returns what it printed. */
    private String done(int node, String... arguments) throws IOException, InterruptedException {
        ProgramRun run = run(node, arguments);
        assertEquals(0, run.status(), () -> List.of(arguments) + ": " + run);
        return run.output();
    }

    private void startPacemaker(int node) throws IOException, InterruptedException {
        done(node, "sh", "-ec", PREPARE);
        List<String> command = new ArrayList<>(ring.cluster().inside(node));
        command.addAll(List.of(
                "env",
                "PCMK_logfile=" + TestLogs.add(directory.resolve("pacemaker" + node + ".log")),
                "/usr/sbin/pacemakerd"));
        daemons.put(
                node,
                new ProcessBuilder(command)
                        .redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(TestLogs.add(directory.resolve("pacemakerd" + node)))
                        .start());
    }

    /**
     * Signals only pacemakerd, as systemd does, so that it stops its children in order. A child that exits out of turn
     * can make another fail, and Pacemaker then shuts the node down.
     */
    private void stopPacemaker(int node) throws IOException, InterruptedException {
        assertTrue(isInGroups(node), "Pacemaker of node " + node + " is in no group");
        Process daemon = daemons.get(node);
        daemon.destroy();
        Await.exit("Pacemaker of node " + node, daemon);
        String log = Files.readString(directory.resolve("pacemaker" + node + ".log"));
        assertEquals(0, daemon.exitValue(), log);
        assertTrue(log.contains("Shutdown complete"), log);
        List<String> ends = log.lines()
                .filter(line -> line.contains("(pcmk_child_exit)"))
                .map(line -> line.substring(line.lastIndexOf("] ") + 2))
                .toList();
        assertEquals(Collections.nCopies(CHILDREN, "exited with status 0 (OK)"), ends, log);
        Await.until("its groups are empty", () -> !isInGroups(node));
    }

    private boolean isInGroups(int node) throws IOException, InterruptedException {
        return done(node, "corosync-cpgtool").matches("(?s).*\\s" + node + " \\(.*");
    }

    private void await(int node, String description, String... wanted) throws InterruptedException {
        Await.until(description, () -> {
            String status = run(node, "crm_mon", "-1").output();
            for (String one : wanted) {
                if (!status.contains(one)) {
                    throw new IllegalStateException("no \"" + one + "\" in " + status);
                }
            }
            return true;
        });
    }

    private int nodeOfDummy(int queriedNode) throws IOException, InterruptedException {
        String text =
                run(queriedNode, "crm_resource", "-r", "dummy", "-W").output().strip();
        assertTrue(text.startsWith("resource dummy is running on: node"), text);
        return Integer.parseInt(text.substring(text.length() - 1));
    }

    @Test
    void runsPacemakerOnCarouselNodes() throws Exception {
        Optional<String> missing = missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(directory, 0, 3);
        assertFalse(Doctor.text(ring.node(1)).contains("Pacemaker"));
        for (int node = 1; node <= 3; node++) {
            startPacemaker(node);
        }
        await(1, "there is a DC", "Current DC: node", "partition with quorum", "Online: [ node1 node2 node3 ]");
        String doctor = Doctor.text(ring.node(1)); // The ring has the mode adaptive.
        assertTrue(doctor.contains("Pacemaker runs on this ring"), doctor);

        done(1, "crm_attribute", "-t", "crm_config", "-n", "stonith-enabled", "-v", "false");
        done(1, "cibadmin", "-o", "resources", "-C", "-X", DUMMY);
        await(1, "the resource runs", "Started node");

        ProgramRun refused = run(1, "corosync-cfgtool", "-H");
        assertTrue(refused.errors().contains("Could not shutdown (error = 10)"), refused::toString);
        ring.awaitRing(1, 2, 3);

        int lost = nodeOfDummy(1);
        int other = lost % 3 + 1;
        ring.kill(lost);
        await(other, "the resource moves", "OFFLINE: [ node" + lost + " ]", "Started node");
        int next = nodeOfDummy(other);
        assertNotEquals(lost, next);

        int last = 6 - lost - next;
        stopPacemaker(next);
        await(last, "the resource moves again", "Current DC: node" + last, "Started node" + last);
        stopPacemaker(last);
        assertEquals(new ProgramRun(0, "Shutting down corosync\n", ""), run(last, "corosync-cfgtool", "-H"));
        assertEquals(0, ring.node(last).awaitExit());
    }
}
