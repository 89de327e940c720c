package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static carousel.embedded.LoopbackNodes.inBackground;
import static carousel.embedded.ReleasedJars.CURRENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.PreviousRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the changelog's steps for applications of the previous release. */
@Timeout(300)
@Tag("long")
class UpgradeStepsTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final byte[] KEY = new byte[128];

    @TempDir
    Path directory;

    private final LoopbackNodes addresses = new LoopbackNodes(3);
    private final Map<Integer, UpgradeInstance> instances = new ConcurrentHashMap<>();
    private final ReleasedJars release = new ReleasedJars(PreviousRelease.VERSION);

    UpgradeStepsTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        instances.values().forEach(UpgradeInstance::close);
        addresses.close();
        release.close();
    }

    private void start(ClassLoader version, int id, @Nullable Path data, byte @Nullable [] key) {
        List<String> members = IDS.stream().map(addresses::address).toList();
        instances.put(id, ReleasedJars.start(version, members, addresses.address(id), data, key));
    }

    private void restartAll(IntConsumer start) {
        instances.values().forEach(UpgradeInstance::close);
        IDS.stream().map(id -> inBackground(() -> start.accept(id))).toList().forEach(CompletableFuture::join);
    }

    private UpgradeInstance instance(int id) {
        return Objects.requireNonNull(instances.get(id));
    }

    private Path data(int id) {
        return directory.resolve("node" + id);
    }

    @Test
    void applicationWithoutADirectoryOrAKeyKeepsItsState() {
        restartAll(id -> start(release, id, null, null));
        instance(1).put("bread", "250");
        assertEquals(1, instance(1).increment());

        for (int id : IDS) {
            instance(id).close();
            start(CURRENT, id, data(id), null);
            assertEquals(1 + id, instance(id).increment());
        }
        restartAll(id -> start(CURRENT, id, data(id), KEY));

        assertEquals(Map.of("bread", "250"), instance(2).entries());
        assertEquals(5, instance(3).increment());
    }

    @Test
    void storedLogReplaysAsBeforeAndItsDirectoryBecomesPrivate() throws Exception {
        restartAll(id -> start(release, id, data(id), KEY));
        instance(1).updateBriefEntry("old");
        long token = instance(1).acquire("lock").token();
        Files.setPosixFilePermissions(data(1), PosixFilePermissions.fromString("rwxr-xr-x"));

        restartAll(id -> start(CURRENT, id, data(id), KEY));

        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(data(1))));
        await("the members have upgraded their log", instance(1)::isUpgraded);
        instance(1).updateBriefEntry("new");
        await("the new entry expires", () -> !instance(2).entries().containsKey("new"));
        assertEquals(Map.of("old", "updated"), instance(2).entries());
        assertTrue((double) instance(2).acquire("lock").token() > (double) token);
    }
}
