package carousel.service.maglev.internal.floating;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the probes and periodic announcements on each interface, because a switch with ARP inspection disables a port
 * at 15 frames per second. A pass offers all frames that are due. It offers those that were not sent again in the next
 * pass. Not thread-safe.
 */
final class ProbeBudget {
    /** A little more than a second, so that the limits also hold if some frames are delayed on their way. */
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1050);

    /** Each pace has its own limit for a window. */
    enum Pace {
        /** The only pace at rest. */
        ROUTINE(5),
        /** For the few probes that decide whether a host has fallen silent. */
        DOUBT(8),
        /** For the probes before a node first offers an address, and before it takes one. */
        IMMEDIATE(Integer.MAX_VALUE);

        private final int limit;

        Pace(int limit) {
            this.limit = limit;
        }
    }

    /** The purposes take turns, so that many frames for one cannot delay the others. */
    enum Purpose {
        NODE_OR_GATEWAY,
        NEIGHBOUR,
        TAKEOVER,
        CONFLICT,
        ANNOUNCEMENT
    }

    /** Sends a frame, and records that. */
    interface Sender {
        void send(long nowNanos);
    }

    /** {@code idleNanos} is the time since the last such frame. Within a purpose, the longest goes first. */
    record Offer(Pace pace, Purpose purpose, long idleNanos, Sender sender) {}

    private record Key(int link, Pace pace) {}

    private static final class Lane {
        final Deque<Long> sentNanos = new ArrayDeque<>();
        final List<Offer> offers = new ArrayList<>();
        final Deque<Purpose> turns = new ArrayDeque<>(List.of(Purpose.values()));
    }

    private final Map<Key, Lane> lanes = new HashMap<>();

    /** Offers a frame for the interface with the index {@code link}. */
    void offer(int link, Offer offer) {
        lanes.computeIfAbsent(new Key(link, offer.pace()), key -> new Lane())
                .offers
                .add(offer);
    }

    /** Sends as many of the offered frames as the limits allow, and discards the others. Returns whether it sent all. */
    boolean send(long nowNanos) {
        boolean sendsAll = true;
        for (Map.Entry<Key, Lane> entry : lanes.entrySet()) {
            Lane lane = entry.getValue();
            long allowance = allowance(lane, entry.getKey().pace(), nowNanos);
            sendsAll &= lane.offers.size() <= allowance;
            send(lane, allowance, nowNanos);
        }
        return sendsAll;
    }

    /** Discards the offers of a pass that has failed. */
    void discard() {
        lanes.values().forEach(lane -> lane.offers.clear());
    }

    private static long allowance(Lane lane, Pace pace, long nowNanos) {
        lane.sentNanos.removeIf(nanos -> nowNanos - nanos >= WINDOW_NANOS);
        long left = (long) pace.limit - lane.sentNanos.size();
        if (pace == Pace.IMMEDIATE || lane.sentNanos.isEmpty()) {
            return left;
        }
        // Spreads the frames, because a window that is used up at its start would delay the next probe by a second.
        return Math.min(left, Math.round((double) (nowNanos - lane.sentNanos.getLast()) * pace.limit / WINDOW_NANOS));
    }

    private static void send(Lane lane, long allowance, long nowNanos) {
        Map<Purpose, Deque<Offer>> queues = new EnumMap<>(Purpose.class);
        lane.offers.sort(Comparator.comparingLong(Offer::idleNanos).reversed());
        lane.offers.forEach(offer -> queues.computeIfAbsent(offer.purpose(), key -> new ArrayDeque<>())
                .add(offer));
        long left = Math.min(allowance, lane.offers.size());
        lane.offers.clear();
        while (left > 0) {
            Purpose purpose = lane.turns.removeFirst();
            lane.turns.addLast(purpose);
            Deque<Offer> queue = queues.get(purpose);
            if (queue != null && !queue.isEmpty()) {
                queue.removeFirst().sender().send(nowNanos);
                lane.sentNanos.addLast(nowNanos);
                left--;
            }
        }
    }
}
