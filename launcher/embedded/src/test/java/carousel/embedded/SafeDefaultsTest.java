package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.config.ConfigurationReader;
import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.embedded.internal.RequiredSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that no way to start a node loses data or admits an unauthenticated peer, unless the application asks for it.
 */
@Timeout(180)
class SafeDefaultsTest {
    /** An address for documentation. A node with this member is rejected before it sends anything. */
    private static final String REMOTE = "192.0.2.1";

    @TempDir
    Path directory;

    private final LoopbackNodes cluster = new LoopbackNodes(3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void assertRejected(String remedy, Executable start) {
        String message = assertThrows(IllegalStateException.class, start).toString();
        assertTrue(message.contains(remedy), message);
    }

    @Test
    void everyStartNeedsADirectoryOrInMemory() {
        assertRejected("Add .dataDirectory(", cluster.builder(1, 1)::start);
        assertRejected("Add .dataDirectory(", Carousel.fromFile(directory.resolve("corosync.conf"))::start);
        assertRejected("Remove .inMemory()", cluster.inMemory(1, 1).dataDirectory(directory)::start);
        cluster.start(id -> cluster.inMemory(id, 1), 1);
        Coordinator.Builder own = Coordinator.builder(cluster.node(1).cpg()).group("own");
        assertRejected("Add .dataDirectory(", own::open);
        assertRejected("Remove .inMemory()", own.inMemory().dataDirectory(directory)::open);
    }

    @Test
    void memberOutsideLoopbackNeedsAKeyOrUnencrypted() {
        Path data = directory.resolve("data");
        assertRejected(
                "Add .sharedSecret(", cluster.builder(1, 1).member(2, REMOTE).dataDirectory(data)::start);
        assertRejected(
                "Add .sharedSecret(",
                Carousel.cluster("pods").discover("localhost", 3).dataDirectory(data)::start);
        assertRejected(
                "Remove .unencrypted()",
                cluster.inMemory(1, 1).sharedSecret(new byte[128]).unencrypted()::start);
        assertFalse(Files.exists(data));
    }

    @Test
    void fileWithMembersOutsideLoopbackNeedsEncryption() throws Exception {
        cluster.start(id -> cluster.inMemory(id, 1), 1);
        ConfigurationReader reader = cluster.node(1).service(ConfigurationReader.class);
        Path key = Files.write(directory.resolve("authkey"), new byte[128]);

        assertDoesNotThrow(() -> RequiredSettings.checkKey(reader.read(file("127.0.0.1", ""), "here")));
        assertDoesNotThrow(
                () -> RequiredSettings.checkKey(reader.read(file(REMOTE, "secauth: on\nkeyfile: " + key), "here")));
        assertRejected("Add \"secauth: on\"", () -> RequiredSettings.checkKey(reader.read(file(REMOTE, ""), "here")));
        Path onlySigned = file(REMOTE, "crypto_hash: sha256\nkeyfile: " + key);
        assertRejected("has no encryption", () -> RequiredSettings.checkKey(reader.read(onlySigned, "here")));
    }

    private Path file(String address, String totemKeys) throws IOException {
        return Files.writeString(directory.resolve("corosync.conf"), """
                totem {
                    version: 2
                    cluster_name: filed
                    %s
                }
                nodelist {
                    node {
                        name: here
                        nodeid: 1
                        ring0_addr: %s
                    }
                }
                """.formatted(totemKeys, address));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheNodesUserCanEnterItsDirectory(boolean exists) throws IOException {
        Path data = directory.resolve("data");
        if (exists) {
            Files.setPosixFilePermissions(Files.createDirectory(data), PosixFilePermissions.fromString("rwxrwxr-x"));
        }

        cluster.start(id -> cluster.builder(id, 1).dataDirectory(data), 1);

        for (Path path : List.of(data, data.resolve("coordinator"))) {
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        }
    }

    @Test
    void memberOfAnotherClusterGetsNoStateAndNoVote() {
        cluster.start(id -> cluster.builder(id, 3).dataDirectory(directory.resolve("node" + id)), 1, 2, 3);
        cluster.node(1).map("prices", Codec.STRING).put("bread", "250");
        cluster.stop(3);
        NodeBuilder other = Carousel.cluster("staging")
                .members(cluster.address(1), cluster.address(2), cluster.address(3))
                .localAddress(cluster.address(3))
                .dataDirectory(directory.resolve("staging"));

        assertRejected("belong to the cluster \"test\", and this node to \"staging\"", other::start);

        assertEquals(List.of(1, 2), cluster.node(1).coordinator().status().reachableVoters());
        cluster.start(id -> cluster.builder(id, 3).dataDirectory(directory.resolve("node" + id)), 3);
        assertEquals(
                Map.of("bread", "250"),
                cluster.node(3).map("prices", Codec.STRING).getByPrefix(""));
    }
}
