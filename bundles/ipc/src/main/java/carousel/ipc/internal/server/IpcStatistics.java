package carousel.ipc.internal.server;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.CmapRange;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** The keys {@code stats.ipcs.*}. Only the event loop changes them, but any thread may read them. */
final class IpcStatistics {
    static final String PREFIX = "stats.ipcs.";

    /** By prefix, and therefore in the order of their keys. */
    private final NavigableMap<String, ConnectionStatistics> connections = new ConcurrentSkipListMap<>();

    private final AtomicLong closedConnections = new AtomicLong();

    void add(ConnectionStatistics connection) {
        connections.put(connection.prefix(), connection);
    }

    void remove(ConnectionStatistics connection) {
        connections.remove(connection.prefix());
        closedConnections.incrementAndGet();
    }

    void clear() {
        closedConnections.set(0);
        connections.values().forEach(ConnectionStatistics::clear);
    }

    /** Returns the entries of a range. Reads only the connections that the range touches. */
    NavigableMap<String, CmapValue> read(CmapRange range) {
        NavigableMap<String, CmapValue> section = new TreeMap<>();
        section.put(PREFIX + "global.active", CmapValue.unsigned64(connections.size()));
        section.put(PREFIX + "global.closed", CmapValue.unsigned64(closedConnections.get()));
        NavigableMap<String, CmapValue> found = range.copyFrom(section);
        String first = Objects.requireNonNullElse(connections.floorKey(range.start()), "");
        for (ConnectionStatistics connection : connections.tailMap(first, true).values()) {
            boolean isBeyond = connection.prefix().compareTo(range.start()) > 0 && !range.overlaps(connection.prefix());
            if (isBeyond || found.size() == range.limit()) {
                break;
            }
            section.clear();
            connection.put(section);
            range.addTo(found, section);
        }
        return found;
    }
}
