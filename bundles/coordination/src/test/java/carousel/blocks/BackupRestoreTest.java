package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.admin.Administration.Backup;
import carousel.blocks.internal.admin.GroupAdministration;
import carousel.blocks.internal.objects.SharedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupRestoreTest {
    /** Fills one batch, so that a few entries need several commands. */
    private static final String LARGE = "x".repeat(100_000);

    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);

    @TempDir
    Path directory;

    private GroupAdministration administration(int node) {
        return (GroupAdministration) cluster.node(node).administration();
    }

    private SharedState state(int node) {
        return cluster.map(node).objects().localState();
    }

    private Path backup(String name) {
        Path file = directory.resolve(name);
        cluster.await(administration(1).backupAsync(file));
        return file;
    }

    /** Returns a backup of several batches in which "version" is the name. Afterwards, "version" is "live". */
    private Path largeBackup(String name) {
        Transaction fill = cluster.node(1).transaction().put(cluster.map(1), "version", name);
        List.of("a", "b", "c", "d").forEach(key -> fill.put(cluster.map(1), key, LARGE));
        cluster.await(fill.commitAsync());
        Path file = backup(name);
        cluster.await(cluster.map(1).putAsync("version", "live"));
        return file;
    }

    private void stepUntil(BooleanSupplier condition) {
        long endMillis = cluster.group.clockMillis() + 10_000;
        while (!condition.getAsBoolean()) {
            assertTrue(cluster.group.step() || cluster.group.threads().runNextTimer(endMillis), "the condition is met");
        }
    }

    /** Starts a restore, and stops the simulation when node 1 has staged a batch. */
    private CompletableFuture<Backup> beginRestore(int node, Path file) {
        CompletableFuture<Backup> restore = administration(node).restoreAsync(file);
        stepUntil(() -> {
            SharedState.Staging staging = state(1).staging();
            return staging != null && staging.entries().bytes() > 0;
        });
        return restore;
    }

    private void assertVersion(String expected, int... nodes) {
        cluster.settle();
        for (int node : nodes) {
            assertEquals(Optional.of(expected), cluster.map(node).getLocal("version"));
            assertEquals(5, cluster.map(node).localSize());
            assertNull(state(node).staging());
        }
    }

    private void assertFails(Class<? extends Exception> type, String finding, CompletableFuture<?> operation) {
        String message = String.valueOf(cluster.failure(type, operation).getMessage());
        assertTrue(message.contains(finding), message);
    }

    @Test
    void restoresPermanentEntriesAndCountersAndKeepsLiveEphemeralEntries() throws IOException {
        DistributedMap<String> map = cluster.map(1);
        cluster.await(cluster.node(1)
                .transaction()
                .put(map, "changed", "old")
                .put(map, "removed", "old")
                .put(map, "taken", "old")
                .commitAsync());
        cluster.await(cluster.node(2).counter("orders").addAndGetAsync(7));
        cluster.await(cluster.map(2).putEphemeralAsync("worker", "departed"));
        Path file = directory.resolve("backup");
        Backup written = cluster.await(administration(2).backupAsync(file));
        assertEquals(4, written.entries());
        assertEquals(Files.size(file), written.fileBytes());

        cluster.await(cluster.node(1)
                .transaction()
                .put(map, "changed", "new")
                .remove(map, "removed")
                .remove(map, "worker")
                .put(cluster.node(1).map("later", Codec.LONG), "key", 1L)
                .commitAsync());
        cluster.await(cluster.node(2).counter("orders").addAndGetAsync(1));
        cluster.await(cluster.map(3).putEphemeralAsync("taken", "alive"));
        List<String> events = new ArrayList<>();
        cluster.map(2)
                .watch("", event -> events.add(event.key() + "=" + event.value().orElse("none")));
        cluster.settle();
        events.clear();

        assertEquals(written, cluster.await(administration(1).restoreAsync(file)));
        assertEquals(
                Map.of("changed", "old", "removed", "old", "taken", "alive"),
                cluster.map(3).getLocalByPrefix(""));
        assertEquals(7, cluster.node(3).counter("orders").getLocal());
        assertEquals(0, cluster.node(3).map("later", Codec.LONG).localSize());
        assertEquals(List.of("changed=old", "removed=old"), events);

        cluster.isolateNodeThree();
        assertEquals(Optional.empty(), cluster.await(map.getAsync("taken")));
        cluster.await(cluster.node(1)
                .transaction()
                .remove(map, "changed")
                .remove(map, "removed")
                .commitAsync());
        cluster.await(cluster.node(1).counter("orders").addAndGetAsync(-7));
        assertEquals(0, cluster.node(1).status().stateBytes());
    }

    @Test
    void recordedBackupEndsAllGrantsAndRaisesTokensAboveThoseOfItsGroup() throws IOException {
        Path file = directory.resolve("recorded");
        try (InputStream in = getClass().getResourceAsStream("/backup-version-1/office.backup")) {
            Files.copy(Objects.requireNonNull(in), file);
        }
        long recordedRevision = 7_000_000_000_000_000_000L;
        LockHandle held = cluster.await(cluster.node(2).lock("jobs").acquireAsync());
        LockHandle uncontended = cluster.await(cluster.node(3).lock("other").acquireAsync());
        CompletableFuture<LockHandle> next = cluster.node(3).lock("jobs").acquireAsync();
        cluster.settle();
        assertTrue(held.fencingToken() < recordedRevision, "the backup's group had a clock that was far ahead");

        cluster.await(administration(1).restoreAsync(file));
        assertEquals(
                Map.of("", "", "bread", "2.50", "crème", "1.20\n"),
                cluster.node(2).map("prices", Codec.STRING).getLocalByPrefix(""));
        assertEquals(42, cluster.node(2).counter("orders").getLocal());
        assertFalse(held.isHeld() || uncontended.isHeld());
        assertFalse(cluster.await(cluster.node(2).transaction().ifHeld(held).commitAsync()));
        long token = cluster.await(next).fencingToken();
        assertTrue(token > recordedRevision);

        // The next backup carries the raised revision on to a new group.
        Path second = backup("second");
        SimulatedCoordinators rebuilt = new SimulatedCoordinators(2);
        rebuilt.await(((GroupAdministration) rebuilt.node(1).administration()).restoreAsync(second));
        assertTrue(rebuilt.await(rebuilt.node(1).lock("jobs").acquireAsync()).fencingToken() > token);
    }

    @Test
    void emptyBackupEmptiesTheState() {
        Path file = backup("empty");
        cluster.await(cluster.map(1).putAsync("a", "1"));
        assertEquals(0, cluster.await(administration(2).restoreAsync(file)).entries());
        assertEquals(0, cluster.node(3).status().stateBytes());
    }

    @Test
    void fullStateAcceptsWritesDuringARestoreOfTheSameSize() {
        Path file = largeBackup("full");
        long bytes = state(1).bytes();
        cluster.open(4, builder -> builder.maxStateBytes(bytes), null);
        cluster.settle();
        CompletableFuture<Backup> restore = beginRestore(4, file);
        CompletableFuture<?> shrink = cluster.map(4).putAsync("version", "");
        CompletableFuture<?> grow = cluster.map(4).putAsync("version", "live");
        cluster.await(CompletableFuture.allOf(shrink, grow, restore));
        assertVersion("full", 1, 2, 3, 4);
    }

    @Test
    void unsuitableFilesNeverReachTheLog() throws IOException {
        Path file = largeBackup("saved");
        long bytes = state(1).bytes();
        cluster.open(4, builder -> builder.maxStateBytes(bytes), null);
        LockHandle held = cluster.await(cluster.node(2).lock("jobs").acquireAsync());
        long index = cluster.map(1).objects().replica().status().commitIndex();

        assertFails(
                LimitExceededException.class,
                "state of " + (bytes + 1),
                administration(4).restoreAsync(file));
        byte[] content = Files.readAllBytes(file);
        Path truncated = Files.write(directory.resolve("truncated"), Arrays.copyOf(content, content.length - 1));
        assertFails(IOException.class, "is truncated", administration(1).restoreAsync(truncated));
        cluster.open(4, builder -> builder.group("other").voters(4), null);
        assertFails(IOException.class, "belongs to the group", administration(4).restoreAsync(file));

        assertEquals(index, cluster.map(1).objects().replica().status().commitIndex());
        assertTrue(held.isHeld());
    }

    @Test
    void laterOfTwoRestoresWins() {
        Path first = largeBackup("first");
        Path second = largeBackup("second");
        CompletableFuture<Backup> overtaken = beginRestore(2, first);
        CompletableFuture<Backup> later = administration(3).restoreAsync(second);
        cluster.await(later);
        assertFails(NotAppliedException.class, "another restore has begun", overtaken);
        assertVersion("second", 1, 2, 3);
    }

    @Test
    void fileThatIsReplacedAfterItsVerificationIsNotRestored() throws IOException {
        Path file = largeBackup("first");
        Path other = largeBackup("other");
        long revision = cluster.map(1).objects().replica().status().revision();
        CompletableFuture<Backup> restore = administration(2).restoreAsync(file);
        stepUntil(() -> cluster.map(1).objects().replica().status().revision() > revision);
        Files.move(other, file, StandardCopyOption.REPLACE_EXISTING);
        assertFails(IOException.class, "changed during the restore", restore);
        assertVersion("live", 1, 2, 3);
    }

    @Test
    void failedOrCancelledRestoreFreesItsEntriesOnAMemberThatStays() throws IOException {
        Path file = largeBackup("saved");
        beginRestore(2, file).cancel(false);
        assertVersion("live", 1, 2, 3);

        CompletableFuture<Backup> restore = beginRestore(2, file);
        Files.write(file, new byte[0]);
        assertFails(IOException.class, "is truncated", restore);
        assertVersion("live", 1, 2, 3);
    }

    @Test
    void restoreWithoutAMajorityIsAbortedWhenOneReturns() {
        Path file = largeBackup("saved");
        CompletableFuture<Backup> restore = beginRestore(2, file);
        cluster.group.change(List.of(Set.of(1), Set.of(2), Set.of(3, 4)));
        cluster.group.advance(40_000);
        cluster.failure(NotAppliedException.class, restore);
        assertNotNull(state(1).staging());
        cluster.heal();
        assertVersion("live", 1, 2, 3);
    }

    @Test
    void crashOfTheRestoringMemberChangesNothing() {
        Path file = largeBackup("saved");
        CompletableFuture<Backup> restore = beginRestore(3, file);
        cluster.group.crash(3);
        cluster.settle(); // The session ends only after its lease.
        cluster.settle();
        assertVersion("live", 1, 2);
        assertFalse(restore.isDone() && !restore.isCompletedExceptionally());
        cluster.await(administration(2).restoreAsync(file));
        assertVersion("saved", 1, 2);
    }

    @Test
    void minorityWritesNoBackup() {
        cluster.isolateNodeThree();
        Path file = directory.resolve("stale");
        cluster.failure(NotAppliedException.class, administration(3).backupAsync(file));
        assertFalse(Files.exists(file));
    }
}
