package carousel.ipc.internal.cmap;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.CmapRange;
import carousel.api.internal.DirectCmap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the maps for all connections. An iteration is its last key, and a page of the following keys. Pages are
 * only a cache: the oldest are dropped when there are too many, and read again on demand. Use it on the event loop only.
 */
final class Iterations {
    static final int PAGE_KEYS = 32;

    /** The heap that allows one more key in the pages. A key needs up to 400 bytes. */
    private static final int HEAP_BYTES_PER_KEY = 16 << 10;

    /**
     * A key as an iteration reports it. It has no stored value, which may be large and could outlive its key here.
     *
     * @param counter the value of a statistics key, or null
     * @param readNanos when the key was read
     */
    record Listed(
            String key, int type, int lengthBytes, @Nullable CmapValue counter, long readNanos) {}

    /** The result of a read. {@code isLast} means that no keys follow it. */
    record Page(NavigableMap<String, CmapValue> entries, boolean isLast, long readNanos) {}

    private final Cmap cmap;
    private final long maxCachedKeys;

    /** The iterations that have a page, oldest page first. */
    private final LinkedHashSet<Iteration> cached = new LinkedHashSet<>();

    private long cachedKeys;

    Iterations(Cmap cmap, long heapBytes) {
        this.cmap = cmap;
        maxCachedKeys = heapBytes / HEAP_BYTES_PER_KEY;
    }

    Iteration begin(CmapMap map, String prefix) {
        return new Iteration(map, prefix);
    }

    long cachedKeys() {
        return cachedKeys;
    }

    /** One iteration of a client. */
    final class Iteration {
        private final CmapMap map;
        private final String prefix;
        private String lastKey = "";
        private List<Listed> page = List.of();
        private int position;
        private boolean isLastPage;

        private Iteration(CmapMap map, String prefix) {
            this.map = map;
            this.prefix = prefix;
        }

        /** Returns whether {@link #next} must be preceded by {@link #read} and {@link #accept}. */
        boolean needsPage() {
            return position == page.size() && !isLastPage;
        }

        /** Reads the keys after the last one. A satellite gets them from its parent, which sends all of them. */
        CompletableFuture<Page> read(long nowNanos) {
            if (cmap instanceof DirectCmap direct) {
                return direct.page(map, new CmapRange(prefix, lastKey, PAGE_KEYS))
                        .thenApply(entries -> new Page(entries, entries.size() < PAGE_KEYS, nowNanos));
            }
            String after = lastKey;
            return cmap.entries(map, prefix).thenApply(all -> new Page(all.tailMap(after, false), true, nowNanos));
        }

        void accept(Page read) {
            dropPage();
            page = new ArrayList<>();
            read.entries().forEach((key, value) -> page.add(listed(key, value, read.readNanos())));
            isLastPage = read.isLast();
            cachedKeys += page.size();
            while (cachedKeys > maxCachedKeys && !cached.isEmpty()) {
                cached.getFirst().dropPage();
            }
            cached.add(this);
        }

        private Listed listed(String key, CmapValue value, long readNanos) {
            boolean isCounter = map == CmapMap.STATS;
            int lengthBytes = isCounter && value.type() == CmapType.STRING ? 0 : ValueBytes.of(value).length;
            return new Listed(key, value.type().code(), lengthBytes, isCounter ? value : null, readNanos);
        }

        /** Returns the next key, or null at the end. */
        @Nullable
        Listed next() {
            if (position == page.size()) {
                return null;
            }
            Listed next = page.get(position++);
            lastKey = next.key();
            return next;
        }

        /** Frees the page. Call it at the latest when the client ends the iteration. */
        void dropPage() {
            cached.remove(this);
            cachedKeys -= page.size();
            isLastPage &= position == page.size();
            page = List.of();
            position = 0;
        }
    }
}
