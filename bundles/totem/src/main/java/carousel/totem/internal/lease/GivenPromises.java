package carousel.totem.internal.lease;

import carousel.api.knet.Connectivity;
import carousel.api.knet.PeerKind;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.failover.PeerTimes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** The promises that this node has made, and the wait that they impose on a ring (protocol rules O-1, O-4 to O-6). */
final class GivenPromises {
    /** The promise to one peer that was in a ring with this node. */
    private static final class Promise {
        /** The first and the last ring of the unbroken run of committed rings that contain the peer. */
        long firstRing;

        long lastRing;
        long endNanos;
        boolean isReleased;
    }

    /** A promise to a peer whose ring this node is not in. It is valid up to the peer's ring {@code lastRing}. */
    private record OutsidePromise(long lastRing, long endNanos) {}

    private final RingContext context;
    private final Map<Integer, Promise> byNode = new HashMap<>();
    private final Map<Integer, OutsidePromise> fromOutside = new HashMap<>();
    private final long startNanos;

    /** The peers that have reported, since this process started, that they need no wait after their own start. */
    private final NodeSet settledPeers = new NodeSet();

    private long lastCommittedRing;

    /** The last ring with a majority that this process has committed, or 0. */
    private long lastMajorityRing;

    private boolean isSettled;

    GivenPromises(RingContext context) {
        this.context = context;
        startNanos = context.loop.nanoTime();
    }

    /** Records the ring that this node has just committed. */
    void committed() {
        long nowNanos = context.loop.nanoTime();
        long sequence = context.ringId.sequence();
        for (int i = 0; i < context.newMembers.size(); i++) {
            int nodeId = context.newMembers.get(i);
            Promise promise = byNode.get(nodeId);
            if (promise == null) {
                promise = new Promise();
                promise.endNanos = nowNanos;
                promise.firstRing = sequence;
                byNode.put(nodeId, promise);
            } else if (promise.lastRing != lastCommittedRing) {
                promise.firstRing = sequence;
            }
            promise.lastRing = sequence;
            promise.isReleased = false;
        }
        lastCommittedRing = sequence;
        if (context.votes.isMajority(context.newMembers)) {
            lastMajorityRing = sequence;
        }
    }

    /**
     * Makes a promise to a member of the last committed ring, and writes it into a pong (protocol rule O-1).
     *
     * @param durationNanos how long to promise; nothing is promised unless it is positive
     * @param longestNanos the longest promise that this node makes
     * @return whether the pong has a promise
     */
    boolean write(int nodeId, long durationNanos, long longestNanos, ByteBuffer pong, int at) {
        long nowNanos = context.loop.nanoTime();
        boolean hasSettled = startWaitNanos(longestNanos) == 0;
        Promise promise = byNode.get(nodeId);
        if (promise == null || promise.lastRing != lastCommittedRing || promise.isReleased || durationNanos <= 0) {
            PromiseField.put(pong, at, hasSettled, 0, 0, 0);
            return false;
        }
        if (nowNanos + durationNanos - promise.endNanos > 0) {
            promise.endNanos = nowNanos + durationNanos;
        }
        PromiseField.put(pong, at, hasSettled, durationNanos, promise.firstRing, promise.lastRing);
        return true;
    }

    /**
     * Adds a promise to a pong that has none, if this node is in no majority and the peer's ring needs its votes (protocol
     * rule O-15). The peer then keeps its lease until a ring with this node may be committed.
     *
     * @param peerRing the peer's installed ring, or 0 if the peer needs no such promise
     */
    void writeFromOutside(int nodeId, long peerRing, long durationNanos, ByteBuffer pong, int at) {
        boolean isInMajority = lastMajorityRing == lastCommittedRing;
        if (peerRing == 0
                || durationNanos <= 0
                || isInMajority
                || Long.compareUnsigned(peerRing, lastMajorityRing) < 0) {
            return;
        }
        long endNanos = context.loop.nanoTime() + durationNanos;
        OutsidePromise earlier = fromOutside.getOrDefault(nodeId, new OutsidePromise(peerRing, endNanos));
        fromOutside.put(
                nodeId,
                new OutsidePromise(
                        Long.compareUnsigned(earlier.lastRing(), peerRing) > 0 ? earlier.lastRing() : peerRing,
                        earlier.endNanos() - endNanos > 0 ? earlier.endNanos() : endNanos));
        PromiseField.putFromOutside(pong, at, durationNanos, lastMajorityRing, peerRing);
    }

    /** Records whether a peer is past the wait after its start. Pass only answers to this process's own pings. */
    void peerSettled(int nodeId, boolean settled) {
        if (settled) {
            settledPeers.add(nodeId);
        } else {
            settledPeers.remove(nodeId);
        }
    }

    /**
     * Handles a peer's statement that it has discarded the promises of all rings up to a sequence (protocol rule O-6).
     * A statement that is older than the last ring with that peer is ignored, because the peer may hold new promises.
     *
     * @return whether this statement has released the promise
     */
    boolean release(int nodeId, long throughRing) {
        OutsidePromise outside = fromOutside.get(nodeId);
        boolean releasesOutside = outside != null && Long.compareUnsigned(throughRing, outside.lastRing()) >= 0;
        if (releasesOutside) {
            fromOutside.remove(nodeId);
        }
        Promise promise = byNode.get(nodeId);
        if (promise == null || promise.isReleased || Long.compareUnsigned(throughRing, promise.lastRing) < 0) {
            return releasesOutside;
        }
        promise.isReleased = true;
        return true;
    }

    boolean isReleased(int nodeId) {
        Promise promise = byNode.get(nodeId);
        return promise != null && promise.isReleased;
    }

    /** Returns the time until the promises to all nodes outside a ring have expired, or 0 (protocol rule O-4). */
    long waitNanos(NodeSet ring) {
        long nowNanos = context.loop.nanoTime();
        long waitNanos = 0;
        for (Map.Entry<Integer, Promise> entry : byNode.entrySet()) {
            if (!ring.contains(entry.getKey()) && !entry.getValue().isReleased) {
                waitNanos = Math.max(waitNanos, entry.getValue().endNanos - nowNanos);
            }
        }
        for (Map.Entry<Integer, OutsidePromise> entry : fromOutside.entrySet()) {
            if (!ring.contains(entry.getKey())) {
                waitNanos = Math.max(waitNanos, entry.getValue().endNanos() - nowNanos);
            }
        }
        return waitNanos;
    }

    /**
     * Returns how long the promises of a member's previous process can still forbid a ring, or 0 (protocol rules O-5,
     * O-14). They do not matter if other members that have forgotten no promise have a majority, because one of those has
     * then promised every node that holds a lease.
     */
    long restartWaitNanos(NodeSet ring, long longestNanos, PeerTimes peerTimes) {
        long ownWaitNanos = startWaitNanos(longestNanos);
        long waitNanos = ownWaitNanos;
        long settledVotes = 0;
        for (int i = 0; i < ring.size(); i++) {
            int nodeId = ring.get(i);
            long forgottenNanos = peerTimes.forgottenPromiseNanos(nodeId);
            waitNanos = Math.max(waitNanos, forgottenNanos);
            boolean hasSettled =
                    nodeId == context.nodeId ? ownWaitNanos == 0 : forgottenNanos == 0 && hasForgottenNothing(nodeId);
            settledVotes += hasSettled ? context.votes.of(nodeId) : 0;
        }
        return context.votes.isMajority(settledVotes) || !mayOthersHoldPromises(ring) ? 0 : waitNanos;
    }

    /** A node that has released this process has discarded the promises of every earlier process too. */
    private boolean mayOthersHoldPromises(NodeSet ring) {
        for (int i = 0; i < context.configuredNodes.size(); i++) {
            int nodeId = context.configuredNodes.get(i);
            if (!ring.contains(nodeId) && !isReleased(nodeId)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasForgottenNothing(int nodeId) {
        Connectivity links = context.network.connectivity();
        boolean makesNoPromises = links.kind(nodeId) != PeerKind.UNKNOWN && !links.hasHeartbeatUser(nodeId);
        return makesNoPromises || settledPeers.contains(nodeId);
    }

    private long startWaitNanos(long longestNanos) {
        long waitNanos = startNanos + longestNanos - context.loop.nanoTime();
        isSettled |= waitNanos <= 0; // a reload that lengthens the promises does not start the wait again
        return isSettled ? 0 : waitNanos;
    }

    long startNanos() {
        return startNanos;
    }
}
