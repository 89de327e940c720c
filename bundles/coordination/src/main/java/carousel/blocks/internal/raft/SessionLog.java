package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.Payload.Members;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's part of the sessions: it logs who joins and departs (Z-13), and grants their leases (Z-18).
 *
 * <p>The invariant is that no entry ends a session while its member can still believe in a lease. The leader keeps it by
 * never doing both for one session: it grants no lease after it has appended the end, and appends no end before the
 * leases have run out.
 */
final class SessionLog {
    /** The clocks of two nodes may run 10 % fast and 10 % slow, as for the ring's leases (totem-protocol 25). */
    private static final int DRIFT_PERCENT = 23;

    private final Consensus consensus;
    private final Consumer<Payload> appender;

    /** Whether this leader was the only voter at its election. */
    private final boolean isElectedAlone;

    /** Until then, a lease of an earlier leader may be running. This leader knows nothing about those. */
    private long inheritedLeasesEndMillis;

    /** The end of the last lease that this leader has granted, by process. */
    private final Map<Long, Long> leaseEndMillis = new HashMap<>();

    /**
     * The processes whose sessions an entry ends, with its index. The committed state shows that only after the commit.
     */
    private final Map<Long, Long> ending = new HashMap<>();

    /** The last member list that this leader has appended. */
    private @Nullable NavigableMap<GroupMember, Long> members;

    private boolean isWaiting;

    /** @param inheritedLeaseMillis the longest lease of an earlier leader, or 0 if the group has no leases */
    SessionLog(Consensus consensus, long inheritedLeaseMillis, Consumer<Payload> appender) {
        this.consensus = consensus;
        this.appender = appender;
        isElectedAlone = consensus.configuration().majority() == 1;
        inheritedLeasesEndMillis = endOf(inheritedLeaseMillis);
    }

    /** Assumes that every member has a lease from now on, as the available ones do when the group leaves the ring. */
    void assumeLeases(long leaseMillis) {
        inheritedLeasesEndMillis = Math.max(inheritedLeasesEndMillis, endOf(leaseMillis));
    }

    private long endOf(long leaseMillis) {
        return consensus.environment().monotonicMillis() + withDrift(leaseMillis);
    }

    /** Returns how long another node must wait to be certain that a lease has ended. */
    static long withDrift(long leaseMillis) {
        return leaseMillis + leaseMillis * DRIFT_PERCENT / 100;
    }

    /**
     * Grants a lease if the session is current, and returns whether it was. Call this only after an entry of this term
     * is committed: until then, an entry of an earlier leader that ends the session could be missing from the committed
     * state.
     */
    boolean grant(long process, long incarnation, long leaseMillis) {
        CommittedState.Session session = consensus.committed().session(process);
        if (session == null
                || session.member.incarnation() != incarnation
                || ending.getOrDefault(process, 0L) > consensus.commitIndex()) {
            return false;
        }
        leaseEndMillis.merge(process, endOf(leaseMillis), Math::max);
        return true;
    }

    /** Returns whether an absent member is still listed because of its lease. */
    boolean isWaiting() {
        return isWaiting;
    }

    /**
     * Logs the members if they have changed. The first call always does, which begins the term (Z-4).
     *
     * @param isEntryNeeded whether to log them in any case
     */
    void review(boolean isEntryNeeded) {
        ending.values().removeIf(index -> index <= consensus.commitIndex());
        NavigableMap<GroupMember, Long> before = members != null ? members : loggedMembers();
        NavigableMap<GroupMember, Long> after = presentMembers(before);
        isWaiting = false;
        before.forEach((address, process) -> {
            // A successor with the same address has to wait. In containers, all members have the same process id.
            if (!process.equals(after.get(address)) && mayHoldLease(address, process)) {
                after.put(address, process);
                isWaiting = true;
            }
        });
        if (after.equals(members) && !isEntryNeeded) {
            return;
        }
        if (members == null && !after.containsValue(consensus.process())) {
            // Z-20 tells two leaders of one term apart by its first entry, which must therefore name this process.
            // No member applies a command with the number 0.
            appender.accept(new Command(new CommandReference(consensus.process(), 0, 0, false), new byte[0]));
        }
        // A state machine that knows only addresses must see a restarted process leave before it joins again.
        NavigableMap<GroupMember, Long> withoutRestarted = new TreeMap<>(after);
        if (withoutRestarted
                .entrySet()
                .removeIf(now -> !now.getValue().equals(before.getOrDefault(now.getKey(), now.getValue())))) {
            appender.accept(new Members(withoutRestarted));
        }
        members = after;
        appender.accept(new Members(after));
        before.forEach((address, process) -> {
            if (!process.equals(after.get(address))) {
                ending.put(process, consensus.log().lastIndex());
                leaseEndMillis.remove(process);
            }
        });
    }

    /**
     * Returns whether a process that is not in the process group may be running without knowing that. The return of its
     * node id proves nothing, because a replacement can start while the process is only cut off.
     */
    private boolean mayHoldLease(GroupMember address, long process) {
        if (consensus.peers().hasReleasedLease(process) || isEarlierProcessOfOnlyVoter(address, process)) {
            return false;
        }
        long endMillis = Math.max(inheritedLeasesEndMillis, leaseEndMillis.getOrDefault(process, Long.MIN_VALUE));
        return consensus.environment().monotonicMillis() < endMillis;
    }

    /**
     * The only voter has granted such a process its leases itself, from the data directory that it has now locked. A
     * cluster of one therefore restarts without a delay.
     */
    private boolean isEarlierProcessOfOnlyVoter(GroupMember address, long process) {
        return isElectedAlone
                && address.nodeId() == consensus.address().nodeId()
                && !leaseEndMillis.containsKey(process);
    }

    /**
     * Returns the last member list in the log. An inherited entry counts although it is uncommitted, because this
     * leader's first commit commits it too.
     */
    private NavigableMap<GroupMember, Long> loggedMembers() {
        for (long index = consensus.log().lastIndex(); index > consensus.commitIndex(); index--) {
            if (consensus.log().get(index).payload() instanceof Members logged) {
                return logged.processes();
            }
        }
        return consensus.committed().processes();
    }

    /** A member whose report is still on its way stays in the list, so that a new leader does not end its session. */
    private NavigableMap<GroupMember, Long> presentMembers(NavigableMap<GroupMember, Long> before) {
        NavigableMap<GroupMember, Long> present = new TreeMap<>();
        for (GroupMember address : consensus.peers().addresses()) {
            Peer peer = consensus.peers().get(address);
            Long known = before.get(address);
            if (peer != null && peer.clusterId().equals(consensus.clusterId())) {
                present.put(address, peer.process());
            } else if (known != null && (peer == null || peer.process() == known)) {
                present.put(address, known);
            }
        }
        return present;
    }
}
