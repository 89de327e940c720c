package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static carousel.embedded.LoopbackNodes.inBackground;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.replication.Replica;
import carousel.config.internal.check.CryptoConfiguration;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.Problems;
import carousel.engine.internal.ring.RingIdFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An application that uses up its file descriptors. {@link HostTroubleTest} runs it in a JVM with a low limit. */
final class ShortOfDescriptors {
    private final List<FileInputStream> connections = new ArrayList<>();
    private final LoopbackNodes nodes = new LoopbackNodes(3);
    private final Path directory;

    private ShortOfDescriptors(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) {
        try {
            ShortOfDescriptors application = new ShortOfDescriptors(Path.of(arguments[0]));
            if (arguments[1].equals("writes")) {
                application.write();
            } else {
                application.storeRingId();
                application.readKey();
                application.addMember();
            }
        } catch (Throwable failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private void write() throws Exception {
        nodes.start(id -> nodes.builder(id, 3).dataDirectory(directory.resolve("node" + id)), 1, 2, 3);
        DistributedMap<byte[]> carts = nodes.node(1).map("carts", Codec.BYTES);
        carts.put("first", new byte[1]);

        // With a small heap, these writes need a snapshot and a new log segment on all members.
        useUpDescriptors();
        CompletableFuture<Void> writes = inBackground(() -> {
            for (int round = 0; round < 100; round++) {
                carts.put("cart", new byte[100_000]);
            }
        });
        await("a member reports the shortage", () -> {
            useUpDescriptors(); // The members have closed some files.
            return nodes.node(1).coordinator().status().reason().contains("No file descriptor is free");
        });
        freeDescriptors();
        writes.exceptionally(failure -> null).join(); // A write may fail when its member leaves the group.

        for (int id = 1; id <= 3; id++) {
            ClusterNode node = nodes.node(id);
            await("node " + id + " is available", node.coordinator()::isAvailable);
            node.lock("job").acquire().close();
            assertTrue(node.map("carts", Codec.BYTES).get("first").isPresent());
        }
    }

    /** A merge can take the ring sequence far beyond the number that was reserved on disk. */
    private void storeRingId() throws IOException {
        RingIdFile file = new RingIdFile(directory, 1);
        file.load();
        useUpDescriptors();
        assertThrows(IOException.class, new RingIdFile(directory, 1)::load);
        file.store(5000);
        file.close();
        freeDescriptors();
        assertEquals(5000, new RingIdFile(directory, 1).load());
    }

    /** A reload that has read its configuration can still find no descriptor for the key. */
    private void readKey() throws IOException {
        Path key = Files.write(directory.resolve("authkey"), new byte[128]);
        Problems problems = new Problems("corosync.conf");
        useUpDescriptors();
        CryptoConfiguration.optionalKey(new ConfigurationKeys(), key, problems);
        freeDescriptors();
        assertFalse(problems.isEmpty());
    }

    /** The change needs a new configuration file and a reload. */
    private void addMember() throws IOException {
        nodes.start(id -> encryptingMember(id, 2), 1, 2);
        useUpDescriptors();
        CompletableFuture<Void> addition = inBackground(() -> nodes.node(1).addNonVotingMember(3, nodes.address(3)));
        Replica replica = HostedCoordinator.of(nodes.node(2).coordinator()).replica();
        await("the change is committed", () -> replica.status().addresses().version() > 0);
        nodes.node(2).counter("orders").incrementAndGet();
        assertEquals(2, nodes.node(1).status().nodeNames().size());
        freeDescriptors();
        addition.join();
        nodes.start(id -> encryptingMember(id, 3), 3);
        assertEquals(2, nodes.node(3).counter("orders").incrementAndGet());
    }

    private NodeBuilder encryptingMember(int id, int size) {
        return nodes.inMemory(id, size).sharedSecret(new byte[128]);
    }

    private void useUpDescriptors() {
        try {
            while (true) {
                connections.add(new FileInputStream("/dev/null"));
            }
        } catch (IOException e) {
            // All descriptors are in use.
        }
    }

    private void freeDescriptors() throws IOException {
        for (FileInputStream connection : connections) {
            connection.close();
        }
        connections.clear();
    }
}
