package carousel.service.cmap.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits what clients can make the node hold in cmap. The node's own bundles are not limited.
 *
 * @param heapBytes the maximum size of the Java heap
 */
record CmapLimits(long heapBytes) {
    /** The keys that one section of the configuration may have. A change of one of them checks all of them. */
    static final int MAX_SECTION_KEYS = 1024;

    /** The heap that the objects of a stored key or an event need in addition to their content. */
    private static final int OVERHEAD_BYTES = 128;

    private static final int HEAP_BYTES_PER_TRACKER = 8 << 10;

    /** An operator must be able to control a node whose map an application has filled. */
    private static final List<String> CONTROL_PREFIXES =
            List.of("logging.", "maglev.", "quorum.", "resources.", "runtime.", "totem.", "uidgid.");

    static CmapLimits ofHeap() {
        return new CmapLimits(Runtime.getRuntime().maxMemory());
    }

    /** Returns the size up to which a client may fill the map by writing this key. */
    long storedBytes(String key) {
        long bytes = heapBytes / 8;
        return KeyValidation.hasPrefix(key, CONTROL_PREFIXES) ? bytes + bytes / 8 : bytes;
    }

    /** Returns the limit on the events that listeners have not handled yet. */
    long eventBytes() {
        return heapBytes / 8;
    }

    long trackers() {
        return heapBytes / HEAP_BYTES_PER_TRACKER;
    }

    /** Estimates the heap that a stored key needs. Returns 0 for a key without a value. */
    static long sizeBytes(String key, @Nullable CmapValue value) {
        return value == null ? 0 : OVERHEAD_BYTES + key.length() + contentBytes(value);
    }

    static long sizeBytes(CmapEvent event) {
        return sizeBytes(event.key(), event.newValue()) + sizeBytes(event.key(), event.oldValue());
    }

    private static int contentBytes(CmapValue value) {
        if (value instanceof CmapValue.StringValue string) {
            return string.text().length() * (isLatin1(string.text()) ? 1 : 2);
        }
        return value instanceof CmapValue.BinaryValue binary
                ? binary.bytes().length
                : value.type().sizeBytes();
    }

    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }
}
