package carousel.sample.map.internal;

import carousel.api.totem.RingId;
import carousel.sample.map.internal.MapMessages.StatePart;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One synchronisation round, in which each distinct state in the new ring is sent once. Usually most members have the
 * same state; only the first of them to get the token sends it.
 */
final class StateExchange {
    private final RingId ring;
    private final MapState own;
    private final ByteBuffer ownDigest;

    /** The parts received so far of an incomplete state. */
    private static final class PartialState {
        final TreeMap<String, Change> changes = new TreeMap<>();
        int parts;
    }

    private final Map<Integer, PartialState> partialStates = new HashMap<>();

    /** The complete states, by digest. */
    private final Map<ByteBuffer, MapState> completeStates = new HashMap<>();

    /** The parts of this member's state that are still to be sent. Null until the first call of {@link #send}. */
    private Deque<ByteBuffer> unsent;

    StateExchange(RingId ring, MapState own) {
        this.ring = ring;
        this.own = own;
        ownDigest = ByteBuffer.wrap(own.digest());
    }

    /**
     * Sends this member's state, unless an equal state has already arrived.
     *
     * @param sender sends a message and returns whether the ring accepted it
     * @return true if nothing is left to send
     */
    boolean send(Predicate<ByteBuffer> sender) {
        if (unsent == null) {
            unsent = new ArrayDeque<>();
            if (!completeStates.containsKey(ownDigest)) {
                unsent.addAll(MapMessages.encode(own, ring));
            }
        }
        while (!unsent.isEmpty() && sender.test(unsent.peek())) {
            unsent.remove();
        }
        return unsent.isEmpty();
    }

    /** Adds a part of a state. Ignores parts that belong to another ring or are out of sequence. */
    void received(int senderNodeId, StatePart part) {
        if (!part.ring().equals(ring)) {
            return;
        }
        PartialState partial = partialStates.computeIfAbsent(senderNodeId, id -> new PartialState());
        if (part.part() != partial.parts) {
            return;
        }
        partial.parts++;
        partial.changes.putAll(part.changes());
        if (partial.parts == part.parts()) {
            MapState state = new MapState(partial.changes, part.count());
            if (Arrays.equals(state.digest(), part.digest())) {
                completeStates.put(ByteBuffer.wrap(part.digest()), state);
            }
        }
    }

    /** Returns the merged state, which is the same on all members. */
    MapState merged() {
        MapState merged = own.copy();
        completeStates.values().forEach(merged::merge);
        merged.merged();
        return merged;
    }
}
