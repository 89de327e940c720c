package carousel.totem.internal.lease;

import carousel.api.internal.OpenPromises;
import carousel.api.internal.PromiseStore;
import carousel.api.internal.RingCandidates;
import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.failover.DetectionMode;
import carousel.totem.internal.failover.FailoverTiming;
import carousel.totem.internal.failover.PeerTimes;
import carousel.totem.internal.wire.CommitToken;
import carousel.totem.internal.wire.RingIdField;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Exchanges promises in the link layer's pongs, and publishes the {@link Lease} and the times of the current ring.
 *
 * <p>The invariant is: while this node's lease covers a ring, no node has installed a newer ring that has a majority and
 * lacks this node. Such a ring would share a voter with the promises of the lease. That voter can have committed it
 * neither before its promise (O-2) nor after it (O-4).
 */
public final class LeaseKeeper implements HeartbeatUser, RingCandidates {
    /** The member that keeps the lease. */
    public interface Owner {
        DetectionMode mode();

        /** Returns the timeouts that apply to the token that this node has last forwarded. */
        FailoverTiming timing();

        PeerTimes peerTimes();

        /** Returns whether this node is in an installed ring, and takes part in no ring change. */
        boolean isOperational();

        /** Returns whether a node is a member or a candidate, and has not been marked as failed. */
        boolean isCandidate(int nodeId);

        /** Called when a node has released this one from a promise, which a commit may be waiting for. */
        void promiseReleased();
    }

    /** A node whose lease needs no renewal still checks this often whether its members have changed their software. */
    private static final int HEARTBEATS_PER_MODE_CHECK = 8;

    private final RingContext context;
    private final Owner owner;
    private final GivenPromises given;
    private final RestartWait restartWait;
    private final HeldPromises held;
    private final CoveredRings covered;
    private final LeftOutPeers leftOutPeers;
    private final long startNanos;

    /** How long the host had been suspended when the held promises were last checked. */
    private long suspendedNanos;

    /** When this node last found that its clock had stopped. The age of an earlier ping is unknown. */
    private long clockValidSinceNanos;

    private final LoopTimer earlyRenewal;
    private long renewedEarlyNanos;
    private long idleHeartbeats;

    private Lease lease = Lease.NOT_REQUIRED;

    /** Whether the current ring uses the lease (protocol rule O-8). */
    private boolean isRequired;

    /** Set if a member has changed its software or settings, so that {@link #isRequired} is out of date. */
    private boolean isModeOutdated;

    /** Whether the published times are those of fast eviction. */
    private boolean publishedFast;

    private long publishedPromiseNanos;

    /** The longest lease that this process's settings have ever allowed. */
    private long longestLeaseNanos;

    /** Set from a leave message until the next ring is installed. This node then has no lease and accepts no promise. */
    private boolean hasGivenUp;

    /** Whether this node discarded all promises when it installed the current ring. */
    private boolean hasDiscarded;

    /** Whether the published lease rests on expected votes that an administrator has lowered. */
    private boolean hasLoweredMajority;

    public LeaseKeeper(RingContext context, Owner owner) {
        this.context = context;
        this.owner = owner;
        startNanos = context.loop.nanoTime();
        given = new GivenPromises(context);
        restartWait = new RestartWait(context, owner, given, startNanos);
        held = new HeldPromises(context);
        covered = new CoveredRings(context);
        leftOutPeers = new LeftOutPeers(context);
        suspendedNanos = context.loop.suspendedNanos();
        clockValidSinceNanos = startNanos - 1;
        earlyRenewal = context.newTimer(this::renew);
        renewedEarlyNanos = startNanos;
    }

    /** Returns the lease as it was last reported to the listener. */
    public Lease lease() {
        return lease;
    }

    /** Reads the promises of the previous process. Call it before the first ring forms. */
    public void started() {
        Optional<OpenPromises> stored =
                context.store instanceof PromiseStore store ? store.loadPromises() : Optional.empty();
        if (stored.isPresent()) {
            restartWait.restore(stored.get());
        }
    }

    /** Stores the promises for the next process. This member must answer no further ping with a promise. */
    public void stopped() {
        if (context.store instanceof PromiseStore store) {
            restartWait.open().map(given::open).ifPresent(store::storePromises);
        }
    }

    /** Applies a change of this node's settings or of the votes. */
    public void settingsChanged() {
        checkSuspend();
        keepLoweredLease();
        settleIfPossible();
        if (lease.hasEnded(context.loop.nanoTime()) && isHeld()) {
            covered.interrupt(); // other votes have made a lease of promises that were not enough
        }
        // A ring that began without the lease gets it without a gap in its quorum.
        isRequired = isRequired ? isEnabled() : isWanted() && (context.members.size() <= 1 || isHeld());
        publish(times());
        renew();
    }

    /**
     * Gives a returning node, which raises lowered votes again, the time for its first promise (protocol rule O-18). This
     * only ever shortens the lease that the node would have kept without that return.
     */
    private void keepLoweredLease() {
        long nowNanos = context.loop.nanoTime();
        if (hasLoweredMajority && lease.isRequired() && context.votes.isMajority(context.members)) {
            long limitNanos = FailoverTiming.withoutDrift(timing().interruptionNanos());
            longestLeaseNanos = Math.max(longestLeaseNanos, limitNanos);
            held.keepLeaseUntil(nowNanos + Math.min(lease.endNanos() - nowNanos, limitNanos));
        }
        // A change of the nodelist can lower the majority for a moment too, but makes no ring of half the votes
        // quorate.
        long votes = context.votes.sum(context.members);
        hasLoweredMajority = isMajorityRule()
                && context.votes.isAtMostHalf(context.votes.majority())
                && (hasLoweredMajority || (context.votes.isMajority(votes) && context.votes.isAtMostHalf(votes)));
    }

    /** Returns the majority if an administrator has lowered it to continue without other nodes, and otherwise 0. */
    public long loweredMajority() {
        return hasLoweredMajority ? context.votes.majority() : 0;
    }

    private void settleIfPossible() {
        if (isEnabled()) {
            restartWait.settleIfPossible(hasLoweredMajority);
        }
    }

    /** Records the ring that this node has just committed. Call it before the commit token is sent. */
    public void committed() {
        given.committed();
        settleIfPossible();
        leftOutPeers.committed();
    }

    /** Checks in the filled commit token whether the other members have continued without this node (O-13). */
    public void recovering(ByteBuffer commitToken, int at) {
        for (int i = 0; i < CommitToken.addrEntries(commitToken, at); i++) {
            if (covered.isUnknown(RingIdField.get(commitToken, CommitToken.entry(commitToken, at, i)))) {
                given.restartRun(CommitToken.addr(commitToken, at, i));
            }
        }
        leftOutOf(covered.recovering(commitToken, at));
    }

    /**
     * Ends a lease that has outlasted a ring with a majority and without this node (protocol rule O-13).
     *
     * @param ringSequence the sequence of such a ring that a member has installed, or 0
     */
    public void leftOutOf(long ringSequence) {
        if (ringSequence == 0 || !lease.isRequired() || !covered.leftOutOf(ringSequence)) {
            return;
        }
        if (!lease.hasEnded(context.loop.nanoTime()) && suspendedNanos == context.loop.suspendedNanos()) {
            RingContext.LOG.warn("The other nodes have continued without this node, although its lease had not ended."
                    + " Its clock has stopped or is slow, for example because a hypervisor paused it.");
        }
        covered.interrupt();
        distrustClock();
    }

    /** Ends the lease if the host has been suspended, because the clock did not count that time (O-12). */
    private void checkSuspend() {
        long currentNanos = context.loop.suspendedNanos();
        if (currentNanos != suspendedNanos) {
            suspendedNanos = currentNanos;
            distrustClock();
        }
    }

    private void distrustClock() {
        clockValidSinceNanos = context.loop.nanoTime();
        held.discard();
        held.installed();
        publish(lease.times());
        context.start(earlyRenewal, 1);
    }

    /** Adapts the lease to the ring that was just installed. Call it before the ring is reported to the listener. */
    public void installed() {
        checkSuspend();
        leftOutPeers.installed();
        hasDiscarded = isMajorityRule() && !context.votes.isMajority(context.members);
        if (hasDiscarded) {
            covered.interrupt();
            held.discard();
        }
        held.installed();
        hasGivenUp = false;
        isRequired = isWanted();
        publish(times());
        renew();
        if (isRequired) {
            held.requestFromNonVoters(links());
        }
    }

    /**
     * Records a token visit in the installed ring. Only a ring that still works may stop using the lease because a
     * member has changed, since the others might otherwise have continued without this node.
     */
    public void visited() {
        if (isModeOutdated) {
            isModeOutdated = false;
            isRequired &= isWanted();
            settingsChanged();
        }
    }

    /** Ends the lease. Call it before sending a leave message, which releases the other members (protocol rule O-6). */
    public void giveUp() {
        hasGivenUp = true;
        covered.interrupt();
        held.discard();
        publish(lease.times());
    }

    /** Returns whether this node discarded all promises when it installed the current ring (protocol rule O-6). */
    public boolean hasDiscarded() {
        return hasDiscarded;
    }

    /** Handles a peer's note, which names its process and its installed ring (protocol rules O-6, O-20). */
    public void noteRead(int nodeId, long processId, long ringSequence, boolean hasDiscardedPromises) {
        if (given.identify(nodeId, processId, hasDiscardedPromises ? 0 : ringSequence) && hasDiscardedPromises) {
            release(nodeId, ringSequence - 1); // The node can hold promises from the members of its new ring.
        }
    }

    /** Handles a leave message, which discards the promises of all rings up to this sequence, but names no process. */
    public void released(int nodeId, long throughRing) {
        if (!given.hasSeenOtherProcess(nodeId)) {
            release(nodeId, throughRing);
        }
    }

    private void release(int nodeId, long throughRing) {
        boolean wasInherited = restartWait.release(nodeId, throughRing);
        if (given.release(nodeId, throughRing) || wasInherited) {
            owner.promiseReleased();
        }
    }

    /** Returns the releases that a peer may have missed while it was stopped (protocol rule O-16). */
    public Map<Integer, Long> releases() {
        return given.releases();
    }

    /** Applies a peer's {@link #releases} to the promises of the previous process. */
    public void peerWasReleased(Map<Integer, Long> releases) {
        for (Map.Entry<Integer, Long> release : releases.entrySet()) {
            if (restartWait.release(release.getKey(), release.getValue())) {
                owner.promiseReleased();
            }
        }
    }

    /** Returns whether a member has stated that it is no longer quorate in the last ring that it shared with this node. */
    public boolean isReleased(int nodeId) {
        return given.isReleased(nodeId);
    }

    /** Returns how long this node's promises still forbid it to commit a ring, or 0 (protocol rules O-4, O-5). */
    public long waitNanos(NodeSet ring) {
        if (!context.votes.isMajority(ring)) {
            return 0;
        }
        if (!isMajorityRule()) {
            return given.waitNanos(ring);
        }
        long restartNanos = isEnabled() ? restartWait.waitNanos(ring) : restartWait.waitWithoutLeaseNanos(ring);
        return Math.max(given.waitNanos(ring), restartNanos);
    }

    /** Returns a value that differs between two processes of this node. */
    public long processId() {
        return startNanos;
    }

    @Override
    public void heartbeat() {
        checkSuspend();
        // An idle node runs this code five times per second, so it does nothing until the lease needs renewing.
        boolean isDue = !isRequired || lease.endNanos() - context.loop.nanoTime() <= neededNanos();
        if (context.running && (isDue || ++idleHeartbeats % HEARTBEATS_PER_MODE_CHECK == 0)) {
            isModeOutdated = isRequired != isWanted()
                    || isFast() != publishedFast
                    || owner.peerTimes().longestPromiseNanos() != publishedPromiseNanos;
            renew();
        }
    }

    /** Updates the times of a node without the lease, which gets no heartbeats, when a peer may have changed its mode. */
    public void peersChanged() {
        if (!owner.mode().measuresSilence()) {
            isModeOutdated |= times().failoverMillis() != lease.times().failoverMillis();
        }
    }

    private void renew() {
        if (context.running && isMajorityRule() && context.votes.isMajority(context.members)) {
            held.renew(links(), neededNanos());
        }
    }

    /** The lease must outlast a tolerated interruption even if that begins just before the next heartbeat. */
    private long neededNanos() {
        return timing().leaseReserveNanos() + HEARTBEAT_NANOS / 2;
    }

    @Override
    public void writePong(int hostId, ByteBuffer pong, int at) {
        // A peer's silence shortens the promise, so that a node which can send but not receive cannot prolong it.
        long durationNanos =
                context.running ? owner.peerTimes().promiseNanos(hostId) - links().unansweredNanos(hostId) : 0;
        boolean isCandidate = owner.isCandidate(hostId);
        renewAfterPongs();
        if (!given.write(hostId, isCandidate ? durationNanos : 0, restartWait.isSettled(), pong, at)
                && (isCandidate || owner.isOperational())) {
            given.writeFromOutside(hostId, owner.mode().ringWithoutMajority(hostId), durationNanos, pong, at);
        }
        leftOutPeers.write(hostId, pong, at);
    }

    /**
     * Renews an overdue lease just after the queued pings have been answered. A node that resumes from a pause gets only
     * short promises until its peers have those pongs, and it may be paused again before its next heartbeat.
     */
    private void renewAfterPongs() {
        long nowNanos = context.loop.nanoTime();
        boolean isOverdue = lease.endNanos() - nowNanos < timing().interruptionNanos();
        if (context.running && isRequired && isOverdue && nowNanos - renewedEarlyNanos >= HEARTBEAT_NANOS) {
            renewedEarlyNanos = nowNanos;
            context.start(earlyRenewal, 1);
        }
    }

    @Override
    public void readPong(int hostId, long pingNanos, ByteBuffer pong, int at) {
        if (pingNanos - startNanos < 0 || context.loop.nanoTime() - pingNanos < 0) {
            return; // this process did not send the ping
        }
        restartWait.peerSettled(hostId, PromiseField.isSettled(pong, at));
        checkSuspend();
        if (context.running && context.members.contains(hostId)) {
            leftOutOf(PromiseField.leftOutOf(pong, at));
        }
        if (pingNanos - clockValidSinceNanos <= 0) {
            return;
        }
        long durationNanos = PromiseField.durationNanos(pong, at);
        // A promise from outside only extends a lease, because its giver may have forgotten earlier rings (O-15).
        boolean isAcceptable =
                PromiseField.isFromOutside(pong, at) ? isRequired && isHeld() : context.members.contains(hostId);
        if (context.running
                && !hasGivenUp
                && durationNanos > 0
                && isAcceptable
                && PromiseField.covers(pong, at, context.installedRingId.sequence())) {
            // The peer made the promise after the ping was sent, and its clock may run faster (protocol rule O-2).
            long countedNanos = Math.min(
                    FailoverTiming.withoutDrift(durationNanos),
                    owner.peerTimes().ownLeaseNanos());
            longestLeaseNanos = Math.max(longestLeaseNanos, timing().leaseNanos());
            covered.accepted(lease, pong, at);
            held.accept(hostId, pingNanos, pingNanos + countedNanos);
            if (isRequired) {
                publish(lease.times());
            }
        }
    }

    @Override
    public boolean isCandidate(int nodeId) {
        return owner.isCandidate(nodeId);
    }

    @Override
    public long evictionSilenceNanos() {
        return timing().silenceNanos();
    }

    /** Reports the lease to the listener if it has changed (protocol rule O-3). */
    private void publish(FailoverTimes times) {
        long nowNanos = context.loop.nanoTime();
        long endNanos = hasGivenUp ? startNanos : held.leaseEndNanos();
        if (isRequired
                && endNanos - nowNanos > longestLeaseNanos
                && !context.votes.isMajority(context.votes.of(context.nodeId))) {
            // The other nodes could form a quorate ring while this one still reports quorum.
            context.fail(new IllegalStateException("The quorum lease would last " + toMillis(endNanos - nowNanos)
                    + " ms, expected at most " + toMillis(longestLeaseNanos) + " ms. The monotonic clock has gone back,"
                    + " or this is a bug. Check the host's clock source, and restart the node."));
            return;
        }
        long firstRing = covered.next(lease, times.guarantee() == Guarantee.LEASE, endNanos, nowNanos);
        // Identity is enough here, and the first call of a record's equals would delay a ring change by milliseconds.
        @SuppressWarnings("ReferenceEquality")
        boolean isUnchanged = times == lease.times() && endNanos == lease.endNanos();
        if (!isUnchanged || firstRing != lease.firstRingSequence() || suspendedNanos != lease.suspendedNanos()) {
            lease = new Lease(times, endNanos, firstRing, suspendedNanos);
            context.listener.leaseChanged(lease);
        }
    }

    private FailoverTimes times() {
        publishedFast = isFast();
        publishedPromiseNanos = owner.peerTimes().longestPromiseNanos();
        long tokenMillis = context.settings.tokenMillis();
        long corosyncMillis = tokenMillis + context.settings.consensusMillis();
        long deviceMillis = context.votes.deviceWaitMillis();
        FailoverTiming timing = timing();
        long pauseMillis = publishedFast ? Math.min(toMillis(timing.evictionNanos()), tokenMillis) : tokenMillis;
        long detectionMillis = publishedFast ? 0 : corosyncMillis;
        if (owner.mode().measuresSilence()) {
            detectionMillis = Math.max(detectionMillis, toMillis(timing.idleNanos() + timing.silenceNanos()));
            if (mayWaitForPromise()) {
                detectionMillis = Math.max(detectionMillis, toMillis(publishedPromiseNanos) + 1);
            }
        } else if (doPeersPromiseEachOther()) {
            detectionMillis = Math.max(detectionMillis, toMillis(publishedPromiseNanos) + 1);
        }
        if (isRequired) {
            long leaseMillis = toMillis(publishedPromiseNanos) + 1;
            return new FailoverTimes(
                    Guarantee.LEASE, pauseMillis, leaseMillis, Math.max(detectionMillis, leaseMillis), 0, 0);
        }
        // A merge can start the others' consensus timer just as a node is cut off, whose token timer then starts too.
        Guarantee guarantee = isMajorityRule() || context.votes.hasTieBreaker() ? Guarantee.TIMEOUTS : Guarantee.NONE;
        return new FailoverTimes(
                guarantee, pauseMillis, 0, detectionMillis, deviceMillis, corosyncMillis + deviceMillis);
    }

    /** Promises delay the removal of a member even if the ring does not use the lease (protocol rule O-8). */
    private boolean mayWaitForPromise() {
        long votes = context.votes.sum(context.members);
        for (int i = 0; i < context.members.size(); i++) {
            int nodeId = context.members.get(i);
            if (nodeId != context.nodeId
                    && links().hasHeartbeatUser(nodeId)
                    && context.votes.isMajority(votes - context.votes.of(nodeId))) {
                return true;
            }
        }
        return false;
    }

    private boolean doPeersPromiseEachOther() {
        int count = 0;
        for (int i = 0; i < context.members.size(); i++) {
            int nodeId = context.members.get(i);
            count += nodeId != context.nodeId && links().hasHeartbeatUser(nodeId) ? 1 : 0;
        }
        return count > 1;
    }

    private static long toMillis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    private boolean isHeld() {
        return !hasGivenUp && held.leaseEndNanos() - context.loop.nanoTime() > 0;
    }

    private boolean isEnabled() {
        return isMajorityRule() && owner.mode().mayShortenTimeouts();
    }

    private boolean isWanted() {
        return isMajorityRule() && isFast();
    }

    private boolean isFast() {
        return owner.mode().allowsFastEviction(context.members);
    }

    private boolean isMajorityRule() {
        return context.votes.rule() == Rule.MAJORITY;
    }

    private FailoverTiming timing() {
        return owner.timing();
    }

    private Connectivity links() {
        return context.network.connectivity();
    }
}
