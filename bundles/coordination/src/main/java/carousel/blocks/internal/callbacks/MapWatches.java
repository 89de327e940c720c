package carousel.blocks.internal.callbacks;

import carousel.blocks.internal.objects.Tree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The watches of one member's maps. A change visits only the watches whose prefixes match its keys, and a map without
 * watches costs one lookup. Thread-safe; no method blocks.
 */
public final class MapWatches<V> {
    /** The watches of one table. Guarded by the enclosing instance. */
    private static final class Watched<V> {
        final NavigableMap<String, Set<MapWatch<V>>> byPrefix = new TreeMap<>();

        /** The last reported version. If each watch kept its own, rarely notified ones would retain old versions. */
        Tree<V> latest = Tree.empty();
    }

    private final Function<String, Tree<V>> tables;
    private final Map<String, Watched<V>> watched = new ConcurrentHashMap<>();

    /** @param tables returns the current version of a table */
    public MapWatches(Function<String, Tree<V>> tables) {
        this.tables = tables;
    }

    /** Reports the current entries to a watch, and then their changes. */
    public synchronized void add(String table, MapWatch<V> watch) {
        Watched<V> watches = watched.get(table);
        if (watches == null) {
            watches = new Watched<>();
            watched.put(table, watches); // This precedes the read, so that every later version is reported.
            watches.latest = tables.apply(table);
        }
        watches.byPrefix
                .computeIfAbsent(watch.prefix(), prefix -> new LinkedHashSet<>())
                .add(watch);
        watch.start(watches.latest);
    }

    /** Discards a watch's queued changes, and reports no further ones. Does nothing if it was removed before. */
    public synchronized void remove(String table, MapWatch<V> watch) {
        watch.close();
        Watched<V> watches = watched.get(table);
        Set<MapWatch<V>> ofPrefix = watches == null ? null : watches.byPrefix.get(watch.prefix());
        if (watches != null && ofPrefix != null && ofPrefix.remove(watch) && ofPrefix.isEmpty()) {
            watches.byPrefix.remove(watch.prefix());
            if (watches.byPrefix.isEmpty()) {
                watched.remove(table);
            }
        }
    }

    public boolean isWatched(String table) {
        return watched.containsKey(table);
    }

    /** Reports that a table's current version differs from the previous one in at most these distinct keys. */
    public void entriesChanged(String table, Collection<String> keys) {
        Watched<V> watches = watched.get(table);
        if (watches != null) {
            report(table, watches, keys);
        }
    }

    private synchronized void report(String table, Watched<V> watches, Collection<String> keys) {
        Tree<V> before = watches.latest;
        Tree<V> after = tables.apply(table);
        watches.latest = after;
        Map<String, List<String>> keysByPrefix = new LinkedHashMap<>();
        for (String key : keys) {
            for (String prefix : prefixesOf(key, watches.byPrefix)) {
                keysByPrefix
                        .computeIfAbsent(prefix, absent -> new ArrayList<>())
                        .add(key);
            }
        }
        keysByPrefix.forEach((prefix, matching) -> Objects.requireNonNull(watches.byPrefix.get(prefix))
                .forEach(watch -> watch.entriesChanged(before, after, matching)));
    }

    /** Returns the prefixes that a key starts with. The number of searches is limited by the length of the key. */
    private static List<String> prefixesOf(String key, NavigableMap<String, ?> prefixes) {
        List<String> found = new ArrayList<>();
        String candidate = prefixes.floorKey(key);
        while (candidate != null) {
            if (key.startsWith(candidate)) {
                found.add(candidate);
                candidate = prefixes.lowerKey(candidate);
            } else {
                // The candidate sorts before the key, so they differ within both. A longer prefix of the key than
                // their common part would sort after the candidate, and has been found already.
                int common = 0;
                while (key.charAt(common) == candidate.charAt(common)) {
                    common++;
                }
                candidate = prefixes.floorKey(key.substring(0, common));
            }
        }
        return found;
    }

    /** Reports that the current version of each table may differ from the previous one in any key. */
    public synchronized void replaced() {
        watched.forEach((table, watches) -> {
            Tree<V> before = watches.latest;
            Tree<V> after = tables.apply(table);
            watches.latest = after;
            watches.byPrefix.values().forEach(ofPrefix -> ofPrefix.forEach(watch -> watch.replaced(before, after)));
        });
    }
}
