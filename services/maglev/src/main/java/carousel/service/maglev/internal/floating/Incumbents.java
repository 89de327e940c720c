package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.agreement.OwnerCandidacy;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Tenure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records which other members serve each set of addresses. They receive the result of the election and release the
 * addresses, so their successor needs no probes. A node that has left the ring without releasing them is not among them.
 * Use only on the event loop.
 */
final class Incumbents {
    /** How long a node may take to remove the addresses that it has given up. */
    private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Key(String name, int nodeId) {}

    private final Set<Key> serving = new HashSet<>();
    private final Map<Key, Long> releasedNanos = new HashMap<>();

    void delivered(int nodeId, OwnerCandidacy candidacy, long nowNanos) {
        for (Key key : Set.copyOf(serving)) {
            if (key.nodeId() == nodeId) {
                serving.remove(key);
                releasedNanos.put(key, nowNanos);
            }
        }
        candidacy.bids().forEach((name, bid) -> {
            if (bid.tenure() == Tenure.THIS_NODE) {
                serving.add(new Key(name, nodeId));
                releasedNanos.remove(new Key(name, nodeId));
            }
        });
    }

    void membershipChanged(Set<Integer> memberIds) {
        serving.removeIf(key -> !memberIds.contains(key.nodeId()));
    }

    /** Returns whether the result of {@link #of} will change without a message. */
    boolean awaitsRelease() {
        return !releasedNanos.isEmpty();
    }

    /** Returns the ids of the nodes that serve a set, or have just released it. */
    Set<Integer> of(String name, long nowNanos) {
        releasedNanos.values().removeIf(nanos -> nowNanos - nanos >= RELEASE_NANOS);
        return Stream.concat(serving.stream(), releasedNanos.keySet().stream())
                .filter(key -> key.name().equals(name))
                .map(Key::nodeId)
                .collect(Collectors.toUnmodifiableSet());
    }
}
