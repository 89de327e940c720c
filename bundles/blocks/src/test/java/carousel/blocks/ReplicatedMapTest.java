package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.machines.MapTable;
import carousel.common.log.Futures;
import carousel.itest.doubles.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class ReplicatedMapTest {
    private TimedGroup group = new TimedGroup(1, 3);
    private final List<ReplicatedMap> maps = new ArrayList<>();
    private final List<String> notifications = new ArrayList<>();

    @BeforeEach
    void join() {
        for (int node = 1; node <= 3; node++) {
            boolean isLast = node == 3;
            MapTable table = new MapTable(
                    "map",
                    (key, previous, value) -> {
                        if (isLast) {
                            notifications.add(key + "=" + (value == null ? "-" : value));
                        }
                    },
                    20,
                    SimulatedCallbacks.of(group));
            maps.add(new ReplicatedMap(
                    table,
                    new ReplicatedState(group.cpg(node), "map", 3, table, group.executor(), group.environment()),
                    SimulatedCallbacks.of(group)));
        }
        group.settle();
    }

    private <T> T await(CompletableFuture<T> result) {
        group.settle();
        assertTrue(result.isDone());
        return result.join();
    }

    @Test
    void replicatesChangesToAllMembers() {
        assertEquals(Optional.empty(), await(maps.get(0).put("a", "1")));
        assertEquals(Optional.of("1"), await(maps.get(1).put("a", "2")));
        assertEquals(true, await(maps.get(2).replace("a", Optional.of("2"), Optional.of("3"))));
        assertEquals(false, await(maps.get(0).replace("a", Optional.of("2"), Optional.of("4"))));
        assertEquals(true, await(maps.get(0).replace("b", Optional.empty(), Optional.of("ü"))));
        assertEquals(Optional.of("3"), await(maps.get(0).remove("a")));
        maps.forEach(map -> assertEquals(Map.of("b", "ü"), map.snapshot()));
        assertEquals(List.of("a=1", "a=2", "a=3", "b=ü", "a=-"), notifications);
    }

    @Test
    void notifiesListenerOfDifferencesAfterPartition() {
        await(maps.get(0).put("a", "1"));
        await(maps.get(0).put("b", "1"));
        group.change(List.of(Set.of(1, 2), Set.of(3)));
        await(maps.get(0).put("a", "2"));
        await(maps.get(0).remove("b"));
        assertEquals(Optional.of("1"), maps.get(2).get("a"));
        assertThrows(CompletionException.class, () -> await(maps.get(2).put("c", "1")));
        notifications.clear();
        group.change(List.of(Set.of(1, 2, 3)));
        group.advance(100); // A datagram that overtakes its sender's report on the ring is sent again.
        assertEquals(List.of("a=2", "b=-"), notifications);
        assertEquals(Map.of("a", "2"), maps.get(2).snapshot());
    }

    @Test
    void membersAndListenersConvergeAfterRandomPartitions() {
        int changes = 0;
        for (long seed = 1; seed <= Seeds.count(200); seed++) {
            group = new TimedGroup(seed, 3);
            maps.clear();
            notifications.clear();
            join();
            changeWhileRingsChange(new Random(seed));
            group.advance(2500); // Datagrams that a partition has lost are sent again.

            Map<String, String> observed = new HashMap<>();
            notifications.forEach(line -> observed.put(line.substring(0, 1), line.substring(2)));
            observed.values().removeIf("-"::equals);
            for (ReplicatedMap map : maps) {
                assertEquals(observed, map.snapshot(), "seed " + seed);
            }
            changes += notifications.size();
        }
        assertTrue(changes > Seeds.count(1000), "changes reported: " + changes);
    }

    private void changeWhileRingsChange(Random random) {
        for (int i = 0; i < 30; i++) {
            ReplicatedMap map = maps.get(random.nextInt(3));
            String key = Character.toString('a' + random.nextInt(4));
            Futures.ignore(random.nextInt(4) == 0 ? map.remove(key) : map.put(key, Integer.toString(i)));
            group.stepWithRandomPartitions(random);
        }
        group.change(List.of(Set.of(1, 2, 3)));
        group.settle();
    }

    @Test
    void readyWaitsUntilTheListenerHasTheInitialEntries() {
        await(maps.get(0).put("a", "1"));
        Queue<Runnable> calls = new ArrayDeque<>();
        List<String> keys = new ArrayList<>();
        Callbacks callbacks = SimulatedCallbacks.of(group, calls::add);
        MapTable table = new MapTable("map", (key, previous, value) -> keys.add(key), 20, callbacks);
        ReplicatedMap late = new ReplicatedMap(
                table,
                new ReplicatedState(group.cpg(3), "map", 3, table, group.executor(), group.environment()),
                callbacks);
        CompletableFuture<Void> ready = late.ready();
        await(late.remove("absent"));
        assertFalse(ready.isDone());
        calls.remove().run();
        await(ready);
        assertEquals(List.of("a"), keys);
    }

    @Test
    void readyWaitsForChangesThatWereSubmittedWhileLoading() {
        Callbacks callbacks = SimulatedCallbacks.of(group);
        MapTable table = new MapTable("map", null, 20, callbacks);
        ReplicatedMap late = new ReplicatedMap(
                table,
                new ReplicatedState(group.cpg(3), "map", 3, table, group.executor(), group.environment()),
                callbacks);
        Futures.ignore(late.put("a", "1"));
        assertEquals(Optional.of("1"), await(late.ready().thenApply(ready -> late.get("a"))));
    }

    @Test
    void rejectsWritesWhenFull() {
        await(maps.get(0).put("key", "0123456789"));
        CompletableFuture<Optional<String>> tooMuch = maps.get(1).put("other", "0123456789");
        CompletionException rejection = assertThrows(CompletionException.class, () -> await(tooMuch));
        assertTrue(String.valueOf(rejection.getMessage()).contains("full"), rejection.getMessage());
        await(maps.get(1).put("key", "0123456789abcdefg"));
        await(maps.get(1).remove("key"));
        await(maps.get(1).put("other", "0123456789"));
        assertEquals(Map.of("other", "0123456789"), maps.get(2).snapshot());
    }
}
