package carousel.service.quorum.internal;

import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.Priority;
import carousel.api.quorum.NodeVotes;
import carousel.api.totem.RingId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Counts votes and decides whether this node's partition is quorate (services reference 4.2 to 4.4). It has no timers
 * and sends no messages. The service passes it events in delivery order, and it reports the results to an {@link
 * Observer}.
 *
 * <p>Votes have 32 bits, whereas Corosync 3.1.7 keeps the quorum in 8 bits.
 */
final class VoteCount {
    private static final Logger LOG = SubsystemLog.of("VOTEQ");

    /** Receives the results of a count. */
    interface Observer {
        /** Signals that the partition has gained or lost quorum. */
        void quorumChanged();

        /** Signals that this node's expected votes have changed. */
        void expectedVotesChanged(long expectedVotes);

        /** Signals that any published value may have changed. */
        void stateChanged();

        /** Signals a new maximum of the expected votes. Called only if tracking is enabled. */
        void trackingBarrierRaised(long expectedVotes);
    }

    /** The cause of a recalculation. */
    private enum Reason {
        /** A node has reported its state. The required votes may rise, but not fall. */
        NODE_INFO,
        /** An administrator or a quorate node has set the votes. The required votes may fall. */
        RECONFIGURED,
        /** Nodes have left permanently. The expected votes become those of the remaining members. */
        LEFT
    }

    private final Observer observer;
    private final TreeMap<Integer, Voter> voters = new TreeMap<>();
    private final Voter own;
    private final Partition partition = new Partition();
    private VoteRules rules;
    private RingId ring = RingId.NONE;
    private long deviceVotes;
    private long quorum;
    private boolean quorate;
    private boolean waitsForAll;
    /** Whether {@code wait_for_all} has ever applied. Only then is {@code wait_for_all_status} published. */
    private boolean hasWaitStatus;

    /** Whether the local quorum device has enabled {@code master_wins}. */
    private boolean masterWins;

    private long trackingBarrier;
    /** The expected votes last set by corosync.conf or an administrator. Downscaling never goes below this. */
    private long barrier;

    /**
     * Creates the count of a node that has seen no other node yet.
     *
     * @param trackingBarrier the highest expected votes that this node has ever seen, or 0 without tracking
     */
    VoteCount(int nodeId, VoteRules rules, long trackingBarrier, Observer observer) {
        this.rules = rules;
        this.observer = observer;
        this.trackingBarrier = trackingBarrier;
        own = new Voter(nodeId);
        own.flags = VoterFlags.FIRST;
        own.expectedVotes = trackingBarrier;
        voters.put(nodeId, own);
        waitsForAll = rules.waitForAll();
        hasWaitStatus = waitsForAll;
        applyConfiguredVotes();
    }

    /** Applies the configured votes of this node and the device, and the expected votes. */
    private void applyConfiguredVotes() {
        VoteRules.Votes votes = rules.votes();
        if (votes == null) {
            return;
        }
        own.votes = votes.own();
        if (rules.start().allowDownscale()) {
            // With allow_downscale, the configured expected votes are only a lower limit. A reload must not lower the
            // current expected votes, because that could make a minority partition quorate.
            own.expectedVotes = Math.max(votes.expected(), own.expectedVotes);
            barrier = votes.expected();
        } else {
            own.expectedVotes = Math.max(votes.expected(), leastExpected());
            barrier = own.expectedVotes;
        }
        if (votes.device() != null) {
            deviceVotes = votes.device();
        }
    }

    /**
     * Returns the minimum expected votes: as in Corosync, the highest value ever seen if {@code
     * expected_votes_tracking} is on and {@code allow_downscale} is off, otherwise 0.
     */
    private long leastExpected() {
        return rules.start().tracking() && !rules.start().allowDownscale() ? trackingBarrier : 0;
    }

    // ---- events

    /** Records a new ring. Returns whether the last man standing timer must be started. */
    boolean ringFormed(List<Integer> members, RingId newRing) {
        ring = newRing;
        if (members.size() > 1) {
            own.flags &= ~VoterFlags.FIRST;
        }
        Set<Integer> left = partition.formed(members);
        left.forEach(nodeId -> {
            Voter voter = voters.get(nodeId);
            if (voter != null) {
                voter.state = NodeVotes.State.DEAD;
            }
        });
        boolean enough = members.size() >= quorum && !left.isEmpty();
        boolean half = members.size() <= quorum && rules.tieBreaker() != null && isCounted(partition.lowestOfQuorate());
        return isLastManStanding() && (enough || half);
    }

    /** Lowers the expected votes to the members' votes if they are still quorate after the last man standing window. */
    void lastManStandingWindowElapsed() {
        if (quorate && isLastManStanding()) {
            recalculate(Reason.LEFT);
        }
    }

    /** Handles a node's report of its votes and flags. This node's own report only triggers a recount. */
    void nodeInfo(int nodeId, long votes, long expectedVotes, int flags) {
        if (nodeId == own.nodeId) {
            checkLastManStanding(own);
            recalculate(Reason.NODE_INFO);
            return;
        }
        boolean isNew = !voters.containsKey(nodeId);
        Voter voter = voters.computeIfAbsent(nodeId, Voter::new);
        Voter.Values before = voter.values();
        voter.votes = votes;
        voter.flags = flags;
        if (!voter.has(VoterFlags.EXTRA_INFORMATION)) {
            // otherwise the old information would reappear when the node sets the flag again
            voter.setExtraInformation(new byte[0]);
        }
        boolean isLeaving = voter.has(VoterFlags.LEAVING);
        voter.state = isLeaving ? NodeVotes.State.LEAVING : NodeVotes.State.MEMBER;
        boolean isAuthoritative = voter.has(VoterFlags.QUORATE) && !quorate;
        if (isAuthoritative) {
            own.expectedVotes = expectedVotes;
        }
        voter.expectedVotes =
                voter.has(VoterFlags.QUORATE) || rules.start().tracking() ? expectedVotes : own.expectedVotes;
        checkLastManStanding(voter);
        if (isNew || voter.has(VoterFlags.FIRST) || voter.hasChangedSince(before)) {
            recalculate(isLeaving ? Reason.LEFT : isAuthoritative ? Reason.RECONFIGURED : Reason.NODE_INFO);
        }
        if (voter.has(VoterFlags.QUORATE) && !voter.has(VoterFlags.WAIT_FOR_ALL_STATUS)) {
            // quorum is decided at the next vote count, at the latest when the synchronisation ends
            waitsForAll = false;
        }
    }

    private void checkLastManStanding(Voter voter) {
        if (isLastManStanding() && voter.votes > 1) {
            rules = rules.withoutLastManStanding();
            LOG.warn("Last Man Standing feature is supported only when allcluster nodes votes are set to 1. Disabling"
                    + " LMS.");
        }
    }

    /** Decides quorum at the end of a synchronisation, when all members have reported. */
    void recount() {
        recalculate(Reason.NODE_INFO);
    }

    void deviceUnregistered(int nodeId) {
        Voter voter = voters.get(nodeId);
        if (voter != null) {
            voter.flags &= ~VoterFlags.DEVICE;
        }
    }

    /** Returns whether any member has a registered device. */
    boolean isDeviceRegistered() {
        return members().stream().anyMatch(voter -> voter.has(VoterFlags.DEVICE_REGISTERED));
    }

    /** Handles a node's report of the quorum device's votes. */
    void deviceInfo(int senderNodeId, long votes) {
        Voter sender = voters.get(senderNodeId);
        boolean isAuthoritative = sender != null && sender.has(VoterFlags.QUORATE) && !quorate;
        long before = deviceVotes;
        deviceVotes = isAuthoritative ? votes : Math.max(deviceVotes, votes);
        if (deviceVotes != before) {
            recalculate(Reason.NODE_INFO);
        }
    }

    /** Sets the expected votes of all members, at the request of an administrator or after a reload. */
    void setExpectedVotes(long expectedVotes) {
        if (expectedVotes != 0) {
            members().forEach(voter -> voter.expectedVotes = expectedVotes);
        }
        barrier = expectedVotes;
        own.expectedVotes = Math.max(own.expectedVotes, leastExpected());
        observer.expectedVotesChanged(own.expectedVotes);
        recalculate(Reason.RECONFIGURED);
    }

    /** Sets a node's votes. Node id 0 means the quorum device. */
    void setVotes(int nodeId, long votes) {
        Voter voter = voters.get(nodeId);
        if (nodeId == 0) {
            deviceVotes = votes;
        } else if (voter != null) {
            voter.votes = votes;
        }
        recalculate(Reason.RECONFIGURED);
    }

    /** Ends {@code wait_for_all} at an administrator's request. */
    void cancelWaitForAll() {
        waitsForAll = false;
        hasWaitStatus = true;
        recalculate(Reason.NODE_INFO);
    }

    /**
     * Sets the flags of this node's quorum device. The votes are not recounted until the ring delivers this node's next
     * {@link #nodeInfo} message.
     */
    void setDeviceFlags(int deviceFlags) {
        own.flags = (own.flags & ~VoterFlags.DEVICE) | (deviceFlags & VoterFlags.DEVICE);
    }

    /** Sets {@code master_wins}: whether this node is quorate whenever the quorum device votes for any member. */
    void setMasterWins(boolean wins) {
        masterWins = wins;
    }

    /**
     * Applies all quorum settings of a configuration reload together, and does not recount the votes. Counting with the
     * new votes but the old expected votes could wrongly conclude that all nodes are present.
     */
    void rulesChanged(VoteRules next) {
        rules = next;
        waitsForAll &= next.waitForAll();
        applyConfiguredVotes();
        observer.stateChanged();
    }

    // ---- counting

    // A ring change causes one count per member while the code is still interpreted, where streams are slow.

    private List<Voter> members() {
        List<Voter> members = new ArrayList<>(voters.size());
        for (Voter voter : voters.values()) {
            if (voter.isMember()) {
                members.add(voter);
            }
        }
        return members;
    }

    private boolean isCounted(int nodeId) {
        Voter voter = voters.get(nodeId);
        return voter != null && voter.isMember();
    }

    private long memberVotes() {
        long sum = 0;
        for (Voter voter : voters.values()) {
            sum += voter.isMember() ? voter.votes : 0;
        }
        return sum;
    }

    /** Returns the members' votes, plus those of the device if it votes for this node. */
    long totalVotes() {
        return memberVotes() + (deviceCastsVote() ? deviceVotes : 0);
    }

    private boolean deviceCastsVote() {
        return own.has(VoterFlags.DEVICE_CASTS_VOTE);
    }

    /** Returns the highest expected votes of any member. */
    long highestExpected() {
        long highest = 0;
        for (Voter voter : voters.values()) {
            highest = voter.isMember() ? Math.max(highest, voter.expectedVotes) : highest;
        }
        return highest;
    }

    private void recalculate(Reason reason) {
        long present = memberVotes() + deviceVotes;
        if (present > own.expectedVotes) {
            own.expectedVotes = present;
            observer.expectedVotesChanged(present);
        }
        if (rules.start().tracking() && own.expectedVotes > trackingBarrier) {
            trackingBarrier = own.expectedVotes;
            observer.trackingBarrierRaised(trackingBarrier);
        }
        if (reason == Reason.LEFT) {
            long here = memberVotes() + (deviceVotes > 0 ? 1 : 0);
            long expected = rules.start().allowDownscale() ? Math.max(here, barrier) : here;
            boolean isNew = expected != own.expectedVotes;
            members().forEach(voter -> voter.expectedVotes = expected);
            if (isNew) {
                observer.expectedVotesChanged(expected);
            }
        }
        long needed = requiredVotes(highestExpected());
        quorum = reason == Reason.NODE_INFO && !isOneVoteEnough() ? Math.max(needed, quorum) : needed;
        decide(totalVotes());
        observer.stateChanged();
    }

    /** Returns the votes required for quorum: more than half of both the expected and the present votes. */
    private long requiredVotes(long expected) {
        return isOneVoteEnough() ? 1 : Math.max((expected + 2) / 2, (totalVotes() + 2) / 2);
    }

    /**
     * Returns whether one vote is enough for quorum because of {@code two_node}. This requires at most two voters, and
     * a quorum device that casts its vote counts as one of them.
     */
    private boolean isOneVoteEnough() {
        return rules.twoNode() && members().size() + (deviceCastsVote() ? 1 : 0) <= 2;
    }

    private void decide(long total) {
        if (waitsForAll) {
            if (total != own.expectedVotes) {
                LOG.info(
                        Priority.NOTICE,
                        "Waiting for all cluster members. Current votes: {} expected_votes: {}",
                        total,
                        own.expectedVotes);
                return;
            }
            waitsForAll = false;
        }
        boolean enough = total >= quorum;
        if (enough) {
            partition.quorate(members());
        }
        boolean decision = enough || winsTie(total) || (masterWins && hasMasterDeviceVote());
        if (rules.waitForAll()) {
            waitsForAll = !decision;
            hasWaitStatus = true;
        }
        if (decision != quorate) {
            quorate = decision;
            LOG.debug(decision ? "quorum regained, resuming activity" : "quorum lost, blocking activity");
            observer.quorumChanged();
        }
    }

    private boolean winsTie(long total) {
        TieBreakerNode tieBreaker = rules.tieBreaker();
        return tieBreaker != null
                && total == own.expectedVotes / 2
                && partition.shrunkBy() < quorum
                && TieBreaker.isInPartition(tieBreaker, partition, this::isCounted);
    }

    private boolean hasMasterDeviceVote() {
        return members().stream()
                .anyMatch(voter -> voter.has(VoterFlags.DEVICE_MASTER_WINS | VoterFlags.DEVICE_CASTS_VOTE));
    }

    // ---- validation of requests

    /** Returns whether the new expected votes are at least the present votes and keep a quorate cluster quorate. */
    boolean isValidExpectedVotes(long expectedVotes) {
        long total = totalVotes();
        return expectedVotes >= total && (!quorate || requiredVotes(expectedVotes) <= total);
    }

    /** Returns whether a node (0 for the device) may be given this many votes. */
    boolean isValidNodeVotes(int nodeId, long votes) {
        Voter voter = voters.get(nodeId);
        long before = voter == null ? deviceVotes : voter.votes;
        try {
            putVotes(voter, votes);
            long needed = requiredVotes(highestExpected());
            return needed >= quorum / 2 && needed <= totalVotes();
        } finally {
            putVotes(voter, before);
        }
    }

    private void putVotes(@Nullable Voter voter, long votes) {
        if (voter == null) {
            deviceVotes = votes;
        } else {
            voter.votes = votes;
        }
    }

    // ---- the result

    Voter own() {
        return own;
    }

    /** Returns the flags that this node reports to the others. */
    int ownFlags() {
        int flags = VoterFlags.with(own.flags, VoterFlags.QUORATE, quorate);
        return VoterFlags.with(flags, VoterFlags.WAIT_FOR_ALL_STATUS, waitsForAll);
    }

    @Nullable
    Voter voter(int nodeId) {
        return voters.get(nodeId);
    }

    /** Returns all known nodes, sorted by node id. */
    Collection<Voter> voters() {
        return Collections.unmodifiableCollection(voters.values());
    }

    List<NodeVotes> snapshot() {
        return voters.values().stream().map(Voter::snapshot).toList();
    }

    VoteRules rules() {
        return rules;
    }

    RingId ring() {
        return ring;
    }

    Partition partition() {
        return partition;
    }

    long deviceVotes() {
        return deviceVotes;
    }

    long quorum() {
        return quorum;
    }

    boolean isQuorate() {
        return quorate;
    }

    boolean waitsForAll() {
        return waitsForAll;
    }

    boolean hasWaitStatus() {
        return hasWaitStatus;
    }

    boolean masterWins() {
        return masterWins;
    }

    boolean isLastManStanding() {
        return rules.start().lastManStanding();
    }

    long barrier() {
        return barrier;
    }

    long trackingBarrier() {
        return trackingBarrier;
    }
}
