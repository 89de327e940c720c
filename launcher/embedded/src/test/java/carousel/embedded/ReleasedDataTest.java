package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static carousel.embedded.LoopbackNodes.inBackground;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.PreviousRelease;
import java.io.IOException;
import java.io.Reader;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the data directories, member lists and backups of all releases. The previous release's jars write theirs during
 * the test, and leave an archive in {@code target}. Add that to the resources before you delete those jars.
 */
@Timeout(300)
@Tag("long")
class ReleasedDataTest {
    /** The stored member lists have these addresses. {@code LoopbackNetwork} never reserves their block. */
    private static final String SUBNET = "127.63.0.";

    @TempDir
    Path directory;

    private final Map<Integer, UpgradeInstance> instances = new ConcurrentHashMap<>();
    private @Nullable DatagramSocket reservation;

    @BeforeEach
    void reserveAddresses() {
        await("no other build uses " + SUBNET + "0/24", () -> {
            try {
                reservation = new DatagramSocket(new InetSocketAddress(SUBNET + 254, 5405));
                return true;
            } catch (SocketException e) {
                return false;
            }
        });
    }

    @AfterEach
    void stop() {
        instances.values().forEach(UpgradeInstance::close);
        if (reservation != null) {
            reservation.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"})
    void opensStoredSample(String release) throws Exception {
        tar("xzf", Path.of(getClass().getResource("/" + archiveName(release)).toURI()));
        open(!release.equals("0.3.0")); // That release has no backups.
    }

    @Test
    void opensDataOfPreviousRelease() throws Exception {
        try (ReleasedJars jars = new ReleasedJars(PreviousRelease.VERSION)) {
            write(jars);
        }
        tar("czf", Path.of("target", archiveName(PreviousRelease.VERSION)).toAbsolutePath());
        open(true);
    }

    private static String archiveName(String release) {
        return "written-by-" + release + ".tar.gz";
    }

    private void tar(String mode, Path archive) throws Exception {
        Process tar = new ProcessBuilder("tar", mode, archive.toString(), "--no-same-owner", ".")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> output = tar.inputReader().readAllLines();
        assertEquals(0, tar.waitFor(), output::toString);
    }

    private static String key(int write) {
        return "größe " + write % 50;
    }

    private static String value(int write) {
        return write + "x".repeat(200_000);
    }

    private void write(ReleasedJars release) throws Exception {
        start(release, 1);
        CompletableFuture<Void> addition = inBackground(() -> instance(1).addMember(2, SUBNET + 2));
        start(release, 2);
        addition.join();
        long token = instance(2).acquire("lock").token();
        int writes = 0;
        // The last entries follow the snapshot, so both kinds of file have a part of the state.
        for (int later = 0; later < 10; writes++) {
            instance(1).put(key(writes), value(writes));
            later += hasSnapshot() ? 1 : 0;
        }
        long count = instance(2).increment();
        instance(2).backup(directory.resolve("backup"));
        instances.values().forEach(UpgradeInstance::close);
        Files.write(directory.resolve("expected"), List.of("token=" + token, "writes=" + writes, "count=" + count));
    }

    private void open(boolean hasBackup) throws Exception {
        Properties expected = new Properties();
        try (Reader in = Files.newBufferedReader(directory.resolve("expected"))) {
            expected.load(in);
        }
        long count = Long.parseLong(expected.getProperty("count"));
        Map<String, String> entries = new TreeMap<>();
        IntStream.range(0, Integer.parseInt(expected.getProperty("writes")))
                .forEach(write -> entries.put(key(write), value(write)));

        // The first node's builder lists only itself, so it must find the second in its stored list.
        CompletableFuture<Void> first = inBackground(() -> start(ReleasedJars.CURRENT, 1));
        start(ReleasedJars.CURRENT, 2);
        first.join();
        assertEquals("[1, 2] [1, 2]", instance(1).describeMembers());
        assertTrue(entries.equals(instance(1).entries())
                && entries.equals(instance(2).entries()));
        assertEquals(count + 1, instance(1).increment());
        assertTrue(instance(1).acquire("lock").token() > Long.parseLong(expected.getProperty("token")));

        instance(1).putBriefly(key(0));
        await("the entry expires", () -> instance(2).entries().size() == entries.size() - 1);
        if (hasBackup) {
            instance(2).restore(directory.resolve("backup"));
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
                IntStream.rangeClosed(1, id).mapToObj(node -> SUBNET + node).toList();
        instances.put(id, ReleasedJars.start(version, members, SUBNET + id, directory.resolve("node" + id)));
    }
}
