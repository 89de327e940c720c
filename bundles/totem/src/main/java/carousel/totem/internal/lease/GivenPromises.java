package carousel.totem.internal.lease;

import carousel.api.internal.OpenPromises;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;

/** The promises that this node has made, and the wait that they impose on a ring (protocol rules O-1, O-4, O-6, O-20). */
final class GivenPromises {
    /** The promise to one peer that was in a ring with this node. */
    private static final class Promise {
        /** The first and the last ring of the unbroken run of committed rings that contain the peer. */
        long firstRing;

        long lastRing;
        long endNanos;
        boolean isReleased;

        /** The peer's newest release, or 0. It can be too old for this promise, but not for that of a stopped node. */
        long releasedThroughRing;

        /** The peer's process that holds the promise, or empty until a note has shown it. */
        OptionalLong holder = OptionalLong.empty();

        /** Only a process that has installed this ring or a later one becomes the holder. */
        long holderRing;

        /** Whether a note of another process has arrived in this ring. */
        boolean hasOtherProcess;

        /** When the promise to an earlier holder ends, which no release shortens. */
        long earlierEndNanos;

        long remainingNanos(long nowNanos) {
            return (isReleased ? earlierEndNanos : endNanos) - nowNanos;
        }
    }

    /** A promise to a peer whose ring this node is not in. It is valid up to the peer's ring {@code lastRing}. */
    private record OutsidePromise(long lastRing, long endNanos) {}

    private final RingContext context;
    private final Map<Integer, Promise> byNode = new HashMap<>();
    private final Map<Integer, OutsidePromise> fromOutside = new HashMap<>();

    private long lastCommittedRing;

    /** The last ring with a majority that this process has committed, or 0. */
    private long lastMajorityRing;

    GivenPromises(RingContext context) {
        this.context = context;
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
                promise.earlierEndNanos = nowNanos;
                promise.firstRing = sequence;
                byNode.put(nodeId, promise);
            } else if (promise.lastRing != lastCommittedRing) {
                promise.firstRing = sequence;
            }
            if (promise.isReleased || promise.endNanos - nowNanos <= 0) {
                promise.holder = OptionalLong.empty();
                promise.holderRing = sequence;
            }
            promise.hasOtherProcess = false;
            promise.lastRing = sequence;
            promise.isReleased = false;
        }
        lastCommittedRing = sequence;
        if (context.votes.isMajority(context.newMembers)) {
            lastMajorityRing = sequence;
        }
    }

    /** Makes further promises useless to an earlier process of a member that comes from another ring (O-20). */
    void restartRun(int nodeId) {
        Promise promise = byNode.get(nodeId);
        if (promise != null) {
            promise.firstRing = promise.lastRing;
        }
    }

    /**
     * Learns from a note which of a peer's processes holds the promise (protocol rule O-20).
     *
     * @param ring the ring in which that process accepts promises, or 0
     * @return whether that process may release the promise
     */
    boolean identify(int nodeId, long processId, long ring) {
        Promise promise = byNode.get(nodeId);
        if (promise == null || promise.holder.equals(OptionalLong.of(processId))) {
            return true;
        }
        if (Long.compareUnsigned(ring, promise.holderRing) >= 0 && Long.compareUnsigned(ring, promise.lastRing) <= 0) {
            if (promise.holder.isPresent()) {
                promise.earlierEndNanos = promise.endNanos;
            }
            promise.holder = OptionalLong.of(processId);
            promise.holderRing = ring;
            promise.hasOtherProcess = false;
            return true;
        }
        promise.hasOtherProcess = promise.holder.isPresent() && promise.remainingNanos(context.loop.nanoTime()) > 0;
        return !promise.hasOtherProcess;
    }

    boolean hasSeenOtherProcess(int nodeId) {
        Promise promise = byNode.get(nodeId);
        return promise != null && promise.hasOtherProcess;
    }

    /**
     * Makes a promise to a member of the last committed ring, and writes it into a pong (protocol rule O-1).
     *
     * @param durationNanos how long to promise; nothing is promised unless it is positive
     * @param hasSettled whether this process knows all promises that this node must keep
     * @return whether the pong has a promise
     */
    boolean write(int nodeId, long durationNanos, boolean hasSettled, ByteBuffer pong, int at) {
        Promise promise = byNode.get(nodeId);
        if (promise == null || promise.lastRing != lastCommittedRing || promise.isReleased || durationNanos <= 0) {
            PromiseField.put(pong, at, hasSettled, 0, 0, 0);
            return false;
        }
        extend(promise, durationNanos);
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

    /** Takes over the previous process's promises to the members of the last committed ring (protocol rule O-17). */
    void inherit(long durationNanos) {
        for (Promise promise : byNode.values()) {
            if (promise.lastRing == lastCommittedRing) {
                extend(promise, durationNanos);
            }
        }
    }

    private void extend(Promise promise, long durationNanos) {
        long endNanos = context.loop.nanoTime() + durationNanos;
        if (endNanos - promise.endNanos > 0) {
            promise.endNanos = endNanos;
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
        if (promise != null && Long.compareUnsigned(throughRing, promise.releasedThroughRing) > 0) {
            promise.releasedThroughRing = throughRing;
        }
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
            if (!ring.contains(entry.getKey())) {
                waitNanos = Math.max(waitNanos, entry.getValue().remainingNanos(nowNanos));
            }
        }
        for (Map.Entry<Integer, OutsidePromise> entry : fromOutside.entrySet()) {
            if (!ring.contains(entry.getKey())) {
                waitNanos = Math.max(waitNanos, entry.getValue().endNanos() - nowNanos);
            }
        }
        return waitNanos;
    }

    /** Returns the ring up to which each absent node has discarded its promises. */
    Map<Integer, Long> releases() {
        Map<Integer, Long> releases = new TreeMap<>();
        for (Map.Entry<Integer, Promise> entry : byNode.entrySet()) {
            Promise promise = entry.getValue();
            boolean isAbsent = promise.isReleased || promise.lastRing != lastCommittedRing;
            if (isAbsent && promise.releasedThroughRing != 0 && context.configuredNodes.contains(entry.getKey())) {
                releases.put(entry.getKey(), promise.releasedThroughRing);
            }
        }
        return releases;
    }

    /** Returns the promises that have neither expired nor been released, with those of earlier processes (O-16). */
    OpenPromises open(OpenPromises inherited) {
        long nowNanos = context.loop.nanoTime();
        Map<Integer, Long> lastRings = new HashMap<>(inherited.lastRingByHolder());
        BinaryOperator<Long> later = BinaryOperator.maxBy(Long::compareUnsigned);
        byNode.forEach((nodeId, promise) -> {
            if (nodeId != context.nodeId && promise.remainingNanos(nowNanos) > 0) {
                lastRings.merge(nodeId, promise.lastRing, later);
            }
        });
        fromOutside.forEach((nodeId, promise) -> {
            if (promise.endNanos() - nowNanos > 0) {
                lastRings.merge(nodeId, promise.lastRing(), later);
            }
        });
        long ownMillis = TimeUnit.NANOSECONDS.toMillis(waitNanos(new NodeSet())) + 1;
        return new OpenPromises(Math.max(ownMillis, inherited.remainingMillis()), lastRings);
    }
}
