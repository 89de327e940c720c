package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static carousel.embedded.LoopbackNodes.inBackground;
import static carousel.embedded.ReleasedJars.CURRENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.embedded.UpgradeInstance.Grant;
import carousel.itest.doubles.PreviousRelease;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades running nodes from the previous release under writes, and rolls one back. */
@Timeout(300)
@Tag("long")
class RollingUpgradeTest {
    private static final long WRITE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    @TempDir
    Path directory;

    private final LoopbackNodes addresses = new LoopbackNodes(4);
    private final Map<Integer, UpgradeInstance> instances = new ConcurrentHashMap<>();
    private final Map<Integer, Grant> grants = new HashMap<>();
    private final AtomicLong lastCount = new AtomicLong();
    private volatile boolean isFinished;

    @Test
    void keepsLocksDataAndAChangedMemberList() throws Exception {
        try (ReleasedJars release = new ReleasedJars(PreviousRelease.VERSION);
                addresses) {
            try {
                upgrade(release);
            } finally {
                isFinished = true;
                instances.values().forEach(UpgradeInstance::close);
            }
        }
    }

    private void upgrade(ReleasedJars release) throws Exception {
        CompletableFuture<Void> first = inBackground(() -> start(release, 1));
        start(release, 2);
        first.join();
        CompletableFuture<Void> addition = inBackground(() -> instance(1).addMember(3, addresses.address(3)));
        start(release, 3);
        addition.join();
        for (int id = 1; id <= 3; id++) {
            grants.put(id, instance(id).acquire("lock" + id));
        }
        CompletableFuture<Void> writer = inBackground(this::write);

        restart(CURRENT, 1, writer);
        assertEntryExpires(1, 2);
        restart(CURRENT, 2, writer);
        assertEntryExpires(3, 1);
        restart(CURRENT, 3, writer);

        // Two changes through Raft give the released node a member list that it must be able to receive.
        CompletableFuture<Void> fourth = inBackground(() -> instance(2).addMember(4, addresses.address(4)));
        start(CURRENT, 4);
        fourth.join();
        Objects.requireNonNull(instances.remove(4)).close();
        instance(1).removeMember(4);
        instance(1).close();
        Throwable rejection = assertThrows(IllegalStateException.class, () -> start(release, 1));
        StringWriter trace = new StringWriter();
        rejection.printStackTrace(new PrintWriter(trace));
        assertTrue(trace.toString().contains("Run the release that wrote it"), trace::toString);
        Files.move(directory.resolve("node1"), directory.resolve("upgraded"));
        restart(release, 1, writer);
        assertEntryExpires(1, 3);
        isFinished = true;
        writer.join();
    }

    private void assertEntryExpires(int writerId, int readerId) {
        instance(writerId).putBriefly("brief");
        await("the entry expires", () -> !instance(readerId).entries().containsKey("brief"));
    }

    private UpgradeInstance instance(int id) {
        return Objects.requireNonNull(instances.get(id));
    }

    /** The first two nodes keep their original builders. */
    private void start(ClassLoader version, int id) {
        List<String> members = IntStream.rangeClosed(1, Math.max(2, id))
                .mapToObj(addresses::address)
                .toList();
        instances.put(id, ReleasedJars.start(version, members, addresses.address(id), directory.resolve("node" + id)));
    }

    private void restart(ClassLoader version, int id, CompletableFuture<Void> writer) throws InterruptedException {
        instance(id).close();
        awaitWrites(writer);
        start(version, id);
        awaitWrites(writer);
        Grant next = instance(id).acquire("lock" + id);
        assertTrue(next.token() > Objects.requireNonNull(grants.put(id, next)).token());
        for (int other = 1; other <= 3; other++) {
            assertTrue(Objects.requireNonNull(grants.get(other)).isHeld().getAsBoolean(), "the lock of node " + other);
            assertTrue(instance(id).isTaken("lock" + other));
        }
        assertEquals("[1, 2, 3] [1, 2, 3]", instance(id).describeMembers());
    }

    private void awaitWrites(CompletableFuture<Void> writer) {
        long before = lastCount.get();
        await("the writes continue", () -> writer.isDone() || lastCount.get() >= before + 6);
        writer.getNow(null); // Throws the writer's failure.
    }

    /** Writes on each node in turn. A lost write would repeat a value, and a duplicate would skip too many. */
    private void write() {
        long failures = 0;
        for (int turn = 0; !isFinished; turn++) {
            long count = instance(turn % 3 + 1).increment();
            if (count == 0) {
                failures++;
            } else {
                long step = count - lastCount.getAndSet(count);
                assertTrue(step >= 1 && step <= 1 + failures, "the counter moved by " + step);
                failures -= step - 1;
            }
            LockSupport.parkNanos(WRITE_INTERVAL_NANOS);
        }
    }
}
