package carousel.blocks.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Seeds;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Interrupts seeded sequences of operations at every file operation, and compares the result with a reference. */
class DiskStoreCrashTest {
    private static final int SEEDS = 12;
    private static final int STEPS = 20;
    private static final int POWER_LOSSES = 3;

    @Test
    void keepsSyncedDataAfterPowerLossAtEveryOperation() throws IOException {
        for (int seed : Seeds.range(0, SEEDS)) {
            boolean completed = false;
            for (int operations = 0; !completed; operations++) {
                MemoryDirectory directory = new MemoryDirectory();
                directory.stopAfter(operations);
                Workload workload = new Workload(directory, seed, Set.of(StoredState.EMPTY));
                completed = workload.run(STEPS);
                Random random = new Random(operations);
                for (int loss = 0; loss < POWER_LOSSES; loss++) {
                    recoverTwice(directory.afterPowerLoss(random), workload.permitted, random);
                }
                // After kill -9, unsynced data is still in the cache, and power can fail later.
                recoverTwice(directory, workload.permitted, random);
            }
        }
    }

    /** Loses power again during the recovery or the operations after it. */
    private static void recoverTwice(MemoryDirectory directory, Set<StoredState> permitted, Random random)
            throws IOException {
        directory.stopAfter(random.nextInt(40));
        Workload second = new Workload(directory, random.nextLong(), permitted);
        second.run(4);
        MemoryDirectory last = directory.afterPowerLoss(random);
        assertTrue(new Workload(last, 0, second.permitted).run(0));
        Set<String> expected = Manifest.read(last).fileNames();
        expected.add(Manifest.NAME);
        assertEquals(expected, Set.copyOf(last.list()), "Recovery deletes unused files");
    }

    @Test
    void staysFailedAndReopensAfterAnErrorAtEveryOperation() throws IOException {
        for (int seed : Seeds.range(0, SEEDS)) {
            for (int operations = 0; ; operations++) {
                MemoryDirectory directory = new MemoryDirectory();
                directory.failOnceAfter(operations);
                Workload workload = new Workload(directory, seed, Set.of(StoredState.EMPTY));
                if (workload.run(STEPS)) {
                    break;
                }
                String message =
                        assertThrows(IOException.class, workload.store::sync).getMessage();
                assertTrue(String.valueOf(message).startsWith("The data directory /data is full"), message);
                workload.store.close();
                assertEquals(0, directory.openFiles());
                assertTrue(new Workload(directory, seed, workload.permitted).run(4));
            }
        }
    }

    /** Runs random operations and tracks the states that a crash may leave. */
    private static final class Workload {
        final ReplicaStore store;
        final Set<StoredState> permitted;
        private final long seed;
        private final Random random;
        private StoredState state = StoredState.EMPTY;
        private long syncedIndex;

        Workload(MemoryDirectory directory, long seed, Set<StoredState> permitted) {
            this.store = new DiskStore(directory, StoredState.OWNER, StoredState.SMALL);
            this.seed = seed;
            this.random = new Random(seed);
            this.permitted = new HashSet<>(permitted);
        }

        /** Returns false if the injected failure occurred. */
        boolean run(int steps) throws IOException {
            try {
                StoredState found = StoredState.open(store);
                assertTrue(permitted.contains(found), () -> "Seed " + seed + ": " + found + " is not in " + permitted);
                change(found, found.nextIndex() - 1, () -> {});
                for (int step = 0; step < steps; step++) {
                    step();
                }
                return true;
            } catch (IOException failure) {
                if (!String.valueOf(failure.getMessage()).contains("No space left")) {
                    throw failure;
                }
                return false;
            }
        }

        private void step() throws IOException {
            int choice = random.nextInt(20);
            long index =
                    state.snapshotIndex() + 1 + random.nextInt(state.entries().size() + 2);
            List<String> strings = Stream.generate(
                            () -> String.valueOf(random.nextInt(1000)).repeat(random.nextInt(6)))
                    .limit(random.nextInt(5))
                    .toList();
            if (choice < 9) {
                change(
                        state.appended(strings),
                        syncedIndex,
                        () -> store.append(state.nextIndex(), StoredState.bytes(strings)));
            } else if (choice < 13) {
                change(state, state.nextIndex() - 1, store::sync);
            } else if (choice < 15) {
                change(state.truncated(index), Math.min(syncedIndex, index - 1), () -> store.truncate(index));
            } else if (choice < 17) {
                change(
                        state.compacted(index, strings),
                        Math.max(syncedIndex, index),
                        () -> StoredState.commitSnapshot(store, index, strings));
            } else if (choice < 19) {
                String metadata = strings.toString();
                change(state.withMetadata(metadata), syncedIndex, () -> store.writeMetadata(metadata.getBytes(UTF_8)));
            } else {
                change(StoredState.EMPTY, 0, store::clear);
            }
        }

        private interface Change {
            void apply() throws IOException;
        }

        /** Permits the old and the new state while the change runs, and only the new one afterwards. */
        private void change(StoredState next, long nextSyncedIndex, Change change) throws IOException {
            Set<StoredState> afterwards = new HashSet<>();
            for (long end = nextSyncedIndex + 1; end <= next.nextIndex(); end++) {
                afterwards.add(next.truncated(end));
            }
            permitted.addAll(afterwards);
            change.apply();
            permitted.retainAll(afterwards);
            state = next;
            syncedIndex = nextSyncedIndex;
        }
    }
}
