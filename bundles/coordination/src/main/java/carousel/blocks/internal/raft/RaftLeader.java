package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.AddressChange;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.RaftLog;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.log.TermHistory;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.PreviousRelease;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.message.RaftMessage.Append;
import carousel.blocks.internal.raft.message.RaftMessage.ChangeAddresses;
import carousel.blocks.internal.raft.message.RaftMessage.ChangeVoters;
import carousel.blocks.internal.raft.message.RaftMessage.Fetch;
import carousel.blocks.internal.raft.message.RaftMessage.RaiseRevisions;
import carousel.blocks.internal.raft.message.RaftMessage.TooOld;
import carousel.blocks.internal.replication.NodeAddresses;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides the order of the log during one term, and sends missing entries to members that are behind.
 *
 * <p>Unlike in the thesis, the leader keeps no next index for each follower. It sends every new entry to all of them
 * once, and a follower that sees a gap requests the rest. A slow or dead follower therefore costs it no retries.
 */
final class RaftLeader {
    private static final int MAX_UNDELIVERED_APPENDS = 4;

    /** A follower whose connection is this many windows behind gets no new entries. It requests them later. */
    private static final int MAX_BACKLOG_WINDOWS = 2;

    /** One answer carries several windows of entries, so that a member catches up faster than the log grows. */
    private static final int WINDOWS_PER_FETCH = 4;

    /** Entries are kept for a member that is behind until it has shown no progress for this long. */
    private static final int HOLD_TICKS = 10 * Engine.TICKS_PER_SECOND;

    /** The entries after an index, which a member needs after a snapshot or after a pause. */
    private static final class Hold {
        final long afterIndex;
        int idleTicks;

        Hold(long afterIndex) {
            this.afterIndex = afterIndex;
        }
    }

    private final Consensus consensus;
    private final RaftLog log;
    private final ConfigurationPlanner planner;
    private final SessionLog sessions;
    private final CommitNotices notices;
    private final long firstIndex;

    /** Whether the first entry is a configuration, which must be committed before anything else is appended. */
    private final boolean beginsWithConfiguration;

    /** The leader answers no read, and so no member becomes available, until the base of the revisions exceeds this. */
    private final long minRevisionBase;

    private final Map<GroupMember, Fetch> fetches = new LinkedHashMap<>();
    private final Map<GroupMember, Hold> holds = new TreeMap<>();

    /** The last index of each append that is not committed yet. */
    private final Deque<Long> appendEnds = new ArrayDeque<>();

    private long sentIndex;
    private long commitIndexAtTick;
    private boolean isReviewPostponed;

    /** The addresses that this leader has appended last, or null. */
    private @Nullable NodeAddresses appendedAddresses;

    /**
     * @param first the configuration with which the leader bootstraps or takes over the group, or null
     * @param inheritedLeaseMillis see {@link SessionLog}
     */
    RaftLeader(
            Consensus consensus,
            Eligibility candidacy,
            DirectAcks directAcks,
            @Nullable VoterConfiguration first,
            long inheritedLeaseMillis) {
        this.consensus = consensus;
        log = consensus.log();
        planner = new ConfigurationPlanner(consensus, candidacy);
        sessions = new SessionLog(consensus, inheritedLeaseMillis, this::append);
        notices = new CommitNotices(consensus, directAcks);
        sentIndex = log.lastIndex();
        firstIndex = sentIndex + 1;
        beginsWithConfiguration = first != null;
        // If all members have restarted, their directories may be copies from a backup, and the revisions that follow
        // their logs may have been issued already. No member can tell, so the revisions continue from the clock (Z-15).
        // The first entry under a new cluster id has a higher base already.
        long storedBase = consensus.configuration().revisions().base();
        minRevisionBase = consensus.hasBeenAvailable() ? 0 : Math.min(storedBase, Revisions.MAX_REQUESTED);
        planner.raiseRevisions(minRevisionBase);
        if (first != null) {
            append(first);
        }
    }

    private void append(Payload payload) {
        consensus.append(new RaftEntry(consensus.term(), payload));
    }

    /**
     * Returns whether an entry of this term is committed. Only then does the committed state have all earlier commits.
     */
    private boolean isEstablished() {
        return consensus.commitIndex() >= firstIndex;
    }

    /**
     * A bootstrap or a takeover changes several voters at once, which Z-7 otherwise forbids. Nothing may follow that
     * entry before the new voters have committed it.
     */
    private boolean mayAppend() {
        return !beginsWithConfiguration || isEstablished();
    }

    /**
     * Bounds the log while members come and go, but nothing is committed. The term's first entry is always allowed,
     * because the earlier entries cannot be committed without it.
     */
    private boolean isLogFull() {
        return log.lastIndex() >= firstIndex
                && log.bytesAfter(consensus.commitIndex()) > consensus.limits().backlogBytes();
    }

    /** Returns whether the revisions have been raised, if they had to be. No member becomes available before that. */
    boolean mayAnswerReads() {
        return consensus.configuration().revisions().base() > minRevisionBase;
    }

    /** Returns the index up to which entries have been sent. */
    long sentIndex() {
        return sentIndex;
    }

    /** Returns the terms of the whole log. Every member's committed entries must be part of it (thesis 3.6). */
    TermHistory history() {
        TermHistory history = consensus.committed().history();
        for (long index = consensus.commitIndex() + 1; index <= Math.min(firstIndex, log.lastIndex()); index++) {
            if (log.get(index).term() != log.positionAt(index - 1).term()) {
                history = history.with(log.get(index), index);
            }
        }
        return history;
    }

    /** Logs changes of the members and the voters. The first call appends the entry that begins the term (Z-4). */
    void review() {
        fetches.keySet().retainAll(consensus.peers().addresses());
        holds.keySet().retainAll(consensus.peers().addresses());
        isReviewPostponed = isLogFull();
        if (!mayAppend() || isReviewPostponed) {
            return;
        }
        // The disk learns of a commit only through later entries, and a takeover must know that of a configuration.
        sessions.review(log.configurationIndex() == log.lastIndex() && consensus.isConfigurationCommitted());
        // Z-7: the majorities of two configurations are only known to overlap if they are one step apart. An earlier
        // leader may have left another step in some logs, and committing an entry of this term rules that one out.
        if (isEstablished() && consensus.isConfigurationCommitted()) {
            VoterConfiguration next = planner.next(latestAddresses());
            if (next != null) {
                append(next);
            }
        }
    }

    /** Returns whether a lease of this length is granted to a session. */
    boolean grantLease(long process, long incarnation, long leaseMillis) {
        return isEstablished() && sessions.grant(process, incarnation, leaseMillis);
    }

    /** Reports that members may hold leases that this leader has not granted. */
    void leasesBegin(long leaseMillis) {
        sessions.assumeLeases(leaseMillis);
    }

    /** Handles a member's request. The member repeats it, so one that cannot be served yet is dropped. */
    void requested(GroupMember sender, RaftMessage request) {
        if (request instanceof Fetch fetch) {
            fetches.put(sender, fetch);
        } else if (request instanceof ChangeVoters change) {
            planner.request(change);
            consensus.requestReview();
        } else if (request instanceof RaiseRevisions raise) {
            planner.raiseRevisions(raise.minimum());
            consensus.requestReview();
        } else if (request instanceof ChangeAddresses change && isEstablished()) {
            // Z-17: of two changes that start from the same version, the first wins. Every voter keeps an address,
            // also if its addition has overtaken its removal from the ring.
            NodeAddresses next = change.addresses();
            if (next.version() > latestAddresses().version()
                    && consensus.configuration().voters().nodes().stream().allMatch(next::covers)) {
                appendedAddresses = next;
                append(new AddressChange(next));
            }
        }
    }

    /** Returns the last addresses in the log, provided that the leader is established. */
    private NodeAddresses latestAddresses() {
        return appendedAddresses != null
                ? appendedAddresses
                : consensus.committed().addresses();
    }

    void snapshotPulled(GroupMember receiver) {
        Hold hold = holds.get(receiver);
        if (hold != null) {
            hold.idleTicks = 0;
        }
    }

    /** Appends the waiting commands, and sends new and requested entries. */
    void flush() {
        while (!appendEnds.isEmpty() && appendEnds.element() <= consensus.commitIndex()) {
            appendEnds.remove();
        }
        if (isReviewPostponed && !isLogFull()) {
            isReviewPostponed = false;
            consensus.requestReview();
        }
        // The leader sends entries before its own disk has them. That is safe, because it counts itself toward a
        // commit only after its sync (thesis 10.2.1).
        if (consensus.route().undelivered(RaftMessage.Type.APPEND) < MAX_UNDELIVERED_APPENDS) {
            if (mayAppend() && consensus.route().mayAppendCommands(appendEnds.size())) {
                appendCommands();
            }
            sendNewEntries();
        }
        notices.flush();
        Iterator<Map.Entry<GroupMember, Fetch>> waiting = fetches.entrySet().iterator();
        while (waiting.hasNext() && consensus.route().undelivered(RaftMessage.Type.CATCH_UP) < WINDOWS_PER_FETCH) {
            Map.Entry<GroupMember, Fetch> fetch = waiting.next();
            // A follower on a slow link repeats its request, which must not multiply the answers that wait for it.
            if (consensus.route().backlogBytes(fetch.getKey()) == 0) {
                answer(fetch.getKey(), fetch.getValue());
                waiting.remove();
            }
        }
    }

    /**
     * Moves waiting commands into the log. The window bounds the uncommitted entries, and with them the memory of a
     * leader that has lost its majority and the work of its successor.
     */
    private void appendCommands() {
        while (log.bytesAfter(consensus.commitIndex()) < consensus.limits().windowBytes()) {
            Command command = consensus.requests().takeOldest();
            if (command == null) {
                return;
            }
            append(command);
            notices.appended(command);
        }
    }

    private void sendNewEntries() {
        if (sentIndex == log.lastIndex()) {
            return;
        }
        List<RaftEntry> entries = new ArrayList<>((int) (log.lastIndex() - sentIndex));
        for (long index = sentIndex + 1; index <= log.lastIndex(); index++) {
            entries.add(consensus.route().shorten(log.get(index)));
        }
        sendToFollowers(entries);
        sentIndex = log.lastIndex();
        appendEnds.add(sentIndex);
    }

    /**
     * A follower with a gap would discard new entries, and they would take the bandwidth that it needs to catch up. It
     * only learns where the log ends, so that it goes on requesting.
     */
    private void sendToFollowers(List<RaftEntry> entries) {
        List<GroupMember> current = new ArrayList<>();
        List<GroupMember> behind = new ArrayList<>();
        for (GroupMember member : consensus.peers().addresses()) {
            if (consensus.route().backlogBytes(member)
                    > MAX_BACKLOG_WINDOWS * consensus.limits().windowBytes()) {
                holds.computeIfAbsent(member, skipped -> new Hold(sentIndex));
            } else if (!member.equals(consensus.address())) {
                (holds.containsKey(member) ? behind : current).add(member);
            }
        }
        LogPosition previous = log.positionAt(sentIndex);
        Append append = new Append(previous, entries, notices.announceWithAppend(), log.lastIndex(), 0, false);
        List<GroupMember> spare = spareFollowers(current, entries);
        if (!spare.isEmpty()) {
            current.removeAll(Set.copyOf(spare));
            consensus.route().sendExtraLater(spare, consensus.envelope(append), (int) log.bytesAfter(sentIndex));
        }
        consensus.send(current, append);
        if (!behind.isEmpty()) {
            Append end = new Append(previous, List.of(), consensus.commitIndex(), log.lastIndex(), 0, false);
            consensus.route().sendExtra(behind, consensus.envelope(end));
        }
    }

    /**
     * Returns the followers that neither the commit nor the writer of a series of commands waits for. They get the
     * entries of several appends at once, which saves them most datagrams and syncs. The voters that have acknowledged
     * the last commit make the next. If one of them fails or slows down, a spare one overtakes it and takes its place.
     */
    private List<GroupMember> spareFollowers(List<GroupMember> followers, List<RaftEntry> entries) {
        long writer = notices.seriesProcess();
        if (writer == 0 || !areCommandsOf(writer, entries)) {
            return List.of();
        }
        VoterConfiguration configuration = consensus.configuration();
        int missing = configuration.majority();
        List<Peer> others = new ArrayList<>();
        for (GroupMember member : consensus.peers().addresses()) {
            Peer peer = consensus.peers().get(member);
            if (peer != null && (peer.process() == writer || member.equals(consensus.address()))) {
                missing -= consensus.hasAcknowledgedCommit(peer) ? 1 : 0;
            } else if (peer != null && followers.contains(member)) {
                others.add(peer);
            }
        }
        List<GroupMember> spare = new ArrayList<>();
        for (Peer peer : others) {
            if (missing > 0 && consensus.hasAcknowledgedCommit(peer)) {
                missing--;
            } else {
                spare.add(peer.address());
            }
        }
        return missing > 0 ? List.of() : spare;
    }

    private static boolean areCommandsOf(long process, List<RaftEntry> entries) {
        for (RaftEntry entry : entries) {
            if (!(entry.payload() instanceof Command command) || command.id().process() != process) {
                return false;
            }
        }
        return true;
    }

    /**
     * Sends the entries that a follower lacks, or tells it to get a snapshot. In both cases the leader keeps the
     * following entries for it. Otherwise a busy group would discard them before the follower can use them, and the
     * follower would need one snapshot after another.
     */
    private void answer(GroupMember member, Fetch fetch) {
        Peer peer = consensus.peers().get(member);
        long firstUsableIndex =
                PreviousRelease.firstUsableIndex(log, peer == null ? null : peer.report(), fetch.afterIndex());
        if (fetch.afterIndex() < firstUsableIndex) {
            holds.put(member, new Hold(firstUsableIndex));
            consensus.send(member, new TooOld(fetch.process(), firstUsableIndex));
            return;
        }
        // Entries after the sent index reach the follower with the next ordinary append.
        long index = Math.min(fetch.afterIndex(), sentIndex);
        boolean isLast = false;
        for (int count = 1; !isLast; count++) {
            LogPosition previous = log.positionAt(index);
            List<RaftEntry> entries = new ArrayList<>();
            long bytes = 0;
            while (index < sentIndex && bytes < consensus.limits().windowBytes()) {
                RaftEntry entry = log.get(++index);
                entries.add(entry);
                bytes += entry.payload().sizeBytes();
            }
            isLast = index == sentIndex || count == WINDOWS_PER_FETCH;
            consensus.send(
                    member, new Append(previous, entries, consensus.commitIndex(), sentIndex, fetch.process(), isLast));
        }
        if (index == sentIndex) {
            holds.remove(member);
        } else {
            holds.put(member, new Hold(fetch.afterIndex()));
        }
    }

    /** Returns the index after which entries must stay in memory. A slow member loses its hold, not the others. */
    long neededAfterIndex() {
        long index = sentIndex;
        if (!holds.isEmpty()) {
            holds.values()
                    .removeIf(hold ->
                            log.bytesAfter(hold.afterIndex) > consensus.limits().backlogBytes());
            for (Hold hold : holds.values()) {
                index = Math.min(index, hold.afterIndex);
            }
        }
        return index;
    }

    boolean hasSlowFollower() {
        return !holds.isEmpty();
    }

    boolean isWaiting() {
        return consensus.commitIndex() < log.lastIndex()
                || !holds.isEmpty()
                || planner.hasRequests()
                || sessions.isWaiting();
    }

    /** Counts a tick. Returns whether commits have stalled, so that the members should compare their logs. */
    boolean tick() {
        holds.values().removeIf(hold -> ++hold.idleTicks > HOLD_TICKS);
        planner.tick();
        boolean isStalled = consensus.commitIndex() == commitIndexAtTick && commitIndexAtTick < log.lastIndex();
        commitIndexAtTick = consensus.commitIndex();
        return isStalled;
    }
}
