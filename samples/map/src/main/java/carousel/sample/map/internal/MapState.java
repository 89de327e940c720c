package carousel.sample.map.internal;

import carousel.sample.map.ReplicatedMap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The latest change of each key and the total number of changes. The state depends only on the changes, so nodes that
 * apply the same changes in the same order have equal states.
 *
 * <p>Removed keys are kept as tombstones; otherwise a partition that missed the removal would restore them. Only the
 * latest {@link ReplicatedMap#MAX_KEYS} tombstones are kept.
 */
final class MapState {
    private final TreeMap<String, Change> changes;
    private long count;
    private int keys;

    MapState() {
        this(new TreeMap<>(), 0);
    }

    MapState(SortedMap<String, Change> changes, long count) {
        this.changes = new TreeMap<>(changes);
        this.count = count;
        keys = (int) this.changes.values().stream()
                .filter(change -> change.value().isPresent())
                .count();
    }

    /** Applies a change. Returns false if the map is full. */
    boolean change(String key, Optional<String> value, int writer) {
        boolean isNew = get(key).isEmpty() && value.isPresent();
        if (isNew && keys >= ReplicatedMap.MAX_KEYS) {
            return false;
        }
        set(key, new Change(++count, writer, value));
        pruneTombstones();
        return true;
    }

    private void set(String key, Change change) {
        Change before = changes.put(key, change);
        keys += change.value().isPresent() ? 1 : 0;
        keys -= before != null && before.value().isPresent() ? 1 : 0;
    }

    private void pruneTombstones() {
        while (changes.size() - keys > ReplicatedMap.MAX_KEYS) {
            changes.entrySet().stream()
                    .filter(entry -> entry.getValue().value().isEmpty())
                    .min(Comparator.comparing(Map.Entry::getValue))
                    .ifPresent(oldest -> changes.remove(oldest.getKey()));
        }
    }

    /**
     * Adopts the newer changes of another partition's state. The result does not depend on the order of the merges. It
     * may exceed the limit on the number of keys.
     */
    void merge(MapState other) {
        other.changes.forEach((key, theirs) -> {
            Change ours = changes.get(key);
            if (ours == null || ours.compareTo(theirs) < 0) {
                set(key, theirs);
            }
        });
        count = Math.max(count, other.count);
    }

    /**
     * Discards the oldest records of removed keys (tombstones). Call it after the states of all partitions have been
     * merged; any earlier, the result would depend on the merge order.
     */
    void merged() {
        pruneTombstones();
    }

    Optional<String> get(String key) {
        Change last = changes.get(key);
        return last == null ? Optional.empty() : last.value();
    }

    SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>();
        changes.forEach((key, change) -> change.value().ifPresent(value -> values.put(key, value)));
        return values;
    }

    /** Returns the latest change of each key, without copying. */
    SortedMap<String, Change> changes() {
        return changes;
    }

    /** Returns the total number of changes applied so far. */
    long count() {
        return count;
    }

    MapState copy() {
        return new MapState(changes, count);
    }

    /** Returns a 16-byte hash that identifies this state. */
    byte[] digest() {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(ByteBuffer.allocate(Long.BYTES).putLong(count).flip());
            changes.forEach((key, change) -> {
                byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
                byte[] value = change.value().orElse("").getBytes(StandardCharsets.UTF_8);
                digest.update(ByteBuffer.allocate(5 * Integer.BYTES)
                        .putLong(change.number())
                        .putInt(change.writer())
                        .putInt(keyBytes.length)
                        .putInt(change.value().isPresent() ? value.length : -1)
                        .flip());
                digest.update(keyBytes);
                digest.update(value);
            });
            return java.util.Arrays.copyOf(digest.digest(), MapMessages.DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java runtime supports SHA-256", e);
        }
    }
}
