package carousel.service.cmap.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapEvent.Kind;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.internal.CmapRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the limits of the maps, and counts the work that large maps cause. */
class LargeMapTest {
    private static final CmapLimits LIMITS = new CmapLimits(8 << 20);
    private static final Set<Kind> ALL = EnumSet.allOf(Kind.class);
    private static final CmapValue ONE = CmapValue.unsigned32(1);

    private final MeasuredNode node = new MeasuredNode(1, TestConfigurations.threeNodes(new TreeMap<>()));
    private final KeyStore store = new KeyStore();
    private final NodeAccess access = new NodeAccess(Runnable::run);
    private final CmapService service = new CmapService(access, new NodeKeys(store));
    private final AtomicLong nowNanos = new AtomicLong();
    private final Sources sources = new Sources(Runnable::run, nowNanos::get);
    private final Queue<Runnable> polls = new ArrayDeque<>();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final MapAccess cmap = new MapAccess(store, sources, access, LIMITS, background::add, polls::add);

    private static final class Counters implements StatisticsSource {
        final Map<String, CmapValue> values = new HashMap<>();
        int reads;

        Counters(int count) {
            for (int i = 0; i < count; i++) {
                values.put("stats.many." + i, ONE);
            }
        }

        @Override
        public String prefix() {
            return "stats.many.";
        }

        @Override
        public String clearName() {
            return "ipc";
        }

        @Override
        public CompletionStage<Map<String, CmapValue>> read() {
            reads++;
            return CompletableFuture.completedFuture(values);
        }

        @Override
        public CompletionStage<Void> clear() {
            values.replaceAll((_, _) -> CmapValue.unsigned32(0));
            return CompletableFuture.completedFuture(null);
        }
    }

    @BeforeEach
    void attach() {
        node.changes = service::configurationChanged;
        service.attach(node);
    }

    private static CmapValue large(int mark) {
        return new CmapValue.BinaryValue(
                ByteBuffer.allocate(16_000).putInt(mark).array());
    }

    private boolean trySet(String key, CmapValue value) {
        return !cmap.set(CmapMap.ICMAP, key, value).isCompletedExceptionally();
    }

    private static String rejection(CorosyncStatus status, CompletableFuture<?> result) {
        CorosyncException rejected = assertInstanceOf(CorosyncException.class, result.exceptionNow());
        assertEquals(status, rejected.status());
        return String.valueOf(rejected.getMessage());
    }

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    @Test
    void fullMapRejectsOnlyClientWritesThatNeedMoreMemory() {
        int accepted = 0;
        for (int i = 0; i < 100; i++) {
            accepted += trySet("app.large" + i, large(i)) ? 1 : 0;
        }
        assertEquals(64, accepted);
        for (int i = 0; i < 200; i++) {
            trySet("app.small" + i, ONE);
        }
        String message = rejection(CorosyncStatus.TOO_BIG, cmap.set(CmapMap.ICMAP, "app.small0", large(0)));
        assertTrue(message.contains("limit of 1024 KiB") && message.contains("-Xmx"), message);
        assertEquals(ONE, store.get("app.small0"));
        assertNull(store.get("app.small199"));

        assertTrue(trySet("app.large0", large(-1)));
        assertTrue(trySet("logging.debug", CmapValue.of("on")));
        assertTrue(trySet("uidgid.uid.1000", CmapValue.unsigned8(1)));
        store.set("own.key", large(0));
        assertEquals(large(0), store.get("own.key"));

        store.deleteAll("app.large1");
        assertTrue(trySet("app.small0", large(0)));
    }

    @Test
    void limitsTheKeysOfAConfigurationSection() {
        for (int i = 0; i < CmapLimits.MAX_SECTION_KEYS; i++) {
            store.set("totem.x" + i, ONE);
        }
        rejection(CorosyncStatus.TOO_BIG, cmap.set(CmapMap.ICMAP, "totem.more", ONE));
        assertTrue(trySet("totem.x0", CmapValue.unsigned32(2)));
    }

    @Test
    void limitsTrackersUntilOneIsClosed() {
        List<CmapTrack> tracks = new ArrayList<>();
        for (int i = 0; i < LIMITS.trackers(); i++) {
            tracks.add(cmap.track(CmapMap.ICMAP, "app." + i, ALL, _ -> {}));
        }
        CorosyncException rejected =
                assertThrows(CorosyncException.class, () -> cmap.trackAll(CmapMap.STATS, "", ALL, _ -> {}));
        assertEquals(CorosyncStatus.TOO_BIG, rejected.status());
        tracks.getFirst().close();
        cmap.track(CmapMap.ICMAP, "app.more", ALL, _ -> {});
    }

    @Test
    void blockedListenerStopsOnlyTheWritersOfItsKeysAndLosesNothing() {
        List<CmapEvent> events = new ArrayList<>();
        cmap.track(CmapMap.ICMAP, "app.hot", ALL, events::add);
        int accepted = 0;
        for (int i = 0; i < 100; i++) {
            accepted += trySet("app.hot", large(i)) ? 1 : 0;
        }
        assertEquals(33, accepted);
        rejection(CorosyncStatus.TRY_AGAIN, cmap.delete(CmapMap.ICMAP, "app.hot"));
        assertTrue(trySet("app.other", ONE));
        runBackground();
        assertEquals(accepted, events.size());
        assertTrue(trySet("app.hot", ONE));
    }

    @Test
    void indexFindsTheSameTrackersAsAScan() {
        Random random = new Random(1);
        Supplier<String> name = () -> Integer.toString(random.nextInt(1 << (1 + random.nextInt(9))), 3);
        List<String> prefixes = new ArrayList<>(List.of(""));
        for (int i = 0; i < 60; i++) {
            prefixes.add("app." + name.get());
        }
        List<String> notified = new ArrayList<>();
        prefixes.forEach(prefix -> store.trackAll(prefix, ALL, Runnable::run, _ -> notified.add(prefix)));
        prefixes.sort(Comparator.comparingInt(String::length).reversed());
        for (int i = 0; i < 500; i++) {
            String key = "app." + name.get();
            notified.clear();
            store.set(key, CmapValue.unsigned32(i));
            assertEquals(prefixes.stream().filter(key::startsWith).toList(), notified, key);
        }
    }

    private List<String> listInPages(CmapMap map, String prefix, int limit) {
        List<String> keys = new ArrayList<>();
        NavigableMap<String, CmapValue> page;
        do {
            page = cmap.page(map, new CmapRange(prefix, keys.isEmpty() ? "" : keys.getLast(), limit))
                    .join();
            assertTrue(page.size() <= limit);
            keys.addAll(page.keySet());
        } while (page.size() == limit);
        return keys;
    }

    @Test
    void pagesHaveTheSameKeysAsASnapshot() {
        NodeSources.of(access).forEach(sources::add);
        sources.add(new Counters(40));
        store.setAll(Map.of("runtime.s", ONE, "runtime.services.d", ONE, "runtime.t", ONE, "zzz", ONE));
        for (CmapMap map : CmapMap.values()) {
            for (String prefix : List.of("", "runtime.s", "runtime.services.cmap.", "stats.many.1", "none")) {
                for (int limit = 1; limit < 9; limit++) {
                    assertEquals(
                            List.copyOf(cmap.entries(map, prefix).join().keySet()), listInPages(map, prefix, limit));
                }
            }
        }
    }

    @Test
    void copiesManyKeysOutsideTheCallersThread() {
        for (int i = 0; i < 5000; i++) {
            store.set("app." + i, ONE);
        }
        CompletableFuture<NavigableMap<String, CmapValue>> entries = cmap.entries(CmapMap.ICMAP, "app.");
        assertFalse(entries.isDone());
        runBackground();
        assertEquals(5000, entries.resultNow().size());
    }

    @Test
    void copyInStepsIsASnapshot() {
        for (int i = 0; i < 5000; i++) {
            store.set("app." + i, ONE);
        }
        store.setAll(Map.of("app.0", ONE, "app.z", ONE));
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int i = 0; !isDone.get(); i++) {
                store.setAll(Map.of("app.0", CmapValue.signed32(i), "app.z", CmapValue.signed32(i)));
            }
        });
        try {
            for (int i = 0; i < 50; i++) {
                NavigableMap<String, CmapValue> copy = store.entries("app.");
                assertEquals(copy.get("app.0"), copy.get("app.z"));
            }
        } finally {
            isDone.set(true);
            writer.join();
        }
    }

    @Test
    void listingALargeSourceReadsItOncePerSecond() {
        Counters counters = new Counters(5000);
        sources.add(counters);
        for (String key : listInPages(CmapMap.STATS, "", 32)) {
            assertEquals(ONE, cmap.get(CmapMap.STATS, key).join());
        }
        assertEquals(1, counters.reads);

        counters.values.put("stats.many.0", CmapValue.unsigned32(2));
        nowNanos.addAndGet(SourceReader.MAX_AGE_NANOS + 1);
        assertEquals(
                CmapValue.unsigned32(2), cmap.get(CmapMap.STATS, "stats.many.0").join());
        cmap.set(CmapMap.STATS, "stats.clear.all", ONE).join();
        assertEquals(
                CmapValue.unsigned32(0), cmap.get(CmapMap.STATS, "stats.many.0").join());
    }

    @Test
    void onePollReadsASourceOnceForAllTrackers() {
        Counters counters = new Counters(5000);
        sources.add(counters);
        List<String> changed = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            cmap.trackDirectly(CmapMap.STATS, "stats.many." + i % 5000, false, ALL, event -> changed.add(event.key()));
        }
        counters.values.put("stats.many.7", CmapValue.unsigned32(2));
        polls.remove().run();
        assertEquals(List.of("stats.many.7", "stats.many.7"), changed);
        assertEquals(2, counters.reads);
        assertEquals(1, polls.size());
    }
}
