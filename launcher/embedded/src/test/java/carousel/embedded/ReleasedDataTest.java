package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static carousel.embedded.LoopbackNodes.inBackground;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the data directories, member lists and backups that the released jars have written. */
@Timeout(300)
@Tag("long")
class ReleasedDataTest {
    @TempDir
    Path directory;

    private final LoopbackNodes addresses = new LoopbackNodes(2);
    private final Map<Integer, UpgradeInstance> instances = new ConcurrentHashMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
    void opensEverything(String release) throws Exception {
        try (ReleasedJars jars = new ReleasedJars(release);
                addresses) {
            try {
                writeAndOpen(jars, !release.equals("0.3.0"));
            } finally {
                instances.values().forEach(UpgradeInstance::close);
            }
        }
    }

    private void writeAndOpen(ReleasedJars release, boolean hasBackups) throws Exception {
        start(release, 1);
        CompletableFuture<Void> addition = inBackground(() -> instance(1).addMember(2, addresses.address(2)));
        start(release, 2);
        addition.join();
        long token = instance(2).acquire("lock").token();
        Map<String, String> entries = new TreeMap<>();
        // The last entries follow the snapshot, so both kinds of file have a part of the state.
        for (int i = 0, later = 0; later < 10; i++) {
            String key = "größe " + i % 50;
            entries.put(key, i + "x".repeat(200_000));
            instance(1).put(key, Objects.requireNonNull(entries.get(key)));
            later += hasSnapshot() ? 1 : 0;
        }
        long count = instance(2).increment();
        Path backup = directory.resolve("backup");
        if (hasBackups) {
            instance(2).backup(backup);
        }
        instances.values().forEach(UpgradeInstance::close);

        // The first node's builder lists only itself, so it must find the second in its stored list.
        CompletableFuture<Void> first = inBackground(() -> start(ReleasedJars.CURRENT, 1));
        start(ReleasedJars.CURRENT, 2);
        first.join();
        assertEquals("[1, 2] [1, 2]", instance(1).describeMembers());
        assertTrue(entries.equals(instance(1).entries())
                && entries.equals(instance(2).entries()));
        assertEquals(count + 1, instance(1).increment());
        assertTrue(instance(1).acquire("lock").token() > token);

        instance(1).putBriefly("größe 0");
        await("the entry expires", () -> instance(2).entries().size() == entries.size() - 1);
        if (hasBackups) {
            instance(2).restore(backup);
            assertTrue(entries.equals(instance(1).entries()));
            assertEquals(count + 1, instance(1).increment());
        }
    }

    private boolean hasSnapshot() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("node1/coordinator"))) {
            return files.anyMatch(file -> file.getFileName().toString().matches("snapshot-\\d+"));
        }
    }

    private UpgradeInstance instance(int id) {
        return Objects.requireNonNull(instances.get(id));
    }

    private void start(ClassLoader version, int id) {
        List<String> members =
                IntStream.rangeClosed(1, id).mapToObj(addresses::address).toList();
        instances.put(id, ReleasedJars.start(version, members, addresses.address(id), directory.resolve("node" + id)));
    }
}
