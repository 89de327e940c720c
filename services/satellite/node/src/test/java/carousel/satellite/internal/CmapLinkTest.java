package carousel.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapEvent.Kind;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.Seeds;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the values and events of a satellite's cmap clients after outages and moves. */
class CmapLinkTest {
    private static final String OWN = "satellite.1001.state";

    private final ManualLoop loop = new ManualLoop();
    private final List<String> events = new ArrayList<>();
    private final ParentWithKeys one = new ParentWithKeys(1);
    private final ParentWithKeys two = new ParentWithKeys(2);
    private ParentLink parent = new ParentLink();
    private CmapLink link = newLink();
    private ParentWithKeys current = one;
    private int lastTrack;

    private CmapLink newLink() {
        parent.attach(new SatelliteRing(1001, loop, ParentWithKeys.NO_SERVICES, parent));
        CmapLink created = new CmapLink(loop, parent);
        parent.addListener(created);
        return created;
    }

    private void restartSatellite() {
        parent = new ParentLink();
        link = newLink();
    }

    private void moveTo(ParentWithKeys next) {
        current = next;
        next.connect(parent);
        next.serve();
    }

    private void track(String key, Consumer<CmapEvent> client, Kind... kinds) {
        int bits = Stream.of(kinds.length == 0 ? Kind.values() : kinds)
                .mapToInt(Kind::number)
                .sum();
        link.track(new Call.Track(++lastTrack, CmapMap.ICMAP, key, key.endsWith("."), bits), client);
        current.serve();
    }

    private void track(String key, Kind... kinds) {
        track(
                key,
                event -> events.add(
                        event.kind() + " " + event.key() + " " + text(event.oldValue()) + ">" + text(event.newValue())),
                kinds);
    }

    private static String text(@Nullable CmapValue value) {
        return value instanceof CmapValue.StringValue string ? string.text() : "";
    }

    private Result call(Call call) {
        CompletableFuture<Result> result = link.request(call);
        current.serve();
        assertTrue(result.isDone());
        return result.join();
    }

    private static Call put(String key, @Nullable String text) {
        return new Call.Put(CmapMap.ICMAP, key, text == null ? null : CmapValue.of(text));
    }

    private String read(String key) {
        return call(new Call.Get(CmapMap.ICMAP, key)) instanceof Result.Value found ? text(found.value()) : "absent";
    }

    @Test
    void trackersGetTheDifferencesAfterAnOutage() {
        List.of("shop.changed", "shop.deleted", "shop.same").forEach(key -> one.set(key, "1"));
        moveTo(one);
        track("shop.");
        track("shop.changed");
        track("shop.added");
        assertEquals(List.of(), events);

        parent.disconnect("test");
        one.set("shop.added", "1");
        one.set("shop.changed", "2");
        one.set("shop.changed", "3");
        one.set("shop.deleted", null);
        moveTo(one);

        assertEquals(
                List.of(
                        "ADD shop.added >1",
                        "MODIFY shop.changed 1>3",
                        "DELETE shop.deleted 1>",
                        "MODIFY shop.changed 1>3",
                        "ADD shop.added >1"),
                events);
    }

    @Test
    void trackerGetsOnlyItsKindsAndNoneOfTheParentsOwnKeys() {
        one.set("runtime.votequorum.this_node_id", "1");
        two.set("runtime.votequorum.this_node_id", "2");
        moveTo(one);
        track("runtime.votequorum.", Kind.MODIFY);
        one.set("runtime.votequorum.votes", "1");
        one.serve();
        two.set("runtime.votequorum.votes", "2");
        two.set("runtime.votequorum.other", "2");

        moveTo(two);

        assertEquals(List.of("MODIFY runtime.votequorum.votes 1>2"), events);
    }

    @Test
    void trackerThatBeginsWithoutAParentGetsThePresentValue() {
        one.set("shop.limit", "1");
        track("shop.limit");
        track("shop.limit", Kind.MODIFY);

        moveTo(one);

        assertEquals(List.of("ADD shop.limit >1", "MODIFY shop.limit 1>1"), events);
    }

    @Test
    void readsAPrefixThatExceedsOneResponse() {
        List.of("shop.", "shop.a1", "shop.a2", "shop.a3", "shop.Z").forEach(key -> one.set(key, "1"));
        one.maxEntries = 2;
        moveTo(one);
        track("shop.");
        parent.disconnect("test");
        List.of("shop.", "shop.a2").forEach(key -> one.set(key, "2"));

        moveTo(one);

        assertEquals(List.of("MODIFY shop. 1>2", "MODIFY shop.a2 1>2"), events);
    }

    @Test
    void retriesUntilTheParentsServiceWorks() {
        moveTo(one);
        track("shop.limit");
        call(put(OWN, "busy"));
        two.set("shop.limit", "2");
        two.isFailing = true;
        moveTo(two);
        CompletableFuture<Result> read = link.request(new Call.Get(CmapMap.ICMAP, OWN));
        assertFalse(read.isDone());

        two.isFailing = false;
        loop.advanceMillis(1000);
        two.serve();

        assertEquals(new Result.Value(CmapValue.of("busy")), read.getNow(new Result.Done()));
        assertEquals(List.of("ADD shop.limit >2"), events);
    }

    /** Changes, responses, events and moves interleave at random. The client's copy must end as the parent's keys. */
    @Test
    void trackedCopyConverges() {
        moveTo(one);
        Map<String, CmapValue> copy = new HashMap<>();
        track("shop.", event -> copy.compute(event.key(), (key, before) -> event.newValue()));
        for (int seed : Seeds.range(1, 100)) {
            Random random = new Random(seed);
            for (int step = 0; step < 40; step++) {
                ParentWithKeys any = random.nextBoolean() ? one : two;
                switch (random.nextInt(8)) {
                    case 0 -> {
                        current = any;
                        any.connect(parent);
                    }
                    case 1, 2, 3 ->
                        any.set("shop." + random.nextInt(3), random.nextInt(4) == 0 ? null : "" + random.nextInt(3));
                    default -> current.step(random);
                }
            }
            current.serve();
            assertEquals(current.keys, copy, "seed " + seed);
        }
    }

    @Test
    void writtenKeyDoesNotReturnToAnOlderValue() {
        moveTo(one);
        call(put(OWN, "busy"));
        moveTo(two);
        call(put(OWN, "idle"));

        current = one;
        one.connect(parent);
        assertEquals("idle", read(OWN)); // The request is sent before the parent has responded to anything.

        call(put(OWN, null));
        moveTo(two);
        assertEquals("absent", read(OWN));
    }

    @Test
    void trackerDoesNotSeeTheOlderValueOfAWrittenKey() {
        moveTo(one);
        track(OWN);
        call(put(OWN, "busy"));
        moveTo(two);
        call(put(OWN, "idle"));

        moveTo(one);

        assertEquals(List.of("ADD " + OWN + " >busy", "MODIFY " + OWN + " busy>idle"), events);
    }

    @Test
    void ownKeysFollowTheSatelliteAcrossRestartsOfBothSides() {
        moveTo(one);
        call(new Call.Put(CmapMap.ICMAP, OWN, CmapValue.unsigned32(1)));
        call(new Call.Adjust(CmapMap.ICMAP, OWN, 1));
        one.keys.clear();
        moveTo(one);
        restartSatellite();
        moveTo(one);

        moveTo(two);

        assertEquals(Map.of(OWN, CmapValue.unsigned32(2)), two.keys);
    }

    @Test
    void writeWhoseResponseWasLostIsKeptUntilALaterOne() {
        moveTo(one);
        call(put(OWN, "first"));
        CompletableFuture<Result> lost = link.request(put(OWN, "second"));
        one.handleRequests();
        moveTo(one);
        assertTrue(lost.isCompletedExceptionally());
        assertEquals("second", read(OWN));

        lost = link.request(put(OWN, "third"));
        one.handleRequests();
        moveTo(two);
        assertTrue(lost.isCompletedExceptionally());
        call(put(OWN, "fourth"));
        moveTo(one);
        assertEquals("fourth", read(OWN));
    }

    @Test
    void ownKeyKeepsAChangeThatTheSatelliteHasRead() {
        moveTo(one);
        call(put(OWN, "busy"));
        one.set(OWN, "cancelled");
        assertEquals("cancelled", read(OWN));

        moveTo(two);

        assertEquals("cancelled", read(OWN));
    }

    @Test
    void keyOfOthersDoesNotFollowTheSatellite() {
        // A parent of release 0.8.0 can still allow such a write.
        one.set("shop.limit", "0");
        two.set("shop.limit", "0");
        moveTo(one);
        call(put("shop.limit", "1"));

        moveTo(two);

        assertEquals("0", read("shop.limit"));
    }

    @Test
    void manyDeletedKeysDoNotDisplaceAnExistingOne() {
        moveTo(one);
        call(put(OWN, "busy"));
        for (int i = 0; i < 2 * WrittenKeys.MAX_KEYS; i++) {
            call(put(OWN + i, "1"));
            call(put(OWN + i, null));
        }

        moveTo(two);

        assertEquals("busy", read(OWN));
    }
}
