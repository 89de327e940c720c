package carousel.totem.internal.failover;

import carousel.api.knet.Connectivity;
import carousel.api.knet.PeerKind;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.FailoverSettings;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverStatus.Mode;
import carousel.api.totem.NodeFault.Kind;
import carousel.api.totem.RingState;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingStates;
import carousel.totem.internal.membership.GatherReason;
import java.util.concurrent.TimeUnit;

/**
 * Connects failure detection and quarantine to the ring. While anything is wrong, a timer probes the peers, evaluates
 * the measurements and changes the membership. A healthy ring runs no timer.
 */
public final class Failover {
    private static final int VISITS_TO_SETTLE = 2;

    /** A node that leaves because of packet loss repeats its leave message, so that each member is likely to get it. */
    private static final int LEAVE_MESSAGES = 16;

    private static final int RELAXED_CHECK_FACTOR = 4;

    private final RingContext context;
    private final RingStates states;
    private final Peers peers;
    private final FaultLog faults;
    private final FailureDetector detector;
    private final PathQuality quality;
    private final Quarantine quarantine;
    private final Readmission readmission;
    private final Outages outages;
    private final Departures departures;
    private final LoopTimer timer;

    private final Activity activity;
    private FailoverTiming activeTiming = FailoverTiming.of(FailoverSettings.OFF);

    /** Whether every member probes its peers when the token is late, so that the token can serve as a heartbeat. */
    private boolean isTokenHeartbeat;

    /** How many more token visits it takes until every member has installed the current ring (protocol rule U-8). */
    private int visitsUntilSettled;

    private boolean isTokenLate;
    private boolean isMessageStuck;

    /** Set if the quorum service reports the installed ring as not quorate, even if it has a majority of the votes. */
    private boolean isQuorumDenied;

    /** Set from the moment that this node leaves a ring because of its paths, until it is in a ring with others again. */
    private boolean hasLeftForItsPaths;

    private long checkedNanos;

    /** The start of the current period in which this node has run without a pause. */
    private long steadySinceNanos;

    private RingNote published = RingNote.NONE;

    public Failover(RingContext context, RingStates states) {
        this.context = context;
        this.states = states;
        peers = new Peers(context);
        faults = new FaultLog(context);
        detector = new FailureDetector(context, peers);
        quality = new PathQuality(context, peers);
        quarantine = new Quarantine(context, peers, faults);
        readmission = new Readmission(context, peers);
        outages = new Outages(context, peers);
        departures = new Departures(context, peers, faults, detector, outages, readmission);
        timer = context.newTimer(() -> peers.withCachedNotes(this::check));
        activity = new Activity(context.loop.nanoTime());
    }

    public void configure(FailoverSettings settings) {
        peers.configure(settings);
        activeTiming = peers.timing().whileActive();
        activity.setRecentNanos(activeTiming.idleNanos());
        published = RingNote.NONE;
        if (!settings.enabled()) {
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

    public boolean isTokenHeartbeat() {
        return isTokenHeartbeat;
    }

    /** Returns whether a ring of these nodes evicts members without Corosync's timeouts (protocol rule U-1). */
    public boolean allowsFastEviction(NodeSet ring) {
        return mayShortenTimeouts() && areAllCurrent(ring);
    }

    /** Returns whether the members of the installed ring leave it by themselves when they are cut off (U-3). */
    public boolean leavesWhenIsolated() {
        return mayShortenTimeouts()
                && peers.select(context.members, peers::isLegacy).isEmpty();
    }

    /** Returns whether this node's settings, its transport and the quorum rule allow fast eviction. */
    public boolean mayShortenTimeouts() {
        return isEnabled() && !context.votes.hasTieBreaker() && !peers.links().equals(Connectivity.NONE);
    }

    private boolean areAllCurrent(NodeSet ring) {
        for (int i = 0; i < ring.size(); i++) {
            if (ring.get(i) != context.nodeId && !peers.isCurrent(ring.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Considers the ring being formed too, because other members may already have installed it. */
    private boolean isFast() {
        return allowsFastEviction(context.members) && areAllCurrent(context.newMembers);
    }

    /** Returns whether a member may be a Carousel node of an earlier release. */
    public boolean hasOlderMember() {
        return !peers.select(context.members, id -> !peers.isCurrent(id) && isCarousel(id))
                .isEmpty();
    }

    private boolean isCarousel(int nodeId) {
        PeerKind kind = peers.links().kind(nodeId);
        return kind == PeerKind.CAROUSEL || kind == PeerKind.OLDER_CAROUSEL;
    }

    public boolean isLegacy(int nodeId) {
        return nodeId != context.nodeId && peers.isLegacy(nodeId);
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
        return isTokenHeartbeat
                ? Math.min(configured, timing(activity.mustHoldBriefly()).holdNanos(rotationNanos))
                : configured;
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
     */
    public void visited(boolean isMessageStuck, long nowNanos) {
        activity.visited(context.ringWindow.highSeq(), nowNanos);
        visitsUntilSettled = Math.max(0, visitsUntilSettled - 1);
        if (isMessageStuck) {
            probePaths();
            scheduleCheck();
        } else if (states.is(RingState.OPERATIONAL) && !context.waitingForTransition) {
            quality.reset();
        }
        this.isMessageStuck = isMessageStuck;
    }

    /** Probes the paths to all peers. The link layer limits the rate. */
    private void probePaths() {
        if (isEnabled()) {
            peers.links().probeAll();
        }
    }

    /** Schedules a failure check, because the ring state or the path measurements have changed. */
    public void scheduleCheck() {
        if (isEnabled() && context.running && !timer.isRunning()) {
            checkedNanos = context.loop.nanoTime();
            steadySinceNanos = checkedNanos;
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
        isTokenHeartbeat = hasNoLegacyMember();
        quality.update(isStalled() || isMessageStuck);
        readReleases();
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
        for (int i = 0; i < context.members.size(); i++) {
            RingNote note = peers.note(context.members.get(i));
            if (note.hasDiscardedPromises()) {
                // The node can hold promises from the members of its new ring.
                states.leaseKeeper().released(context.members.get(i), note.ringSequence() - 1);
            }
        }
    }

    private boolean isStalled() {
        return isTokenLate || !states.is(RingState.OPERATIONAL);
    }

    private boolean areMembersResponsive() {
        return peers.select(context.members, id -> !peers.isResponsive(id)).isEmpty();
    }

    private boolean hasNoLegacyMember() {
        return peers.select(context.members, peers::isLegacy).isEmpty()
                && peers.select(context.newMembers, peers::isLegacy).isEmpty();
    }

    private void updateQuarantine() {
        quarantine.requestedReleases().toList().forEach(readmission::forget);
        // A daemon or an older node would bring a quarantined node back into the ring.
        readmission.update(peers.settings().quarantineMillis() > 0
                && !isQuorumDenied
                && peers.isMajority(context.members)
                && areAllCurrent(context.members));
        quarantine.update(readmission.requests());
    }

    private void updateMembership(long nowNanos) {
        NodeSet candidates = states.gathering().expectedMembers();
        detector.trackNewcomers(candidates);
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
        boolean isForming = states.is(RingState.COMMIT) || states.is(RingState.RECOVERY);
        if ((!isForming && detector.isEvicted())
                || (leavesWhenIsolated() && steadyNanos >= 2 * timing().checkNanos() && isIsolated(candidates))) {
            states.withdraw();
            return;
        }
        if (isFast() && peers.settings().quarantineMillis() > 0 && quality.isAtFault()) {
            leaveForItsPaths();
            return;
        }
        NodeSet failed = detector.withdrawn(candidates);
        if (failed.isEmpty() && isFast() && isStalled() && steadyNanos >= timing().steadyNanos()) {
            failed = detector.failed(candidates);
        }
        if (!failed.isEmpty()) {
            states.gathering().fail(failed, GatherReason.MEMBERS_UNRESPONSIVE);
        }
    }

    private boolean isIsolated(NodeSet candidates) {
        // If a ring without the unresponsive members is about to be installed, let it finish. Installing that ring
        // gives up quorum, just as withdrawing would. It cannot finish if one of its members has withdrawn.
        boolean isAboutToInstall = states.is(RingState.RECOVERY)
                && candidates.allMatch(id -> id == context.nodeId || (peers.isResponsive(id) && !detector.hasLeft(id)));
        return !isAboutToInstall && detector.isIsolated();
    }

    private void leaveForItsPaths() {
        faults.add(context.nodeId, Kind.ISOLATED, "leaves the ring: " + quality.evidence());
        hasLeftForItsPaths = true;
        quality.reset();
        for (int i = 0; i < LEAVE_MESSAGES; i++) {
            states.gathering().sendLeave();
        }
        states.withdraw();
    }

    private boolean hasMajority() {
        return !isQuorumDenied && peers.isMajorityWithSelf(peers.select(context.members, peers::isResponsive));
    }

    private void publish() {
        boolean isLeased = states.leaseKeeper().lease().isRequired();
        RingNote note = new RingNote(
                isFast() && (isLeased || context.votes.rule() != Rule.MAJORITY),
                hasMajority(),
                quality.isBadNow(),
                states.leaseKeeper().hasDiscarded(),
                hasLeftForItsPaths,
                context.installedRingId.sequence(),
                peers.settings().evictionMillis(),
                states.leaseKeeper().processId(),
                quarantine.releases(),
                readmission.requests(),
                null,
                0);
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
        if (!isEnabled()) {
            return;
        }
        isQuorumDenied = false;
        visitsUntilSettled = context.members.size() > 1 ? VISITS_TO_SETTLE : 0;
        isTokenHeartbeat = hasNoLegacyMember();
        readmission.installed();
        departures.record(left, lost, hasLeftForItsPaths);
        hasLeftForItsPaths &= !peers.isMajority(context.members);
        outages.clear();
        publish();
        scheduleCheck();
    }

    /** Returns whether a node of another ring may be added to the candidates for the next ring. */
    public boolean admits(int nodeId) {
        return admits(nodeId, false);
    }

    /** @param isInvitation whether the node's ring already lists this node as a candidate */
    private boolean admits(int nodeId, boolean isInvitation) {
        if (isSettling() || quarantine.contains(nodeId)) {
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

    /**
     * Returns whether other members may not have installed this node's new ring yet. A merge would now interrupt their
     * recovery, so they would keep their list of failed nodes and reject the merging ring again (protocol rule U-8).
     */
    private boolean isSettling() {
        return isEnabled() && visitsUntilSettled > 0 && states.is(RingState.OPERATIONAL);
    }

    /** Returns whether a join message may be processed (protocol rules U-5, U-6, U-8, Q-4). */
    public boolean admitsJoin(int sender, boolean isCandidate, NodeSet proc, NodeSet failed) {
        boolean isInvitation = proc.contains(context.nodeId) && !failed.contains(context.nodeId);
        return isCandidate || (!isBusyEvicting(proc, failed) && admits(sender, isInvitation));
    }

    /**
     * Returns whether a join message comes from another ring that is evicting members and does not list this node yet.
     * Responding would make the evicted members candidates again, and both rings would wait for them (protocol rule
     * U-6).
     */
    private boolean isBusyEvicting(NodeSet proc, NodeSet failed) {
        return isEnabled() && !failed.isEmpty() && !proc.contains(context.nodeId) && !peers.isMajority(context.members);
    }

    /**
     * Returns the candidates plus the reachable quarantined nodes, if the candidates need those nodes to reach a
     * majority. Otherwise returns an empty set (protocol rule Q-5).
     */
    public NodeSet neededFor(NodeSet candidates) {
        if (!isEnabled() || !peers.isMajority(context.members) || peers.isMajority(candidates)) {
            return new NodeSet();
        }
        NodeSet invited = peers.select(id -> quarantine.contains(id) && peers.isReachable(id));
        invited.addAll(candidates);
        return peers.isMajority(invited) ? invited : new NodeSet();
    }

    /**
     * Returns the nodes that this node should mark as failed because a join message from outside its ring lists them as
     * failed. Only a node in a minority does this, and only if the message proposes a majority ring that includes it.
     * It then need not wait for the failed nodes to time out (protocol rule U-6).
     */
    public NodeSet failuresToAdopt(NodeSet proc, NodeSet failed) {
        boolean isTrusted = isEnabled()
                && !failed.isEmpty()
                && proc.contains(context.nodeId)
                && !peers.isMajority(context.members)
                && peers.isMajorityWithSelf(peers.select(proc, id -> !failed.contains(id)));
        return peers.select(failed, id -> isTrusted && !context.members.contains(id));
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
        NodeSet older = new NodeSet();
        if (mayShortenTimeouts()) {
            older.addAll(peers.select(context.members, id -> !peers.isCurrent(id)));
            older.addAll(peers.select(context.newMembers, id -> !peers.isCurrent(id)));
        }
        Mode adaptiveMode = older.isEmpty() ? Mode.FAST : Mode.MIXED;
        Mode mode = mayShortenTimeouts() ? adaptiveMode : Mode.COROSYNC;
        long corosyncMillis = context.settings.tokenMillis() + context.settings.consensusMillis();
        return new FailoverStatus(
                mode,
                mode == Mode.FAST ? Math.min(peers.settings().evictionMillis(), corosyncMillis) : corosyncMillis,
                older.toList(),
                quarantine.list(),
                faults.recent(),
                faults.counts(),
                context.statistics.tokenRetransmits,
                context.departureLog.recent(context.loop.nanoTime()),
                states.leaseKeeper().lease().times());
    }
}
