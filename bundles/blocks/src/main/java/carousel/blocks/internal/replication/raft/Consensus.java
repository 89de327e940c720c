package carousel.blocks.internal.replication.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.log.Lineage;
import carousel.blocks.internal.replication.log.LogPosition;
import carousel.blocks.internal.replication.log.Payload.Command;
import carousel.blocks.internal.replication.log.Payload.Members;
import carousel.blocks.internal.replication.log.RaftEntry;
import carousel.blocks.internal.replication.log.RaftLedger;
import carousel.blocks.internal.replication.log.RaftLog;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.Envelope;
import carousel.blocks.internal.replication.message.RaftMessage;
import carousel.blocks.internal.replication.message.RaftMessage.Ack;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state that all roles of a member share, with the rules for terms, acknowledgements and commits. Like all
 * parts of the protocol, it is confined to the protocol thread.
 */
final class Consensus {
    /** Receives the events that concern the member's other parts. */
    interface Listener {
        /** Reports a new term or lineage. Whatever was agreed with the previous leader no longer holds. */
        void termChanged();

        /** Returns the operation that waits for this member's committed command, or null. */
        @Nullable
        PendingOperation<byte[]> ownCommandCommitted(long number);

        /** Reports a change of the ledger's members, before the state machine learns of it. */
        void sessionsChanged();
    }

    final ReplicaSettings settings;
    final Environment environment;
    final ReplicaHost host;
    final MemoryLimits limits;
    final RaftLog log = new RaftLog();
    final RaftPeers peers = new RaftPeers();
    final RaftOutbox outbox;
    final Applier applier;
    final StoreWriter disk;
    final RequestCache requests;

    /** Distinguishes this replica from all earlier and later ones, with or without a disk. */
    final long process;

    GroupMember address = new GroupMember(0, 0);
    long ringSequence;

    /** The version of the state that this member has from members of release 0.2.0. */
    LogPosition inherited = LogPosition.NONE;

    private final Listener listener;
    private long identity;
    private long term;
    private Lineage lineage = Lineage.NONE;
    private RaftLedger ledger = new RaftLedger(LogPosition.NONE);

    /** The log equals that of the current term's leader up to this index. */
    private long matchedIndex;

    /** The part of {@link #matchedIndex} that is durable. */
    private long durableIndex;

    private long acknowledgedIndex;

    /** The highest acknowledged index of each identity in the current term. */
    private final Map<Long, Long> acks = new HashMap<>();

    /** Whether the state machine holds a state that does not come from the current log. */
    private boolean isMachineStale;

    private boolean needsReview;

    Consensus(ReplicaSettings settings, Machine machine, Environment environment, ReplicaHost host, Listener listener) {
        this.settings = settings;
        this.environment = environment;
        this.host = host;
        this.listener = listener;
        limits = new MemoryLimits(environment.heapBytes());
        outbox = new RaftOutbox(host::multicast);
        applier = new Applier(machine, environment.newSerialExecutor("machine-" + settings.group()), host);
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
        lineage = metadata.lineage();
        ledger = loaded.ledger();
        log.reset(ledger.position(), ledger.configuration());
        loaded.entries().forEach(log::append);
        matchedIndex = loaded.commitIndex();
        commit(matchedIndex);
    }

    /** Returns this member's identity, or 0 while it is reading its disk. */
    long identity() {
        return identity;
    }

    long term() {
        return term;
    }

    Lineage lineage() {
        return lineage;
    }

    RaftLedger ledger() {
        return ledger;
    }

    long commitIndex() {
        return ledger.index();
    }

    long matchedIndex() {
        return matchedIndex;
    }

    VoterConfiguration configuration() {
        return log.configuration();
    }

    boolean isConfigurationCommitted() {
        return log.configurationIndex() <= commitIndex();
    }

    boolean isSeatedIn(VoterConfiguration configuration) {
        return configuration.isSeated(address.nodeId(), identity);
    }

    boolean hasMajority() {
        return peers.hasMajority(configuration(), lineage);
    }

    /** Returns whether the log has more than the founding entry, and so may hold application state. */
    boolean hasState() {
        return log.lastIndex() > 1;
    }

    /** Returns whether so many entries wait for the state machine or the disk that the member must accept no more. */
    boolean isOverloaded() {
        return log.bytesAfter(processedIndex()) > limits.backlogBytes();
    }

    /** Returns whether the log is larger than it will be once the state machine and the disk have caught up. */
    boolean hasBacklog() {
        return log.baseIndex() < commitIndex() && log.bytesAfter(log.baseIndex()) > limits.retainedBytes();
    }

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

    boolean takeReviewRequest() {
        boolean wasRequested = needsReview;
        needsReview = false;
        return wasRequested;
    }

    void send(RaftMessage message) {
        outbox.send(new Envelope(lineage, term, message));
    }

    /** Enters a higher term. The task runs when that is durable. */
    void enterTerm(long newTerm, Runnable then) {
        term = newTerm;
        forgetLeader();
        writeMetadata(then);
    }

    private void writeMetadata(Runnable then) {
        disk.writeMetadata(new StoreWriter.Metadata(identity, term, lineage), () -> {
            then.run();
            requestReview(); // A member does not campaign while it waits for this write.
        });
    }

    private void forgetLeader() {
        matchedIndex = commitIndex(); // Every later leader has the committed entries.
        durableIndex = 0;
        acknowledgedIndex = 0;
        acks.clear();
        requests.clear();
        requestReview();
        listener.termChanged();
    }

    /** Discards the log, and continues as an empty member of another lineage. The term never goes back. */
    void join(Lineage newLineage, long leaderTerm) {
        isMachineStale |= commitIndex() > 0 || !inherited.equals(LogPosition.NONE);
        if (log.lastIndex() > 0) {
            disk.clear();
        }
        ledger = new RaftLedger(LogPosition.NONE);
        log.reset(LogPosition.NONE, VoterConfiguration.NONE);
        lineage = newLineage;
        enterTerm(Math.max(term, leaderTerm), () -> {});
    }

    /** Makes this member's state the beginning of a new lineage (Z-9, Z-11). */
    void found(Lineage newLineage) {
        if (log.lastIndex() == 0 && !inherited.equals(LogPosition.NONE)) {
            // Index 1 stands for the inherited state. No log has that entry, so the others request a snapshot.
            ledger = new RaftLedger(new LogPosition(0, 1));
            log.reset(ledger.position(), VoterConfiguration.NONE);
            isMachineStale = false;
        }
        lineage = newLineage;
        acks.clear();
        writeMetadata(() -> {});
    }

    /** Appends an entry that the current term's leader has at the same index. */
    void append(RaftEntry entry) {
        log.append(entry);
        matchedIndex = log.lastIndex();
        if (entry.payload() instanceof VoterConfiguration) {
            requestReview();
        }
    }

    /** Removes the entries from an index on, because the leader has others there. */
    void truncate(long firstIndex) {
        log.truncate(firstIndex);
        disk.truncate(firstIndex);
        requestReview();
    }

    void matched(long index) {
        matchedIndex = Math.max(matchedIndex, index);
    }

    /** Replaces the log and the state with a snapshot whose chunks have all been passed to the draft and the restore. */
    void install(RaftLedger snapshot, StoreWriter.Draft draft, ChunkedSnapshots.Restore restore) {
        ledger = snapshot;
        log.reset(snapshot.position(), snapshot.configuration());
        matchedIndex = snapshot.index();
        isMachineStale = false;
        inherited = LogPosition.NONE;
        disk.install(draft, snapshot.index());
        applier.run(restore::finish);
        listener.sessionsChanged();
        requestReview();
    }

    void acknowledged(Ack ack) {
        acks.merge(ack.identity(), ack.index(), Math::max);
    }

    /** Sends the latest acknowledgement again, for members that may have missed it. */
    void repeatAck() {
        acknowledgedIndex = 0;
    }

    /** Makes the matched entries durable and acknowledges them (Z-5). */
    void syncAndAcknowledge() {
        if (matchedIndex > durableIndex && !disk.isSyncing()) {
            long index = matchedIndex;
            long termAtStart = term;
            Lineage lineageAtStart = lineage;
            disk.sync(commitIndex(), () -> {
                if (term == termAtStart && lineage.equals(lineageAtStart) && index <= matchedIndex) {
                    durableIndex = index;
                    acks.put(identity, index);
                }
            });
        }
        if (durableIndex > acknowledgedIndex
                && isSeatedIn(configuration())
                && outbox.undelivered(RaftMessage.Type.ACK) < 2) {
            acknowledgedIndex = durableIndex;
            send(new Ack(identity, durableIndex));
        }
    }

    /** Commits the entries that a majority has acknowledged (Z-6). Returns whether there were any. */
    boolean commitAcknowledged() {
        VoterConfiguration configuration = configuration();
        if (matchedIndex <= commitIndex() || configuration.seats().size() < configuration.majority()) {
            return false;
        }
        long[] indexes = new long[configuration.seats().size()];
        int count = 0;
        for (long holder : configuration.seats().values()) {
            indexes[count++] = acks.getOrDefault(holder, 0L);
        }
        Arrays.sort(indexes);
        long index = Math.min(indexes[count - configuration.majority()], matchedIndex);
        if (index <= commitIndex() || log.get(index).term() != term) {
            return false;
        }
        commit(index);
        return true;
    }

    /** Passes the entries up to a committed index to the ledger and the state machine. */
    void commit(long index) {
        while (ledger.index() < index) {
            if (ledger.index() == 0) {
                clearStaleMachine();
            }
            RaftEntry entry = log.get(ledger.index() + 1);
            ledger.advance(entry.term());
            if (entry.payload() instanceof Command command) {
                commit(command);
                continue;
            }
            requestReview();
            boolean haveMembersChanged = entry.payload() instanceof Members members
                    ? ledger.setMembers(members)
                    : ledger.setConfiguration((VoterConfiguration) entry.payload());
            inherited = LogPosition.NONE;
            if (haveMembersChanged) {
                listener.sessionsChanged();
                applier.membersChanged(ledger.members(), ledger.stamp());
            }
        }
    }

    private void clearStaleMachine() {
        if (isMachineStale) {
            isMachineStale = false;
            applier.run(applier.newRestore()::finish);
        }
    }

    private void commit(Command command) {
        ReplicaMember sender = ledger.admit(command.id());
        if (sender != null) {
            PendingOperation<byte[]> operation = command.id().process() == process
                    ? listener.ownCommandCommitted(command.id().number())
                    : null;
            applier.apply(sender, ledger.stamp(), command.bytes(), operation);
        }
    }

    /** Frees the memory of old entries, except those after an index that a joining member needs. */
    void discardEntries(long neededAfterIndex) {
        log.discard(Math.min(processedIndex(), neededAfterIndex), limits.retainedBytes());
    }
}
