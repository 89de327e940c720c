package carousel.blocks.internal.replication.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.log.LogPosition;
import carousel.blocks.internal.replication.log.Payload;
import carousel.blocks.internal.replication.log.Payload.Command;
import carousel.blocks.internal.replication.log.Payload.Members;
import carousel.blocks.internal.replication.log.RaftEntry;
import carousel.blocks.internal.replication.log.RaftLog;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.RaftMessage;
import carousel.blocks.internal.replication.message.RaftMessage.Append;
import carousel.blocks.internal.replication.message.RaftMessage.ChangeVoters;
import carousel.blocks.internal.replication.message.RaftMessage.Fetch;
import carousel.blocks.internal.replication.message.RaftMessage.TooOld;
import carousel.blocks.internal.replication.raft.RaftPeers.Peer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides the order of the log during one term, and sends missing entries to members that are behind. */
final class RaftLeader {
    private static final int MAX_UNDELIVERED_APPENDS = 4;

    /** One answer carries several windows of entries, so that a member catches up faster than the log grows. */
    private static final int WINDOWS_PER_FETCH = 4;

    /** Entries are kept for a joining member until it has shown no progress for this long. */
    private static final int HOLD_TICKS = 10 * Engine.TICKS_PER_SECOND;

    /** The entries after an index, which a member needs when it has received a snapshot. */
    private static final class Hold {
        final long afterIndex;
        int idleTicks;

        Hold(long afterIndex) {
            this.afterIndex = afterIndex;
        }
    }

    private final Consensus consensus;
    private final RaftLog log;
    private final SeatPlanner planner;
    private final long firstIndex;

    /** Whether the first entry is a configuration, which must be committed before anything else is appended. */
    private final boolean beginsWithConfiguration;

    private final Map<GroupMember, Fetch> fetches = new LinkedHashMap<>();
    private final Map<GroupMember, Hold> holds = new TreeMap<>();
    private long sentIndex;
    private long commitIndexAtTick;

    /** The last member list that this leader has appended. */
    private @Nullable NavigableMap<GroupMember, Long> members;

    /** @param first the configuration with which the leader founds or takes over the group, or null */
    RaftLeader(Consensus consensus, @Nullable VoterConfiguration first) {
        this.consensus = consensus;
        log = consensus.log;
        planner = new SeatPlanner(consensus);
        sentIndex = log.lastIndex();
        firstIndex = sentIndex + 1;
        beginsWithConfiguration = first != null;
        consensus.matched(sentIndex);
        if (first != null) {
            append(first);
        }
    }

    private void append(Payload payload) {
        consensus.append(new RaftEntry(consensus.term(), payload));
    }

    private boolean isEstablished() {
        return consensus.commitIndex() >= firstIndex;
    }

    private boolean mayAppend() {
        return !beginsWithConfiguration || isEstablished();
    }

    /** Returns the index up to which entries have been multicast. */
    long sentIndex() {
        return sentIndex;
    }

    /** Logs changes of the members and the voters. The first call appends the entry that begins the term (Z-4). */
    void review() {
        fetches.keySet().retainAll(consensus.peers.addresses());
        holds.keySet().retainAll(consensus.peers.addresses());
        if (!mayAppend()) {
            return;
        }
        NavigableMap<GroupMember, Long> before = members != null ? members : loggedMembers();
        NavigableMap<GroupMember, Long> present = presentMembers(before);
        // The disk learns of a commit only through later entries, and a takeover must know that of a configuration.
        boolean endsWithCommittedConfiguration =
                log.configurationIndex() == log.lastIndex() && consensus.isConfigurationCommitted();
        if (!present.equals(members) || endsWithCommittedConfiguration) {
            // A state machine that knows only addresses must see a restarted process leave before it joins again.
            NavigableMap<GroupMember, Long> withoutRestarted = new TreeMap<>(present);
            if (withoutRestarted
                    .entrySet()
                    .removeIf(now -> !now.getValue().equals(before.getOrDefault(now.getKey(), now.getValue())))) {
                append(new Members(withoutRestarted));
            }
            members = present;
            append(new Members(present));
        }
        if (isEstablished() && consensus.isConfigurationCommitted()) { // Z-7
            VoterConfiguration next = planner.next();
            if (next != null) {
                append(next);
            }
        }
    }

    private NavigableMap<GroupMember, Long> loggedMembers() {
        for (long index = log.lastIndex(); index > consensus.commitIndex(); index--) {
            if (log.get(index).payload() instanceof Members logged) {
                return logged.processes();
            }
        }
        return consensus.ledger().processes();
    }

    /** A member whose report is still on its way stays in the list, so that a new leader does not end its session. */
    private NavigableMap<GroupMember, Long> presentMembers(NavigableMap<GroupMember, Long> before) {
        NavigableMap<GroupMember, Long> present = new TreeMap<>();
        for (GroupMember address : consensus.peers.addresses()) {
            Peer peer = consensus.peers.get(address);
            Long known = before.get(address);
            if (peer != null && peer.lineage().equals(consensus.lineage())) {
                present.put(address, peer.report().process());
            } else if (known != null && (peer == null || peer.report().process() == known)) {
                present.put(address, known);
            }
        }
        return present;
    }

    void changeRequested(ChangeVoters change) {
        planner.request(change);
        consensus.requestReview();
    }

    void fetchRequested(GroupMember sender, Fetch fetch) {
        fetches.put(sender, fetch);
    }

    void snapshotPulled(GroupMember receiver) {
        Hold hold = holds.get(receiver);
        if (hold != null) {
            hold.idleTicks = 0;
        }
    }

    /** Appends the waiting commands, and sends new and requested entries. */
    void flush() {
        if (consensus.outbox.undelivered(RaftMessage.Type.APPEND) < MAX_UNDELIVERED_APPENDS) {
            while (mayAppend() && log.bytesAfter(consensus.commitIndex()) < consensus.limits.windowBytes()) {
                Command command = consensus.requests.takeOldest();
                if (command == null) {
                    break;
                }
                append(command);
            }
            sendNewEntries();
        }
        Iterator<Map.Entry<GroupMember, Fetch>> waiting = fetches.entrySet().iterator();
        while (waiting.hasNext() && consensus.outbox.undelivered(RaftMessage.Type.CATCH_UP) < WINDOWS_PER_FETCH) {
            Map.Entry<GroupMember, Fetch> fetch = waiting.next();
            answer(fetch.getKey(), fetch.getValue());
            waiting.remove();
        }
    }

    private void sendNewEntries() {
        if (sentIndex == log.lastIndex()) {
            return;
        }
        List<RaftEntry> entries = new ArrayList<>();
        for (long index = sentIndex + 1; index <= log.lastIndex(); index++) {
            RaftEntry entry = log.get(index);
            // All members have received the commands of the followers. The leader's own travel only here.
            entries.add(
                    entry.payload() instanceof Command command && command.id().process() != consensus.process
                            ? new RaftEntry(entry.term(), command.id())
                            : entry);
        }
        consensus.send(
                new Append(log.positionAt(sentIndex), entries, consensus.commitIndex(), log.lastIndex(), 0, false));
        sentIndex = log.lastIndex();
    }

    private void answer(GroupMember member, Fetch fetch) {
        if (fetch.afterIndex() < log.baseIndex()) {
            holds.put(member, new Hold(log.baseIndex()));
            consensus.send(new TooOld(fetch.process(), log.baseIndex()));
            return;
        }
        long index = Math.min(fetch.afterIndex(), sentIndex);
        boolean isLast = false;
        for (int count = 1; !isLast; count++) {
            LogPosition previous = log.positionAt(index);
            List<RaftEntry> entries = new ArrayList<>();
            long bytes = 0;
            while (index < sentIndex && bytes < consensus.limits.windowBytes()) {
                RaftEntry entry = log.get(++index);
                entries.add(entry);
                bytes += entry.payload().sizeBytes();
            }
            isLast = index == sentIndex || count == WINDOWS_PER_FETCH;
            consensus.send(new Append(previous, entries, consensus.commitIndex(), sentIndex, fetch.process(), isLast));
        }
        if (index == sentIndex) {
            holds.remove(member);
        } else {
            holds.computeIfPresent(member, (key, hold) -> new Hold(fetch.afterIndex()));
        }
    }

    /** Returns the index after which entries must stay in memory. A slow member loses its hold, not the others. */
    long neededAfterIndex() {
        long index = sentIndex;
        if (!holds.isEmpty()) {
            holds.values().removeIf(hold -> log.bytesAfter(hold.afterIndex) > consensus.limits.backlogBytes());
            for (Hold hold : holds.values()) {
                index = Math.min(index, hold.afterIndex);
            }
        }
        return index;
    }

    boolean isWaiting() {
        return consensus.commitIndex() < log.lastIndex() || !holds.isEmpty() || planner.hasRequests();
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
