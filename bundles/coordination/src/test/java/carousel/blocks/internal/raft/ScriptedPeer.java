package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.LEASE_MILLIS;
import static carousel.blocks.internal.raft.ScriptedMember.identityOf;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.TermHistory;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.message.RaftMessage.Ack;
import carousel.blocks.internal.raft.message.RaftMessage.Append;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.HeartbeatReply;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.raft.message.RaftMessage.ReadReply;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.raft.message.RaftMessage.Vote;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import carousel.blocks.internal.raft.message.ReportDetails;
import carousel.blocks.internal.raft.message.ReportExtension;
import carousel.blocks.internal.raft.stream.PeerConnection;
import carousel.blocks.internal.replication.Voters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A peer of a {@link ScriptedMember}. A test sets its fields, which take effect with its next message or report. */
final class ScriptedPeer {
    final GroupMember address;
    final List<RaftMessage> inbox = new ArrayList<>();
    long identity;
    long process;
    Voters initialVoters;
    ClusterId clusterId = ClusterId.NONE;
    long term;
    VoterConfiguration configuration = VoterConfiguration.NONE;
    LogPosition last = LogPosition.NONE;
    long commitIndex;
    TermHistory history = TermHistory.EMPTY;
    long checksum;
    long clockMillis;
    long leaseMillis = LEASE_MILLIS;
    long reportSequence;
    boolean isConfigurationCommitted = true;
    boolean isLeader;
    boolean isCaughtUp = true;
    boolean isOverloaded;
    boolean hasDatagrams = true;
    boolean isUpgraded = true;
    String cluster = "";
    long heapBytes = Long.MAX_VALUE;
    boolean hasSeenState;
    boolean isCopyPartial;

    /** True by default, so that the member starts no election. */
    boolean hasLeader = true;

    private final ScriptedMember member;
    private final Map<List<Long>, PeerConnection> connections = new HashMap<>();

    ScriptedPeer(ScriptedMember member, int node, Voters initialVoters) {
        this.member = member;
        this.initialVoters = initialVoters;
        address = new GroupMember(node, 1);
        identity = identityOf(node);
        process = 200L + node;
    }

    void send(RaftMessage message) {
        member.deliver(address, new Envelope(clusterId, term, message));
    }

    void report() {
        ReportDetails details = new ReportDetails(cluster, heapBytes, hasSeenState, isCopyPartial);
        ReportExtension extension = new ReportExtension(
                ++reportSequence, hasDatagrams, hasLeader, leaseMillis, checksum, history, isUpgraded ? details : null);
        send(new Report(
                process,
                identity,
                initialVoters,
                configuration,
                isConfigurationCommitted,
                last,
                commitIndex,
                isLeader,
                isCaughtUp,
                isOverloaded,
                clockMillis,
                extension));
    }

    ScriptedPeer inTerm(long next) {
        term = next;
        return this;
    }

    /** Announces that this peer leads a term. */
    ScriptedPeer lead(long next) {
        isLeader = true;
        inTerm(next).report();
        return this;
    }

    /** Becomes a new process without data. It has yet to report. */
    ScriptedPeer loseData() {
        identity += 1000;
        process += 1000;
        term = 0;
        return forgetClusterId();
    }

    /** Discards the log, but keeps the identity. It has yet to report. */
    ScriptedPeer forgetClusterId() {
        clusterId = ClusterId.NONE;
        configuration = VoterConfiguration.NONE;
        last = LogPosition.NONE;
        isCaughtUp = false;
        return this;
    }

    /** Enters a generation whose configuration has these voters. It has yet to report. */
    ScriptedPeer inGeneration(ClusterId next, VoterConfiguration voting) {
        clusterId = next;
        configuration = new VoterConfiguration(next, voting.revisions(), voting.voters(), voting.voterIds(), false, 0);
        return this;
    }

    /** Grants the last request for a vote. */
    void vote() {
        VoteRequest request = takeLast(VoteRequest.class);
        send(new Vote(request.process(), request.term(), identity));
    }

    void acknowledge(long index) {
        send(new Ack(identity, index));
    }

    /** Sends entries that follow a position. */
    void append(long previousTerm, long previousIndex, long committed, RaftEntry... entries) {
        LogPosition previous = new LogPosition(previousTerm, previousIndex);
        send(new Append(previous, List.of(entries), committed, previousIndex + entries.length, 0, false));
    }

    /** Extends this leader's log by a committed entry, and sends it. */
    void appendAndCommit(Payload payload) {
        LogPosition previous = last;
        last = new LogPosition(term, previous.index() + 1);
        append(previous.term(), previous.index(), last.index(), new RaftEntry(term, payload));
    }

    void answer(Heartbeat heartbeat) {
        send(new HeartbeatReply(
                heartbeat.number(),
                identity,
                isLeader ? leaseMillis : 0,
                new Commit(commitIndex, checksum),
                leadersConfiguration()));
    }

    void answer(Read read) {
        send(new ReadReply(read, identity, last.index(), leadersConfiguration()));
    }

    private VoterConfiguration leadersConfiguration() {
        return isLeader ? configuration : VoterConfiguration.NONE;
    }

    /** Removes and returns the received messages of a type. */
    <T extends RaftMessage> List<T> take(Class<T> type) {
        List<T> taken = inbox.stream().filter(type::isInstance).map(type::cast).toList();
        inbox.removeIf(type::isInstance);
        return taken;
    }

    /** Does the same as {@link #take}, but returns only the last message, which must exist. */
    <T extends RaftMessage> T takeLast(Class<T> type) {
        List<T> taken = take(type);
        assertFalse(taken.isEmpty(), () -> address + " has no " + type.getSimpleName() + ": " + member.status());
        return taken.get(taken.size() - 1);
    }

    boolean hasReceived(Class<? extends RaftMessage> type) {
        return !take(type).isEmpty();
    }

    void receive(ByteBuffer datagram) {
        PeerConnection connection = connections.computeIfAbsent(
                List.of(process, member.process()),
                ends -> new PeerConnection(
                        new PeerConnection.Local(process, 1024, () -> 1),
                        member.process(),
                        receipt -> member.listener().datagramReceived(address, receipt)));
        connection.received(
                datagram,
                bytes ->
                        inbox.add(Objects.requireNonNull(Envelope.decode(bytes)).message()));
        connection.poll();
        connection.flush(1);
    }
}
