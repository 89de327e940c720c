package carousel.api.transport;

import carousel.api.crypto.ClusterSecret;
import java.util.List;

/**
 * The cluster keys for transports that authenticate their peers. A key change passes through three states, so that all
 * members have a key in common at any time: the new key is accepted, then it is used, and then the old key is dropped.
 *
 * @param own the key with which this node authenticates itself
 * @param other a second key that peers may use during a change; the same as {@code own} at other times
 */
public record LinkKeys(ClusterSecret own, ClusterSecret other) {
    /** The value for a node that has no cluster key. */
    public static final LinkKeys NONE = of(ClusterSecret.NONE);

    /** Returns the keys for a node that uses and accepts only this key, as when no key change is in progress. */
    public static LinkKeys of(ClusterSecret key) {
        return new LinkKeys(key, key);
    }

    /** Returns the distinct keys with which a peer may authenticate itself. Keys that are not present are omitted. */
    public List<ClusterSecret> accepted() {
        return List.of(own, other).stream()
                .filter(ClusterSecret::isPresent)
                .distinct()
                .toList();
    }
}
