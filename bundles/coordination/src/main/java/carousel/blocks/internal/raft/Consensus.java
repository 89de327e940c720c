package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.Invariants;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.AddressChange;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.RaftLog;
import carousel.blocks.internal.raft.log.RequestCache;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.message.RaftMessage.Ack;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.Voters;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state that all roles of a member share, with the rules for terms, acknowledgements and commits. Like all
 * parts of the protocol, it is confined to the protocol thread.
 *
 * <p>The indexes keep this order: {@code commitIndex <= matchedIndex <= log.lastIndex()}, and {@code acknowledgedIndex
 * <= durableIndex <= matchedIndex}. Entries after the matched index may be left over from an earlier leader.
 */
final class Consensus {
    /** Receives the events that concern the member's other parts. */
    interface Listener {
        /** Reports a new term or cluster id. Whatever was agreed with the previous leader no longer holds. */
        void termChanged();

        /** Returns the operation that waits for this member's committed command, or null. */
        @Nullable
        PendingOperation<byte[]> ownCommandCommitted(long number);

        /** Reports a change of the committed state's members, before the state machine learns of it. */
        void sessionsChanged();

        /** Reports that this member's committed entries differ from the leader's (Z-20). */
        void diverged(String evidence);

        /** Reports that the ring has rejected a message. */
        void sendFailed();
    }

    private final ReplicaSettings settings;
    private final Environment environment;
    private final ReplicaHost host;
    private final MemoryLimits limits;
    private final RaftLog log = new RaftLog();
    private final RaftPeers peers = new RaftPeers();
    private final RaftOutbox outbox;
    private final Route route;
    private final Applier applier;
    private final StoreWriter disk;
    private final RequestCache requests;

    private GroupMember address = new GroupMember(0, 0);
    private long ringSequence;
    private Voters initialVoters;
    private boolean isLeader;

    /** The other member that leads the current term, or null. */
    private @Nullable GroupMember followed;

    private boolean hasBeenAvailable;

    /** Distinguishes this replica from all earlier and later ones, with or without a disk. */
    private long process;

    private final Listener listener;
    private long identity;
    private long term;

    /**
     * Whether this process has entered the term and has not voted in it. The disk does not record votes, so a member that
     * restarts takes its vote in the stored term as used.
     */
    private boolean hasUnusedVote;

    private ClusterId clusterId = ClusterId.NONE;
    private CommittedState committed = new CommittedState(LogPosition.NONE);
    private boolean wasUpgraded;
    private long otherHeapBytes = Long.MAX_VALUE;

    /** The leader's commit index when this member joined its cluster with an empty log, or 0. */
    private long joinIndex;

    /** The log equals that of the current term's leader up to this index. */
    private long matchedIndex;

    /** The part of {@link #matchedIndex} that is durable. */
    private long durableIndex;

    private long acknowledgedIndex;

    /** The highest acknowledged index of each identity in the current term. */
    private final Map<Long, Long> acks = new HashMap<>();

    /** Whether the state machine holds a state that does not come from the current log. */
    private boolean isMachineStale;

    /** The leader's checksum at an index that this member has yet to commit. */
    private Commit expected = new Commit(0, 0);

    private boolean needsReview;

    Consensus(ReplicaSettings settings, Machine machine, Environment environment, ReplicaHost host, Listener listener) {
        this.settings = settings;
        this.environment = environment;
        this.host = host;
        this.listener = listener;
        limits = new MemoryLimits(environment.heapBytes());
        outbox = new RaftOutbox(this, listener::sendFailed);
        route = new Route(this, outbox);
        initialVoters = settings.voters();
        applier = new Applier(
                machine,
                environment.newSerialExecutor("machine-" + settings.group()),
                host,
                environment.hasRealThreads());
        disk = new StoreWriter(settings, environment, host, log, limits);
        requests = new RequestCache(limits.queueBytes());
        process = environment.uniqueNumber();
    }

    /** Continues from the stored state, or takes a new identity if there is none (Z-1). */
    void start(StoreWriter.Loaded loaded) {
        StoreWriter.Metadata metadata = loaded.metadata();
        if (metadata == null) {
            identity = environment.uniqueNumber();
            writeMetadata(() -> {});
            return;
        }
        identity = metadata.identity();
        term = metadata.term();
        clusterId = metadata.clusterId();
        wasUpgraded = metadata.wasUpgraded();
        otherHeapBytes = metadata.otherHeapBytes();
        committed = loaded.committed();
        log.reset(committed.position(), committed.configuration());
        loaded.entries().forEach(log::append);
        // The stored entries after this index may never have been committed. They stay in the log, because this member
        // may have acknowledged them, but only a leader can tell whether they are to be applied.
        matchedIndex = loaded.commitIndex();
        commit(matchedIndex);
    }

    ReplicaSettings settings() {
        return settings;
    }

    Environment environment() {
        return environment;
    }

    ReplicaHost host() {
        return host;
    }

    MemoryLimits limits() {
        return limits;
    }

    /** Returns the log for reading. Only this class changes it. */
    RaftLog log() {
        return log;
    }

    RaftPeers peers() {
        return peers;
    }

    RaftOutbox outbox() {
        return outbox;
    }

    Route route() {
        return route;
    }

    Applier applier() {
        return applier;
    }

    StoreWriter disk() {
        return disk;
    }

    RequestCache requests() {
        return requests;
    }

    GroupMember address() {
        return address;
    }

    long ringSequence() {
        return ringSequence;
    }

    /** Returns the voters with which this member would bootstrap a cluster (Z-9). */
    Voters initialVoters() {
        return initialVoters;
    }

    /** Returns whether this member has been available since it read its disk, and so has current revisions. */
    boolean hasBeenAvailable() {
        return hasBeenAvailable;
    }

    void setInitialVoters(Voters voters) {
        initialVoters = voters;
        requestReview();
    }

    void becameAvailable() {
        hasBeenAvailable = true;
    }

    /** Records the members of the process group. A member that is outside the group has no peers. */
    void membershipChanged(GroupMember self, List<GroupMember> members, List<GroupChange.Changed> left) {
        address = self;
        peers.membershipChanged(members.contains(self) ? members : List.of(), left);
        outbox.membershipChanged();
    }

    void ringChanged(long sequence, List<Integer> nodes) {
        ringSequence = sequence;
        peers.ringChanged(nodes);
    }

    long process() {
        return process;
    }

    /**
     * Continues as a new process with the same log. The other members take a process that has left the group by itself
     * to be gone permanently, and end its session without waiting for its lease (Z-18).
     */
    void becomeNewProcess() {
        process = environment.uniqueNumber();
    }

    /** Returns this process's session at the commit index, or null if it has none at its current address. */
    CommittedState.@Nullable Session session() {
        CommittedState.Session session = committed.session(process);
        return session != null && session.member.address().equals(address) ? session : null;
    }

    /** Runs a task on the protocol thread after a delay. Any thread may call this method. */
    void schedule(long delayMillis, Runnable task) {
        environment.schedule(delayMillis, host.guard(() -> host.post(task)));
    }

    /** Returns this member's identity, or 0 while it is reading its disk. */
    long identity() {
        return identity;
    }

    long term() {
        return term;
    }

    ClusterId clusterId() {
        return clusterId;
    }

    CommittedState committed() {
        return committed;
    }

    long commitIndex() {
        return committed.index();
    }

    /** Returns the index up to which the disk has the log of the current term's leader. */
    long durableIndex() {
        return durableIndex;
    }

    long matchedIndex() {
        return matchedIndex;
    }

    /**
     * Returns the latest configuration in the log, committed or not (Z-2; thesis 4.1). The leader cannot know which
     * members have learned of a commit, so a configuration that waited for one could be in use on some members only.
     */
    VoterConfiguration configuration() {
        return log.configuration();
    }

    boolean isConfigurationCommitted() {
        return log.configurationIndex() <= commitIndex();
    }

    boolean isVoterIn(VoterConfiguration configuration) {
        return configuration.isVoter(address.nodeId(), identity);
    }

    /** Returns whether a member runs on the node of a voter that is not vacant. */
    boolean isOnVoter(GroupMember member) {
        return configuration().voterIds().containsKey(member.nodeId());
    }

    /** Returns whether a majority of the voters is present. That is a reason to act, and never a proof of a commit. */
    boolean hasMajority() {
        return peers.hasMajority(configuration(), clusterId);
    }

    /** Returns whether the log has more than the bootstrap entry, and so may hold application state. */
    boolean hasState() {
        return log.lastIndex() > 1;
    }

    /** Returns whether this member is still receiving the state that the group had when it joined. */
    boolean isCopyPartial() {
        return log.lastIndex() < joinIndex;
    }

    /**
     * Returns whether so many entries wait for the state machine or the disk that the member must accept no more.
     * Stored entries that wait for their commit do not count, because only new entries can commit or replace them.
     */
    boolean isOverloaded() {
        long storedUncommittedBytes = Math.max(0, log.bytesAfter(commitIndex()) - log.bytesAfter(disk.syncedIndex()));
        return log.bytesAfter(processedIndex()) - storedUncommittedBytes > limits.backlogBytes();
    }

    /** Returns whether the log is larger than it will be once the state machine and the disk have caught up. */
    boolean hasBacklog() {
        return log.baseIndex() < commitIndex() && log.bytesAfter(log.baseIndex()) > limits.retainedBytes();
    }

    /** Returns the index up to which neither the state machine nor the disk needs the entries in memory. */
    private long processedIndex() {
        return Math.min(Math.min(applier.appliedIndex(), commitIndex()), disk.syncedIndex());
    }

    /** Requests a review of roles and availability. Ordinary commands do not need one. */
    void requestReview() {
        needsReview = true;
    }

    boolean isReviewRequested() {
        return needsReview;
    }

    void clearReviewRequest() {
        needsReview = false;
    }

    Envelope envelope(RaftMessage message) {
        return new Envelope(clusterId, term, message);
    }

    void send(Collection<GroupMember> recipients, RaftMessage message) {
        route.send(recipients, envelope(message));
    }

    void send(GroupMember recipient, RaftMessage message) {
        send(List.of(recipient), message);
    }

    /** Sends a message to the leader. Without one, only the ring carries it. */
    void sendToLeader(RaftMessage message) {
        GroupMember leader = leader();
        send(leader == null ? List.of() : List.of(leader), message);
    }

    /**
     * Enters a higher term. From this moment the member accepts and confirms nothing for an earlier leader. The task runs
     * when the term is durable, because a vote that a crash could make the member forget might be cast twice (Z-3).
     */
    void enterTerm(long newTerm, Runnable then) {
        Invariants.checkNewTerm(term, newTerm);
        hasUnusedVote |= newTerm > term;
        term = newTerm;
        resetTermState();
        writeMetadata(then);
    }

    /** Returns whether this member can still vote in a term. */
    boolean mayVoteIn(long voteTerm) {
        return voteTerm > term || (voteTerm == term && hasUnusedVote && leader() == null);
    }

    /** Uses up this member's vote in a term in which it may vote. The task runs when the term is durable. */
    void useVote(long voteTerm, Runnable then) {
        if (voteTerm > term) {
            enterTerm(voteTerm, then);
        } else {
            writeMetadata(then);
        }
        hasUnusedVote = false;
    }

    /** Returns the member that leads the current term, which may be this one, or null if none is known. */
    @Nullable
    GroupMember leader() {
        return isLeader ? address : followed;
    }

    boolean isLeader() {
        return isLeader;
    }

    /** Leads the current term. A candidate that had not used its own vote could still elect a rival (Z-3). */
    void becomeLeader() {
        if (hasUnusedVote) {
            throw new Invariants.Violation("this member would lead the term " + term + " without its own vote");
        }
        isLeader = true;
        followed = null;
        requestReview();
    }

    /** Follows a member that has reported that it leads the current term. */
    void follow(RaftPeers.Peer leader) {
        checkNotLeader("follow another leader");
        if (leader.term() != term) {
            throw new Invariants.Violation(
                    "this member would follow the leader of the term " + leader.term() + " in the term " + term);
        }
        followed = leader.address();
    }

    /** Continues without a leader. A leader that resigns drops the waiting commands, which their senders repeat. */
    void dropLeader() {
        if (isLeader) {
            requests.clear();
        }
        isLeader = false;
        followed = null;
    }

    private void checkNotLeader(String step) {
        if (isLeader) {
            throw new Invariants.Violation("the leader of the term " + term + " would " + step);
        }
    }

    /** Returns the smallest heap among the other voters, as last stored. */
    long otherHeapBytes() {
        return otherHeapBytes;
    }

    void setOtherHeapBytes(long bytes) {
        if (bytes != otherHeapBytes) {
            otherHeapBytes = bytes;
            writeMetadata(() -> {});
        }
    }

    private void writeMetadata(Runnable then) {
        disk.writeMetadata(new StoreWriter.Metadata(identity, term, clusterId, wasUpgraded, otherHeapBytes), () -> {
            then.run();
            requestReview(); // A member does not campaign while it waits for this write.
        });
    }

    /**
     * Drops everything that was established with the previous leader. A new leader can overwrite uncommitted entries,
     * so an acknowledgement from an earlier term says nothing about the entry that is at its index now.
     */
    private void resetTermState() {
        matchedIndex = commitIndex(); // Every later leader has the committed entries.
        durableIndex = 0;
        acknowledgedIndex = 0;
        acks.clear();
        requests.clear();
        dropLeader();
        expected = new Commit(0, 0);
        requestReview();
        listener.termChanged();
    }

    /** Discards the log, and continues as an empty member with another cluster id. The term never goes back. */
    void join(ClusterId newClusterId, long leaderTerm, long leaderCommitIndex) {
        joinIndex = leaderCommitIndex;
        // This member may have acknowledged entries of the earlier generation, and no longer has them (Z-1).
        if (clusterId.supersedes(newClusterId)) {
            identity = environment.uniqueNumber();
        }
        isMachineStale |= commitIndex() > 0;
        if (log.lastIndex() > 0) {
            disk.clear();
        }
        committed = new CommittedState(LogPosition.NONE);
        log.reset(LogPosition.NONE, VoterConfiguration.NONE);
        clusterId = newClusterId;
        enterTerm(Math.max(term, leaderTerm), () -> {});
    }

    /** Gives this member's state a new cluster id (Z-9, Z-11). */
    void bootstrap(ClusterId newClusterId) {
        clusterId = newClusterId;
        joinIndex = 0;
        acks.clear();
        writeMetadata(() -> {});
    }

    /** Appends an entry that the current term's leader has at the same index. */
    void append(RaftEntry entry) {
        Invariants.checkAppend(log, entry, term);
        log.append(entry);
        matchedIndex = log.lastIndex();
        if (entry.payload() instanceof VoterConfiguration) {
            recordUpgrade();
            requestReview();
        }
    }

    /** Marks the store before it gets its first upgraded configuration. */
    private void recordUpgrade() {
        if (!wasUpgraded && configuration().isUpgraded()) {
            wasUpgraded = true;
            writeMetadata(() -> {});
        }
    }

    /** Removes the entries from an index on, because the leader has others there. */
    void truncate(long firstIndex) {
        checkNotLeader("remove entries");
        Invariants.checkOrder("matched", matchedIndex, "last kept", firstIndex - 1);
        log.truncate(firstIndex);
        disk.truncate(firstIndex);
        requestReview();
    }

    /** Records that this log equals the leader's up to an index. A leader never removes entries, so it only rises. */
    void matched(long index) {
        matchedIndex = Math.max(matchedIndex, index);
    }

    /** Replaces the log and the state with a snapshot whose chunks have all been passed to the draft and the restore. */
    void install(CommittedState snapshot, StoreWriter.Draft draft, ChunkedSnapshots.Restore restore) {
        checkNotLeader("replace its log");
        committed = snapshot;
        log.reset(snapshot.position(), snapshot.configuration());
        matchedIndex = snapshot.index();
        isMachineStale = false;
        recordUpgrade();
        disk.install(draft, snapshot.index());
        listener.sessionsChanged();
        applier.run(restore::finish);
        requestReview();
    }

    /**
     * Records an acknowledgement of the current term. It counts for the identity and not for the node, so a member
     * that has lost its disk neither inherits nor extends the acknowledgements of its predecessor (Z-1).
     */
    void acknowledged(Ack ack) {
        acks.merge(ack.identity(), ack.index(), Math::max);
    }

    /** Returns whether a member is a voter that has stored all committed entries. */
    boolean hasAcknowledgedCommit(RaftPeers.Peer peer) {
        return configuration().isVoter(peer.node(), peer.identity())
                && acks.getOrDefault(peer.identity(), 0L) >= commitIndex();
    }

    /** Sends the latest acknowledgement again, for members that may have missed it. */
    void repeatAck() {
        acknowledgedIndex = 0;
    }

    /** Makes the matched entries durable and acknowledges them (Z-5). Each batch of events passes these checks. */
    void syncAndAcknowledge() {
        Invariants.checkOrder("commit", commitIndex(), "matched", matchedIndex);
        Invariants.checkOrder("acknowledged", acknowledgedIndex, "durable", durableIndex);
        Invariants.checkOrder("durable", durableIndex, "matched", matchedIndex);
        Invariants.checkOrder("matched", matchedIndex, "last", log.lastIndex());
        if (matchedIndex > durableIndex && !disk.isSyncing()) {
            long index = matchedIndex;
            long termAtStart = term;
            ClusterId clusterIdAtStart = clusterId;
            disk.sync(commitIndex(), () -> {
                // An acknowledgement says that this log equals that of one particular leader. If the term has changed
                // during the sync, the new leader may have other entries at these indexes.
                if (term == termAtStart && clusterId.equals(clusterIdAtStart) && index <= matchedIndex) {
                    durableIndex = index;
                    acks.put(identity, index);
                }
            });
        }
        if (durableIndex > acknowledgedIndex
                && route.needsAck()
                && isVoterIn(configuration())
                && route.undelivered(RaftMessage.Type.ACK) < 2) {
            acknowledgedIndex = durableIndex;
            sendToLeader(new Ack(identity, durableIndex));
        }
    }

    /** Commits the entries that a majority has acknowledged (Z-6). Returns whether there were any. */
    boolean commitAcknowledged() {
        VoterConfiguration configuration = configuration();
        if (matchedIndex <= commitIndex() || configuration.voterIds().size() < configuration.majority()) {
            return false;
        }
        // Vacancies are left out here, but they count toward the size of the majority. They never acknowledge.
        long[] indexes = new long[configuration.voterIds().size()];
        int count = 0;
        for (long holder : configuration.voterIds().values()) {
            indexes[count++] = acks.getOrDefault(holder, 0L);
        }
        Arrays.sort(indexes);
        // A majority has the entries up to this index. The leader's own disk is just one of them, so it writes in
        // parallel with the followers, and a slow one does not delay the commit (thesis 10.2.1).
        long index = Math.min(indexes[count - configuration.majority()], matchedIndex);
        // An entry of an earlier term can still be overwritten although a majority has it, by a candidate whose last
        // entry has a later term. It is committed only together with an entry of the current term (thesis 3.6.2).
        if (index <= commitIndex() || log.get(index).term() != term) {
            return false;
        }
        commit(index);
        return true;
    }

    /** Returns this member's commit index with its checksum, for other members to compare. */
    Commit commitPoint() {
        return new Commit(committed.index(), committed.checksum());
    }

    /** Compares the leader's checksum with this member's, now or when this member reaches its index (Z-20). */
    void expect(Commit leaders) {
        if (leaders.index() >= commitIndex() && leaders.checksum() != 0) {
            expected = leaders;
            compareChecksums();
        }
    }

    void diverged(String evidence) {
        listener.diverged(evidence);
    }

    /** A checksum of 0 means unknown, and contradicts nothing. */
    private void compareChecksums() {
        if (committed.index() == expected.index()
                && committed.checksum() != 0
                && committed.checksum() != expected.checksum()) {
            listener.diverged("their checksums differ at index " + committed.index());
        }
    }

    /** Stops this member if the leader has an entry of another term at a position that it has committed (Z-20). */
    boolean contradictsCommitted(LogPosition leaders) {
        boolean isContradicted =
                leaders.index() >= log.baseIndex() && leaders.index() <= commitIndex() && !log.contains(leaders);
        if (isContradicted) {
            listener.diverged("their terms differ at index " + leaders.index());
        }
        return isContradicted;
    }

    /** Applies the entries up to a committed index to the protocol's own state and to the state machine. */
    void commit(long index) {
        Invariants.checkOrder("commit", index, "matched", matchedIndex);
        while (committed.index() < index) {
            if (committed.index() == 0) {
                clearStaleMachine();
            }
            RaftEntry entry = log.get(committed.index() + 1);
            committed.advance(entry);
            if (entry.payload() instanceof Command command) {
                commit(command);
            } else {
                commitChange(entry.payload());
            }
            compareChecksums();
        }
    }

    private void commitChange(Payload change) {
        requestReview();
        if (change instanceof AddressChange addresses) {
            committed.setAddresses(addresses.addresses());
            return;
        }
        boolean haveMembersChanged = (change instanceof Members members && committed.setMembers(members))
                || (change instanceof VoterConfiguration configuration && committed.setConfiguration(configuration));
        if (haveMembersChanged) {
            listener.sessionsChanged();
            applier.membersChanged(committed.members(), committed.revision());
        }
    }

    /**
     * Empties the state machine before it applies the first entry under another cluster id. Until then, readers still
     * see the old state instead of an empty one.
     */
    private void clearStaleMachine() {
        if (isMachineStale) {
            isMachineStale = false;
            applier.run(applier.newRestore()::finish);
        }
    }

    private void commit(Command command) {
        // The committed state rejects duplicates, and commands whose session has ended (Z-13). It derives that from the
        // log alone, so all members skip the same entries, and the leader can append a resent command without a check.
        ReplicaMember sender = committed.admit(command.id());
        if (sender != null) {
            PendingOperation<byte[]> operation = command.id().process() == process
                    ? listener.ownCommandCommitted(command.id().number())
                    : null;
            applier.setUpgraded(committed.configuration().isUpgraded());
            applier.apply(sender, committed.revision(), command.bytes(), operation);
        }
    }

    /**
     * Frees the memory of old entries, except those after an index that a joining member needs.
     *
     * @param isMemberBehind whether a member is absent or slow, and will probably request recent entries
     */
    void discardEntries(long neededAfterIndex, boolean isMemberBehind) {
        long retainedBytes = isMemberBehind ? limits.retainedBytes() : limits.minRetainedBytes();
        log.discard(Math.min(processedIndex(), neededAfterIndex), retainedBytes);
    }
}
