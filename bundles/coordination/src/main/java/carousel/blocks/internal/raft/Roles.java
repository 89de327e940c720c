package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.Invariants;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.message.RaftMessage.Ack;
import carousel.blocks.internal.raft.message.RaftMessage.Append;
import carousel.blocks.internal.raft.message.RaftMessage.Chunk;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.raft.message.RaftMessage.Continue;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.HeartbeatReply;
import carousel.blocks.internal.raft.message.RaftMessage.Pull;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.raft.message.RaftMessage.Requests;
import carousel.blocks.internal.raft.message.RaftMessage.TooOld;
import carousel.blocks.internal.raft.message.RaftMessage.Vote;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import carousel.blocks.internal.raft.message.ReportDetails;
import carousel.blocks.internal.raft.message.ReportExtension;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes messages to the role that this member has, and changes that role when the reports or the members change. */
final class Roles {
    private static final Logger LOG = LoggerFactory.getLogger(Roles.class);

    final Eligibility candidacy;
    final ClusterIds clusterIds;
    final Heartbeats heartbeats;

    private final Consensus consensus;
    private final RaftElection election;
    private final RaftFollower follower;
    private final DirectAcks directAcks;
    private final SnapshotSender sender;
    private final SnapshotReceiver receiver;

    /** This member's role as the leader, or null. */
    private @Nullable RaftLeader leader;

    /** The other member that leads the current term, or null. */
    private @Nullable Peer followed;

    /** The values of the last report whose change the other members must learn about, or null to send one anyway. */
    private @Nullable List<Object> lastReported;

    private long lastReportSequence;

    /** Whether a voter, or a member whose session continues, is outside the process group. */
    private boolean isMemberAbsent;

    Roles(Consensus consensus, Runnable onLeaseRenewal) {
        this.consensus = consensus;
        candidacy = new Eligibility(consensus);
        clusterIds = new ClusterIds(consensus, candidacy, this::isLeader);
        follower = new RaftFollower(consensus);
        heartbeats = new Heartbeats(consensus, onLeaseRenewal);
        election = new RaftElection(consensus, candidacy, heartbeats);
        directAcks = new DirectAcks(consensus);
        sender = new SnapshotSender(consensus);
        receiver = new SnapshotReceiver(consensus);
    }

    boolean isLeader() {
        return leader != null;
    }

    boolean hasLeader() {
        return leader != null || followed != null;
    }

    /** Returns whether this member leads, or follows a leader that responds. */
    boolean hasWorkingLeader() {
        return leader != null || (followed != null && !follower.suspectsLeader() && !heartbeats.suspectsLeader());
    }

    /** Returns whether the passing of time alone changes nothing for this member's role. */
    boolean isSteady() {
        return hasWorkingLeader() && (leader == null || !leader.isWaiting());
    }

    boolean mayAnswerReads() {
        return leader == null || leader.mayAnswerReads();
    }

    /** Returns the members whose replies can confirm the leader's term: the leader, and enough voters for a majority. */
    List<GroupMember> witnesses() {
        Peer current = followed;
        VoterConfiguration configuration =
                current == null ? consensus.configuration() : current.report().configuration();
        if (current != null
                && configuration.isMajority(Set.copyOf(List.of(current.identity(), consensus.identity())))) {
            // With three voters, a follower and the leader are a majority, so the third one need not be disturbed.
            return List.of(current.address(), consensus.address());
        }
        return consensus
                .peers()
                .matching(peer -> configuration.isVoter(peer.node(), peer.identity())
                        || peer.address().equals(consensus.leader()))
                .stream()
                .map(Peer::address)
                .toList();
    }

    /** Returns whether this member is a voter. The leader's report can show that before this member's log does. */
    boolean isVoterForLeader() {
        return consensus.isVoterIn(consensus.configuration())
                || (followed != null && consensus.isVoterIn(followed.report().configuration()));
    }

    boolean isReceivingSnapshot() {
        return receiver.isReceiving();
    }

    /** Returns to the role of a follower without a leader, as every member does in a new term (thesis 3.3). */
    void termChanged() {
        leader = null;
        followed = null;
        follower.termChanged();
        directAcks.termChanged();
        heartbeats.restart();
    }

    void membershipChanged() {
        election.membershipChanged();
        sender.membershipChanged();
        receiver.membershipChanged();
        consensus.repeatAck();
        lastReported = null;
    }

    /**
     * Members that were available on the ring have no lease yet, but keep their locks. The leader assumes one for
     * them.
     */
    void routeChanged() {
        if (leader != null) {
            leader.leasesBegin(heartbeats.longestLeaseMillis());
        }
    }

    /** Makes up for messages that may have been lost. */
    void resynchronize() {
        follower.probe();
    }

    void reported(Peer peer) {
        candidacy.reported(peer);
        election.reported(peer);
        if (peer.report().configuration().isVoter(peer.node(), peer.identity())) {
            heartbeats.leaseReported(peer.report().extension().leaseMillis());
        }
        consensus.requestReview();
    }

    void acceptLoss(LogPosition newest) {
        election.acceptLoss(newest);
    }

    void forceRecovery(LogPosition newest) {
        election.force(newest);
    }

    boolean awaitsLostLeases() {
        return election.awaitsLostLeases();
    }

    /** Discards this member's log and adopts a leader's cluster id, or none. */
    void join(ClusterId clusterId, long term, long commitIndex) {
        if (consensus.hasState()) {
            LOG.warn(
                    "Group {}: the other members have continued after a loss of state. This member discards its state,"
                            + " including any changes that they lack.",
                    consensus.settings().group());
            consensus.disk().keepCopy();
        }
        election.clusterIdChanged();
        sender.cancelAll();
        receiver.cancel();
        consensus.join(clusterId, term, commitIndex);
    }

    boolean shouldStartOver() {
        return leader == null && clusterIds.shouldStartOver(election.isEmptyStartAccepted());
    }

    /** Handles the messages of an election, which can cross cluster ids. Returns false for any other message. */
    boolean handleElection(GroupMember from, Envelope envelope) {
        RaftMessage message = envelope.message();
        switch (message) {
            case VoteRequest request -> election.voteRequested(from, envelope.clusterId(), request);
            case Vote vote -> {
                Eligibility.Plan won = election.voted(vote);
                if (won != null) {
                    lead(won.first());
                }
            }
            case Continue decision -> {
                if (!hasLeader() && decision.isEmptyStart()) {
                    election.acceptEmptyStart();
                } else if (!hasLeader()) {
                    election.acceptLoss(decision.newest());
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Becomes the leader after a won election. The first review then appends the entry that begins the term. */
    private void lead(@Nullable VoterConfiguration first) {
        receiver.cancel();
        if (first != null && !first.clusterId().equals(consensus.clusterId())) {
            if (consensus.clusterId().isNone()) {
                LOG.info(
                        "Group {}: starting a new state with {}",
                        consensus.settings().group(),
                        first.voters());
            } else {
                LOG.warn(
                        "Group {}: continuing with this member's state. Acknowledged changes may have been lost.",
                        consensus.settings().group());
            }
            consensus.bootstrap(first.clusterId());
        }
        boolean hasLeases = consensus.host().session().supportsDatagrams();
        consensus.becomeLeader();
        leader = new RaftLeader(
                consensus, candidacy, directAcks, first, hasLeases ? heartbeats.longestLeaseMillis() : 0);
        followed = null;
    }

    /** Handles a message with this member's cluster id. A snapshot stays valid when the term changes. */
    void handleTransfer(GroupMember from, RaftMessage message) {
        if (message instanceof Chunk chunk) {
            receiver.received(chunk);
        } else if (message instanceof Pull pull) {
            sender.pulled(from, pull);
            if (leader != null) {
                leader.snapshotPulled(from);
            }
        }
    }

    /** Handles a message with this member's cluster id and term. */
    void handle(GroupMember from, RaftMessage message) {
        if (message instanceof Ack ack) {
            consensus.acknowledged(ack);
        } else if (message instanceof Requests requests) {
            requests.commands().forEach(consensus.requests()::add);
        } else if (message instanceof Heartbeat heartbeat) {
            reply(from, heartbeat);
        } else if (message instanceof HeartbeatReply reply) {
            heartbeats.replied(reply);
            if (leader == null && !reply.configuration().isNone()) {
                follower.leaderCommitted(reply.commit());
            }
        } else if (leader != null) {
            if (message instanceof Append && !from.equals(consensus.address())) {
                throw new Invariants.Violation("node " + from.nodeId() + " also leads the term " + consensus.term());
            }
            leader.requested(from, message);
        } else if (from.equals(consensus.address())) {
            return; // This member sent the message while it was the leader.
        } else if (message instanceof Append append) {
            follower.appended(append, receiver.isReceiving());
        } else if (message instanceof Commit commit) {
            follower.leaderCommitted(commit);
        } else if (message instanceof Report report && report.isLeader()) {
            follower.leaderReported(report);
        } else if (message instanceof TooOld tooOld && tooOld.recipient() == consensus.process()) {
            follower.fellBehind();
            receiver.start(tooOld.minIndex());
        }
    }

    /**
     * Replies to a heartbeat. Any member confirms that it is still in this term, and only the leader grants a lease.
     * The sender needs both (Z-18).
     */
    private void reply(GroupMember sender, Heartbeat heartbeat) {
        Peer peer = consensus.peers().get(sender);
        long leaseMillis = heartbeats.leaseMillis();
        boolean isGranted = leader != null
                && peer != null
                && leader.grantLease(peer.process(), heartbeat.incarnation(), leaseMillis);
        consensus
                .outbox()
                .sendOnce(
                        List.of(sender),
                        consensus.envelope(new HeartbeatReply(
                                heartbeat.number(),
                                consensus.identity(),
                                isGranted ? leaseMillis : 0,
                                consensus.commitPoint(),
                                leader != null ? consensus.configuration() : VoterConfiguration.NONE)));
    }

    /** Resigns, finds the leader or starts an election, as the reports require. */
    void review(boolean mustYield) {
        // A leader without a majority resigns (thesis 6.2). Safety does not need that, but its clients then fail at
        // once, and the members that still reach it become free to vote for another one.
        if (leader != null && (mustYield || !canLead())) {
            leader = null;
            consensus.dropLeader();
        }
        // A term has at most one leader, so the report of a leader in this member's term cannot be ambiguous.
        List<Peer> leaders = consensus
                .peers()
                .matching(peer -> peer.report().isLeader()
                        && peer.clusterId().equals(consensus.clusterId())
                        && peer.term() == consensus.term()
                        && !peer.address().equals(consensus.address()));
        // The leader sends the first entries of its term only once. If this member has missed them, waiting for the
        // leader to notice that its commits have stalled would take two ticks.
        if (followed == null && !leaders.isEmpty()) {
            follower.probe();
        }
        followed = leaders.isEmpty() ? null : leaders.get(0);
        VoterConfiguration configuration = consensus.configuration();
        isMemberAbsent = consensus
                                .peers()
                                .presentVoters(configuration, consensus.clusterId())
                                .size()
                        < configuration.voterIds().size()
                || !consensus
                        .peers()
                        .addresses()
                        .containsAll(consensus.committed().processes().keySet());
        if (leader == null && followed != null) {
            consensus.follow(followed);
        } else if (leader == null) {
            consensus.dropLeader();
        }
        if (hasWorkingLeader()) {
            election.leaderKnown();
        } else if (!mustYield) {
            election.campaignIfPossible();
        }
        if (leader != null) {
            leader.review();
        }
    }

    /** A leader that has removed itself leads until that is committed, so that the others learn of it (thesis 4.2.2). */
    private boolean canLead() {
        boolean isRemoved = consensus.isConfigurationCommitted() && !consensus.isVoterIn(consensus.configuration());
        return consensus.hasMajority() && !consensus.isOverloaded() && !isRemoved;
    }

    /** Sends a report if the other members need one. */
    void report() {
        // A leader reports only what it has sent. Otherwise the followers would request the rest.
        LogPosition last = leader != null
                ? consensus.log().positionAt(leader.sentIndex())
                : consensus.log().last();
        boolean isCaughtUp = leader != null || follower.isCaughtUp();
        boolean hasDatagrams = consensus.host().session().supportsDatagrams();
        ReportDetails details = new ReportDetails(
                consensus.host().session().clusterName(),
                consensus.limits().heapBytes(),
                candidacy.hasSeenState(),
                consensus.isCopyPartial());
        // A report goes to all members, so it is sent only when a value changes that one of their decisions depends
        // on.
        List<Object> values = List.of(
                consensus.clusterId(),
                consensus.term(),
                consensus.identity(),
                consensus.initialVoters(),
                consensus.configuration(),
                consensus.isConfigurationCommitted(),
                hasWorkingLeader() ? (Object) (last.index() > 1) : last, // Only an election compares the logs.
                leader != null,
                isCaughtUp,
                consensus.isOverloaded(),
                hasDatagrams,
                heartbeats.leaseMillis(),
                details);
        if (values.equals(lastReported)) {
            return;
        }
        lastReported = values;
        Envelope report = consensus.envelope(new Report(
                consensus.process(),
                consensus.identity(),
                consensus.initialVoters(),
                consensus.configuration(),
                consensus.isConfigurationCommitted(),
                last,
                consensus.commitIndex(),
                leader != null,
                isCaughtUp,
                consensus.isOverloaded(),
                consensus.environment().wallClockMillis(),
                new ReportExtension(
                        ++lastReportSequence,
                        hasDatagrams,
                        hasWorkingLeader(),
                        heartbeats.leaseMillis(),
                        consensus.committed().checksum(),
                        leader != null
                                ? leader.history()
                                : consensus.committed().history(),
                        details)));
        // The ring introduces this process to members that do not know it. Datagrams also arrive while the ring stalls.
        consensus.outbox().multicast(report);
        consensus.route().sendExtra(urgentRecipients(), report);
    }

    /** Only an election cannot wait for the ring. All members sending to all would not scale to many satellites. */
    private List<GroupMember> urgentRecipients() {
        if (leader != null) {
            return consensus.peers().addresses();
        }
        boolean isVoter = consensus.isVoterIn(consensus.configuration());
        return consensus.peers().addresses().stream()
                .filter(member -> member.equals(consensus.address()) || (isVoter && consensus.isOnVoter(member)))
                .toList();
    }

    void flush() {
        if (leader != null) {
            leader.flush();
        } else if (followed != null && !receiver.isReceiving()) {
            follower.flush();
        }
        receiver.flush();
        consensus.discardEntries(
                leader != null ? leader.neededAfterIndex() : Long.MAX_VALUE,
                isMemberAbsent || (leader != null && leader.hasSlowFollower()));
        consensus.syncAndAcknowledge();
        directAcks.flush();
    }

    boolean isWaiting() {
        return (leader != null ? leader.isWaiting() : followed != null && follower.isWaiting())
                || heartbeats.isRunning()
                || election.isWaiting()
                || sender.isSending()
                || receiver.isReceiving();
    }

    void tick() {
        election.tick();
        sender.tick();
        receiver.tick();
        heartbeats.tick();
        if (leader != null) {
            if (leader.tick()) {
                lastReported = null;
            }
        } else if (followed != null && !receiver.isReceiving()) {
            follower.tick();
        }
    }
}
