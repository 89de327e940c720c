package carousel.blocks.internal.replication.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.log.Lineage;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.Envelope;
import carousel.blocks.internal.replication.message.RaftMessage;
import carousel.blocks.internal.replication.message.RaftMessage.Ack;
import carousel.blocks.internal.replication.message.RaftMessage.Append;
import carousel.blocks.internal.replication.message.RaftMessage.ChangeVoters;
import carousel.blocks.internal.replication.message.RaftMessage.Chunk;
import carousel.blocks.internal.replication.message.RaftMessage.Continue;
import carousel.blocks.internal.replication.message.RaftMessage.Fetch;
import carousel.blocks.internal.replication.message.RaftMessage.Pull;
import carousel.blocks.internal.replication.message.RaftMessage.Report;
import carousel.blocks.internal.replication.message.RaftMessage.Requests;
import carousel.blocks.internal.replication.message.RaftMessage.TooOld;
import carousel.blocks.internal.replication.message.RaftMessage.Vote;
import carousel.blocks.internal.replication.message.RaftMessage.VoteRequest;
import carousel.blocks.internal.replication.raft.RaftPeers.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes messages to the role that this member has, and changes that role when the reports or the members change. */
final class Roles {
    private static final Logger LOG = LoggerFactory.getLogger(Roles.class);

    final Eligibility candidacy;
    final Lineages lineages;

    private final Consensus consensus;
    private final RaftElection election;
    private final RaftFollower follower;
    private final SnapshotSender sender;
    private final SnapshotReceiver receiver;

    /** This member's role as the leader, or null. */
    private @Nullable RaftLeader leader;

    /** The other member that leads the current term, or null. */
    private @Nullable Peer followed;

    private @Nullable Envelope lastReport;

    Roles(Consensus consensus) {
        this.consensus = consensus;
        candidacy = new Eligibility(consensus);
        lineages = new Lineages(consensus, candidacy);
        election = new RaftElection(consensus, candidacy);
        follower = new RaftFollower(consensus);
        sender = new SnapshotSender(consensus);
        receiver = new SnapshotReceiver(consensus);
    }

    boolean isLeader() {
        return leader != null;
    }

    boolean hasLeader() {
        return leader != null || followed != null;
    }

    /** Returns the leader's node id, or 0 if there is no leader. */
    int leaderNode() {
        return leader != null ? consensus.address.nodeId() : followed != null ? followed.node() : 0;
    }

    /** Returns whether this member has a seat. The leader's report can show that before this member's log does. */
    boolean isSeatedByLeader() {
        return consensus.isSeatedIn(consensus.configuration())
                || (followed != null && consensus.isSeatedIn(followed.report().configuration()));
    }

    boolean isReceivingSnapshot() {
        return receiver.isReceiving();
    }

    void termChanged() {
        leader = null;
        followed = null;
        follower.termChanged();
    }

    void membershipChanged() {
        election.membershipChanged();
        sender.membershipChanged();
        receiver.membershipChanged();
        consensus.repeatAck();
        lastReport = null;
    }

    /** Makes up for messages that may have been lost. */
    void resynchronize() {
        follower.probe();
    }

    void reported(Peer peer) {
        consensus.peers.reported(peer);
        candidacy.reported(peer);
        election.reported(peer);
        consensus.requestReview();
    }

    /** Discards this member's log and joins a leader's lineage, or no lineage. */
    void join(Lineage lineage, long term) {
        if (consensus.hasState()) {
            LOG.warn(
                    "Group {}: the other members have continued after a loss of state. This member discards its state,"
                            + " including any changes that they lack.",
                    consensus.settings.group());
        }
        election.lineageChanged();
        sender.cancelAll();
        receiver.cancel();
        consensus.join(lineage, term);
    }

    boolean shouldStartOver() {
        return leader == null && lineages.shouldStartOver(election.isLossAccepted());
    }

    /** Handles the messages of an election, which can cross lineages. Returns false for any other message. */
    boolean handleElection(Envelope envelope) {
        RaftMessage message = envelope.message();
        if (message instanceof VoteRequest request) {
            election.voteRequested(envelope.lineage(), request);
        } else if (message instanceof Vote vote) {
            Eligibility.Plan won = election.voted(vote);
            if (won != null) {
                lead(won.first());
            }
        } else if (message instanceof Continue) {
            if (!hasLeader()) {
                election.acceptLoss();
            }
        } else {
            return false;
        }
        return true;
    }

    private void lead(@Nullable VoterConfiguration first) {
        receiver.cancel();
        if (first != null && !first.lineage().equals(consensus.lineage())) {
            if (consensus.lineage().isNone()) {
                LOG.info("Group {}: starting a new state with {}", consensus.settings.group(), first.voters());
            } else {
                LOG.warn(
                        "Group {}: continuing with this member's state. Acknowledged changes may have been lost.",
                        consensus.settings.group());
            }
            consensus.found(first.lineage());
        }
        leader = new RaftLeader(consensus, first);
        consensus.requestReview();
    }

    /** Handles a message of this member's lineage. A snapshot stays valid when the term changes. */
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

    /** Handles a message of this member's lineage and term. */
    void handle(GroupMember from, RaftMessage message) {
        if (message instanceof Ack ack) {
            consensus.acknowledged(ack);
        } else if (message instanceof Requests requests) {
            requests.commands().forEach(consensus.requests::add);
        } else if (leader != null) {
            if (message instanceof Fetch fetch) {
                leader.fetchRequested(from, fetch);
            } else if (message instanceof ChangeVoters change) {
                leader.changeRequested(change);
            }
        } else if (from.equals(consensus.address)) {
            return; // This member sent the message while it was the leader.
        } else if (message instanceof Append append) {
            follower.appended(append, receiver.isReceiving());
        } else if (message instanceof Report report && report.isLeader()) {
            follower.leaderReported(report);
        } else if (message instanceof TooOld tooOld && tooOld.recipient() == consensus.process) {
            follower.fellBehind();
            receiver.start(tooOld.minIndex());
        }
    }

    /** Resigns, finds the leader or starts an election, as the reports require. */
    void review(boolean mustYield) {
        if (leader != null && (mustYield || !canLead())) {
            leader = null;
            consensus.requests.clear();
        }
        List<Peer> leaders = consensus.peers.matching(peer -> peer.report().isLeader()
                && peer.lineage().equals(consensus.lineage())
                && peer.term() == consensus.term()
                && !peer.address().equals(consensus.address));
        followed = leaders.isEmpty() ? null : leaders.get(0);
        if (leader != null || (followed != null && !follower.suspectsLeader())) {
            election.leaderKnown();
        } else if (!mustYield) {
            election.campaignIfPossible();
        }
        if (leader != null) {
            leader.review();
        }
    }

    private boolean canLead() {
        boolean isRemoved = consensus.isConfigurationCommitted() && !consensus.isSeatedIn(consensus.configuration());
        return consensus.hasMajority() && !consensus.isOverloaded() && !isRemoved;
    }

    /** Sends a report if the other members need one. */
    void report() {
        Report report = new Report(
                consensus.process,
                consensus.identity(),
                consensus.settings.voters(),
                consensus.configuration(),
                consensus.isConfigurationCommitted(),
                // A leader reports only what it has sent. Otherwise the followers would request the rest.
                leader != null ? consensus.log.positionAt(leader.sentIndex()) : consensus.log.last(),
                consensus.commitIndex(),
                leader != null,
                leader != null || follower.isCaughtUp(),
                consensus.isOverloaded(),
                consensus.inherited,
                consensus.environment.wallClockMillis());
        Envelope envelope = new Envelope(consensus.lineage(), consensus.term(), report);
        if (lastReport == null || !essence(lastReport).equals(essence(envelope))) {
            lastReport = envelope;
            consensus.outbox.send(envelope);
        }
    }

    /** Returns the values of a report whose change the other members must learn about. */
    private List<Object> essence(Envelope envelope) {
        Report report = (Report) envelope.message();
        return List.of(
                envelope.lineage(),
                envelope.term(),
                report.identity(),
                report.configuration(),
                report.isConfigurationCommitted(),
                hasLeader() ? (Object) (report.last().index() > 1) : report.last(),
                report.isLeader(),
                report.isCaughtUp(),
                report.isOverloaded());
    }

    void flush() {
        if (leader != null) {
            leader.flush();
        } else if (followed != null && !receiver.isReceiving()) {
            follower.flush();
        }
        receiver.flush();
        consensus.discardEntries(leader != null ? leader.neededAfterIndex() : Long.MAX_VALUE);
    }

    boolean isWaiting() {
        return (leader != null ? leader.isWaiting() : followed != null && follower.isWaiting())
                || election.isWaiting()
                || sender.isSending()
                || receiver.isReceiving();
    }

    void tick() {
        election.tick();
        sender.tick();
        receiver.tick();
        if (leader != null) {
            if (leader.tick()) {
                lastReport = null;
            }
        } else if (followed != null && !receiver.isReceiving()) {
            follower.tick();
        }
    }
}
