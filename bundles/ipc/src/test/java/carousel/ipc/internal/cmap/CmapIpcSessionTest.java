package carousel.ipc.internal.cmap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.ipc.internal.message.FakeClient;
import carousel.itest.doubles.ManualLoop;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks when a value comes from an iteration's snapshot, and when it is read again. */
class CmapIpcSessionTest {
    private static final long IN_SNAPSHOT = 1;
    private static final long CURRENT = 2;

    private final FakeClient client = new FakeClient();
    private final CmapIpcSession session = new CmapIpcSession(cmap(), SharedState.of(cmap(), 1 << 28), client);

    private static Cmap cmap() {
        return (Cmap) Proxy.newProxyInstance(
                Cmap.class.getClassLoader(),
                new Class<?>[] {Cmap.class},
                (proxy, method, arguments) -> CompletableFuture.completedFuture(
                        method.getName().equals("entries")
                                ? new TreeMap<>(Map.of("stats.a", CmapValue.unsigned64(IN_SNAPSHOT)))
                                : CmapValue.unsigned64(CURRENT)));
    }

    private static ByteBuffer request(int id) {
        return FakeClient.request(id, CmapRequests.minBytes(id));
    }

    private void send(ByteBuffer request) {
        session.request(request.getInt(0), request);
    }

    private void listFirstKey(CmapMap map) {
        send(request(CmapRequests.SELECT_MAP).putInt(16, map.number()));
        send(request(CmapRequests.ITERATE));
        send(request(CmapRequests.NEXT).putLong(16, client.last().getLong(24)));
    }

    private long get(String key) {
        send(request(CmapRequests.GET)
                .putShort(16, (short) key.length())
                .put(24, key.getBytes(StandardCharsets.US_ASCII))
                .putLong(280, Long.BYTES));
        return client.last().getLong(CmapResponses.GET_BYTES);
    }

    @Test
    void usesTheSnapshotOnceForTheCounterThatWasJustListed() {
        listFirstKey(CmapMap.STATS);
        assertEquals(IN_SNAPSHOT, get("stats.a"));
        assertEquals(CURRENT, get("stats.a"));
    }

    @Test
    void readsOtherCountersAgain() {
        listFirstKey(CmapMap.STATS);
        assertEquals(CURRENT, get("stats.b"));
    }

    @Test
    void readsTheCounterAgainWhenTheSnapshotIsOld() {
        listFirstKey(CmapMap.STATS);
        ((ManualLoop) client.loop()).advanceNanos(CmapIpcSession.MAX_SNAPSHOT_AGE_NANOS + 1);
        assertEquals(CURRENT, get("stats.a"));
    }

    @Test
    void alwaysReadsTheKeysOfTheOtherMapAgain() {
        listFirstKey(CmapMap.ICMAP);
        assertEquals(CURRENT, get("stats.a"));
    }
}
