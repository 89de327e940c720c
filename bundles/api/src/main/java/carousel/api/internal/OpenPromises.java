package carousel.api.internal;

import java.util.Map;

/**
 * The promises of the quorum lease that a node still had to keep when it stopped cleanly (totem-protocol O-16). Immutable.
 *
 * @param remainingMillis how much longer the longest of them lasted
 * @param lastRingByHolder the sequence of the last ring for which a node had a promise, by node id
 */
public record OpenPromises(long remainingMillis, Map<Integer, Long> lastRingByHolder) {
    /** Makes an immutable copy of the map. */
    public OpenPromises {
        lastRingByHolder = Map.copyOf(lastRingByHolder);
    }
}
