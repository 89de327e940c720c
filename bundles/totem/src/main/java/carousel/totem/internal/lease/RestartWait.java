package carousel.totem.internal.lease;

import carousel.api.internal.OpenPromises;
import carousel.api.internal.knet.Connectivity;
import carousel.api.knet.PeerKind;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The wait that the promises of a previous process impose on a ring (protocol rules O-5, O-14, O-16 to O-19). A process
 * is <i>settled</i> once its {@link GivenPromises} has every promise that the node must still keep.
 */
final class RestartWait {
    private final RingContext context;
    private final LeaseKeeper.Owner owner;
    private final GivenPromises given;
    private final long startNanos;

    /** The peers that have reported, since this process started, that they are settled. */
    private final NodeSet settledPeers = new NodeSet();

    /** The last ring of each promise of the previous process, by node id. Null if any node may have a promise. */
    private @Nullable Map<Integer, Long> holders;

    /** How long after the start the promises to {@link #holders} end. */
    private long storedNanos;

    private boolean isSettled;

    RestartWait(RingContext context, LeaseKeeper.Owner owner, GivenPromises given, long startNanos) {
        this.context = context;
        this.owner = owner;
        this.given = given;
        this.startNanos = startNanos;
    }

    /** Limits the wait to what the previous process stored at its clean stop (protocol rule O-16). */
    void restore(OpenPromises promises) {
        holders = new HashMap<>(promises.lastRingByHolder());
        storedNanos = context.loop.nanoTime() - startNanos + TimeUnit.MILLISECONDS.toNanos(promises.remainingMillis());
        isSettled = false;
    }

    /** Returns what is left of the previous process's promises, or empty if that is unknown. */
    Optional<OpenPromises> open() {
        long nanos = remainingNanos();
        if (nanos == 0) {
            return Optional.of(new OpenPromises(0, Map.of()));
        }
        return holders == null
                ? Optional.empty()
                : Optional.of(new OpenPromises(TimeUnit.NANOSECONDS.toMillis(nanos) + 1, holders));
    }

    /** Handles the news that a node has discarded the promises of all rings up to a sequence. Returns whether it had one. */
    boolean release(int nodeId, long throughRing) {
        if (holders == null) {
            return false;
        }
        Long lastRing = holders.get(nodeId);
        return lastRing != null && Long.compareUnsigned(throughRing, lastRing) >= 0 && holders.remove(nodeId, lastRing);
    }

    /**
     * Settles this process if no node outside the committed ring can have an old promise, or if the administrator has
     * declared such nodes to be off (protocol rules O-17, O-18). Every quorate ring thus has a settled majority, and no
     * newcomer makes it wait.
     */
    void settleIfPossible(boolean hasLoweredMajority) {
        NodeSet ring = context.newMembers;
        if (!ring.isEmpty()
                && context.votes.isMajority(ring)
                && !isSettled()
                && (hasLoweredMajority || !mayOthersHoldOwnPromises(ring))) {
            given.inherit(remainingNanos());
            isSettled = true;
        }
    }

    boolean isSettled() {
        return remainingNanos() == 0;
    }

    /** Records whether a peer is settled. Pass only answers to this process's own pings. */
    void peerSettled(int nodeId, boolean settled) {
        if (settled) {
            settledPeers.add(nodeId);
        } else {
            settledPeers.remove(nodeId);
        }
    }

    /**
     * Returns how long the promises of a member's previous process can still forbid a ring, or 0 (protocol rules O-5,
     * O-14). They do not matter if settled members have a majority, because one of those has then promised every node
     * that holds a lease.
     */
    long waitNanos(NodeSet ring) {
        long ownWaitNanos = mayOthersHoldOwnPromises(ring) ? remainingNanos() : 0;
        long peerWaitNanos = 0;
        long settledVotes = isSettled() ? context.votes.of(context.nodeId) : 0;
        long loweredMajority = 0;
        for (int i = 0; i < ring.size(); i++) {
            int nodeId = ring.get(i);
            if (nodeId != context.nodeId) {
                long forgottenNanos = owner.peerTimes().forgottenPromiseNanos(nodeId);
                peerWaitNanos = Math.max(peerWaitNanos, forgottenNanos);
                settledVotes += forgottenNanos == 0 && hasForgottenNothing(nodeId) ? context.votes.of(nodeId) : 0;
                loweredMajority = Math.max(loweredMajority, owner.mode().loweredMajority(nodeId));
            }
        }
        if (context.votes.isMajority(settledVotes) || (loweredMajority > 0 && settledVotes >= loweredMajority)) {
            return 0;
        }
        return Math.max(ownWaitNanos, mayOthersHoldPromises(ring) ? peerWaitNanos : 0);
    }

    /**
     * Returns the wait of a node that has started without the lease (protocol rule O-19). Unless its previous process has
     * stored promises, only a member with the lease suggests that there are any.
     */
    long waitWithoutLeaseNanos(NodeSet ring) {
        boolean mayHavePromised = holders != null;
        for (int i = 0; i < ring.size(); i++) {
            mayHavePromised |= ring.get(i) != context.nodeId && links().hasHeartbeatUser(ring.get(i));
        }
        boolean isNeeded = !context.votes.isMajority(context.votes.sum(ring) - context.votes.of(context.nodeId));
        return mayHavePromised && isNeeded && mayOthersHoldOwnPromises(ring) ? remainingNanos() : 0;
    }

    private boolean mayOthersHoldOwnPromises(NodeSet ring) {
        if (holders == null) {
            return mayOthersHoldPromises(ring);
        }
        for (int nodeId : holders.keySet()) {
            if (!ring.contains(nodeId) && !given.isReleased(nodeId)) {
                return true;
            }
        }
        return false;
    }

    /** A node that has released this process has discarded the promises of every earlier process too. */
    private boolean mayOthersHoldPromises(NodeSet ring) {
        for (int i = 0; i < context.configuredNodes.size(); i++) {
            int nodeId = context.configuredNodes.get(i);
            if (!ring.contains(nodeId) && !given.isReleased(nodeId)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasForgottenNothing(int nodeId) {
        boolean makesNoPromises = links().kind(nodeId) != PeerKind.UNKNOWN && !links().hasHeartbeatUser(nodeId);
        return makesNoPromises || settledPeers.contains(nodeId);
    }

    private long remainingNanos() {
        long longestNanos = holders == null ? owner.timing().promiseNanos() : storedNanos;
        long nanos = startNanos + longestNanos - context.loop.nanoTime();
        isSettled |= nanos <= 0; // A reload that lengthens the promises does not start the wait again.
        return isSettled ? 0 : nanos;
    }

    private Connectivity links() {
        return context.network.connectivity();
    }
}
