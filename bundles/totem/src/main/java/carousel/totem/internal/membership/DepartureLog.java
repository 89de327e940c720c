package carousel.totem.internal.membership;

import carousel.api.totem.Departure;
import carousel.api.totem.RingId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Remembers which nodes left the ring recently, and whether they announced it. */
public final class DepartureLog {
    private static final int MAX_DEPARTURES = 128;

    private record Entry(int nodeId, RingId ring, boolean announced, long nanos) {}

    private final Deque<Entry> entries = new ArrayDeque<>();

    void add(int nodeId, RingId ring, boolean announced, long nowNanos) {
        if (entries.size() == MAX_DEPARTURES) {
            entries.removeFirst();
        }
        entries.addLast(new Entry(nodeId, ring, announced, nowNanos));
    }

    /** Returns the departures, oldest first. */
    public List<Departure> recent(long nowNanos) {
        List<Departure> departures = new ArrayList<>();
        for (Entry entry : entries) {
            departures.add(new Departure(
                    entry.nodeId, entry.ring, entry.announced, TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.nanos)));
        }
        return List.copyOf(departures);
    }
}
