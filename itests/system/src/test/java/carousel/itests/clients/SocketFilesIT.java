package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests libqb's file system sockets on a real daemon (1) and a node (2): clients connect, and no files remain. */
class SocketFilesIT {
    private static final int DAEMON = 1;
    private static final int NODE = 2;

    /**
     * Gives the namespace an /etc with the switch file, and a private /tmp that shares only the test's directory and
     * the distribution.
     */
    private static final String SWITCH = """
            set -e
            mkdir -p /run/kept /run/home /run/etc
            mount --bind "$0" /run/kept
            mount --bind "$1" /run/home
            mount -t tmpfs -o mode=1777 tmpfs /tmp
            mkdir -p "$0" "$1"
            mount --bind /run/kept "$0"
            mount --bind /run/home "$1"
            cp -a /etc/. /run/etc
            mkdir -p /run/etc/libqb
            touch /run/etc/libqb/force-filesystem-sockets
            mount --bind /run/etc /etc
            """;

    private static final String SOCKETS = "find /tmp -maxdepth 1 -type s -printf '%f %m\\n' | sort";

    @TempDir
    Path directory;

    private ProgramRun run(NamespaceRing ring, int id, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ring.cluster().inside(id));
        command.addAll(List.of(arguments));
        return ProgramRun.of(directory, command);
    }

    private String sockets(NamespaceRing ring, int id) throws IOException, InterruptedException {
        return run(ring, id, "sh", "-c", SOCKETS).output();
    }

    @Test
    void createsSameSocketFilesAsDaemon() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        NamespaceRing ring = NamespaceRing.prepared(
                directory,
                1,
                1,
                (places, id) -> assertEquals(
                        new ProgramRun(0, "", ""),
                        run(places, id, "sh", "-c", SWITCH, directory.toString(), System.getProperty("standard.dir"))),
                "--sched-rr",
                "no");
        try {
            String sockets = sockets(ring, DAEMON);
            assertTrue(sockets.contains("cmap 777\n"), sockets);
            assertEquals(sockets, sockets(ring, NODE));
            for (String tool : List.of("corosync-cpgtool", "corosync-quorumtool", "corosync-cfgtool")) {
                String word = tool.endsWith("cpgtool") ? "-n" : "-s";
                assertEquals(
                        run(ring, DAEMON, tool, word).status(),
                        run(ring, NODE, tool, word).status(),
                        tool);
            }
            assertEquals(
                    run(ring, DAEMON, "corosync-cmapctl", "-g", "totem.cluster_name"),
                    run(ring, NODE, "corosync-cmapctl", "-g", "totem.cluster_name"));
            assertEquals(0, ring.node(NODE).stop());
            assertEquals("", sockets(ring, NODE));
        } finally {
            ring.close();
        }
    }
}
