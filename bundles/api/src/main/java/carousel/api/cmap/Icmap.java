package carousel.api.cmap;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Gives the node's own bundles direct access to {@link CmapMap#ICMAP}, to publish their state and to watch keys
 * (services reference 5). Applications use {@link Cmap} instead. Through this interface no key is read-only, and
 * setting a configuration key changes only the key, not the node's behaviour.
 *
 * <p>The cmap bundle registers this service. All methods are thread-safe and do not block. The service can disappear
 * and return with only the configuration keys. A bundle that publishes keys should therefore use an optional dynamic
 * reference and write all its keys again whenever the service is bound.
 *
 * <p>A key has {@value #MIN_KEY_LENGTH} to {@value #MAX_KEY_LENGTH} characters from the set {@code a-z A-Z 0-9 . _ - /
 * :}. A value has at most {@value #MAX_VALUE_BYTES} bytes; strings are measured in UTF-8. Methods throw a {@link
 * carousel.api.CorosyncException} with NAME_TOO_LONG for an invalid key, and with INVALID_PARAM for a value that is too
 * long.
 */
@ProviderType
public interface Icmap {
    /** The minimum length of a key in characters. */
    int MIN_KEY_LENGTH = 3;

    /** The maximum length of a key in characters. */
    int MAX_KEY_LENGTH = 255;

    /** The maximum size of a string or binary value. */
    int MAX_VALUE_BYTES = 16_384;

    /** Returns the value of a key, or null if it does not exist. Keys of a {@link StatisticsSource} are not visible. */
    @Nullable
    CmapValue get(String key);

    /**
     * Sets the value of a key. The new value may have a different type than the old one. Setting an equal value does
     * not notify listeners.
     */
    void set(String key, CmapValue value);

    /**
     * Sets several keys atomically. If one key or value is invalid, none is set. Listeners receive the changes sorted
     * by key.
     */
    void setAll(Map<String, CmapValue> values);

    /**
     * Deletes a key.
     *
     * @return whether the key existed
     */
    boolean delete(String key);

    /**
     * Deletes all keys that start with a prefix.
     *
     * @throws carousel.api.CorosyncException INVALID_PARAM if the prefix is empty
     */
    void deleteAll(String prefix);

    /**
     * Returns a snapshot of the entries whose keys start with a prefix, sorted by the bytes of the key. The empty
     * prefix selects all entries.
     */
    NavigableMap<String, CmapValue> entries(String prefix);

    /**
     * Watches a key until the returned handle is closed.
     *
     * @param kinds the kinds of change to report
     * @param executor runs the listener, and must never do so inside {@code execute}. Changes are submitted in order.
     *     The listener receives them in order and one at a time if the executor runs tasks that way, as the event loop
     *     does
     */
    CmapTrack track(String key, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener);

    /**
     * Watches all keys that start with a prefix until the returned handle is closed.
     *
     * @param prefix the prefix, or the empty string for all keys
     * @param kinds the kinds of change to report
     * @param executor runs the listener, with the same requirements as for {@link #track}
     */
    CmapTrack trackAll(String prefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener);
}
