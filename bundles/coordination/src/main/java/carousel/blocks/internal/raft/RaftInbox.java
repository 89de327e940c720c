package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.message.RaftMessage.Chunk;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.Pull;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.raft.message.RaftMessage.ReadReply;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.raft.message.ReportDetails;
import java.nio.ByteBuffer;

/**
 * Passes each received message to the part that handles it, after the checks that Raft applies to all messages. The
 * other parts can therefore assume that a message belongs to this member's cluster id and term.
 */
final class RaftInbox {
    /** Receives the events that concern the member as a whole. */
    interface Listener {
        boolean hasStopped();

        /** Reports that a member's report has been recorded. This may stop the member. */
        void reported();

        /** Reports that a process of another cluster no longer counts as a member. */
        void memberExcluded();

        /** Makes up for messages of this member that may have been lost. */
        void resendAll();
    }

    private final Consensus consensus;
    private final Roles roles;
    private final ReadBarriers barriers;
    private final Listener listener;

    RaftInbox(Consensus consensus, Roles roles, ReadBarriers barriers, Listener listener) {
        this.consensus = consensus;
        this.roles = roles;
        this.barriers = barriers;
        this.listener = listener;
    }

    /** Handles a message from the ring, which also delivers this member's own messages. */
    void delivered(GroupMember from, ByteBuffer bytes) {
        Envelope envelope = Envelope.decode(bytes);
        if (envelope != null) {
            if (from.equals(consensus.address())) {
                consensus.outbox().delivered(envelope.message().type());
            }
            handle(from, envelope);
        }
    }

    /** Handles a datagram, which can complete any number of messages. */
    void datagramReceived(GroupMember from, ByteBuffer datagram) {
        boolean isIntact = consensus.outbox().received(from, datagram, bytes -> {
            Envelope envelope = Envelope.decode(bytes);
            if (envelope != null) {
                handle(from, envelope);
            }
        });
        if (!isIntact) {
            listener.resendAll();
        }
    }

    void handle(GroupMember from, Envelope envelope) {
        RaftMessage message = envelope.message();
        // Reports count whatever their cluster id and term, because they are how members find out about those.
        if (listener.hasStopped() || (message instanceof Report report && !reported(from, envelope, report))) {
            return;
        }
        if (consensus.peers().isForeign(from)) {
            return;
        }
        // A farewell is true in every term: the process has given up its locks and never returns (Z-18).
        if (message instanceof Heartbeat heartbeat && heartbeat.incarnation() == Heartbeat.FAREWELL) {
            consensus.peers().leaseReleased(from);
            return;
        }
        // A member that is still reading its disk does not know what it has promised, so it must promise nothing.
        if (consensus.identity() == 0 || consensus.peers().isDiverged(from) || roles.handleElection(from, envelope)) {
            return;
        }
        // Terms and indexes mean nothing across cluster ids. Within one, a higher term deposes this member's leader,
        // and a message of a lower term comes from a deposed leader or its follower (thesis 3.3).
        if (envelope.clusterId().isNone() || !envelope.clusterId().equals(consensus.clusterId())) {
            return;
        }
        if (envelope.term() > consensus.term()) {
            consensus.enterTerm(envelope.term(), () -> {});
        }
        if (message instanceof Chunk || message instanceof Pull) {
            roles.handleTransfer(from, message);
        } else if (envelope.term() == consensus.term()) {
            if (message instanceof Read read) {
                barriers.requested(from, read);
            } else if (message instanceof ReadReply reply) {
                barriers.replied(reply);
            } else {
                roles.handle(from, message);
            }
        }
    }

    /** Returns false if the report is outdated, comes from another cluster or has stopped this member. */
    private boolean reported(GroupMember from, Envelope envelope, Report report) {
        Peer peer = new Peer(from, envelope.clusterId(), envelope.term(), report);
        if (isOfOtherCluster(peer)) {
            if (consensus.peers().reportedForeign(peer)) {
                listener.memberExcluded();
            }
            consensus.requestReview();
            return false;
        }
        if (!consensus.peers().reported(peer)) {
            return false;
        }
        roles.reported(peer);
        barriers.reported(peer);
        listener.reported();
        return !listener.hasStopped();
    }

    /**
     * The ring admits every node that has a member's address and the key, and never compares the clusters' names
     * (Z-22).
     */
    private boolean isOfOtherCluster(Peer peer) {
        ReportDetails details = peer.details();
        return details != null
                && !peer.address().equals(consensus.address())
                && !details.cluster().equals(consensus.host().session().clusterName());
    }
}
