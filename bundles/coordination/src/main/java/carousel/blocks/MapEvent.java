package carousel.blocks;

import java.util.Optional;

/**
 * The change of one key of a {@link DistributedMap}.
 *
 * @param <V> the type of the values
 * @param key the key
 * @param previous the value that the listener last received for the key, or empty if the key is new to the listener or
 *     the codec has rejected its last value
 * @param value the new value, or empty if the key was removed
 */
public record MapEvent<V>(String key, Optional<V> previous, Optional<V> value) {}
