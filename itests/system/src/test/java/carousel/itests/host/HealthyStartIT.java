package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.JoinSecret;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No distribution logs a warning or an error when it starts with a correct configuration. */
class HealthyStartIT {
    /** A log line of priority warning or higher, or a warning that the JVM or SLF4J prints. */
    private static final Pattern WARNING_LINE =
            Pattern.compile(" (warning|error|crit|alert|emerg) +\\[|^WARNING|^SLF4J|\\[warning\\s*]");

    /** A daemon logs the same where the host denies real-time scheduling or locked memory, as containers do. */
    private static final Pattern DENIED_BY_HOST =
            Pattern.compile("Could not (set SCHED_RR|set priority|lock memory|increase RLIMIT_MEMLOCK)");

    @TempDir
    Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.close();
        }
    }

    private static Path distribution(String name) {
        return Path.of(System.getProperty(name + ".dir"));
    }

    private NodeProcess start(String distribution, List<String> prefix, String... arguments)
            throws IOException, InterruptedException {
        NodeProcess node =
                new NodeProcess(distribution(distribution), directory.resolve(distribution), prefix, arguments);
        nodes.add(node);
        return node;
    }

    private String encrypted(int nodeId, String address) throws IOException {
        Path key = Files.writeString(directory.resolve("authkey"), "k".repeat(256));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        return """
            totem {
                version: 2
                cluster_name: healthy
                cluster_uuid: 0123456789abcdef0123456789abcdef
                crypto_cipher: aes256
                crypto_hash: sha256
                keyfile: %s
                knet_compression_model: zstd
            }
            quorum {
                provider: corosync_votequorum
            }
            logging {
                to_stderr: yes
                to_syslog: no
            }
            nodelist {
                node {
                    name: node1
                    nodeid: %d
                    ring0_addr: %s
                }
            }
            """.formatted(key, nodeId, address);
    }

    private NodeProcess startEncrypted(String distribution, List<String> prefix, int nodeId, String address)
            throws IOException, InterruptedException {
        String credentials = distribution.equals("satellite") ? JoinSecret.section(directory) : "";
        Path file =
                Files.writeString(directory.resolve(distribution + ".conf"), encrypted(nodeId, address) + credentials);
        return start(distribution, prefix, "-c", file.toString(), "--node", "node1");
    }

    private static void assertQuietStart(NodeProcess node) throws InterruptedException {
        Await.until(
                "the node is ready and all its bundles have started",
                () -> Files.exists(node.state().resolve("ready")) && node.log().contains("framework up with"));
        List<String> problems = node.log()
                .lines()
                .filter(line -> WARNING_LINE.matcher(line).find())
                .filter(line -> !DENIED_BY_HOST.matcher(line).find())
                .toList();
        assertEquals(List.of(), problems);
    }

    @ParameterizedTest
    @ValueSource(strings = {"minimal", "standard", "full"})
    void defaultConfiguration(String distribution) throws Exception {
        assertQuietStart(start(distribution, List.of()));
    }

    @Test
    void standardWithEncryptionAndCompression() throws Exception {
        assertQuietStart(startEncrypted("standard", List.of(), 1, "127.0.0.1"));
    }

    /** Each of the two needs a network namespace of its own for the sockets of its clients. */
    @Test
    void satelliteAndItsParentWithEncryptionAndCompression() throws Exception {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        String parent = encrypted(1, "10.77.0.1") + "satellites {\nedge {\nnodeid: 1001\naddress: 10.77.0.2\n}\n}\n";
        NamespaceRing ring = NamespaceRing.started(
                distribution("full"),
                directory,
                0,
                1,
                (made, id) -> Files.writeString(made.configuration(id), JoinSecret.addTo(parent, directory)),
                "--slots",
                "1,2");
        try {
            NodeProcess satellite = startEncrypted("satellite", ring.cluster().inside(2), 1001, "10.77.0.2");
            assertQuietStart(satellite);
            assertQuietStart(ring.node(1));
            satellite.close();
        } finally {
            ring.close();
        }
    }
}
