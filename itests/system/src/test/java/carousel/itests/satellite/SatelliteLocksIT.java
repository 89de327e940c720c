package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.blocks.Coordinator;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a bundle with locks and maps on two parents, which vote, and on a satellite. The ring also has a daemon. */
class SatelliteLocksIT {
    /** The entries have 100 kB each, so the state exceeds what the sockets of a satellite can hold. */
    private static final int ENTRIES = 100;

    private static final int WRITES = 50;

    @TempDir
    Path directory;

    @Test
    void satelliteSharesLocksAndMapsWithoutVoting() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        NamespaceRing ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")),
                directory,
                1,
                2,
                SatelliteIT::prepare,
                "--slots",
                "2,3,4",
                "--crypto",
                "aes256/sha256");
        try {
            NodeProcess satellite = new NodeProcess(
                    Path.of(System.getProperty("satellite.dir")),
                    directory.resolve("satellite"),
                    ring.cluster().inside(SatelliteIT.SATELLITE_SLOT),
                    "-c",
                    "/etc/corosync/corosync.conf");
            try {
                ring.awaitRing(1, 2, 3);
                deploy(List.of(ring.node(2), ring.node(3), satellite));
                share(ring, satellite);
                administer(ring.node(2), ring.node(3));
            } finally {
                satellite.close();
            }
        } finally {
            ring.close();
        }
    }

    /** Returns the number of messages that node 2 has sent to the ring or received from it. */
    private static long ringMessages(NamespaceRing ring) throws IOException, InterruptedException {
        return ring.cluster()
                .run("exec", "2", "corosync-cmapctl", "-m", "stats", "-g", "stats.srp.mcast_rx", "stats.srp.mcast_tx")
                .lines()
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static void share(NamespaceRing ring, NodeProcess satellite) throws Exception {
        NodeProcess two = ring.node(2);
        NodeProcess three = ring.node(3);
        await(two, "probe:vote 2 3", "");
        await(three, "probe:vote 2 3", "");
        for (int from = 0; from < ENTRIES; from += 10) {
            await(two, "probe:fill " + from + " " + (from + 10), "");
        }
        await(satellite, "probe:follow", "");
        await(satellite, "probe:size", "" + ENTRIES);
        assertEquals("[2, 3]", satellite.shell("probe:voters"));

        long messagesBefore = ringMessages(ring);
        satellite.shell("probe:write " + WRITES);
        long messages = ringMessages(ring) - messagesBefore;
        assertTrue(messages < WRITES, WRITES + " writes did not bypass the ring, which carried " + messages);

        long token = Long.parseLong(await(satellite, "probe:lock", "\\d+"));
        await(satellite, "probe:register edge", "");
        await(three, "probe:lock", "taken");
        await(three, "probe:workers", "\\[edge]");
        satellite.kill();
        long next = Long.parseLong(await(three, "probe:lock", "\\d+"));
        assertTrue(next > token, next + " after " + token);
        await(two, "probe:workers", "\\[]");
    }

    /** Runs the command {@code coordinator} on node 2, while node 3 holds the lock. */
    private void administer(NodeProcess two, NodeProcess three) throws Exception {
        assertContains("State      AVAILABLE\nVoters     2, 3", two.shell("coordinator"));
        // The limit is a quarter of the usable heap, which is slightly less than 256 MiB.
        await(two, "coordinator --json", "(?s).*\"max_state_bytes\": 6\\d{7},.*");
        assertContains(
                "{\"node_id\": 3, \"voter\": true, \"reachable\": true", two.shell("coordinator members --json"));
        String token = await(two, "coordinator locks", "NAME.*\ninvoices +lock +3 +\\d+ +0")
                .split("\\s+", -1)[8];
        two.shell("coordinator release invoices " + token + " --force");
        long next = Long.parseLong(two.shell("probe:lock"));

        Path file = directory.resolve("state.backup");
        assertEquals("Wrote " + ENTRIES + " entries to " + file + ".", two.shell("coordinator backup " + file));
        two.shell("probe:fill " + ENTRIES + " " + (ENTRIES + 1));
        assertContains("\"entries\": " + ENTRIES, two.shell("coordinator restore " + file + " --force --json"));
        await(three, "probe:size", "" + ENTRIES);
        assertTrue(Long.parseLong(await(three, "probe:lock", "\\d+")) > next);

        two.shell("coordinator remove 3");
        await(two, "probe:voters", "\\[2]");
        two.shell("coordinator add 3");
        await(two, "probe:voters", "\\[2, 3]");
        two.shell("coordinator continue --force");

        two.shell("bundle:stop probe");
        assertContains(
                "No bundle on this node has opened a coordinator.",
                assertThrows(IOException.class, () -> two.shell("coordinator")).toString());
        Await.until("doctor reports the lost majority", () -> faults(three).contains("(NO_MAJORITY)"));
        await(three, "coordinator recover --force", "Node 3 is the only voter.");
        await(three, "probe:size", "" + ENTRIES);
    }

    private static void assertContains(String expected, String output) {
        assertTrue(output.contains(expected), output);
    }

    /** Repeats a command until it succeeds with the expected output, and returns that. */
    private static String await(NodeProcess node, String command, String pattern) throws InterruptedException {
        StringBuilder result = new StringBuilder();
        Await.until(command + " prints " + pattern, () -> {
            String output = node.shell(command);
            if (!output.matches(pattern)) {
                throw new IllegalStateException(output);
            }
            result.append(output);
            return true;
        });
        return result.toString();
    }

    private static String faults(NodeProcess node) throws InterruptedException {
        try {
            node.shell("doctor");
            return "";
        } catch (IOException exitStatus) {
            return exitStatus.toString();
        }
    }

    private void deploy(List<NodeProcess> nodes) throws Exception {
        Path blocks = Path.of(Coordinator.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path probe = buildBundle();
        for (NodeProcess node : nodes) {
            Deployment.drop(node, blocks);
            Deployment.drop(node, probe);
        }
    }

    private Path buildBundle() throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.putValue("Manifest-Version", "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", "probe");
        headers.putValue("Bundle-Activator", CoordinatorBundle.class.getName());
        headers.putValue("Import-Package", "carousel.api.cpg,carousel.blocks,org.osgi.framework");
        String file = CoordinatorBundle.class.getName().replace('.', '/') + ".class";
        Path jar = directory.resolve("probe.jar");
        try (JarOutputStream output = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream bytes = Objects.requireNonNull(CoordinatorBundle.class.getResourceAsStream("/" + file))) {
            output.putNextEntry(new JarEntry(file));
            bytes.transferTo(output);
        }
        return jar;
    }
}
