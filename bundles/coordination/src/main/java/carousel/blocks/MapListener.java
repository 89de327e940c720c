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

    /**
     * Reports, once, that the initial entries are complete, even if there are none. The listener has then received the
     * effect of every write that completed before the watch began, on any member. This call needs a majority, so it
     * waits while the member is unavailable.
     */
    default void initialized() {}
}
