package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.common.log.Futures;
import carousel.itest.doubles.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests maps and counters, and the failures and limits that they share. */
class DistributedMapTest {
    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);

    @Test
    void conditionalWritesDependOnTheCurrentValue() {
        assertEquals(Optional.empty(), cluster.await(cluster.map(1).putIfAbsentAsync("a", "1")));
        assertEquals(Optional.of("1"), cluster.await(cluster.map(2).putIfAbsentAsync("a", "2")));
        assertFalse(cluster.await(cluster.map(2).compareAndSetAsync("a", "2", "3")));
        assertTrue(cluster.await(cluster.map(3).compareAndSetAsync("a", "1", "")));
        assertFalse(cluster.await(cluster.map(1).compareAndSetAsync("absent", "", "1")));
        assertFalse(cluster.await(cluster.map(1).removeAsync("a", "1")));
        assertEquals(Optional.of(""), cluster.await(cluster.map(1).getAsync("a")));
        assertTrue(cluster.await(cluster.map(1).removeAsync("a", "")));
        assertEquals(0, cluster.await(cluster.map(2).sizeAsync()));
        assertEquals(0, cluster.node(3).status().stateBytes());
    }

    @Test
    void valueThatTheCodecRejectsCostsNoLaterEvent() {
        Codec<Long> numbers = Codec.of(number -> Codec.STRING.encode(number.toString()), bytes -> {
            String text = Codec.STRING.decode(bytes);
            if (text.equals("error")) {
                throw new NoClassDefFoundError("NewPrice");
            }
            return Long.valueOf(text);
        });
        cluster.await(cluster.map(1).putAsync("price", "rejected before the watch"));
        List<MapEvent<Long>> events = new ArrayList<>();
        cluster.node(2).map("map", numbers).watch("", events::add);
        for (String value : List.of("250", "error", "270", "280", "rejected")) {
            cluster.await(cluster.map(1).putAsync("price", value));
        }
        cluster.await(cluster.map(1).removeAsync("price"));

        assertEquals(
                List.of(
                        new MapEvent<>("price", Optional.empty(), Optional.of(250L)),
                        new MapEvent<>("price", Optional.empty(), Optional.of(270L)),
                        new MapEvent<>("price", Optional.of(270L), Optional.of(280L)),
                        new MapEvent<Long>("price", Optional.empty(), Optional.empty())),
                events);
        assertEquals(3, cluster.node(2).status().listenerFailures());
    }

    @Test
    void readsByPrefixAndKeepsObjectsApart() {
        for (String key : List.of("a", "b/1", "b/ü", "b0")) {
            cluster.await(cluster.map(1).putAsync(key, key));
        }
        cluster.await(cluster.node(1).map("other", Codec.LONG).putAsync("b/2", 2L));
        assertEquals(5, cluster.await(cluster.node(1).counter("map").addAndGetAsync(5)));
        assertEquals(
                Map.of("b/1", "b/1", "b/ü", "b/ü"), cluster.await(cluster.map(2).getByPrefixAsync("b/")));
        assertEquals(4, cluster.map(3).getLocalByPrefix("").size());
    }

    @Test
    void counterComparesAndPassesThroughZero() {
        DistributedCounter counter = cluster.node(1).counter("orders");
        assertTrue(cluster.await(counter.compareAndSetAsync(0, -2)));
        assertFalse(cluster.await(counter.compareAndSetAsync(0, 7)));
        assertEquals(0, cluster.await(counter.addAndGetAsync(2)));
        assertTrue(cluster.await(counter.compareAndSetAsync(0, 7)));
        assertEquals(7, cluster.await(cluster.node(2).counter("orders").getAsync()));
    }

    @Test
    void minorityServesOnlyLocalReadsAndReportsAvailability() {
        List<Boolean> events = new ArrayList<>();
        cluster.node(3).onAvailabilityChange(events::add);
        cluster.await(cluster.map(1).putAsync("a", "old"));
        cluster.isolateNodeThree();
        cluster.await(cluster.map(1).putAsync("a", "new"));
        assertEquals(Optional.of("old"), cluster.map(3).getLocal("a"));
        cluster.failure(NotAppliedException.class, cluster.map(3).getAsync("a"));
        cluster.failure(NotAppliedException.class, cluster.map(3).putAsync("a", "rejected"));
        assertEquals(
                CoordinatorStatus.State.NO_MAJORITY, cluster.node(3).status().state());
        assertEquals(2, cluster.node(3).status().notAppliedOperations());
        cluster.heal();
        assertEquals(Optional.of("new"), cluster.await(cluster.map(3).getAsync("a")));
        assertEquals(List.of(true, false, true), events);
    }

    @Test
    void ephemeralEntriesVanishWithTheirLastWriter() {
        List<String> events = new ArrayList<>();
        cluster.map(1).watch("mine", event -> events.add(event.previous() + " " + event.value()));
        for (String key : List.of("mine", "taken", "permanent")) {
            cluster.await(cluster.map(3).putEphemeralAsync(key, "3"));
        }
        assertEquals(Optional.of("3"), cluster.await(cluster.map(2).putEphemeralIfAbsentAsync("mine", "2")));
        cluster.await(cluster.map(2).putEphemeralAsync("taken", "2"));
        cluster.await(cluster.map(3).putAsync("permanent", "3"));
        cluster.isolateNodeThree();
        cluster.heal();
        assertEquals(Map.of("taken", "2", "permanent", "3"), cluster.map(3).getLocalByPrefix(""));
        assertEquals(List.of("Optional.empty Optional[3]", "Optional[3] Optional.empty"), events);
        cluster.await(cluster.node(2).leave());
        assertEquals(Map.of("permanent", "3"), cluster.map(1).getLocalByPrefix(""));
    }

    @Test
    void nonVoterUsesTheMapButIsNoMajority() {
        cluster.await(cluster.map(1).putAsync("a", "1"));
        cluster.open(4, builder -> builder, null);
        assertThrows(NotAppliedException.class, () -> cluster.map(4).getLocal("a"));
        assertEquals(Optional.of("1"), cluster.await(cluster.map(4).putAsync("a", "2")));
        cluster.group.change(List.of(Set.of(1, 4), Set.of(2, 3)));
        cluster.settle();
        cluster.failure(NotAppliedException.class, cluster.map(4).putAsync("a", "3"));
        assertEquals(Optional.of("2"), cluster.await(cluster.map(2).getAsync("a")));
    }

    @Test
    void namesTheLimitThatRejectsAnOperation() {
        String longestKey = "ü".repeat(Limits.MAX_KEY_BYTES / 2);
        String longestValue = "x".repeat(Limits.MAX_VALUE_BYTES);
        cluster.await(cluster.map(1).putAsync(longestKey, longestValue));
        assertTrue(cluster.await(cluster.map(1).compareAndSetAsync(longestKey, longestValue, longestValue)));
        assertLimit("MAX_KEY_BYTES", cluster.map(1).putAsync(longestKey + "x", ""));
        assertLimit("MAX_VALUE_BYTES", cluster.map(1).putAsync("a", longestValue + "x"));
        assertThrows(LimitExceededException.class, () -> cluster.node(1).lock("x".repeat(256)));
        cluster.failure(IllegalArgumentException.class, cluster.map(1).putAsync("\ud800", ""));

        cluster.open(4, builder -> builder.maxStateBytes(1000), null);
        assertLimit("maxStateBytes", cluster.map(4).putAsync("a", ""));
        assertEquals(1, cluster.map(1).localSize());
        cluster.await(cluster.map(4).putAsync(longestKey, "smaller"));
        cluster.await(cluster.map(4).removeAsync(longestKey));
        cluster.await(cluster.map(4).putAsync("a", ""));
    }

    private void assertLimit(String limit, CompletableFuture<?> operation) {
        LimitExceededException failure = cluster.failure(LimitExceededException.class, operation);
        assertEquals(limit, failure.limit());
        assertTrue(String.valueOf(failure.getMessage()).contains(limit), failure.getMessage());
    }

    @Test
    void blockedExecutorLimitsOnlyItsOwnMember() {
        List<Runnable> blocked = new ArrayList<>();
        cluster.open(4, builder -> builder, blocked::add);
        cluster.settle();
        for (int i = 0; i < Limits.MAX_PENDING_OPERATIONS; i++) {
            Futures.ignore(cluster.map(4).sizeAsync());
            if (i % 100 == 0) {
                cluster.group.settle();
            }
        }
        cluster.settle();
        assertLimit("MAX_PENDING_OPERATIONS", cluster.map(4).sizeAsync());
        cluster.await(cluster.map(1).putAsync("a", "1"));
        assertEquals(Optional.of("1"), cluster.map(4).getLocal("a"));
        blocked.forEach(Runnable::run);
        assertFalse(cluster.map(4).sizeAsync().isCompletedExceptionally());
    }

    @Test
    void codecCannotChangeStoredValuesOrHideAWrite() {
        DistributedMap<byte[]> bytes = cluster.node(1).map("map", Codec.BYTES);
        cluster.await(bytes.putAsync("a", new byte[] {1}));
        bytes.getLocal("a").orElseThrow()[0] = 2;
        assertArrayEquals(new byte[] {1}, bytes.getLocal("a").orElseThrow());
        DistributedMap<Long> numbers = cluster.node(1).map("map", Codec.LONG);
        assertEquals(
                CorosyncStatus.INTERRUPT,
                cluster.failure(OutcomeUnknownException.class, numbers.putAsync("a", 5L))
                        .status());
        assertEquals(Optional.of(5L), numbers.getLocal("a"));
    }

    /** Each increment adds its own bit, so the final value shows which of them were applied. */
    @Test
    void exceptionsTellTheTruthUnderRandomPartitions() {
        Set<Class<?>> seen = new HashSet<>();
        for (int seed : Seeds.range(1, 60)) {
            SimulatedCoordinators run = new SimulatedCoordinators(seed);
            Random random = new Random(seed);
            List<CompletableFuture<Long>> results = new ArrayList<>();
            for (int bit = 0; bit < 40; bit++) {
                results.add(run.node(1 + random.nextInt(3)).counter("bits").addAndGetAsync(1L << bit));
                run.group.stepWithRandomPartitions(random);
            }
            // Heartbeats make idle time expensive to simulate.
            for (int second = 0; second < 60 && !results.stream().allMatch(CompletableFuture::isDone); second++) {
                run.group.advance(1000);
            }
            assertTrue(results.stream().allMatch(CompletableFuture::isDone), "seed " + seed);
            run.heal();
            long applied = run.await(run.node(1).counter("bits").getAsync());
            for (int bit = 0; bit < results.size(); bit++) {
                boolean isApplied = (applied >> bit & 1) == 1;
                try {
                    results.get(bit).join();
                    assertTrue(isApplied, "seed " + seed + ", bit " + bit);
                    seen.add(Long.class);
                } catch (CompletionException e) {
                    assertFalse(isApplied && e.getCause() instanceof NotAppliedException, "seed " + seed);
                    seen.add(Objects.requireNonNull(e.getCause()).getClass());
                }
            }
        }
        Set<Class<?>> outcomes = Set.of(Long.class, NotAppliedException.class, OutcomeUnknownException.class);
        assertTrue(Seeds.areComplete() ? outcomes.equals(seen) : outcomes.containsAll(seen), seen::toString);
    }

    private static List<String> watchWithInitialization(DistributedMap<String> map) {
        List<String> calls = new ArrayList<>();
        map.watch("", new MapListener<>() {
            @Override
            public void changed(MapEvent<String> event) {
                calls.add(event.key());
            }

            @Override
            public void initialized() {
                calls.add("initialized");
            }
        });
        return calls;
    }

    @Test
    void watchReportsOnceThatItHasAllCompletedWrites() {
        List<String> ofEmptyMap = watchWithInitialization(cluster.map(2));
        cluster.settle();
        cluster.await(cluster.map(1).putAsync("a", ""));
        cluster.isolateNodeThree();
        cluster.await(cluster.map(1).putAsync("b", ""));

        List<String> ofStaleCopy = watchWithInitialization(cluster.map(3));
        cluster.group.advance(60_000);
        assertEquals(List.of("a"), ofStaleCopy);
        cluster.heal();

        assertEquals(List.of("a", "b", "initialized"), ofStaleCopy);
        assertEquals(List.of("initialized", "a", "b"), ofEmptyMap);
    }

    @Test
    void defaultLimitFitsTheSmallestVotersHeap() {
        TimedGroup group = new TimedGroup(1, 2);
        List<Coordinator> members = IntStream.of(1, 2)
                .mapToObj(node -> Coordinator.builder(group.cpg(node))
                        .voters(1, 2)
                        .open(
                                null,
                                group.threads().newProcess(node == 1 ? 1L << 30 : 4 << 20),
                                SimulatedCallbacks.of(group)))
                .toList();
        group.advance(3000);
        DistributedMap<byte[]> map = members.get(0).map("large", Codec.BYTES);

        List<CompletableFuture<?>> writes = IntStream.range(0, 11)
                .<CompletableFuture<?>>mapToObj(key -> map.putAsync("" + key, new byte[100_000]))
                .toList();
        group.advance(3000);

        assertEquals(1 << 20, members.get(0).status().maxStateBytes());
        assertEquals(10, map.getLocalByPrefix("").size());
        assertInstanceOf(
                LimitExceededException.class,
                assertThrows(CompletionException.class, () -> writes.get(10).getNow(null))
                        .getCause());
    }

    @Test
    void statusNamesTheWaitForAnOldLease() {
        cluster.group.change(List.of(Set.of(1, 2, 4), Set.of(3)));
        cluster.group.advance(1500);
        assertTrue(
                cluster.node(1).status().reason().contains("The locks of the nodes [3] pass on when their leases"),
                cluster.node(1).status()::toString);
        cluster.group.advance(10_000);
        assertFalse(cluster.node(1).status().reason().contains("lease"));
    }
}
