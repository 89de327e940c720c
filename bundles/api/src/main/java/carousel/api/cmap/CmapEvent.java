package carousel.api.cmap;

import org.jspecify.annotations.Nullable;

/**
 * A change to one key.
 *
 * @param kind the kind of change
 * @param key the key that changed
 * @param newValue the new value, or null if the key was deleted
 * @param oldValue the previous value, or null if the key was added. When a counter changes, this equals {@code
 *     newValue}, as in Corosync
 */
public record CmapEvent(
        Kind kind,
        String key,
        @Nullable CmapValue newValue,
        @Nullable CmapValue oldValue) {

    /** The kind of change to a key. */
    public enum Kind {
        /** The key was deleted. */
        DELETE(1),
        /** The value changed. */
        MODIFY(2),
        /** The key was added. */
        ADD(4);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        /** Returns the number in Corosync's {@code cmap.h}, for example {@code CMAP_TRACK_DELETE}. */
        public int number() {
            return number;
        }
    }
}
