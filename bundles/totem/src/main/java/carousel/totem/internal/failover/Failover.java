package carousel.totem.internal.failover;

import carousel.api.loop.LoopTimer;
import carousel.api.totem.FailoverSettings;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverStatus.Mode;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.api.totem.RingState;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingStates;
import carousel.totem.internal.membership.GatherReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Connects failure detection and quarantine to the ring. While anything is wrong, a timer probes the peers, evaluates
 * the measurements and changes the membership. A healthy ring runs no timer.
 */
public final class Failover {
    private static final int VISITS_TO_SETTLE = 2;
    private static final int RELAXED_CHECK_FACTOR = 4;

    private final RingContext context;
    private final RingStates states;
    private final Peers peers;
    private final FaultLog faults;
    private final FailureDetector detector;
    private final PathQuality quality;
    private final Quarantine quarantine;
    private final QuarantinedPeers quarantinedPeers;
    private final LegacyQuarantine legacyQuarantine;
    private final Readmission readmission;
    private final Outages outages;
    private final Departures departures;
    private final LoopTimer timer;

    private final Activity activity;
    private FailoverTiming activeTiming = FailoverTiming.of(FailoverSettings.OFF);

    /** Whether all members support fast eviction (protocol rule U-1). */
    private boolean isFast;

    /** How many more token visits it takes until every member has installed the current ring (protocol rule U-8). */
    private int visitsUntilSettled;

    private boolean isTokenLate;
    private long tokenSentNanos;
    private boolean isMessageStuck;
    private long progressAtNanos;

    /** Set if the quorum service reports the installed ring as not quorate, even if it has a majority of the votes. */
    private boolean isQuorumDenied;

    /** Set if this node must form a single-node ring at the next {@link #check}. */
    private boolean mustWithdraw;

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
        quarantinedPeers = new QuarantinedPeers(peers, faults);
        legacyQuarantine = new LegacyQuarantine(context, peers);
        readmission = new Readmission(context, peers);
        outages = new Outages(context, peers);
        departures =
                new Departures(context, peers, faults, detector, outages, readmission, quarantine, legacyQuarantine);
        timer = context.newTimer(() -> peers.withCachedNotes(this::check));
        tokenSentNanos = context.loop.nanoTime();
        activity = new Activity(tokenSentNanos);
    }

    public void configure(FailoverSettings settings) {
        peers.configure(settings);
        activeTiming = peers.timing().whileActive();
        activity.setRecentNanos(activeTiming.idleNanos());
        published = RingNote.NONE;
        if (!settings.enabled()) {
            timer.cancel();
            isFast = false;
            quality.reset();
            outages.clear();
            legacyQuarantine.clear();
            quarantine.release("adaptive failure detection was disabled");
            context.network.confineTo(null);
        }
        scheduleCheck();
    }

    public boolean isEnabled() {
        return peers.settings().enabled();
    }

    public boolean isFast() {
        return isFast;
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
     * Returns how long an idle ring holds the token. With fast eviction the time is capped, because a late token is
     * what starts failure detection.
     */
    public long holdNanos(long rotationNanos) {
        long configured = TimeUnit.MILLISECONDS.toNanos(context.settings.holdMillis());
        return isFast ? Math.min(configured, timing(activity.mustHoldBriefly()).holdNanos(rotationNanos)) : configured;
    }

    /** Records that this node has forwarded a token, or has released the one that it held. */
    public void tokenSent(long nowNanos) {
        tokenSentNanos = nowNanos;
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
        if (!isMessageStuck) {
            progressAtNanos = nowNanos;
        } else if (isEnabled()) {
            probePaths();
            scheduleCheck();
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
        peers.refresh(isMessageStuck && nowNanos - progressAtNanos > timing().lateNanos());
        boolean wasPaused = elapsedNanos > timing().checkNanos() + timing().steadyNanos();
        if (wasPaused) {
            steadySinceNanos = nowNanos;
        } else {
            quality.update(elapsedNanos);
        }
        isFast = legacyMembers().isEmpty();
        quarantinedPeers.requestedReleases().toList().forEach(this::releaseByAdministrator);
        legacyQuarantine.update(wasPaused ? 0 : elapsedNanos, hasMajority());
        quarantinedPeers.update(legacyQuarantine.excluded());
        if (!quarantine.isActive()) {
            context.network.confineTo(legacyQuarantine.recipients());
        }
        updateQuarantine(elapsedNanos > timing().tokenNanos() / 2);
        updateMembership(nowNanos);
        publish();
        if (isStalled() || isMessageStuck || quarantine.isActive() || quality.isBadNow() || legacyQuarantine.isBusy()) {
            probePaths();
        } else if (!published.wantsNotes() && !areNotesWanted() && areMembersResponsive()) {
            // Only the memory of a pause or a bad path can remain. Frequent checks would add to the load of a busy
            // host.
            if (published.isDegraded()) {
                timer.start(RELAXED_CHECK_FACTOR * timing().checkNanos());
            } else {
                timer.cancel();
            }
        }
    }

    private boolean areNotesWanted() {
        return !peers.select(id -> peers.isReachable(id) && peers.note(id).wantsNotes())
                .isEmpty();
    }

    private boolean isStalled() {
        return isTokenLate || !states.is(RingState.OPERATIONAL);
    }

    private boolean areMembersResponsive() {
        return peers.select(context.members, id -> !peers.isResponsive(id)).isEmpty();
    }

    /**
     * Returns the legacy nodes (those with Corosync's timing) in the current ring and in the ring being formed. The new
     * ring counts too, because other members may already have installed it.
     */
    private NodeSet legacyMembers() {
        NodeSet legacy = peers.select(context.members, peers::isLegacy);
        legacy.addAll(peers.select(context.newMembers, peers::isLegacy));
        return legacy;
    }

    private void updateQuarantine(boolean wasPaused) {
        if (quarantine.isActive()) {
            quality.reset();
            quarantine.update(wasPaused);
        } else if (!quarantine.holdDown().isOverridden()
                && quality.isAtFault()
                && quarantine.isAllowed(context.members)) {
            if (context.members.size() > 1) {
                states.gathering().sendLeave();
            }
            quarantine.degraded(quality.isSlow() ? Reason.SLOW : Reason.FLAPPING, quality.evidence());
            mustWithdraw = true;
        }
    }

    private void updateMembership(long nowNanos) {
        boolean withdraw = mustWithdraw;
        mustWithdraw = false;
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
        if (withdraw
                || (!isForming && detector.isEvicted())
                || (peers.select(context.members, peers::isLegacy).isEmpty()
                        && steadyNanos >= 2 * timing().checkNanos()
                        && isIsolated(candidates))) {
            states.withdraw();
            return;
        }
        NodeSet failed = quarantine.isActive() ? new NodeSet() : detector.withdrawn(candidates);
        failed.addAll(peers.select(candidates, id -> isExcluded(id) && !context.members.contains(id)));
        if (failed.isEmpty() && isFast && isStalled() && steadyNanos >= timing().steadyNanos()) {
            failed = detector.failed(candidates, isTokenOverdue(0));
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

    /**
     * Returns whether the token has been missing long enough to evict a member. The wait lets a member that was cut off
     * while it held the token notice its isolation and give up quorum.
     *
     * @param leadNanos how much earlier to return true, to allow for the delay in publishing the result to the peers
     */
    private boolean isTokenOverdue(long leadNanos) {
        long idleNanos =
                timing(activity.doOthersExpectTokenSoon(tokenSentNanos)).idleNanos();
        return isStalled() && checkedNanos + leadNanos - tokenSentNanos >= idleNanos + timing().evictionNanos();
    }

    private boolean hasMajority() {
        return !isQuorumDenied && peers.isMajorityWithSelf(peers.select(context.members, peers::isResponsive));
    }

    private void publish() {
        RingNote note = new RingNote(
                isFast,
                isTokenOverdue(timing().lateNanos()),
                hasMajority(),
                quality.isDegraded(),
                quality.wantsNotes() || legacyQuarantine.wantsNotes(),
                areNotesWanted() && Math.floorMod(checkedNanos / timing().lateNanos(), 2) == 0,
                context.installedRingId.sequence(),
                peers.settings().evictionMillis(),
                quarantine.holdDown().reason(),
                quarantine.holdDown().remainingSeconds(),
                quarantinedPeers.releases(),
                legacyQuarantine.accusations());
        if (!note.equals(published)) {
            peers.links().publish(note.encode());
        }
        published = note;
    }

    /**
     * Records why members left, after a new ring was installed.
     *
     * @param lost the members of the previous ring that left without a leave message
     */
    public void installed(NodeSet lost) {
        if (!isEnabled()) {
            return;
        }
        isQuorumDenied = false;
        visitsUntilSettled = context.members.size() > 1 ? VISITS_TO_SETTLE : 0;
        isFast = legacyMembers().isEmpty();
        readmission.installed();
        if (departures.record(lost)) {
            quality.reset();
        }
        outages.clear();
        publish();
        scheduleCheck();
    }

    /**
     * Returns whether a node is a quarantined legacy node (one with Corosync's timing). Its datagrams must be ignored
     * (protocol rule Q-7).
     */
    public boolean isExcluded(int nodeId) {
        return legacyQuarantine.isExcluded(nodeId);
    }

    /** Returns whether a node may be added to the candidates for the next ring. */
    public boolean admits(int nodeId) {
        if (quarantine.isActive() || isSettling()) {
            return false;
        }
        // If neither this ring nor the other node's ring has a majority, they merge without any check.
        if (!isEnabled()
                || !(published.hasMajority() || peers.note(nodeId).hasMajority())
                || (!peers.note(nodeId).isQuarantined() && readmission.admits(nodeId))) {
            return true;
        }
        probePaths();
        return false;
    }

    /**
     * Returns whether other members may not have installed this node's new ring yet. A merge would now interrupt their
     * recovery, so they would keep their list of failed nodes and reject the merging ring again (protocol rule U-8).
     */
    private boolean isSettling() {
        return isEnabled() && visitsUntilSettled > 0 && states.is(RingState.OPERATIONAL);
    }

    /**
     * Returns whether a join message may be processed. While this node is quarantined, it ignores join messages from
     * other rings unless those rings need its vote for quorum (protocol rules ).
     */
    public boolean admitsJoin(int sender, boolean isCandidate, NodeSet proc, NodeSet failed) {
        if (!quarantine.isActive()) {
            return isCandidate || (!isBusyEvicting(proc, failed) && admits(sender));
        }
        if (sender == context.nodeId || (isCandidate && context.members.containsAll(proc))) {
            return context.members.containsAll(proc);
        }
        NodeSet proposed = peers.select(proc, id -> !failed.contains(id));
        if (quarantine.isNeededFor(proposed)) {
            quarantine.release("the other nodes need its vote for quorum");
            publish();
            return !isBusyEvicting(proc, failed);
        }
        // If the sender is a candidate for this node's next ring, it is merging with a ring that this quarantined node
        // must not join. This node then forms a ring of its own.
        mustWithdraw |= isCandidate;
        return false;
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
     * majority. In that case it also lifts the quarantine of nodes with Corosync's timing. Otherwise returns an empty
     * set (protocol rule Q-4).
     */
    public NodeSet neededFor(NodeSet candidates) {
        if (!isEnabled() || quarantine.isActive() || peers.isMajority(candidates)) {
            return new NodeSet();
        }
        NodeSet invited =
                peers.select(id -> (peers.note(id).isQuarantined() || isExcluded(id)) && peers.isReachable(id));
        invited.addAll(candidates);
        if (!peers.isMajority(invited)) {
            return new NodeSet();
        }
        legacyQuarantine.clear();
        return invited;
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
        return peers.select(failed, id -> isTrusted && (!context.members.contains(id) || isExcluded(id)));
    }

    /**
     * Records whether the quorum service considers the installed ring quorate. If it does, this node's quarantine ends.
     */
    public void setQuorate(boolean quorate) {
        isQuorumDenied = !quorate;
        if (quorate && states.is(RingState.OPERATIONAL)) {
            quarantine.release("its ring is quorate");
        }
        scheduleCheck();
    }

    /** Ends a node's quarantine at an administrator's request. Returns false if the node is not quarantined. */
    public boolean release(int nodeId) {
        scheduleCheck();
        if (nodeId != context.nodeId) {
            return isEnabled() && quarantinedPeers.release(nodeId);
        }
        if (!quarantine.isActive()) {
            return false;
        }
        quarantine.releaseByAdministrator();
        publish();
        return true;
    }

    private void releaseByAdministrator(int nodeId) {
        if (nodeId == context.nodeId) {
            quarantine.releaseByAdministrator();
        } else {
            legacyQuarantine.release(nodeId);
        }
    }

    public FailoverStatus status() {
        List<Integer> legacy = isEnabled() ? legacyMembers().toList() : List.of();
        Mode adaptiveMode = legacy.isEmpty() ? Mode.FAST : Mode.MIXED;
        Mode mode = isEnabled() ? adaptiveMode : Mode.COROSYNC;
        long corosyncMillis = context.settings.tokenMillis() + context.settings.consensusMillis();
        List<QuarantinedNode> quarantined = new ArrayList<>(isEnabled() ? quarantinedPeers.list() : List.of());
        Reason reason = quarantine.holdDown().reason();
        if (reason != null) {
            quarantined.add(new QuarantinedNode(
                    context.nodeId,
                    reason,
                    TimeUnit.SECONDS.toMillis(quarantine.holdDown().remainingSeconds())));
            quarantined.sort(Comparator.comparingInt(QuarantinedNode::nodeId));
        }
        return new FailoverStatus(
                mode,
                mode == Mode.FAST ? Math.min(peers.settings().evictionMillis(), corosyncMillis) : corosyncMillis,
                legacy,
                List.copyOf(quarantined),
                faults.recent(),
                faults.counts(),
                context.statistics.tokenRetransmits,
                context.departureLog.recent(context.loop.nanoTime()));
    }
}
