package carousel.totem.internal.failover;

import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the lease safe while nodes have different times, as during a reload, an upgrade or a rollback (protocol rule
 * O-14). A node waits only for its own longest promise after a restart, and only for the lease that it knows before it
 * takes over a singleton. The nodes with the longer times make up the difference.
 */
public final class PeerTimes {
    /** What a peer last published, and when this node first saw that process. It outlives the peer's absence. */
    private record PeerProcess(long id, long seenNanos, long evictionNanos) {}

    private final RingContext context;
    private final PeerMeasurements peers;
    private final Map<Integer, PeerProcess> processes = new HashMap<>();
    private long shortestEvictionNanos = Long.MAX_VALUE;
    private long longestEvictionNanos;

    PeerTimes(RingContext context, PeerMeasurements peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Reads the peers' notes. */
    void update() {
        processes.keySet().removeIf(nodeId -> !context.configuredNodes.contains(nodeId));
        shortestEvictionNanos = Long.MAX_VALUE;
        longestEvictionNanos = 0;
        for (int i = 0; i < context.configuredNodes.size(); i++) {
            int nodeId = context.configuredNodes.get(i);
            PeerProcess process = nodeId == context.nodeId ? null : read(nodeId);
            if (process != null) {
                shortestEvictionNanos = Math.min(shortestEvictionNanos, process.evictionNanos());
                longestEvictionNanos = Math.max(longestEvictionNanos, process.evictionNanos());
            }
        }
    }

    private @Nullable PeerProcess read(int nodeId) {
        RingNote note = peers.note(nodeId);
        PeerProcess known = processes.get(nodeId);
        if (note.evictionMillis() == 0) {
            return known;
        }
        long seenNanos = known != null && known.id() == note.processId() ? known.seenNanos() : context.loop.nanoTime();
        PeerProcess process =
                new PeerProcess(note.processId(), seenNanos, TimeUnit.MILLISECONDS.toNanos(note.evictionMillis()));
        processes.put(nodeId, process);
        return process;
    }

    /** Returns the longest lease that this node may hold, which is no longer than any peer expects. */
    public long ownLeaseNanos() {
        long ownNanos = peers.timing().leaseNanos();
        return shortestEvictionNanos < peers.timing().evictionNanos()
                ? Math.min(
                        ownNanos,
                        FailoverTiming.shortestFor(shortestEvictionNanos).leaseNanos())
                : ownNanos;
    }

    /** Returns the shortest eviction time of this node and its peers, which limits the interruption that a lease outlasts. */
    public long shortestEvictionNanos() {
        return Math.min(shortestEvictionNanos, peers.timing().evictionNanos());
    }

    /** Returns the promise for a peer that is not silent. It is shorter if the peer flaps (protocol rule U-14). */
    public long promiseNanos(int nodeId) {
        return peers.timing().promiseNanos(peers.penaltyNanos(nodeId));
    }

    /** Returns the longest promise that this node or a peer can have made. */
    public long longestPromiseNanos() {
        long ownNanos = peers.timing().promiseNanos();
        return longestEvictionNanos > peers.timing().evictionNanos()
                ? Math.max(
                        ownNanos,
                        FailoverTiming.longestFor(longestEvictionNanos).promiseNanos())
                : ownNanos;
    }

    /**
     * Returns how long a promise of a peer's previous process can still last, or 0. That process may have had this node's
     * times, whereas a peer with shorter times considers such promises expired earlier.
     */
    public long forgottenPromiseNanos(int nodeId) {
        PeerProcess process = nodeId == context.nodeId ? null : read(nodeId);
        return process == null || process.evictionNanos() >= peers.timing().evictionNanos()
                ? 0
                : Math.max(0, process.seenNanos() + peers.timing().promiseNanos() - context.loop.nanoTime());
    }
}
