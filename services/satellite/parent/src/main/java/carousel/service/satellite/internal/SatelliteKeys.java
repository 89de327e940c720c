package carousel.service.satellite.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.service.satellite.internal.send.Pacer;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the satellites' keys in cmap. The satellite list is stored rather than computed on request, because {@code
 * corosync-cmapctl} reads each of thousands of keys separately. Use it on the event loop only.
 */
final class SatelliteKeys {
    private static final String PREFIX = "runtime.satellites.";

    /** Each satellite has up to eight keys, and each change of a key may notify trackers. */
    static final int MAX_SATELLITES_PER_TURN = 32;

    private final Pacer pacer;
    private final Map<Integer, SatelliteStatus> written = new HashMap<>();

    /** The satellites whose keys are out of date, with their new status, or with none if they were removed. */
    private final NavigableMap<Integer, Optional<SatelliteStatus>> unwritten = new TreeMap<>();

    /** The keys below {@code satellite.NODEID.} that each satellite has written on this node. */
    private final Map<Integer, Set<String>> ownKeys = new HashMap<>();

    private @Nullable Icmap map;
    private @Nullable SatelliteOverview published;
    private boolean isScheduled;

    SatelliteKeys(Pacer pacer) {
        this.pacer = pacer;
    }

    /** Writes the keys that have changed, or all keys if the cmap service was replaced. Many take several turns. */
    void publish(@Nullable Icmap current, SatelliteOverview overview) {
        if (!Objects.equals(current, map)) {
            map = current;
            published = null;
            written.clear();
        }
        if (current == null || overview.equals(published)) {
            return;
        }
        published = overview;
        unwritten.clear();
        Set<Integer> removed = new HashSet<>(written.keySet());
        for (SatelliteStatus satellite : overview.satellites()) {
            removed.remove(satellite.nodeId());
            if (!satellite.equals(written.get(satellite.nodeId()))) {
                unwritten.put(satellite.nodeId(), Optional.of(satellite));
            }
        }
        removed.forEach(id -> unwritten.put(id, Optional.empty()));
        writeSome();

        Map<String, CmapValue> parents = new HashMap<>();
        for (SatelliteOverview.Parent parent : overview.parents()) {
            String id = Integer.toUnsignedString(parent.nodeId());
            parents.put(id + ".satellites", CmapValue.unsigned32(parent.satelliteCount()));
            parents.put(id + ".draining", CmapValue.unsigned8(parent.draining() ? 1 : 0));
        }
        replace(current, PREFIX + "parents.", parents);
        current.set(
                PREFIX + "rebalancing",
                CmapValue.of(overview.rebalancing().state().label()));
    }

    private void writeSome() {
        Icmap current = map;
        if (current == null) {
            return;
        }
        for (int i = 0; i < MAX_SATELLITES_PER_TURN && !unwritten.isEmpty(); i++) {
            Map.Entry<Integer, Optional<SatelliteStatus>> next = unwritten.pollFirstEntry();
            SatelliteStatus satellite = next.getValue().orElse(null);
            written.compute(next.getKey(), (id, before) -> satellite);
            replace(current, PREFIX + next.getKey() + ".", satellite == null ? Map.of() : keys(satellite));
        }
        if (!unwritten.isEmpty() && !isScheduled) {
            isScheduled = true;
            pacer.add(_ -> {
                isScheduled = false;
                writeSome();
            });
        }
    }

    private static Map<String, CmapValue> keys(SatelliteStatus satellite) {
        Map<String, CmapValue> keys = new HashMap<>();
        keys.put("name", CmapValue.of(satellite.name()));
        keys.put("address", CmapValue.of(satellite.address()));
        keys.put("parent", CmapValue.unsigned32(Integer.toUnsignedLong(satellite.parentId())));
        keys.put("state", CmapValue.of(satellite.state().label()));
        if (satellite.parentId() == 0) {
            keys.put("reason", CmapValue.of(satellite.reason()));
        }
        if (satellite.pinnedParentId() != 0) {
            keys.put("pinned_parent", CmapValue.unsigned32(Integer.toUnsignedLong(satellite.pinnedParentId())));
        }
        if (!satellite.release().isEmpty()) {
            keys.put("release", CmapValue.of(satellite.release()));
        }
        Instant expiry = satellite.certificateExpiry();
        if (expiry != null) {
            keys.put("certificate_expiry", CmapValue.unsigned64(expiry.getEpochSecond()));
        }
        return keys;
    }

    /** Replaces the keys below a prefix. Trackers receive no event for a key that keeps its value. */
    private static void replace(Icmap map, String prefix, Map<String, CmapValue> values) {
        Map<String, CmapValue> keys = new HashMap<>();
        values.forEach((name, value) -> keys.put(prefix + name, value));
        map.setAll(keys);
        map.entries(prefix).keySet().stream()
                .filter(key -> !keys.containsKey(key))
                .forEach(map::delete);
    }

    /** Notes that a satellite has set or deleted one of its own keys. */
    void ownKeyWritten(int satellite, String key) {
        Set<String> names = ownKeys.computeIfAbsent(satellite, _ -> new HashSet<>());
        if (map != null && map.get(key) == null) {
            names.remove(key);
        } else {
            names.add(key);
        }
    }

    /**
     * Deletes the own keys of a satellite that may have written newer values on another parent. After a restart, the
     * satellite could not tell that these are older.
     */
    void discardOwnKeys(int satellite) {
        Set<String> names = ownKeys.remove(satellite);
        if (names != null && map != null) {
            names.forEach(map::delete);
        }
    }

    /** Returns the satellites that have written own keys on this node. */
    List<Integer> writers() {
        return List.copyOf(ownKeys.keySet());
    }

    /** Deletes the satellite list. */
    void close() {
        unwritten.clear();
        if (map != null) {
            map.deleteAll(PREFIX);
        }
    }
}
