package carousel.service.satellite.internal;

import static carousel.api.cmap.CmapMap.ICMAP;
import static carousel.api.cmap.CmapMap.STATS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.FakeCmap;
import carousel.itest.doubles.ManualLoop;
import carousel.satellite.link.Call;
import carousel.satellite.link.Frame;
import carousel.satellite.link.ReadablePrefixes;
import carousel.satellite.link.Result;
import carousel.service.satellite.internal.config.Satellite;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the rights where they take effect: in the answers of a parent whose cmap allows everything. */
class SatelliteRightsTest {
    private static final CmapValue VALUE = CmapValue.of("value");
    private static final int ADDED = CmapEvent.Kind.ADD.number();
    private static final List<String> EVERYTHING = List.of("");

    private final ManualLoop loop = new ManualLoop();
    private final FakeCmap cmap = new FakeCmap();
    private final List<Frame> sent = new ArrayList<>();
    private final SatelliteRequestHandler restricted = satellite(List.of());

    private SatelliteRequestHandler satellite(List<String> cmapRead) {
        Satellite satellite = new Satellite(1001, "edge", new InetSocketAddress(0), List.of(), cmapRead);
        SatelliteRequestHandler.Services services = new SatelliteRequestHandler.Services() {
            @Override
            public Cmap cmap() {
                return cmap;
            }
        };
        return new SatelliteRequestHandler(loop, services, new SatelliteRights(satellite), sent::add, (id, key) -> {});
    }

    private Result request(SatelliteRequestHandler answers, Call call) {
        sent.clear();
        answers.handle(new Frame.Request(1, call));
        loop.run();
        return assertInstanceOf(Frame.Response.class, sent.get(0)).result();
    }

    private void assertFails(CorosyncStatus status, SatelliteRequestHandler answers, Call call) {
        assertEquals(
                status,
                assertInstanceOf(Result.Failed.class, request(answers, call), call::toString)
                        .status());
    }

    private static List<Call> writes(CmapMap map, String key) {
        return List.of(new Call.Put(map, key, VALUE), new Call.Adjust(map, key, 1), new Call.Put(map, key, null));
    }

    private void assertNotWritable(SatelliteRequestHandler answers, String key) {
        cmap.written.clear();
        for (CmapMap map : CmapMap.values()) {
            writes(map, key).forEach(call -> assertFails(CorosyncStatus.ACCESS, answers, call));
        }
        assertEquals(List.of(), cmap.written);
    }

    private void assertWritable(SatelliteRequestHandler answers, String key) {
        cmap.written.clear();
        writes(ICMAP, key).forEach(call -> assertEquals(new Result.Done(), request(answers, call)));
        assertEquals(List.of(key, key, key), cmap.written);
    }

    private Set<String> iterate(SatelliteRequestHandler answers, CmapMap map) {
        return assertInstanceOf(Result.Keys.class, request(answers, new Call.Entries(map, "")))
                .entries()
                .keySet();
    }

    /** Returns whether a tracker of all keys reports the key. */
    private boolean isTracked(SatelliteRequestHandler answers, String key) {
        cmap.icmap.remove(key);
        assertEquals(new Result.Done(), request(answers, new Call.Track(7, ICMAP, "", true, ADDED)));
        sent.clear();
        cmap.set(ICMAP, key, VALUE).join();
        loop.run();
        answers.close();
        return !sent.isEmpty();
    }

    private void assertNotReadable(SatelliteRequestHandler answers, String key) {
        assertFalse(isTracked(answers, key));
        assertFalse(iterate(answers, ICMAP).contains(key));
        for (CmapMap map : CmapMap.values()) {
            assertFails(CorosyncStatus.ACCESS, answers, new Call.Get(map, key));
            assertFails(CorosyncStatus.ACCESS, answers, new Call.Entries(map, key));
            assertFails(CorosyncStatus.ACCESS, answers, new Call.Track(1, map, key, false, ADDED));
            assertFails(CorosyncStatus.ACCESS, answers, new Call.Track(1, map, key, true, ADDED));
        }
    }

    private void assertReadable(SatelliteRequestHandler answers, String key) {
        assertEquals(
                List.of(true, true),
                List.of(isTracked(answers, key), iterate(answers, ICMAP).contains(key)));
        assertEquals(new Result.Value(VALUE), request(answers, new Call.Get(ICMAP, key)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "totem.token",
                "nodelist.node.0.name",
                "quorum.expected_votes",
                "quorum.cancel_wait_for_all",
                "uidgid.uid.65534",
                "runtime.members.1.status",
                "runtime.votequorum.two_node"
            })
    void allowListIsReadOnly(String key) {
        assertReadable(restricted, key);
        assertNotWritable(restricted, key);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user.key",
                "logging.debug",
                "maglev.pool.web.backend.a.address",
                "runtime.force_gather",
                "runtime.blackbox.dump_flight_data",
                "stats.clear.all",
                "satellite.1002.state",
                "satellite.10011.state"
            })
    void otherKeysAreReadableWithAGrantAndNeverWritable(String key) {
        assertNotReadable(restricted, key);
        assertNotWritable(restricted, key);
        assertReadable(satellite(EVERYTHING), key);
        assertNotWritable(satellite(EVERYTHING), key);
    }

    @Test
    void ownPrefixIsReadableAndWritable() {
        assertReadable(restricted, "satellite.1001.state");
        assertWritable(restricted, "satellite.1001.state");
        assertNotWritable(restricted, "satellite.1001");
    }

    @Test
    void grantsCoverOnlyTheirPrefixes() {
        SatelliteRequestHandler granted = satellite(List.of("shop."));
        assertReadable(granted, "shop.name");
        assertNotWritable(granted, "shop.name");
        assertNotReadable(granted, "shopping.list");
        Result.Value published =
                assertInstanceOf(Result.Value.class, request(granted, new Call.Get(ICMAP, ReadablePrefixes.KEY)));
        ReadablePrefixes prefixes = ReadablePrefixes.parse(((CmapValue.StringValue) published.value()).text());
        assertEquals(List.of(true, false), List.of(prefixes.includes("shop.name"), prefixes.includes("shopping.list")));
    }

    @Test
    void statisticsNeedAGrant() {
        cmap.stats.put("stats.srp.mcast_tx", VALUE);
        cmap.stats.put("stats.ipcs.global.active", VALUE);
        assertFails(CorosyncStatus.ACCESS, restricted, new Call.Entries(STATS, ""));
        assertFails(CorosyncStatus.ACCESS, restricted, new Call.Track(1, STATS, "", true, ADDED));
        SatelliteRequestHandler granted = satellite(List.of("stats.srp."));
        assertEquals(Set.of("stats.srp.mcast_tx"), iterate(granted, STATS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sam.application.0.environment.DB_PASSWORD",
                "sam.application.0.command",
                "totem.key",
                "maglev.hash_key",
                "satellites.secretfile",
                "quorum.device.heuristics.exec_check"
            })
    void noGrantCoversSecrets(String key) {
        assertNotReadable(restricted, key);
        assertNotReadable(satellite(EVERYTHING), key);
        assertNotReadable(satellite(List.of(key)), key);
        assertNotWritable(satellite(EVERYTHING), key);
    }

    @Test
    void pipelinedWritesCannotExceedTheKeyLimit() {
        cmap.iterationDelay = new CompletableFuture<>();
        for (int i = 0; i <= SatelliteRights.MAX_OWN_KEYS; i++) {
            restricted.handle(new Frame.Request(i, new Call.Put(ICMAP, "satellite.1001." + i, VALUE)));
        }
        cmap.iterationDelay.complete(null);
        assertEquals(List.of(), sent, "answers are sent on the loop");
        loop.run();
        assertEquals(SatelliteRights.MAX_OWN_KEYS + 1, sent.size());
        assertEquals(SatelliteRights.MAX_OWN_KEYS, cmap.icmap.size());
        assertFails(CorosyncStatus.TOO_BIG, restricted, new Call.Put(ICMAP, "satellite.1001.new", VALUE));
        assertWritable(restricted, "satellite.1001.0");
        assertWritable(restricted, "satellite.1001.new");
    }

    @Test
    void ownKeysAreLimitedInSize() {
        CmapValue large = new CmapValue.BinaryValue(new byte[SatelliteRights.MAX_OWN_BYTES / 4]);
        for (int i = 0; i < 3; i++) {
            assertEquals(new Result.Done(), request(restricted, new Call.Put(ICMAP, "satellite.1001." + i, large)));
        }
        assertFails(CorosyncStatus.TOO_BIG, restricted, new Call.Put(ICMAP, "satellite.1001.3", large));
    }

    @Test
    void trackersAreLimited() {
        for (int track = 0; track < 1000; track++) {
            assertEquals(new Result.Done(), request(restricted, new Call.Track(track, ICMAP, "totem.", true, ADDED)));
        }
        Call further = new Call.Track(1000, ICMAP, "totem.", true, ADDED);
        assertFails(CorosyncStatus.TRY_AGAIN, restricted, further);
        assertEquals(new Result.Done(), request(restricted, new Call.Untrack(0)));
        assertEquals(new Result.Done(), request(restricted, further));
    }

    @Test
    void rejectsMoreReadableKeysThanAFrameHoldsBeforeEncodingThem() {
        CmapValue large = new CmapValue.BinaryValue(new byte[16_000]);
        for (int key = 0; key < 70; key++) {
            cmap.icmap.put("shop." + key, large);
        }
        cmap.icmap.put("totem.token", VALUE);

        assertFails(CorosyncStatus.TOO_BIG, satellite(EVERYTHING), new Call.Entries(ICMAP, ""));
        assertEquals(Set.of("totem.token"), iterate(restricted, ICMAP));
    }

    @Test
    void pendingRequestsAreLimited() {
        cmap.iterationDelay = new CompletableFuture<>();
        Call iteration = new Call.Entries(ICMAP, "totem.");
        for (int i = 0; i < 1000; i++) {
            restricted.handle(new Frame.Request(i, iteration));
        }
        assertFails(CorosyncStatus.TRY_AGAIN, restricted, iteration);
        cmap.iterationDelay.complete(null);
        loop.run();
        assertInstanceOf(Result.Keys.class, request(restricted, iteration));
    }

    @Test
    void reportsMissingVotequorum() {
        assertFails(CorosyncStatus.NOT_SUPPORTED, restricted, new Call.Votes(0));
    }
}
