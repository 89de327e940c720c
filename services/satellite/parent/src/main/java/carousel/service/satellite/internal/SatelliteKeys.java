package carousel.service.satellite.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the satellite list in cmap. The keys are stored rather than computed on request, because {@code
 * corosync-cmapctl} reads each of thousands of keys separately. Use it on the event loop only.
 */
final class SatelliteKeys {
    private static final String PREFIX = "runtime.satellites.";

    private @Nullable Icmap map;
    private @Nullable SatelliteOverview published;

    /** Writes the keys that have changed, or all keys if the cmap service was replaced. */
    void publish(@Nullable Icmap current, SatelliteOverview overview) {
        if (!Objects.equals(current, map)) {
            map = current;
            published = null;
        }
        SatelliteOverview before = published;
        if (current == null || overview.equals(before)) {
            return;
        }
        published = overview;
        Map<Integer, SatelliteStatus> previous = new HashMap<>();
        if (before != null) {
            before.satellites().forEach(satellite -> previous.put(satellite.nodeId(), satellite));
        }
        for (SatelliteStatus satellite : overview.satellites()) {
            if (!satellite.equals(previous.remove(satellite.nodeId()))) {
                replace(current, PREFIX + satellite.nodeId() + ".", keys(satellite));
            }
        }
        previous.keySet().forEach(id -> current.deleteAll(PREFIX + id + "."));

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

    /** Deletes all keys. */
    void close() {
        if (map != null) {
            map.deleteAll(PREFIX);
        }
    }
}
