package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TransactionTest {
    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);
    private final Coordinator one = cluster.node(1);
    private final DistributedMap<String> map = cluster.map(1);

    private boolean commit(Transaction transaction) {
        return cluster.await(transaction.commitAsync());
    }

    @Test
    void writesSeveralMapsOnlyIfAllConditionsAreTrue() {
        DistributedMap<Long> totals = one.map("totals", Codec.LONG);
        assertTrue(commit(one.transaction().put(map, "a", "1").put(map, "empty", "")));
        assertFalse(commit(one.transaction().put(map, "b", "2").ifEquals(map, "a", "2")));
        assertFalse(commit(
                one.transaction().ifEquals(map, "a", "1").ifAbsent(map, "empty").remove(map, "a")));
        assertFalse(commit(one.transaction().ifEquals(map, "absent", "").remove(map, "a")));
        assertEquals(Map.of("a", "1", "empty", ""), cluster.map(2).getLocalByPrefix(""));

        Transaction move = one.transaction()
                .remove(map, "a")
                .put(map, "b", "1")
                .put(totals, "moves", 1L)
                .ifEquals(map, "a", "1")
                .ifAbsent(map, "b");
        assertTrue(commit(move), "conditions see the state before the writes");
        assertFalse(commit(move));
        assertEquals(Map.of("b", "1", "empty", ""), cluster.map(3).getLocalByPrefix(""));
        assertEquals(Optional.of(1L), totals.getLocal("moves"));
        assertTrue(commit(one.transaction()));
    }

    @Test
    void counterChangesTogetherWithTheEntries() {
        DistributedCounter invoices = one.counter("invoices");
        assertTrue(
                commit(one.transaction().ifEquals(invoices, 0).add(invoices, 1).put(map, "1", "first")));
        assertFalse(
                commit(one.transaction().ifEquals(invoices, 0).add(invoices, 1).put(map, "1", "second")));
        assertTrue(commit(one.transaction().add(invoices, 5).add(invoices, -6)));
        assertTrue(commit(one.transaction().ifEquals(invoices, 0).add(invoices, 2)));

        assertEquals(3, cluster.await(cluster.node(2).counter("invoices").addAndGetAsync(1)));
        assertEquals(Optional.of("first"), map.getLocal("1"));
        assertThrows(
                IllegalArgumentException.class,
                () -> cluster.node(2).transaction().add(invoices, 1));
    }

    @Test
    void ephemeralWriteLeavesWithItsMember() {
        DistributedMap<String> third = cluster.map(3);
        assertTrue(commit(
                cluster.node(3).transaction().putEphemeral(third, "claim", "3").put(third, "job", "taken")));
        assertEquals(Map.of("claim", "3", "job", "taken"), map.getLocalByPrefix(""));

        cluster.isolateNodeThree();

        assertEquals(Map.of("job", "taken"), map.getLocalByPrefix(""));
    }

    @Test
    void watchReceivesEachChangedKeyOnce() {
        commit(one.transaction().put(map, "same", "0").put(map, "gone", "0"));
        List<String> events = new ArrayList<>();
        List<Long> totals = new ArrayList<>();
        cluster.map(2)
                .watch("", event -> events.add(event.key() + "=" + event.value().orElse("none")));
        cluster.node(2)
                .map("totals", Codec.LONG)
                .watch("", event -> totals.add(event.value().orElseThrow()));
        cluster.settle();
        events.clear();
        commit(one.transaction()
                .put(map, "b", "1")
                .put(one.map("totals", Codec.LONG), "sum", 7L)
                .put(map, "a", "1")
                .put(map, "b", "2")
                .put(map, "same", "0")
                .put(map, "brief", "1")
                .remove(map, "brief")
                .remove(map, "gone"));
        assertEquals(List.of("b=2", "a=1", "gone=none"), events);
        assertEquals(List.of(7L), totals);
    }

    @Test
    void ifHeldIsTrueOnlyDuringThatGrant() {
        LockHandle first = cluster.await(one.lock("lock").acquireAsync());
        CompletableFuture<LockHandle> again = one.lock("lock").acquireAsync();
        assertTrue(commit(one.transaction().ifHeld(first).put(map, "a", "first")));
        cluster.await(first.releaseAsync());
        LockHandle second = cluster.await(again);
        assertFalse(commit(one.transaction().ifHeld(first).put(map, "a", "late")));
        assertTrue(commit(one.transaction().ifHeld(second)));
        cluster.await(second.releaseAsync());
        assertFalse(commit(one.transaction().ifHeld(second).put(map, "a", "late")));
        assertEquals(Optional.of("first"), map.getLocal("a"));
    }

    @Test
    void formerHolderCannotWriteAfterAPartition() {
        LockHandle lost = cluster.await(cluster.node(3).lock("lock").acquireAsync());
        CompletableFuture<LockHandle> next = one.lock("lock").acquireAsync();
        cluster.isolateNodeThree();
        assertTrue(commit(one.transaction().ifHeld(cluster.await(next)).put(map, "a", "150")));
        cluster.heal();
        assertFalse(commit(cluster.node(3).transaction().ifHeld(lost).put(cluster.map(3), "a", "101")));
        assertEquals(Optional.of("150"), cluster.map(3).getLocal("a"));
    }

    @Test
    void writeMakesAnEphemeralEntryPermanent() {
        cluster.await(cluster.map(3).putEphemeralAsync("a", "1"));
        commit(one.transaction().put(map, "a", "2"));
        cluster.isolateNodeThree();
        assertEquals(Optional.of("2"), cluster.await(map.getAsync("a")));
    }

    @Test
    void stateLimitAppliesToTheFinalSizeAndRejectsAllWrites() {
        Coordinator small = cluster.open(4, builder -> builder.maxStateBytes(1000), null);
        cluster.settle();
        DistributedMap<String> limited = cluster.map(4);
        String large = "x".repeat(500);
        LimitExceededException full = cluster.failure(
                LimitExceededException.class,
                small.transaction()
                        .put(limited, "a", large)
                        .put(limited, "b", large)
                        .commitAsync());
        assertEquals("maxStateBytes", full.limit());
        assertEquals(0, map.localSize());
        assertTrue(commit(small.transaction().put(limited, "a", large)));
        assertTrue(commit(small.transaction().put(limited, "b", large).remove(limited, "a")));
    }

    @Test
    void acceptsExactlyTheDocumentedSize() {
        int stepBytes = Limits.STEP_OVERHEAD_BYTES + "map".length() + 1;
        String quarter = "x".repeat(Limits.MAX_TRANSACTION_BYTES / 4 - stepBytes);
        Transaction large = one.transaction();
        List.of("a", "b", "c", "d").forEach(key -> large.put(map, key, quarter));
        assertTrue(commit(large));
        assertEquals(
                "MAX_TRANSACTION_BYTES",
                assertThrows(LimitExceededException.class, () -> large.remove(map, ""))
                        .limit());

        // Many small steps have the most overhead, and must still fit into one command.
        Transaction many = one.transaction();
        DistributedMap<String> shortest = one.map("m", Codec.STRING);
        for (int i = 0; i < Limits.MAX_TRANSACTION_BYTES / (Limits.STEP_OVERHEAD_BYTES + 1); i++) {
            many.ifAbsent(shortest, "");
        }
        assertTrue(commit(many));
    }

    @Test
    void rejectsInvalidStepsAndNeverCommitsWithoutThem() {
        LockHandle foreign = cluster.await(cluster.node(2).lock("lock").acquireAsync());
        Transaction unguarded = one.transaction().put(map, "a", "1");
        assertThrows(IllegalArgumentException.class, () -> unguarded.ifHeld(foreign));
        cluster.failure(
                IllegalStateException.class, unguarded.put(map, "b", "1").commitAsync());
        assertThrows(IllegalArgumentException.class, () -> one.transaction().put(cluster.map(2), "a", "1"));
        assertThrows(IllegalArgumentException.class, () -> one.transaction().ifAbsent(map, "\ud800"));
        assertThrows(LimitExceededException.class, () -> one.transaction().remove(map, "k".repeat(1025)));
        assertEquals(0, map.localSize());
    }

    @Test
    void isNotSentBeforeTheMemberKnowsTheOthers() {
        Coordinator joining = cluster.open(4, builder -> builder, null);
        cluster.failure(
                NotAppliedException.class,
                joining.transaction().put(cluster.map(4), "a", "1").commitAsync());
        assertEquals(0, map.localSize());
    }
}
