package carousel.totem.internal.lease;

import carousel.api.internal.knet.Connectivity;
import carousel.totem.internal.RingContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The promises that this node holds, the lease that they give it, and their renewal (protocol rules O-2, O-3, O-7). */
final class HeldPromises {
    /** The lease of a node whose own votes are a majority. It is over 70 years, and safe to add to. */
    private static final long UNLIMITED_NANOS = Long.MAX_VALUE / 4;

    private static final class Promise {
        final int nodeId;
        long endNanos;

        /** When this node last pinged the peer, as far as it knows. A regular ping is known from its pong. */
        long requestedNanos;

        Promise(int nodeId, long expiredNanos) {
            this.nodeId = nodeId;
            endNanos = expiredNanos;
            requestedNanos = expiredNanos;
        }
    }

    private final RingContext context;

    /** Ordered by their end, the latest first. A promise stays valid when its giver leaves the ring. */
    private final List<Promise> promises = new ArrayList<>();

    /** A time before every ping of this process. */
    private final long neverNanos;

    /** The lease lasts at least until this time, whatever the promises (protocol rule O-18). */
    private long keptUntilNanos;

    HeldPromises(RingContext context) {
        this.context = context;
        neverNanos = context.loop.nanoTime() - UNLIMITED_NANOS / 2;
        keptUntilNanos = neverNanos;
    }

    /** Prepares for promises from the members of the ring that was just installed. */
    void installed() {
        long nowNanos = context.loop.nanoTime();
        for (int i = promises.size() - 1; i >= 0; i--) {
            Promise promise = promises.get(i);
            if (promise.endNanos - nowNanos <= 0 && !context.members.contains(promise.nodeId)) {
                promises.remove(i);
            }
        }
        for (int i = 0; i < context.members.size(); i++) {
            int nodeId = context.members.get(i);
            if (nodeId != context.nodeId && indexOf(nodeId) < 0) {
                promises.add(new Promise(nodeId, neverNanos));
            }
        }
    }

    /** Stores a promise that answers a ping of {@code pingNanos} and lasts until {@code endNanos}. */
    void accept(int nodeId, long pingNanos, long endNanos) {
        int index = indexOf(nodeId);
        if (index < 0) {
            index = promises.size();
            promises.add(new Promise(nodeId, neverNanos));
        }
        Promise promise = promises.get(index);
        if (pingNanos - promise.requestedNanos > 0) {
            promise.requestedNanos = pingNanos;
        }
        if (endNanos - promise.endNanos > 0) {
            promise.endNanos = endNanos;
            for (; index > 0 && endNanos - promises.get(index - 1).endNanos > 0; index--) {
                promises.set(index, promises.get(index - 1));
            }
            promises.set(index, promise);
        }
    }

    private int indexOf(int nodeId) {
        for (int i = 0; i < promises.size(); i++) {
            if (promises.get(i).nodeId == nodeId) {
                return i;
            }
        }
        return -1;
    }

    void discard() {
        promises.clear();
        keptUntilNanos = neverNanos;
    }

    void keepLeaseUntil(long endNanos) {
        keptUntilNanos = endNanos;
    }

    /** Returns when the lease ends. That time may have passed. */
    long leaseEndNanos() {
        long endNanos = majorityEndNanos();
        return keptUntilNanos - endNanos > 0 ? keptUntilNanos : endNanos;
    }

    /** Pings the members without votes, which no renewal asks. A joining node gets its vote just after it has joined. */
    void requestFromNonVoters(Connectivity links) {
        for (int i = 0; i < context.members.size(); i++) {
            int nodeId = context.members.get(i);
            if (nodeId != context.nodeId && context.votes.of(nodeId) == 0 && links.hasHeartbeatUser(nodeId)) {
                links.ping(nodeId);
            }
        }
    }

    /** Returns when the promises stop being a majority with this node's own votes. */
    private long majorityEndNanos() {
        long votes = context.votes.of(context.nodeId);
        if (context.votes.isMajority(votes)) {
            return neverNanos + UNLIMITED_NANOS;
        }
        for (int i = 0; i < promises.size(); i++) {
            votes += context.votes.of(promises.get(i).nodeId);
            if (context.votes.isMajority(votes)) {
                return promises.get(i).endNanos;
            }
        }
        return neverNanos;
    }

    /**
     * Pings just enough members to have long promises from a majority. Regular pings renew promises too, so a small ring
     * needs hardly any further ones.
     *
     * @param neededNanos how much longer a promise must last to need no renewal now
     */
    void renew(Connectivity links, long neededNanos) {
        long nowNanos = context.loop.nanoTime();
        long votes = context.votes.of(context.nodeId);
        int lasting = 0;
        for (; lasting < promises.size() && promises.get(lasting).endNanos - nowNanos > neededNanos; lasting++) {
            votes += context.votes.of(promises.get(lasting).nodeId);
        }
        while (!context.votes.isMajority(votes)) {
            Promise next = requestedLongestAgo(links, lasting, nowNanos);
            if (next == null) {
                return;
            }
            next.requestedNanos = nowNanos;
            votes += context.votes.of(next.nodeId);
            links.ping(next.nodeId);
        }
    }

    /** Selects a voting member from this index on. The members take turns, so that a silent one is skipped. */
    private @Nullable Promise requestedLongestAgo(Connectivity links, int fromIndex, long nowNanos) {
        Promise oldest = null;
        long oldestAgeNanos = 0;
        for (int i = fromIndex; i < promises.size(); i++) {
            Promise promise = promises.get(i);
            if (nowNanos - promise.requestedNanos >= oldestAgeNanos
                    && promise.requestedNanos != nowNanos
                    && context.members.contains(promise.nodeId)
                    && context.votes.of(promise.nodeId) > 0
                    && links.hasHeartbeatUser(promise.nodeId)) {
                oldest = promise;
                oldestAgeNanos = nowNanos - promise.requestedNanos;
            }
        }
        return oldest;
    }
}
