package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node must continue from the state that earlier versions stored. The archives hold the files that commits 963ccc9
 * and 8196e3fe wrote. When a format changes, add an archive and a migration.
 */
@Essential
@Tag("long")
class StoredStateIT {
    private static final Pattern RING = Pattern.compile("Ring +1\\.([0-9a-f]+)");
    private static final long LAST_SEQUENCE = 0x16;

    @TempDir
    Path directory;

    private void unpack(String resource) throws Exception {
        Path archive = Path.of(getClass().getResource(resource).toURI());
        ProgramRun unpacked =
                ProgramRun.of(directory, List.of("tar", "xzf", archive.toString(), "-C", directory.toString()));
        assertEquals(0, unpacked.status(), unpacked::toString);
    }

    private static void assertRingIsAfter(long storedSequence, NodeProcess node) throws Exception {
        Matcher ring = RING.matcher(node.shell("carousel:ring"));
        assertTrue(ring.find());
        assertTrue(Long.parseLong(ring.group(1), 16) > storedSequence, "no ring id comes twice: " + ring.group());
    }

    @Test
    void continuesFromStateOfEarlierVersion() throws Exception {
        unpack("/written-by-963ccc9.tar.gz");
        Path home = Files.createDirectory(directory.resolve("home"));
        Files.move(directory.resolve("instance"), home.resolve("state"));
        Path state = directory.resolve("state");
        byte[] votes = Files.readAllBytes(state.resolve("ev_tracking"));
        Path configuration = directory.resolve("corosync.conf");
        Files.writeString(configuration, Files.readString(configuration).replace("/opt/data/state", state.toString()));

        NodeProcess node = new NodeProcess(
                Path.of(System.getProperty("standard.dir")),
                home,
                List.of(),
                "-c",
                configuration.toString(),
                "--node",
                "node1");
        try {
            node.awaitMembers(1);
            assertRingIsAfter(LAST_SEQUENCE, node);
            assertArrayEquals(votes, Files.readAllBytes(state.resolve("ev_tracking")));
            assertEquals(0, node.stop(), node::log);
        } finally {
            node.close();
        }
    }

    @Test
    void administrationSamAndMaglevStateOfRelease02IsKept() throws Exception {
        unpack("/written-by-8196e3fe.tar.gz");
        Path home = Files.createDirectory(directory.resolve("home"));
        Path state = Files.move(directory.resolve("state"), home.resolve("state"));
        Path etc = directory.resolve("etc");
        Path key = Files.writeString(etc.resolve("administration.key"), "a key for this test\n".repeat(16));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
        String hashKey = Files.readString(state.resolve("maglev_hash_key")).strip();
        String configuration = directory.resolve("corosync.conf").toString();

        NodeProcess node = new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                home,
                List.of(),
                "--etc",
                etc.toString(),
                "-c",
                configuration,
                "--node",
                "node1");
        try {
            node.awaitMembers(1);
            assertRingIsAfter(5, node);
            Await.untilAsserted("the stored state is in use", () -> {
                assertEquals("orders 1.2.0\n  node1: runs", node.shell("deploy"));
                assertEquals(
                        "all orders greeting=good day\nall orders limit=100\nweb orders limit=500",
                        node.shell("config"));
                assertEquals(hashKey, node.shell("cmapctl -q -g maglev.hash_key"));
                assertEquals("started\nstarted\n", Files.readString(state.resolve("sam/greeter/output.log")));
            });
            assertEquals(0, node.stop(), node::log);
        } finally {
            node.close();
        }
    }

    /** The unit of 963ccc9 had its state in /var/lib/carousel; later units have it in /var/lib/corosync. */
    @Test
    void migratesStateOfFirstSystemdUnit() throws Exception {
        assumeTrue(
                ProgramRun.of(directory, List.of("unshare", "--mount", "true")).status() == 0,
                "skipped: a mount namespace needs root");
        unpack("/written-by-963ccc9.tar.gz");
        Path lib = Files.createDirectory(directory.resolve("lib"));
        Path old = Files.move(directory.resolve("state"), lib.resolve("carousel"));
        Files.write(
                old.resolve("ev_tracking"),
                ByteBuffer.allocate(Integer.BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putInt(5)
                        .array());
        Path home = Files.createDirectory(directory.resolve("home"));
        Files.createSymbolicLink(home.resolve("state"), Files.createDirectory(lib.resolve("corosync")));
        Path configuration = directory.resolve("corosync.conf");
        Files.writeString(configuration, Files.readString(configuration).replaceAll(".*state_dir.*", ""));

        NodeProcess node = new NodeProcess(
                Path.of(System.getProperty("standard.dir")),
                home,
                List.of(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        "mount --bind \"$0\" /var/lib && exec \"$@\"",
                        lib.toString()),
                "-c",
                configuration.toString(),
                "--node",
                "node1");
        try {
            node.awaitMembers(1);
            assertRingIsAfter(LAST_SEQUENCE, node);
            assertEquals("5", node.shell("cmapctl -q -g runtime.votequorum.ev_tracking_barrier"));
            assertEquals(0, node.stop(), node::log);
        } finally {
            node.close();
        }
    }
}
