package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.SimulatedThreads.SimulatedProcess;
import carousel.blocks.internal.admin.GroupAdministration;
import carousel.common.log.Futures;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests map entries with a time to live, in simulated time. */
class TimeToLiveTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final long MAX_DELAY_MILLIS = 210;

    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);

    private Set<String> keys(int node) {
        return cluster.map(node).getLocalByPrefix("").keySet();
    }

    @Test
    void expiresOnAllMembersOnTimeAndFreesTheState() {
        List<MapEvent<String>> events = new ArrayList<>();
        cluster.map(3).watch("", events::add);
        Futures.ignore(cluster.map(2).putAsync("key", "value", MINUTE));
        cluster.group.advance(MINUTE.toMillis());
        assertEquals(1, events.size());
        cluster.group.advance(MAX_DELAY_MILLIS);
        assertEquals(new MapEvent<>("key", Optional.of("value"), Optional.empty()), events.get(1));
        for (int node = 1; node <= 3; node++) {
            assertEquals(0, cluster.node(node).status().stateBytes());
        }
        long index = cluster.map(1).objects().replica().status().commitIndex();
        cluster.group.advance(MINUTE.toMillis());
        assertEquals(index, cluster.map(1).objects().replica().status().commitIndex(), "an idle clock writes nothing");
    }

    @Test
    void laterWriteReplacesTheTimeUnlessItsConditionIsFalse() {
        DistributedMap<String> map = cluster.map(1);
        for (String key : List.of("permanent", "ephemeral", "extended", "kept", "transaction")) {
            Futures.ignore(map.putIfAbsentAsync(key, "first", MINUTE));
        }
        cluster.settle();
        Futures.ignore(map.putAsync("permanent", "first"));
        Futures.ignore(map.putEphemeralAsync("ephemeral", "second"));
        Futures.ignore(map.putAsync("extended", "second", MINUTE.multipliedBy(2)));
        Futures.ignore(map.putAsync("endless", "first", ChronoUnit.FOREVER.getDuration()));
        Futures.ignore(map.putAsync("short", "first", Duration.ofNanos(1)));
        assertEquals(Optional.of("first"), cluster.await(map.putIfAbsentAsync("kept", "x", MINUTE.multipliedBy(9))));
        assertTrue(cluster.await(cluster.node(1)
                .transaction()
                .put(map, "transaction", "second", MINUTE.multipliedBy(2))
                .commitAsync()));
        cluster.group.advance(MINUTE.toMillis());
        assertEquals(Set.of("permanent", "ephemeral", "endless", "extended", "transaction"), keys(2));
        cluster.group.advance(MINUTE.toMillis());
        assertEquals(Set.of("permanent", "ephemeral", "endless"), keys(2));
    }

    @Test
    void conditionalUpdateKeepsTheTimeOrTheOwner() {
        DistributedMap<String> map = cluster.map(1);
        List.of("swapped", "compared", "overwritten")
                .forEach(key -> Futures.ignore(map.putAsync(key, "first", MINUTE)));
        cluster.await(cluster.map(3).putEphemeralAsync("owned", "first"));
        cluster.group.advance(30_000);

        assertTrue(cluster.await(map.compareAndSetAsync("swapped", "first", "second")));
        assertTrue(cluster.await(map.compareAndSetAsync("owned", "first", "second")));
        assertTrue(cluster.await(cluster.node(1)
                .transaction()
                .ifEquals(map, "compared", "first")
                .put(map, "compared", "second")
                .put(map, "overwritten", "second")
                .commitAsync()));

        assertEquals(Set.of("swapped", "compared", "overwritten", "owned"), keys(2));
        cluster.group.advance(30_000);
        assertEquals(Set.of("overwritten", "owned"), keys(2));
        cluster.isolateNodeThree();
        assertEquals(Set.of("overwritten"), keys(2));
    }

    @Test
    void massExpiryLetsOtherWritesThrough() {
        DistributedMap<String> map = cluster.map(1);
        int count = 12_000;
        for (int first = 0; first < count; first += 1000) {
            Transaction batch = cluster.node(1).transaction();
            IntStream.range(first, first + 1000).forEach(key -> batch.put(map, "" + key, "", MINUTE));
            Futures.ignore(batch.commitAsync());
        }
        cluster.settle();
        List<Integer> sizesAtWrites = new ArrayList<>();
        map.watch("", event -> {
            if (event.key().equals("0") && event.value().isEmpty()) {
                Futures.ignore(cluster.node(1)
                        .counter("other")
                        .addAndGetAsync(1)
                        .thenRun(() -> sizesAtWrites.add(keys(1).size())));
            }
        });

        cluster.group.advance(MINUTE.toMillis());

        assertEquals(Set.of(), keys(2));
        assertTrue(sizesAtWrites.get(0) > 0, "the write completes before the last entry has expired");
    }

    @Test
    void rejectsATimeThatIsNotPositive() {
        for (Duration time : List.of(Duration.ZERO, Duration.ofMillis(-1))) {
            cluster.failure(IllegalArgumentException.class, cluster.map(1).putAsync("key", "value", time));
        }
    }

    @Test
    void backupKeepsTheRemainingTime(@TempDir Path directory) {
        GroupAdministration administration =
                (GroupAdministration) cluster.node(2).administration();
        Futures.ignore(cluster.map(1).putAsync("key", "value", MINUTE));
        cluster.group.advance(30_000);
        cluster.await(administration.backupAsync(directory.resolve("backup")));
        cluster.group.advance(MINUTE.toMillis());
        assertEquals(Set.of(), keys(1));
        Futures.ignore(administration.restoreAsync(directory.resolve("backup")));
        cluster.group.advance(30_000);
        assertEquals(Set.of("key"), keys(1));
        cluster.group.advance(6000);
        assertEquals(Set.of(), keys(1));
    }

    /** Three voters with data directories, which record each entry that they see expire early. */
    private static final class Run {
        final TimedGroup group;
        final Random random;
        final Map<String, Long> endMillis = new HashMap<>();
        final List<String> early = new ArrayList<>();
        final SimulatedDisk[] disks = {new SimulatedDisk(), new SimulatedDisk(), new SimulatedDisk()};
        final SimulatedProcess[] processes = new SimulatedProcess[3];
        final Coordinator[] members = new Coordinator[3];

        Run(long seed) {
            group = new TimedGroup(seed, 3);
            random = new Random(seed);
            for (int index = 0; index < 3; index++) {
                open(index);
            }
            group.advance(3000);
        }

        DistributedMap<String> map(int index) {
            return members[index].map("map", Codec.STRING);
        }

        void open(int index) {
            processes[index] = group.threads().newProcess(256 << 20);
            members[index] = Coordinator.builder(group.cpg(index + 1))
                    .voters(1, 2, 3)
                    .open(disks[index].newStore(), processes[index], SimulatedCallbacks.of(group));
            map(index).watch("", event -> {
                if (event.value().isEmpty()
                        && group.clockMillis() < Objects.requireNonNull(endMillis.get(event.key()))) {
                    early.add(event.key());
                }
            });
        }

        void put(String key, long millis) {
            endMillis.put(key, group.clockMillis() + millis);
            Futures.ignore(map(random.nextInt(3)).putAsync(key, "", Duration.ofMillis(millis)));
        }

        void restart(int... indexes) {
            for (int index : indexes) {
                processes[index].kill();
                group.crash(index + 1);
                disks[index].crash(random);
            }
            for (int index : indexes) {
                group.restart(index + 1);
                open(index);
            }
        }
    }

    @Test
    void restartsDoNotStartTheTimeAgain() {
        Run run = new Run(1);
        run.put("key", 120_000);
        for (int round = 0; round < 7; round++) {
            run.group.advance(25_000);
            assertTrue(round >= 4 || run.map(0).getLocal("key").isPresent(), "round " + round);
            run.restart(0, 1, 2);
        }
        run.group.advance(10_000);
        assertFalse(run.map(0).getLocal("key").isPresent());
        assertEquals(List.of(), run.early);
    }

    @Test
    @Tag("long")
    void neverExpiresEarlyUnderPartitionsPausesAndRestarts() {
        long written = 0;
        for (long seed = 1; seed <= 20; seed++) {
            Run run = new Run(seed);
            for (int round = 0; round < 60; round++) {
                run.put("key" + round, 1 + run.random.nextInt(15_000));
                switch (run.random.nextInt(20)) {
                    case 0 -> run.restart(run.random.nextInt(3));
                    case 1 -> run.restart(0, 1, 2);
                    case 2, 3 -> run.group.partition(Set.of(1 + run.random.nextInt(3)));
                    case 4, 5, 6, 7 -> run.group.heal();
                    case 8, 9 -> run.processes[run.random.nextInt(3)].block("machine");
                    case 10, 11, 12 -> List.of(run.processes).forEach(SimulatedProcess::unblockAll);
                    default -> {}
                }
                run.group.advance(run.random.nextInt(2000));
            }
            List.of(run.processes).forEach(SimulatedProcess::unblockAll);
            run.group.heal();
            run.group.advance(40_000);
            assertEquals(List.of(), run.early, "seed " + seed);
            for (int index = 0; index < 3; index++) {
                assertEquals(0, run.map(index).localSize(), "seed " + seed);
                written += run.members[index].status().completedOperations();
            }
        }
        assertTrue(written > 50, written + " writes");
    }
}
