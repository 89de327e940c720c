package carousel.service.cpg.internal.members;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The point in the ring's order at which satellites pass from its sender to another parent. It is the payload of a
 * marker message, big endian: the marker number 0 (u64), the new parent (u32), and the satellites (u32 each).
 */
public record MoveMark(int parentId, List<Integer> satellites) {
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    public ByteBuffer payload() {
        ByteBuffer payload = ByteBuffer.allocate(HEADER_BYTES + satellites.size() * Integer.BYTES);
        payload.putLong(0).putInt(parentId);
        satellites.forEach(payload::putInt);
        return payload.flip();
    }

    /** Returns the mark in a marker's payload, or null if the marker has another purpose. */
    public static @Nullable MoveMark read(ByteBuffer payload) {
        ByteBuffer in = payload.slice();
        if (in.remaining() < HEADER_BYTES || in.getLong() != 0) {
            return null;
        }
        int parentId = in.getInt();
        List<Integer> satellites = new ArrayList<>();
        while (in.remaining() >= Integer.BYTES) {
            satellites.add(in.getInt());
        }
        return new MoveMark(parentId, satellites);
    }
}
