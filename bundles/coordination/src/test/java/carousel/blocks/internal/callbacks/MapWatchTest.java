package carousel.blocks.internal.callbacks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.objects.Tree;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the queues of listeners. A listener is blocked for as long as the test runs no task. */
class MapWatchTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Callbacks callbacks = new Callbacks(tasks::add, null, (delay, task) -> () -> {});
    private Tree<Integer> map = Tree.empty();
    private final MapWatches<Integer> watches = new MapWatches<>(table -> map);

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Each value counts as one MiB, so a few changes fill the backlog. */
    private MapWatch<Integer> start(String prefix, MapWatch.Receiver<Integer> receiver) {
        MapWatch<Integer> watch = new MapWatch<>("map", prefix, value -> 1 << 20, receiver, callbacks);
        watches.add("map", watch);
        return watch;
    }

    private void set(String key, @Nullable Integer value) {
        map = map.with(key, value);
        watches.entriesChanged("map", List.of(key));
    }

    @Test
    void reportsPresentEntriesAndThenEachChangeDespiteFailures() {
        map = map.with("a1", 1).with("b", 1);
        List<String> events = new ArrayList<>();
        MapWatch<Integer> watch = start("a", (key, previous, value) -> {
            events.add(key + " " + previous + " " + value);
            throw new AssertionError("This listener fails on purpose.");
        });
        set("a1", 2);
        set("a1", 2);
        set("b", 2);
        set("a1", null);
        runTasks();
        set("a2", 1);
        watches.remove("map", watch);
        runTasks();
        assertEquals(List.of("a1 null 1", "a1 1 2", "a1 2 null"), events);
        assertEquals(3, callbacks.listenerFailures());
    }

    @Test
    void blockedListenerGetsFewEventsAndArrivesAtTheCurrentEntries() {
        Map<String, Integer> copy = new HashMap<>();
        List<Boolean> isConsistent = new ArrayList<>();
        start("", (key, previous, value) -> {
            isConsistent.add(Objects.equals(previous, value == null ? copy.remove(key) : copy.put(key, value)));
        });
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            for (int i = random.nextInt(500); i > 0; i--) {
                set("key" + random.nextInt(10), random.nextInt(3) == 0 ? null : i);
                if (random.nextInt(100) == 0) {
                    map = Tree.<Integer>empty().with("key" + random.nextInt(10), -i);
                    watches.replaced();
                }
            }
            isConsistent.clear();
            runTasks();
            assertTrue(isConsistent.size() <= 16 + 10 && !isConsistent.contains(false), isConsistent.toString());
            Map<String, Integer> expected = new HashMap<>();
            map.entries().forEach(entry -> expected.put(entry.getKey(), entry.getValue()));
            assertEquals(expected, copy);
        }
    }

    @Test
    void versionWithSeveralKeysIsReportedOnceAlthoughItOverflowsTheBacklog() {
        List<String> events = new ArrayList<>();
        start("", (key, previous, value) -> events.add(key));
        runTasks();
        List<String> keys = new ArrayList<>();
        for (int i = 10; i < 40; i++) {
            keys.add("key" + i);
            map = map.with("key" + i, i);
            if (keys.size() % 10 == 0) {
                watches.entriesChanged("map", keys.subList(keys.size() - 10, keys.size()));
            }
        }
        runTasks();
        assertEquals(keys, events);
    }

    @Test
    void eachKeyReachesExactlyTheWatchesOfItsPrefixes() {
        Random random = new Random(1);
        List<String> prefixes = new ArrayList<>();
        List<String> notified = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String prefix = randomKey(random);
            MapWatch<Integer> watch = start(prefix, (key, previous, value) -> notified.add(prefix));
            if (i % 3 == 0) {
                watches.remove("map", watch);
                watches.remove("map", watch);
            } else {
                prefixes.add(prefix);
            }
        }
        for (int i = 0; i < 1000; i++) {
            String key = randomKey(random);
            notified.clear();
            set(key, i);
            runTasks();
            assertEquals(
                    prefixes.stream().filter(key::startsWith).sorted().toList(),
                    notified.stream().sorted().toList(),
                    key);
        }
    }

    private static String randomKey(Random random) {
        StringBuilder key = new StringBuilder();
        random.ints(random.nextInt(6), 'a', 'd').forEach(key::appendCodePoint);
        return key.toString();
    }

    @Test
    void futureCompletesAlthoughTheExecutorFails() {
        Executor broken = task -> {
            throw new IllegalStateException("This executor fails on purpose.");
        };
        CompletableFuture<String> source = new CompletableFuture<>();
        CompletableFuture<String> result =
                new Callbacks(tasks::add, broken, (delay, task) -> () -> {}).toApplication(source);
        source.complete("done");
        assertThrows(IllegalStateException.class, this::runTasks, "the library's thread logs the failure");
        assertEquals("done", result.getNow("pending"));
    }

    @Test
    void blockedAvailabilityListenerGetsAlternatingValuesUpToTheCurrentOne() {
        for (int changes : new int[] {1000, 1001}) {
            AvailabilityEvents availability = new AvailabilityEvents(callbacks);
            List<Boolean> events = new ArrayList<>();
            availability.subscribe(events::add);
            for (int i = 0; i < changes; i++) {
                availability.set(!availability.isAvailable());
            }
            runTasks();
            assertTrue(events.size() < 100, events.size() + " events");
            for (int i = 0; i < events.size(); i++) {
                assertEquals(i % 2 == 1, events.get(i));
            }
            assertEquals(availability.isAvailable(), events.get(events.size() - 1));
        }
    }
}
