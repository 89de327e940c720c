package carousel.totem.internal.failover;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverStatus.Mode;
import carousel.api.totem.NodeFault.Kind;
import carousel.api.totem.RingState;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.lease.LeaseKeeper;
import carousel.totem.internal.membership.GatherReason;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Connects failure detection and quarantine to the ring. While anything is wrong, a timer probes the peers, evaluates
 * the measurements and changes the membership. A healthy ring runs no timer.
 */
public final class Failover {
    /** The part of the membership protocol that failure detection reads and controls. */
    public interface Membership {
        /** Returns the candidates in GATHER, and otherwise the members of the current or forming ring. Read-only. */
        NodeSet expectedMembers();

        /** Marks nodes as failed without waiting for the token and consensus timeouts (protocol rule U-2). */
        void fail(NodeSet nodes, GatherReason reason);

        /** Announces that this node leaves the ring (protocol rule X-1). */
        void sendLeave();
    }

    /** A node that leaves because of packet loss repeats its note, so that each member is likely to get it soon. */
    private static final int NOTE_COPIES = 32;

    private static final int RELAXED_CHECK_FACTOR = 4;

    /** A ring change retransmits after two visits (protocol rule U-11), and delivery has already waited for it. */
    private static final int STUCK_VISITS_IN_RING_CHANGE = 2;

    /** How long a node that has excluded itself avoids other rings (protocol rule G-8). */
    private static final long STAY_OUT_NANOS = 5_000_000_000L;

    private final RingContext context;
    private final RingTransitions states;
    private final Membership membership;
    private final LeaseKeeper leaseKeeper;
    private final PeerMeasurements peers;
    private final DetectionMode mode;
    private final PeerTimes peerTimes;
    private final MergeRules mergeRules;
    private final FaultLog faults;
    private final RelayRange relayRange;
    private final FailureDetector detector;
    private final LateMembers lateMembers;
    private final Accusers accusers;
    private final PathQuality quality;
    private final MessageGap gap;
    private final Quarantine quarantine;
    private final Readmission readmission;
    private final Outages outages;
    private final Departures departures;
    private final LoopTimer timer;
    private final LoopTimer stayOut;

    private final Activity activity;
    private FailoverTiming activeTiming = FailoverTiming.of(FailoverSettings.OFF);

    /** Whether every member probes its peers when the token is late, so that the token can serve as a heartbeat. */
    private boolean isTokenHeartbeat;

    private boolean isTokenLate;
    private boolean isMessageMissing;
    private boolean isMessageStuck;

    /** Set if the quorum service reports the installed ring as not quorate, even if it has a majority of the votes. */
    private boolean isQuorumDenied;

    /** Set from the moment that this node leaves a ring because of its paths, until it is in a majority again. */
    private boolean hasLeftForItsPaths;

    private final NodeSet abandonedMembers = new NodeSet();
    private long abandonedRingSequence;
    private long checkedNanos;
    private long progressNanos;

    /** The start of the current period in which this node has run without a pause. */
    private long steadySinceNanos;

    /** The sum of this node's pauses since the checks began. */
    private long pausedNanos;

    private long longestPauseNanos;

    private RingNote published = RingNote.NONE;

    public Failover(RingContext context, RingTransitions states, Membership membership, LeaseKeeper leaseKeeper) {
        this.context = context;
        this.states = states;
        this.membership = membership;
        this.leaseKeeper = leaseKeeper;
        stayOut = context.newTimer(this::scheduleCheck);
        peers = new PeerMeasurements(context);
        faults = new FaultLog(context);
        peerTimes = new PeerTimes(context, peers);
        mode = new DetectionMode(context, peers);
        relayRange = new RelayRange(context, peers, mode);
        detector = new FailureDetector(context, peers, peerTimes, relayRange);
        quality = new PathQuality(context, peers);
        gap = new MessageGap(context, states, peers);
        quarantine = new Quarantine(context, peers, faults);
        mergeRules = new MergeRules(context, peers, mode, quarantine);
        lateMembers = new LateMembers(context, peers, detector, mode);
        accusers = new Accusers(context, peers, mode);
        outages = new Outages(context, peers);
        readmission = new Readmission(context, peers, outages);
        departures = new Departures(context, peers, faults, detector, outages, gap, readmission);
        timer = context.newTimer(() -> peers.withCachedNotes(this::check));
        activity = new Activity(context.loop.nanoTime());
        progressNanos = context.loop.nanoTime();
    }

    public void configure(FailoverSettings settings) {
        peers.configure(settings);
        activeTiming = peers.timing().whileActive();
        activity.setRecentNanos(activeTiming.idleNanos());
        published = RingNote.NONE;
        if (!settings.enabled()) {
            peers.links().publish(ByteBuffer.allocate(0)); // The links may keep reporting, but not an outdated note.
            timer.cancel();
            isTokenHeartbeat = false;
            quality.reset();
            outages.clear();
            readmission.clear();
            quarantine.clear();
        }
        scheduleCheck();
    }

    public boolean isEnabled() {
        return peers.settings().enabled();
    }

    public boolean retransmitsEarly() {
        return peers.settings().retransmitsEarly();
    }

    public DetectionMode mode() {
        return mode;
    }

    public PeerTimes peerTimes() {
        return peerTimes;
    }

    public MergeRules mergeRules() {
        return mergeRules;
    }

    public LateMembers lateMembers() {
        return lateMembers;
    }

    public Accusers accusers() {
        return accusers;
    }

    public RelayRange relayRange() {
        return relayRange;
    }

    public boolean isTokenHeartbeat() {
        return isTokenHeartbeat;
    }

    public boolean mayBeDaemon(int nodeId) {
        return nodeId != context.nodeId && !peers.links().isCapable(nodeId);
    }

    /** Returns the timeouts that apply to the token that this node has last forwarded. */
    public FailoverTiming timing() {
        return timing(activity.expectsTokenSoon());
    }

    private FailoverTiming timing(boolean isActive) {
        return isActive ? activeTiming : peers.timing();
    }

    /**
     * Returns how long an idle ring holds the token. With probes the time is capped, because a late token is
     * what starts failure detection.
     */
    public long holdNanos(long rotationNanos) {
        long configured = TimeUnit.MILLISECONDS.toNanos(context.settings.holdMillis());
        if (isRepairing()) {
            return Math.min(configured, FailoverTiming.REPAIR_HOLD_NANOS);
        }
        return isTokenHeartbeat
                ? Math.min(configured, timing(activity.mustHoldBriefly()).holdNanos(rotationNanos))
                : configured;
    }

    /** Returns whether the ring only looks idle, because it retransmits a missing message (protocol rule U-11). */
    public boolean isRepairing() {
        return isTokenHeartbeat && isMessageMissing;
    }

    /** Returns whether a member keeps missing a message that the next one should resend too (protocol rule U-12). */
    public boolean mayLoseRetransmissionTo(int nodeId) {
        return isTokenHeartbeat
                && isMessageStuck
                && nodeId != context.nodeId
                && (peers.links().isLossy(nodeId) || gap.concernsAnotherSender());
    }

    /** Records that this node has forwarded a token, or has released the one that it held. */
    public void tokenSent() {
        isTokenLate = false;
    }

    /** Starts probing the peers because the token has not returned in time. */
    public void tokenLate() {
        isTokenLate = true;
        probePaths();
        scheduleCheck();
    }

    /**
     * Records a token visit. If a message is still missing despite retransmissions, probes the paths to the peers. A
     * path may pass the token but drop large packets, or drop so many packets that a fragmented message never arrives
     * whole.
     *
     * @param aru the token's sequence number up to which all members have all messages
     * @param visitsWithSameGap for how many visits a member has been missing the next message
     */
    public void visited(int aru, int visitsWithSameGap, long nowNanos) {
        isMessageMissing = visitsWithSameGap > 0;
        isMessageStuck = visitsWithSameGap
                > (context.isChangingRing() ? STUCK_VISITS_IN_RING_CHANGE : 2 * context.settings.missCountConst());
        gap.visited(aru, visitsWithSameGap, isMessageStuck, nowNanos);
        activity.visited(context.ringWindow.highSeq(), nowNanos);
        mergeRules.visited();
        if (isMessageStuck) {
            probePaths();
            scheduleCheck();
        } else if (!isMessageMissing && states.is(RingState.OPERATIONAL) && !context.waitingForTransition) {
            quality.visited();
            progressNanos = nowNanos;
        }
    }

    /** Implements {@link carousel.api.internal.RingProgress}. */
    public long sinceProgressNanos() {
        return context.loop.nanoTime() - progressNanos;
    }

    /** Returns whether "failed to receive" must wait, because the message's sender may be at fault (protocol rule Q-7). */
    public boolean delaysFailedToReceive() {
        return mayLeaveByItself() && !gap.isOverdue();
    }

    /** Records that another node has declared "failed to receive" (protocol rule T-12). */
    public void memberFailedToReceive(int nodeId) {
        gap.failedToReceive(nodeId);
    }

    private boolean mayLeaveByItself() {
        return mode.isFast() && peers.settings().quarantineMillis() > 0;
    }

    /** Probes the paths to all peers. The link layer limits the rate. */
    private void probePaths() {
        if (retransmitsEarly()) {
            peers.links().probeAll();
        }
    }

    /** Schedules a failure check, because the ring state or the path measurements have changed. */
    public void scheduleCheck() {
        if (isEnabled() && context.running && !timer.isRunning()) {
            checkedNanos = context.loop.nanoTime();
            steadySinceNanos = checkedNanos;
            pausedNanos = 0;
            longestPauseNanos = 0;
            timer.start(timing().checkNanos());
        }
    }

    private void check() {
        long nowNanos = context.loop.nanoTime();
        long elapsedNanos = Math.max(0, nowNanos - checkedNanos);
        checkedNanos = nowNanos;
        // Start the timer first, so that a scheduleCheck() call during this check does not reset steadySinceNanos.
        timer.start(timing().checkNanos());
        if (elapsedNanos > timing().checkNanos() + timing().steadyNanos()) {
            steadySinceNanos = nowNanos; // this node was paused
        }
        long latenessNanos = Math.max(0, elapsedNanos - RELAXED_CHECK_FACTOR * timing().checkNanos());
        pausedNanos += latenessNanos;
        longestPauseNanos = Math.max(longestPauseNanos, latenessNanos);
        quality.paused(latenessNanos);
        isTokenHeartbeat = mode.hasNoMemberWithCorosyncDetection();
        boolean mayLoseMessage = isMessageStuck && !gap.isFaultOfAnotherSender() && !gap.isFaultOfAnotherReceiver();
        quality.update(isStalled() || isMessageStuck, mayLoseMessage, membership.expectedMembers());
        readReleases();
        peerTimes.update();
        readNewerRings();
        updateQuarantine();
        updateMembership(nowNanos);
        publish();
        if (isStalled() || isMessageStuck || readmission.needsProbes()) {
            probePaths();
        } else if (areMembersResponsive()) {
            if (quality.isBadNow()
                    || !published.requests().isEmpty()
                    || !quarantine.list().isEmpty()) {
                timer.start(RELAXED_CHECK_FACTOR * timing().checkNanos());
            } else {
                timer.cancel();
            }
        }
    }

    /** Passes on the statements of nodes that have discarded this node's promises (protocol rule O-6). */
    private void readReleases() {
        for (int i = 0; i < context.configuredNodes.size(); i++) {
            int nodeId = context.configuredNodes.get(i);
            RingNote note = peers.note(nodeId);
            if (note.ringSequence() != 0) {
                leaseKeeper.noteRead(nodeId, note.processId(), note.ringSequence(), note.hasDiscardedPromises());
            }
            leaseKeeper.peerWasReleased(note.releasedThroughRing());
        }
    }

    /** Passes on that a member has continued in a majority without this node (protocol rule O-13). */
    private void readNewerRings() {
        for (int i = 0; i < context.members.size(); i++) {
            int nodeId = context.members.get(i);
            if (detector.hasLeft(nodeId) && peers.note(nodeId).hasMajority()) {
                leaseKeeper.leftOutOf(peers.note(nodeId).ringSequence());
            }
        }
    }

    private boolean isStalled() {
        return isTokenLate || !states.is(RingState.OPERATIONAL);
    }

    private boolean areMembersResponsive() {
        return peers.select(context.members, id -> !peers.isResponsive(id)).isEmpty();
    }

    private void updateQuarantine() {
        quarantine.requestedReleases().toList().forEach(readmission::forget);
        // A node with Corosync's detection would bring a quarantined node back into the ring.
        readmission.update(peers.settings().quarantineMillis() > 0
                && !isQuorumDenied
                && peers.isMajority(context.members)
                && mode.areAllCurrent(context.members));
        quarantine.update(readmission.requests());
    }

    private void updateMembership(long nowNanos) {
        NodeSet candidates = membership.expectedMembers();
        detector.track(candidates);

        if (isStalled()) {
            outages.update(candidates);
        } else {
            outages.clear();
        }
        if (candidates.size() <= 1) {
            return;
        }
        // After this node was paused, wait before declaring peers failed: their responses may still be in the receive
        // queue.
        long steadyNanos = nowNanos - steadySinceNanos;
        // These nodes have committed the same ring as this one, or will.
        NodeSet ring = states.is(RingState.GATHER) ? context.members : candidates;
        if (detector.isEvicted(ring)) {
            states.withdraw();
            return;
        }
        if (mode.allowsFastEviction(context.members)
                && steadyNanos >= 2 * timing().checkNanos()
                && isIsolated(candidates)) {
            detector.withdrawing();
            states.withdraw();
            return;
        }
        // Paths that the probes show to be bad explain a lost message too, and the probes show when they have
        // recovered.
        if (mayLeaveByItself() && (quality.isAtFault() || (gap.isAtFault() && !quality.isBadNow()))) {
            leaveForItsPaths(quality.isAtFault() ? quality.evidence() : gap.leave());
            return;
        }
        NodeSet failed = detector.withdrawn(ring, candidates);
        if (failed.isEmpty() && isStalled() && steadyNanos >= timing().steadyNanos()) {
            failed = mode.isFast() ? detector.failed(candidates) : lateMembers.overdue(candidates);
        }
        if (!failed.isEmpty()) {
            membership.fail(failed, GatherReason.MEMBERS_UNRESPONSIVE);
        }
    }

    private boolean isIsolated(NodeSet candidates) {
        // If a ring without the unresponsive members is about to be installed, let it finish. Installing that ring
        // gives up quorum, just as withdrawing would. It cannot finish if one of its members has withdrawn.
        boolean isAboutToInstall = states.is(RingState.RECOVERY)
                && candidates.allMatch(id -> id == context.nodeId || (peers.isResponsive(id) && !detector.hasLeft(id)));
        boolean hasLostLease = leaseKeeper.lease().hasEnded(context.loop.nanoTime());
        // One long pause is no sign of overload, and it has already delayed the ping from which silence is measured.
        long overloadNanos = pausedNanos - Math.max(0, longestPauseNanos - timing().steadyNanos());
        return !isAboutToInstall
                && detector.isIsolated(candidates, hasLostLease, Math.min(overloadNanos, timing().tokenNanos()));
    }

    private void leaveForItsPaths(String evidence) {
        faults.add(context.nodeId, Kind.ISOLATED, "leaves the ring: " + evidence);
        hasLeftForItsPaths = true;
        quality.reset();
        abandonedMembers.setTo(context.newMembers);
        abandonedMembers.addAll(context.members);
        abandonedRingSequence = context.ringId.sequence();
        membership.sendLeave();
        states.withdraw();
    }

    private boolean hasMajority() {
        return !isQuorumDenied && peers.isMajorityWithSelf(peers.select(context.members, peers::isResponsive));
    }

    private void publish() {
        boolean isLeased = leaseKeeper.lease().isRequired();
        RingNote note = new RingNote(
                mode.isFast() && (isLeased || context.votes.rule() != Rule.MAJORITY),
                hasMajority(),
                quality.isBadNow(),
                leaseKeeper.hasDiscarded(),
                hasLeftForItsPaths,
                gap.report(),
                context.installedRingId.sequence(),
                peers.settings().evictionMillis(),
                leaseKeeper.processId(),
                quarantine.releases(),
                readmission.requests(),
                hasMajority() ? leaseKeeper.loweredMajority() : 0,
                leaseKeeper.releases());
        if (!note.equals(published)) {
            peers.links().publish(note.encode());
        }
        published = note;
    }

    /**
     * Records why members left, after a new ring was installed.
     *
     * @param left the members of the previous ring that did not move to this one together with this node
     * @param lost those of them that sent no leave message
     */
    public void installed(NodeSet left, NodeSet lost) {
        mergeRules.installed(!lost.isEmpty());
        if (!isEnabled()) {
            return;
        }
        isQuorumDenied = false;
        isTokenHeartbeat = mode.hasNoMemberWithCorosyncDetection();
        detector.installed();
        accusers.installed();
        readmission.installed();
        departures.record(left, lost, hasLeftForItsPaths);
        gap.installed();
        hasLeftForItsPaths &= !peers.isMajority(context.members);
        outages.clear();
        publish();
        if (hasLeftForItsPaths && !left.isEmpty()) {
            peers.links().repeatNote(NOTE_COPIES);
        }
        scheduleCheck();
    }

    /** Returns whether a node of another ring may be added to the candidates for the next ring. */
    public boolean admits(int nodeId) {
        return admits(nodeId, false);
    }

    /** Applies the rules U-5, U-8 and Q-4. An invitation is a join message that lists this node as a candidate. */
    private boolean admits(int nodeId, boolean isInvitation) {
        boolean isSettling = mergeRules.isSettling() && states.is(RingState.OPERATIONAL);
        if (isSettling || quarantine.contains(nodeId) || isStayingOut()) {
            return false;
        }
        // A majority that has admitted this node waits for it. Two rings without a majority merge without any check.
        if (!isEnabled()
                || (!published.hasMajority()
                        && (isInvitation || !peers.note(nodeId).hasMajority()))) {
            return isInvitation || !quarantine.contains(context.nodeId);
        }
        if (!quarantine.contains(context.nodeId) && readmission.admits(nodeId)) {
            return true;
        }
        probePaths();
        scheduleCheck();
        return false;
    }

    /** Leaves the ring and releases its members, because this node was removed from the cluster (protocol rule G-8). */
    public void leaveAndStayOut() {
        if (isEnabled() && membership.expectedMembers().size() > 1) {
            stayOut.start(STAY_OUT_NANOS);
            membership.sendLeave();
            states.withdraw();
        }
    }

    /**
     * Returns whether this node avoids other rings after it has left. If it rejoined before the others have removed
     * their links, they would make new promises to it and have to wait for those to expire.
     */
    public boolean isStayingOut() {
        return stayOut.isRunning();
    }

    /** Returns whether a join message may be processed (protocol rules U-5, U-6, U-8, Q-4). */
    public boolean admitsJoin(int sender, boolean isCandidate, NodeSet proc, NodeSet failed) {
        boolean isInvitation =
                proc.contains(context.nodeId) && !failed.contains(context.nodeId) && !isInAbandonedRing(sender);
        return isCandidate || (!mergeRules.isBusyEvicting(proc, failed) && admits(sender, isInvitation));
    }

    /** The ring that this node has left lists it only because it has not noticed that yet. */
    private boolean isInAbandonedRing(int nodeId) {
        return hasLeftForItsPaths
                && abandonedMembers.contains(nodeId)
                && Long.compareUnsigned(peers.note(nodeId).ringSequence(), abandonedRingSequence) <= 0;
    }

    /** Records whether the quorum service counts enough votes in the installed ring. */
    public void setQuorate(boolean quorate) {
        isQuorumDenied = !quorate;
        scheduleCheck();
    }

    /** Ends a node's quarantine at an administrator's request. Returns false if the node is not quarantined. */
    public boolean release(int nodeId) {
        scheduleCheck();
        return quarantine.release(nodeId);
    }

    public FailoverStatus status() {
        NodeSet withCorosyncDetection = new NodeSet();
        if (retransmitsEarly() && mode.dependsOnSettings()) {
            withCorosyncDetection.addAll(peers.select(context.members, peers::usesCorosyncDetection));
            withCorosyncDetection.addAll(peers.select(context.newMembers, peers::usesCorosyncDetection));
            if (!isEnabled()) {
                withCorosyncDetection.add(context.nodeId);
            }
        }
        Mode adaptiveMode = withCorosyncDetection.isEmpty() ? Mode.FAST : Mode.MIXED;
        Mode reported = mode.mayShortenTimeouts() ? adaptiveMode : Mode.COROSYNC;
        long corosyncMillis = context.settings.tokenMillis() + context.settings.consensusMillis();
        return new FailoverStatus(
                reported,
                reported == Mode.FAST
                        ? Math.min(TimeUnit.NANOSECONDS.toMillis(peerTimes.shortestEvictionNanos()), corosyncMillis)
                        : corosyncMillis,
                withCorosyncDetection.toList(),
                quarantine.list(),
                faults.recent(),
                faults.counts(),
                context.statistics.tokenRetransmits,
                context.departureLog.recent(context.loop.nanoTime()),
                leaseKeeper.lease().times());
    }
}
