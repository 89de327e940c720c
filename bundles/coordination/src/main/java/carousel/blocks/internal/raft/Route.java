package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage;
import java.util.Collection;

/**
 * Chooses between datagrams and the ring, and holds every difference between the two (replication 1.1). No other class
 * knows which one is in use.
 *
 * <p>The ring is used while any member has no datagrams, as with the transports udp and udpu. It delivers each message to
 * all members, and stops for seconds whenever a node fails. Every message is harmless for the members that it is not
 * meant for, and every member accepts both routes, so members need not switch at the same moment.
 */
final class Route {
    /** The end of a lease on the ring. */
    static final long UNLIMITED_MILLIS = Long.MAX_VALUE;

    /**
     * With datagrams, further commands wait for a commit and share the next append and the next sync. A lower limit
     * costs overlapping writes a second round trip, and a higher one costs CPU time on a fast network.
     */
    private static final int MAX_UNCOMMITTED_APPENDS = 4;

    /** With datagrams, further reads wait and share the next query. */
    private static final int MAX_RUNNING_QUERIES = 4;

    /** On the ring, a leader that answers no request for this long is replaced. */
    private static final int SUSPICION_TICKS = 5 * Engine.TICKS_PER_SECOND;

    private final Consensus consensus;
    private final RaftOutbox outbox;
    private boolean isRing = true;

    Route(Consensus consensus, RaftOutbox outbox) {
        this.consensus = consensus;
        this.outbox = outbox;
    }

    /** Chooses the route from the members' reports. Returns whether it has changed. */
    boolean choose() {
        boolean wasRing = isRing;
        isRing = !consensus.host().session().supportsDatagrams()
                || !consensus.peers().haveAllDatagrams();
        return isRing != wasRing;
    }

    // ---- Recipients: the ring reaches all members with one message

    /** Sends a message to some members, which may include this one. The messages for one member keep their order. */
    void send(Collection<GroupMember> recipients, Envelope envelope) {
        if (isRing) {
            outbox.multicast(envelope);
        } else {
            outbox.send(recipients, envelope);
        }
    }

    /** Sends a copy or a shorter form of a message that also goes over the ring if that is the route. */
    void sendExtra(Collection<GroupMember> recipients, Envelope envelope) {
        if (!isRing) {
            outbox.send(recipients, envelope);
        }
    }

    /** Does the same as {@link #sendExtra}, but lets the message wait for later ones. */
    void sendExtraLater(Collection<GroupMember> recipients, Envelope envelope, int sizeBytes) {
        if (!isRing) {
            outbox.sendLater(recipients, envelope, sizeBytes);
        }
    }

    /** Sends news of a commit once. On the ring, all members receive and count the acknowledgements anyway. */
    void sendOnce(Collection<GroupMember> recipients, RaftMessage message) {
        if (!isRing) {
            outbox.sendOnce(recipients, consensus.envelope(message));
        }
    }

    /** Returns whether another member counts this one's acknowledgements. On the ring, all count the leader's too. */
    boolean needsAck() {
        return isRing || (consensus.leader() != null && !consensus.isLeader());
    }

    /** Returns whether this member answers a read query. On the ring, it also receives those that need no answer. */
    boolean answersRead(boolean isLeaderOrVoter) {
        return !isRing || isLeaderOrVoter;
    }

    /** Returns a new entry as the leader sends it. On the ring, all members already have the followers' commands. */
    RaftEntry shorten(RaftEntry entry) {
        return isRing
                        && entry.payload() instanceof Command command
                        && command.id().process() != consensus.process()
                ? new RaftEntry(entry.term(), command.id())
                : entry;
    }

    // ---- Flow control: datagrams wait for commits and receipts, and the ring for the return of a member's own
    // messages

    boolean mayAppendCommands(int uncommittedAppends) {
        return isRing || uncommittedAppends < MAX_UNCOMMITTED_APPENDS;
    }

    /** Returns whether another read query may begin. On the ring, every member receives each query and all replies. */
    boolean mayQuery(int runningQueries) {
        return runningQueries < (isRing ? 1 : MAX_RUNNING_QUERIES);
    }

    int batchesInFlight(int uncommittedBatches) {
        return isRing ? outbox.undelivered(RaftMessage.Type.REQUESTS) : uncommittedBatches;
    }

    /** Returns how many messages of a type are on their way round the ring, if that is the route. */
    int undelivered(RaftMessage.Type type) {
        return isRing ? outbox.undelivered(type) : 0;
    }

    /** Returns the bytes that wait because a member confirms its datagrams too slowly or not at all. */
    long backlogBytes(GroupMember member) {
        return isRing ? 0 : outbox.backlogBytes(member);
    }

    /** Returns whether the route delivers nothing, in which case no member is to blame for a delay. */
    boolean isStalled() {
        return isRing && outbox.isRingStalled();
    }

    // ---- Failure detection: heartbeats could not pass while the ring has stopped, so it has neither them nor leases

    boolean hasHeartbeats() {
        return !isRing;
    }

    /** Returns when a member's availability ends if its lease ends at the given time. */
    long availabilityEndMillis(long leaseEndMillis) {
        return isRing ? UNLIMITED_MILLIS : leaseEndMillis;
    }

    /** Returns whether a leader that has answered no request for this long has failed. Otherwise heartbeats decide. */
    boolean isLeaderSilent(int unansweredTicks) {
        return isRing && unansweredTicks >= SUSPICION_TICKS;
    }

    /** Returns whether a member agrees to an election. Without heartbeats, an idle one never misses its leader. */
    boolean isPreVote(Peer peer) {
        return isRing || peer.lacksLeader();
    }
}
