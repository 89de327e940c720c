package carousel.ipc.internal.cmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.ipc.IpcService;
import carousel.ipc.internal.message.FakeClient;
import carousel.ipc.internal.message.Recording;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the cmap messages (ipc-wire 7) against recordings of a real daemon and with malformed requests. */
class CmapMessagesTest {
    private static final String FILE = "api-cmap";

    @Test
    void parsesRecordedRequests() throws Exception {
        for (String kind : new String[] {"REQ_GET", "REQ_SET", "REQ_DELETE", "REQ_ADJUST_INT", "REQ_TRACK_ADD"}) {
            for (ByteBuffer request : Recording.messages(FILE, kind)) {
                assertTrue(request.capacity() >= CmapRequests.minBytes(request.getInt(0)), kind);
                String name = CmapRequests.name(request);
                assertTrue(name == null || name.chars().allMatch(c -> c >= ' ' && c < 127), kind + " " + name);
            }
        }
    }

    @Test
    void roundTripsRecordedValues() throws Exception {
        int values = 0;
        for (ByteBuffer response : Recording.messages(FILE, "RES_GET")) {
            int length = (int) response.getLong(24);
            if (response.getInt(16) == 1 && response.capacity() >= CmapResponses.GET_BYTES + length && length > 0) {
                byte[] bytes = new byte[length];
                response.get(CmapResponses.GET_BYTES, bytes);
                CmapValue value = Objects.requireNonNull(ValueBytes.read(response.get(32), bytes));
                ByteBuffer written = CmapResponses.value(value, response.capacity() - CmapResponses.GET_BYTES);
                assertEquals(response.capacity(), written.capacity());
                assertEquals(response.getLong(24), written.getLong(24));
                assertEquals(response.get(32), written.get(32));
                assertEquals(
                        response.slice(CmapResponses.GET_BYTES, length),
                        written.slice(CmapResponses.GET_BYTES, length));
                values++;
            }
        }
        assertTrue(values >= 5, "values: " + values);
    }

    @Test
    void rejectsValueLargerThanClientBuffer() {
        ByteBuffer response = CmapResponses.value(CmapValue.of("text"), 3);
        assertEquals(CmapResponses.GET_BYTES, response.capacity());
        assertEquals(CorosyncStatus.INVALID_PARAM.number(), response.getInt(16));
        assertEquals(5, CmapResponses.value(CmapValue.of("text"), 0).getLong(24));
    }

    @Test
    void rejectsValuesOfWrongLengthOrType() {
        assertNull(ValueBytes.read(6, new byte[3]));
        assertNull(ValueBytes.read(0, new byte[1]));
        assertNull(ValueBytes.read(13, new byte[1]));
    }

    /** {@code borderpeer} gets the same results from a daemon. */
    @Test
    void rejectsBytesAfterStringTerminator() {
        int text = CmapType.STRING.code();
        assertNull(ValueBytes.read(text, new byte[] {'a', 0, 'b'}));
        assertNull(ValueBytes.read(text, new byte[] {'a', 0, 0}));
        assertEquals(CmapValue.of("ab"), ValueBytes.read(text, new byte[] {'a', 'b', 0}));
        assertEquals(CmapValue.of("ab"), ValueBytes.read(text, new byte[] {'a', 'b'}));
        assertEquals(CmapValue.of(""), ValueBytes.read(text, new byte[1]));
        assertEquals(CmapValue.of(""), ValueBytes.read(text, new byte[0]));
    }

    /** No request may cause an exception or a read beyond its end. */
    @Test
    void readsRandomBytesWithinBounds() {
        Random random = new Random(11);
        for (int i = 0; i < 50_000; i++) {
            int id = random.nextInt(-2, 12);
            int smallest = CmapRequests.minBytes(id);
            if (smallest == IpcService.UNKNOWN_REQUEST) {
                continue;
            }
            byte[] bytes = new byte[smallest + random.nextInt(40)];
            random.nextBytes(bytes);
            ByteBuffer request = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
            if (smallest >= 280) {
                if (random.nextBoolean() && bytes.length >= 288) {
                    request.putLong(280, random.nextInt(60));
                }
                String name = CmapRequests.name(request);
                assertTrue(name == null || name.length() <= 255);
            }
            if (id == CmapRequests.SET) {
                byte[] value = CmapRequests.value(request);
                assertTrue(value == null || value.length <= bytes.length - CmapRequests.SET_BYTES);
            }
        }
    }

    /** Lengths are unsigned, so one above the signed maximum is too long rather than negative. */
    @Test
    void rejectsOversizedLengths() {
        FakeClient client = new FakeClient();
        Cmap cmap = (Cmap) Proxy.newProxyInstance(
                Cmap.class.getClassLoader(),
                new Class<?>[] {Cmap.class},
                (proxy, method, arguments) -> CompletableFuture.completedFuture(CmapValue.of("text")));
        CmapIpcSession session = new CmapIpcSession(cmap, SharedState.of(cmap, 1 << 28), client);
        for (long length : new long[] {Long.MIN_VALUE, -1, 1L << 32, client.maxMessageBytes()}) {
            ByteBuffer request = FakeClient.request(CmapRequests.GET, 288).putLong(280, length);
            session.request(CmapRequests.GET, request);
            assertEquals(List.of(CmapResponses.GET + " 7"), client.taken(), Long.toUnsignedString(length));
        }
        session.request(CmapRequests.GET, FakeClient.request(CmapRequests.GET, 288));
        assertEquals(5, client.last().getLong(24));
        assertEquals(List.of(CmapResponses.GET + " 1"), client.taken());
    }
}
