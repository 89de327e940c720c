package carousel.sample.map.internal;

import carousel.api.service.RequestHeader;
import carousel.api.totem.RingId;
import carousel.sample.map.ReplicatedMap;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes and decodes the service's messages, which are little-endian. Each starts with the header common to all
 * services (totem-wire 12).
 *
 * <pre>
 * header   0 i32 id = service id &lt;&lt; 16 | function   4 padding   8 i32 message size in bytes   12 padding
 *
 * change, function 0
 *         16 i64 request number, chosen by the sender
 *         24 string key, string value
 *
 * state, function 1: one part of the sender's state at the time of the ring change
 *         16 i64 ring sequence          24 i32 ring representative
 *         28 i32 index of this part     32 i32 number of parts
 *         36 i32 keys in this part      40 i64 total number of changes
 *         48 u8[16] digest of the whole state
 *         64 for each key: i64 change number, i32 writer, string key, string value
 *
 * string   i32 length, or -1 for the value of a removed key; then that many bytes of UTF-8
 * </pre>
 */
final class MapMessages {
    /**
     * This service's id. Corosync's own services use ids below 8, and Corosync ignores messages for unknown ids below
     * 64.
     */
    static final int SERVICE_ID = 32;

    static final int CHANGE = 0;
    static final int STATE = 1;
    static final int DIGEST_BYTES = 16;

    private static final int STATE_HEADER_BYTES = 64;
    private static final int REMOVED = -1;

    /** The approximate size of one state transfer message: a few packets on Ethernet. */
    private static final int PART_BYTES = 16_384;

    private static final int MAX_PARTS = 4096;

    private MapMessages() {}

    /** A request to set or remove a key. */
    record ChangeRequest(long number, String key, Optional<String> value) {}

    /** One part of a node's state. */
    record StatePart(RingId ring, int part, int parts, long count, byte[] digest, SortedMap<String, Change> changes) {}

    static ByteBuffer encode(ChangeRequest request) {
        byte[] key = bytes(request.key());
        byte[] value = request.value().map(MapMessages::bytes).orElse(new byte[0]);
        ByteBuffer message = message(CHANGE, RequestHeader.LENGTH + Long.BYTES + 2 * Integer.BYTES + key.length + value.length)
                .putLong(request.number());
        putStrings(message, key, value, request.value().isPresent());
        return message.flip();
    }

    /** Encodes a state as one or more messages. */
    static List<ByteBuffer> encode(MapState state, RingId ring) {
        List<SortedMap<String, Change>> parts = new ArrayList<>();
        SortedMap<String, Change> part = new TreeMap<>();
        int length = 0;
        for (Map.Entry<String, Change> entry : state.changes().entrySet()) {
            if (length >= PART_BYTES) {
                parts.add(part);
                part = new TreeMap<>();
                length = 0;
            }
            part.put(entry.getKey(), entry.getValue());
            length += lengthOf(entry);
        }
        parts.add(part);
        byte[] digest = state.digest();
        List<ByteBuffer> messages = new ArrayList<>();
        for (SortedMap<String, Change> next : parts) {
            messages.add(encode(new StatePart(ring, messages.size(), parts.size(), state.count(), digest, next)));
        }
        return messages;
    }

    private static int lengthOf(Map.Entry<String, Change> entry) {
        int valueBytes =
                entry.getValue().value().map(text -> bytes(text).length).orElse(0);
        return Long.BYTES + 3 * Integer.BYTES + bytes(entry.getKey()).length + valueBytes;
    }

    private static ByteBuffer encode(StatePart part) {
        int length = part.changes().entrySet().stream()
                .mapToInt(MapMessages::lengthOf)
                .sum();
        ByteBuffer message = message(STATE, STATE_HEADER_BYTES + length)
                .putLong(part.ring().sequence())
                .putInt(part.ring().representative())
                .putInt(part.part())
                .putInt(part.parts())
                .putInt(part.changes().size())
                .putLong(part.count())
                .put(part.digest());
        part.changes().forEach((key, change) -> {
            message.putLong(change.number()).putInt(change.writer());
            putStrings(
                    message,
                    bytes(key),
                    bytes(change.value().orElse("")),
                    change.value().isPresent());
        });
        return message.flip();
    }

    private static ByteBuffer message(int function, int lengthBytes) {
        return RequestHeader.message(SERVICE_ID, function, lengthBytes).position(RequestHeader.LENGTH);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void putStrings(ByteBuffer message, byte[] key, byte[] value, boolean present) {
        message.putInt(key.length).put(key).putInt(present ? value.length : REMOVED);
        if (present) {
            message.put(value);
        }
    }

    /** Decodes a change request. Returns empty if it is malformed, because any node in the ring can send anything. */
    static Optional<ChangeRequest> decodeRequest(ByteBuffer message) {
        try {
            ByteBuffer bytes = body(message);
            ChangeRequest request = new ChangeRequest(bytes.getLong(), key(bytes), value(bytes));
            return bytes.hasRemaining() ? Optional.empty() : Optional.of(request);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Decodes a part of a state. Returns empty if it is malformed. */
    static Optional<StatePart> decodeState(ByteBuffer message) {
        try {
            ByteBuffer bytes = body(message);
            long sequence = bytes.getLong();
            RingId ring = new RingId(bytes.getInt(), sequence);
            int part = bytes.getInt();
            int parts = bytes.getInt();
            int keys = bytes.getInt();
            long count = bytes.getLong();
            byte[] digest = new byte[DIGEST_BYTES];
            bytes.get(digest);
            SortedMap<String, Change> changes = new TreeMap<>();
            for (int i = 0; i < keys; i++) {
                long number = bytes.getLong();
                int writer = bytes.getInt();
                String key = key(bytes);
                changes.put(key, new Change(number, writer, value(bytes)));
            }
            boolean malformed = bytes.hasRemaining() || parts < 1 || parts > MAX_PARTS || part < 0 || part >= parts;
            return malformed ? Optional.empty() : Optional.of(new StatePart(ring, part, parts, count, digest, changes));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static ByteBuffer body(ByteBuffer message) {
        ByteBuffer bytes = message.slice().order(ByteOrder.LITTLE_ENDIAN);
        return bytes.position(RequestHeader.LENGTH);
    }

    private static String key(ByteBuffer bytes) {
        return text(bytes, bytes.getInt(), ReplicatedMap.MAX_KEY_BYTES);
    }

    private static Optional<String> value(ByteBuffer bytes) {
        int length = bytes.getInt();
        return length == REMOVED ? Optional.empty() : Optional.of(text(bytes, length, ReplicatedMap.MAX_VALUE_BYTES));
    }

    private static String text(ByteBuffer bytes, int length, int maxBytes) {
        if (length < 0 || length > maxBytes) {
            throw new IllegalArgumentException("A key or value has " + length + " bytes, expected 0 to " + maxBytes);
        }
        byte[] text = new byte[length];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
