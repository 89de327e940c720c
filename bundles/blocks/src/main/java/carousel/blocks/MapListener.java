package carousel.blocks;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the changes of a {@link DistributedMap}. Calls never run concurrently. A listener may block, throw and use
 * the map; that affects no other member.
 *
 * @param <V> the type of the values
 */
@FunctionalInterface
@ConsumerType
public interface MapListener<V> {
    /** Handles the change of one key. */
    void changed(MapEvent<V> event);
}
