package carousel.totem.internal.failover;

import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Keeps an evicted node from rejoining the majority until the path between them works in both directions (protocol rule
 * U-5). Otherwise a node that can send but not receive would stall the ring with each datagram, until it is evicted
 * again.
 */
final class Readmission {
    private final RingContext context;
    private final Peers peers;
    private final Set<Integer> separatedFrom = new HashSet<>();
    private final Map<Integer, Long> slowSinceNanos = new HashMap<>();

    Readmission(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    void separated(int nodeId) {
        separatedFrom.add(nodeId);
    }

    /** Stops tracking the separated nodes that are members of the newly installed ring. */
    void installed() {
        separatedFrom.removeIf(context.members::contains);
        slowSinceNanos.keySet().retainAll(separatedFrom);
    }

    /** Returns whether a node may rejoin. An evicted node with a slow path first gets time to quarantine itself. */
    boolean admits(int nodeId) {
        if (!separatedFrom.contains(nodeId) || peers.isLegacy(nodeId) || peers.isHealthy(nodeId)) {
            return true;
        }
        if (!peers.isReachable(nodeId)) {
            slowSinceNanos.remove(nodeId);
            return false;
        }
        long nowNanos = context.loop.nanoTime();
        return nowNanos - slowSinceNanos.computeIfAbsent(nodeId, id -> nowNanos)
                >= 3 * peers.timing().evictionNanos();
    }
}
