package carousel.ipc.internal.cmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.CmapRange;
import carousel.api.internal.DirectCmap;
import carousel.ipc.internal.message.FakeClient;
import carousel.itest.doubles.FakeCmap;
import carousel.itest.doubles.ManualLoop;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks what C clients can make the node hold through cmap. */
class CmapLimitsTest {
    private static final int HEAP_BYTES = 8 << 20;
    private static final int OK = 1;
    private static final int TOO_BIG = 26;
    private static final int ADD_AND_MODIFY = 6;

    private final FakeCmap keys = new FakeCmap();
    private final FakeClient client = new FakeClient();
    private int readKeys;

    /** Returns the service of a ring node, which has pages. {@link #keys} itself behaves like that of a satellite. */
    private Cmap withPages() {
        return (Cmap) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Cmap.class, DirectCmap.class}, (_, method, arguments) -> {
                    assertEquals("page", method.getName());
                    NavigableMap<String, CmapValue> page = ((CmapRange) arguments[1]).copyFrom(keys.icmap);
                    readKeys += page.size();
                    return CompletableFuture.completedFuture(page);
                });
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            keys.icmap.put("app." + i, CmapValue.unsigned32(i));
        }
    }

    private static ByteBuffer request(int id) {
        return FakeClient.request(id, CmapRequests.minBytes(id));
    }

    private int send(CmapIpcSession session, ByteBuffer request) {
        session.request(request.getInt(0), request);
        return client.last().getInt(16);
    }

    private int countAccepted(CmapIpcSession session, int requestId) {
        int accepted = 0;
        for (int i = 0; i < 2000; i++) {
            accepted += send(session, request(requestId)) == OK ? 1 : 0;
        }
        assertEquals(TOO_BIG, client.last().getInt(16));
        return accepted;
    }

    private List<String> remainingKeys(CmapIpcSession session, long handle) {
        List<String> listed = new ArrayList<>();
        while (send(session, request(CmapRequests.NEXT).putLong(16, handle)) == OK) {
            byte[] name = new byte[client.last().getShort(24)];
            client.last().get(32, name);
            listed.add(new String(name, StandardCharsets.US_ASCII));
        }
        assertEquals(CmapResponses.NO_SECTIONS, client.last().getInt(16));
        return listed;
    }

    @Test
    void iterationReadsOnePageAtATime() {
        fill(1000);
        Cmap cmap = withPages();
        CmapIpcSession session = new CmapIpcSession(cmap, SharedState.of(cmap, HEAP_BYTES), client);
        send(session, request(CmapRequests.ITERATE));
        assertEquals(Iterations.PAGE_KEYS, readKeys);
        assertEquals(List.copyOf(keys.icmap.keySet()), remainingKeys(session, 1));
        assertEquals(1000, readKeys);
    }

    @Test
    void leakedIterationsHoldFewKeysAndStayUsable() {
        fill(200);
        for (Cmap cmap : List.of(keys, withPages())) {
            SharedState shared = SharedState.of(cmap, HEAP_BYTES);
            CmapIpcSession session = new CmapIpcSession(cmap, shared, client);
            send(session, request(CmapRequests.ITERATE));
            send(session, request(CmapRequests.NEXT).putLong(16, 1));
            assertEquals(512 + SharedState.OWN_ITERATIONS - 1, countAccepted(session, CmapRequests.ITERATE));
            assertTrue(shared.iterations().cachedKeys() <= 512);
            assertEquals(List.copyOf(keys.icmap.tailMap("app.0", false).keySet()), remainingKeys(session, 1));

            send(session, request(CmapRequests.ITERATION_END).putLong(16, 1));
            assertEquals(1, countAccepted(session, CmapRequests.ITERATE));
            session.closed();
            assertEquals(0, shared.iterations().cachedKeys());
        }
    }

    @Test
    void leakingClientLeavesOthersTheirAllowanceAndFreesAllWhenItCloses() {
        SharedState shared = SharedState.of(keys, HEAP_BYTES);
        CmapIpcSession leaking = new CmapIpcSession(keys, shared, client);
        CmapIpcSession other = new CmapIpcSession(keys, shared, client);
        assertEquals(1024 + SharedState.OWN_TRACKERS, countAccepted(leaking, CmapRequests.TRACK));
        assertEquals(512 + SharedState.OWN_ITERATIONS, countAccepted(leaking, CmapRequests.ITERATE));
        assertEquals(SharedState.OWN_TRACKERS, countAccepted(other, CmapRequests.TRACK));
        assertEquals(SharedState.OWN_ITERATIONS, countAccepted(other, CmapRequests.ITERATE));
        leaking.closed();
        assertEquals(1024, countAccepted(other, CmapRequests.TRACK));
        assertEquals(512, countAccepted(other, CmapRequests.ITERATE));
    }

    private CmapIpcSession trackingAllKeys(int trackers) {
        CmapIpcSession session = new CmapIpcSession(keys, SharedState.of(keys, HEAP_BYTES), client);
        for (int i = 0; i < trackers; i++) {
            send(session, request(CmapRequests.TRACK).putInt(280, ADD_AND_MODIFY));
        }
        client.messages().clear();
        return session;
    }

    @Test
    void sendsManyEventsInTurnsAndDelaysWritesMeanwhile() {
        CmapIpcSession session = trackingAllKeys(1000);
        keys.with("app.hot", CmapValue.unsigned32(1));
        session.request(CmapRequests.DELETE, request(CmapRequests.DELETE));
        client.runLoop();
        assertEquals(TrackerEvents.EVENTS_PER_TURN, client.messages().size());
        assertEquals(List.of(), keys.written);

        ((ManualLoop) client.loop()).advanceNanos(1);
        assertEquals(1000 + 1, client.messages().size());
        assertEquals(List.of(""), keys.written);
    }

    @Test
    void disconnectsAClientWhoseEventsDoNotFit() {
        trackingAllKeys(1000);
        keys.with("app.hot", new CmapValue.BinaryValue(new byte[16_000]));
        client.runLoop();
        assertFalse(client.isOpen());
    }
}
