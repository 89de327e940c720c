package carousel.totem.internal.membership;

import carousel.api.internal.log.Priority;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingState;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.Statistics;
import carousel.totem.internal.failover.Failover;
import carousel.totem.internal.lease.LeaseKeeper;
import carousel.totem.internal.token.TokenTimers;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Join;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * Agrees on the members of the next ring by tracking candidates, failed nodes and consensus (G and J rules of
 * totem-protocol 6 and 7).
 */
public final class Gathering {
    /**
     * Slows down join messages in large rings, where every node receives them from every other: the interval between
     * them is multiplied by (number of candidates / this value) (protocol rule G-9).
     */
    private static final int CANDIDATES_PER_JOIN_INTERVAL = 6;

    private final RingContext context;
    private final RingTransitions states;
    private final Failover failover;
    private final LeaseKeeper leaseKeeper;
    private final CommitGate gate;
    private final TokenTimers tokenTimers;
    /** Candidates for the next ring, the failed ones included. */
    private final NodeSet proc = new NodeSet();

    private final NodeSet failed = new NodeSet();
    /** The nodes whose last join message listed the same candidates and failed nodes as this node does. */
    private final NodeSet consensus = new NodeSet();

    /** The highest ring sequence in each candidate's join messages since the last ring was installed, by node id. */
    private final Map<Integer, Long> newestJoinSequences = new HashMap<>();

    private final NodeSet theirProc = new NodeSet();
    private final NodeSet theirFailed = new NodeSet();
    private long theirRingSequence;
    private final NodeSet candidates = new NodeSet();
    private final Random random;
    private final LoopTimer joinTimer;
    private final LoopTimer consensusTimer;
    private final LoopTimer delayedJoin;
    private ByteBuffer joinBuffer =
            ByteBuffer.allocateDirect(Join.length(16, 16)).order(ByteOrder.LITTLE_ENDIAN);
    /**
     * Set if this node gets the token but no messages (protocol rule T-12). It then forms a ring of its own as soon as
     * the others agree to exclude it.
     */
    private boolean failedToReceive;

    public Gathering(
            RingContext context,
            RingTransitions states,
            Failover failover,
            LeaseKeeper leaseKeeper,
            CommitGate gate,
            TokenTimers tokenTimers) {
        this.context = context;
        this.states = states;
        this.failover = failover;
        this.leaseKeeper = leaseKeeper;
        this.gate = gate;
        this.tokenTimers = tokenTimers;
        random = new Random(context.settings.randomSeed());
        joinTimer = context.newTimer(this::joinTimerExpired);
        consensusTimer = context.newTimer(this::roundEnded);
        delayedJoin = context.newTimer(this::broadcastJoin);
    }

    /** Starts a gather round: sends a join message and waits for those of the other nodes (protocol rule G-1). */
    public void begin() {
        gate.reset();
        proc.add(context.nodeId);
        proc.addAll(failover.mergeRules().neededFor(candidates()));
        consensus.setTo(context.nodeId);
        sendJoin();
        context.start(joinTimer, joinMillis());
        context.start(consensusTimer, context.settings.consensusMillis());
    }

    /** Ends the round when the members have agreed and the commit token takes over (protocol rule K-2). */
    public void stop() {
        joinTimer.cancel();
        consensusTimer.cancel();
        delayedJoin.cancel();
        failover.lateMembers().committed();
        gate.reset();
    }

    /**
     * Resets the candidates to the members of the ring being installed, and forgets which nodes agreed, so that their
     * agreement does not count in the next gather round (protocol rule I-7).
     */
    public void installed() {
        proc.setTo(context.newMembers);
        failed.clear();
        consensus.clear();
        newestJoinSequences.clear();
        failedToReceive = false;
        context.statistics.continuousGather = 0;
    }

    /**
     * Asks the other members to exclude this node, because it receives the token but no messages (protocol rule T-12).
     */
    public void reportFailedToReceive() {
        failedToReceive = true;
        failed.add(context.nodeId);
        states.gather(GatherReason.FAILED_TO_RECEIVE);
    }

    /** Marks a node as failed at the owner's request, without waiting for a timeout (protocol rule G-8). */
    public void memberGone(int nodeId) {
        boolean isRelevant = switch (states.current()) {
            case OPERATIONAL -> context.members.contains(nodeId);
            case GATHER -> isCandidate(nodeId);
            case COMMIT, RECOVERY -> context.newMembers.contains(nodeId);
        };
        if (isRelevant) {
            RingContext.LOG.info(
                    Priority.NOTICE,
                    "Forming new configuration: node {} is excluded.",
                    Integer.toUnsignedString(nodeId));
            gate.memberExcluded();
            proc.add(nodeId);
            failed.add(nodeId);
            states.gather(GatherReason.MEMBER_GONE);
        }
    }

    /** Marks nodes as failed without waiting for the token and consensus timeouts (protocol rule U-2). */
    public void fail(NodeSet nodes, GatherReason reason) {
        proc.addAll(nodes);
        failed.addAll(nodes);
        states.gather(reason);
    }

    /** Makes this node the only candidate. */
    public void keepOnlySelf() {
        proc.setTo(context.nodeId);
        failed.clear();
        failedToReceive = false;
    }

    /**
     * Returns the candidates in GATHER, and otherwise the members of the current or forming ring. Do not modify the
     * set.
     */
    public NodeSet expectedMembers() {
        return states.is(RingState.GATHER) ? candidates() : context.newMembers;
    }

    /**
     * Handles a multicast or merge detection message from another ring: makes its sender a candidate for the next ring
     * and enters GATHER. In GATHER, a sender that is already a candidate is ignored (totem-protocol 5).
     */
    public void foreignDatagramReceived(int sender, GatherReason whenOperational, GatherReason whenGather) {
        if (sender == 0 || sender == context.nodeId || !(proc.contains(sender) || failover.admits(sender))) {
            return;
        }
        if (states.is(RingState.OPERATIONAL)) {
            if (addCandidate(sender)) {
                states.gather(whenOperational);
            }
        } else if (states.is(RingState.GATHER) && !proc.contains(sender) && addCandidate(sender)) {
            states.gather(whenGather);
        }
    }

    private boolean addCandidate(int sender) {
        if (proc.size() >= Header.MAX_MEMBERS && !proc.contains(sender)) {
            return false;
        }
        proc.add(sender);
        return true;
    }

    /**
     * Returns the proposed members of the next ring, without the failed nodes. The set is valid until the next call.
     */
    public NodeSet candidates() {
        candidates.setToDifference(proc, failed);
        return candidates;
    }

    /** Returns whether a node is a member or a candidate, and has not been marked as failed. */
    public boolean isCandidate(int nodeId) {
        return proc.contains(nodeId) && !failed.contains(nodeId);
    }

    /** Compares a join message's node lists with ours, unless it is stale (protocol rules J-0 to J-4). */
    public void joinReceived(ByteBuffer join, int at) {
        int sender = Join.systemFrom(join, at);
        long ringSequence = Join.ringSequence(join, at);
        theirProc.setTo(join, Join.procList(at), Join.procEntries(join, at));
        theirFailed.setTo(join, Join.failedList(join, at), Join.failedEntries(join, at));
        if (sender == 0 || theirProc.contains(0) || theirFailed.contains(0)) {
            return;
        }
        boolean isLeave = Join.isLeave(join, at);
        theirRingSequence = ringSequence;
        context.recordRingSequence(ringSequence);
        if (isLeave) {
            leaseKeeper.released(sender, ringSequence);
        } else if (isCandidate(sender) && failover.relayRange().isEvictedBy(sender, ringSequence, theirFailed)) {
            states.withdraw();
            return;
        }
        if (isOutdatedAccusation(sender, ringSequence)
                || (!isLeave && failover.accusers().awaitsNote(sender, ringSequence, theirFailed, failed))
                || !isToBeProcessed(sender, ringSequence)
                || !failover.admitsJoin(sender, proc.contains(sender), theirProc, theirFailed)) {
            return;
        }
        if (isLeave && context.members.contains(sender)) {
            context.leavers.add(sender);
        } else if (!isLeave && theirFailed.contains(sender)) {
            failover.memberFailedToReceive(sender);
        }
        switch (states.current()) {
            case OPERATIONAL -> process(sender, isLeave, GatherReason.JOIN_IN_OPERATIONAL);
            case GATHER -> process(sender, isLeave, GatherReason.MERGE_DURING_JOIN);
            case COMMIT -> process(sender, isLeave, GatherReason.JOIN_IN_COMMIT);
            case RECOVERY -> process(sender, isLeave, GatherReason.JOIN_IN_RECOVERY);
        }
        if (proc.contains(sender) && !isOvertaken(sender, ringSequence)) {
            newestJoinSequences.put(sender, ringSequence);
        }
    }

    private boolean isToBeProcessed(int sender, long ringSequence) {
        boolean isOld = Long.compareUnsigned(ringSequence, context.ringId.sequence()) < 0;
        return switch (states.current()) {
            case OPERATIONAL ->
                // Ignore a join message that lists this node as failed, or that a member sent before the current ring
                // formed (protocol rule J-1).
                !theirFailed.contains(context.nodeId) && !(isOld && context.members.contains(sender));
            case GATHER -> true;
            // Accept join messages only from members of the forming ring. One that was sent before that ring was
            // proposed must also name a new candidate or failure (protocol rules J-2, J-6).
            case COMMIT ->
                (!isOld || (sender != context.nodeId && (namesFurtherCandidate() || namesFurtherFailure(ringSequence))))
                        && context.newMembers.contains(sender);
            case RECOVERY -> !isOld && context.newMembers.contains(sender);
        };
    }

    /**
     * Returns whether a join message lists failed nodes, but its sender has committed another ring since, which makes
     * that list out of date (protocol rule U-7).
     */
    private boolean isOutdatedAccusation(int sender, long ringSequence) {
        boolean predatesRing = context.members.contains(sender)
                && Long.compareUnsigned(ringSequence, context.installedRingId.sequence()) < 0;
        return failover.isEnabled() && !theirFailed.isEmpty() && (predatesRing || isOvertaken(sender, ringSequence));
    }

    private boolean isOvertaken(int sender, long ringSequence) {
        return Long.compareUnsigned(ringSequence, newestJoinSequences.getOrDefault(sender, 0L)) < 0;
    }

    /**
     * Returns whether the join message names a candidate that this node does not know. Its sender will then reject the
     * commit token, so this node need not wait for the token timeout (protocol rule J-6).
     */
    private boolean namesFurtherCandidate() {
        for (int i = 0; i < theirProc.size(); i++) {
            if (!proc.contains(theirProc.get(i)) && !theirFailed.contains(theirProc.get(i))) {
                return theirProc.containsAll(proc);
            }
        }
        return false;
    }

    /**
     * Returns whether the join message accuses a member of the forming ring. Its sender keeps that accusation until it
     * installs a ring, so it will reject the commit token (protocol rule J-6).
     */
    private boolean namesFurtherFailure(long ringSequence) {
        return failover.isEnabled()
                && Long.compareUnsigned(ringSequence, context.installedRingId.sequence()) >= 0
                && theirProc.containsAll(proc)
                && !failed.containsAll(theirFailed);
    }

    /** Counts the sender as agreeing if its node lists equal ours, or merges its new entries (protocol rule J-3). */
    private void process(int sender, boolean isLeave, GatherReason reason) {
        if (theirProc.sameAs(proc) && theirFailed.sameAs(failed)) {
            if (!isLeave) {
                consensus.add(sender);
            }
            if (states.is(RingState.GATHER)) {
                commitWhenAgreed();
                return;
            }
        } else if (!(proc.containsAll(theirProc) && failed.containsAll(theirFailed))
                && !failed.contains(sender)) { // Ignore a failed sender's node lists (protocol rule G-7).
            merge(sender);
            return;
        }
        if (!states.is(RingState.GATHER)) {
            states.gather(reason);
        }
    }

    /** Proposes the next ring if all candidates agree and this node is their representative. */
    public void commitWhenAgreed() {
        if (!isAgreed()) {
            return;
        }
        if (failedToReceive) {
            proc.setTo(context.nodeId);
            failed.clear();
            failedToReceive = false;
            states.propose();
        } else if (!candidates().isEmpty() && candidates.get(0) == context.nodeId) {
            states.propose();
        }
    }

    /**
     * Adds the candidates and failed nodes of a join message to this node's lists (protocol rule J-3d). If that changes
     * neither list, a running gather round continues and no new join message is sent. Otherwise nodes that disagree
     * would answer each other forever, and their consensus timers would never expire.
     */
    private void merge(int sender) {
        int known = proc.size() + failed.size();
        for (int i = 0; i < theirProc.size(); i++) {
            if (!addCandidate(theirProc.get(i))) {
                return;
            }
        }
        if (theirFailed.contains(context.nodeId)) {
            failed.add(sender);
        } else if (context.members.contains(sender) && !failover.accusers().hasMovedOn(sender, theirRingSequence)) {
            failed.addAll(theirFailed);
        } else if (failover.mergeRules().dropsAccuser(sender, candidates(), theirFailed)) {
            failed.add(sender);
        } else {
            failed.addAll(failover.mergeRules().failuresToAdopt(theirProc, theirFailed));
        }
        if (!states.is(RingState.GATHER) || proc.size() + failed.size() > known) {
            states.gather(GatherReason.MERGE_DURING_JOIN);
        }
    }

    /** Returns whether every candidate that has not failed agrees with this node (protocol rule G-4). */
    private boolean isAgreed() {
        return consensus.containsAll(candidates());
    }

    /**
     * Handles the consensus timeout. Waits for the commit token if all candidates agree (protocol rule G-5), and
     * otherwise marks the missing ones as failed (protocol rule G-6).
     */
    private void roundEnded() {
        countRound();
        if (isAgreed()) {
            consensus.setTo(context.nodeId);
            tokenTimers.awaitToken();
        } else {
            failUnresponsiveCandidates();
        }
    }

    /**
     * Starts a new round because the commit token did not arrive after all candidates had agreed (protocol rule G-5).
     */
    public void tokenTimedOut() {
        countRound();
        if (isAgreed()) {
            states.gather(GatherReason.TOKEN_TIMEOUT_IN_GATHER);
        } else {
            failUnresponsiveCandidates();
        }
    }

    /** Marks every candidate that has not agreed as failed and starts a new round (protocol rule G-6). */
    private void failUnresponsiveCandidates() {
        context.statistics.count(RingCounter.CONSENSUS_TIMEOUTS);
        failed.addAll(failover.lateMembers().roundEnded(candidates(), consensus));
        states.gather(GatherReason.CONSENSUS_TIMEOUT);
    }

    /** Counts a round and logs a warning if too many rounds in a row have not formed a ring (protocol rule P-3). */
    private void countRound() {
        if (++context.statistics.continuousGather > Statistics.MAX_QUIET_ROUNDS) {
            RingContext.MAIN_LOG.warn(
                    "Totem is unable to form a cluster because of an operating system or network fault"
                            + " (reason: totem is continuously in gather state)."
                            + " The most common cause of this message is that the local firewall is configured improperly.");
        }
    }

    /** Retransmits this node's join message (protocol rule G-2). */
    private void joinTimerExpired() {
        sendJoin();
        context.start(joinTimer, joinMillis());
    }

    /** Sends a join message, immediately or after a delay (protocol rule G-3). */
    private void sendJoin() {
        long maxDelayMillis = context.settings.sendJoinMillis();
        if (maxDelayMillis == 0 && joinIntervalFactor() < 2) {
            broadcastJoin();
        } else if (!delayedJoin.isRunning()) {
            // In a large ring, wait briefly so that one join message reports several changes (protocol rule G-9).
            context.start(delayedJoin, maxDelayMillis == 0 ? joinMillis() / 8 : random.nextInt((int) maxDelayMillis));
        }
    }

    private int joinIntervalFactor() {
        return proc.size() / CANDIDATES_PER_JOIN_INTERVAL;
    }

    /**
     * Returns the interval between this node's join messages. It grows with the number of candidates, up to a tenth of
     * the consensus timeout, so that each node receives them at a constant rate (protocol rule G-9).
     */
    private long joinMillis() {
        long configured = context.settings.joinMillis();
        return Math.max(
                configured, Math.min(configured * joinIntervalFactor(), context.settings.consensusMillis() / 10));
    }

    /**
     * Announces that this node leaves the ring, with a join message that lists it as the last failed node (protocol
     * rule X-1).
     */
    public void sendLeave() {
        leaseKeeper.giveUp();
        NodeSet self = new NodeSet();
        self.setTo(context.nodeId);
        NodeSet remaining = new NodeSet();
        remaining.setToDifference(proc, self);
        // Name the quarantined nodes that the others need for quorum (protocol rule Q-5).
        NodeSet survivors = new NodeSet();
        survivors.setToDifference(remaining, failed);
        remaining.addAll(failover.mergeRules().neededFor(survivors));
        NodeSet others = new NodeSet();
        others.setToDifference(failed, self);
        int length = Join.length(remaining.size(), others.size() + 1);
        ByteBuffer join = joinBuffer(length);
        Join.put(
                join,
                0,
                Join.LEAVE_NODE_ID,
                context.nodeId,
                context.ringId.sequence(),
                remaining.size(),
                others.size() + 1);
        remaining.put(join, Join.procList(0));
        others.put(join, Join.failedList(join, 0));
        join.putInt(length - Join.ENTRY_LENGTH, context.nodeId);
        context.statistics.count(RingCounter.MEMB_JOIN_TX);
        context.network.broadcast(join.limit(length).position(0), false);
    }

    private void broadcastJoin() {
        int length = Join.length(proc.size(), failed.size());
        ByteBuffer join = joinBuffer(length);
        Join.put(join, 0, context.nodeId, context.nodeId, context.ringId.sequence(), proc.size(), failed.size());
        proc.put(join, Join.procList(0));
        failed.put(join, Join.failedList(join, 0));
        context.statistics.count(RingCounter.MEMB_JOIN_TX);
        context.network.broadcast(join.limit(length).position(0), true);
    }

    private ByteBuffer joinBuffer(int length) {
        if (joinBuffer.capacity() < length) {
            joinBuffer = ByteBuffer.allocateDirect(length).order(ByteOrder.LITTLE_ENDIAN);
        }
        return joinBuffer.clear();
    }
}
