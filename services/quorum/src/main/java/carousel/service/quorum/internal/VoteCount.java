package carousel.service.quorum.internal;

import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import carousel.api.log.Priority;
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
import org.slf4j.LoggerFactory;

/**
 * Counts votes and decides whether this node's side may go on (services reference 4.2 to 4.4). Knows neither time nor messages:
 * it is told what arrives, in the order that all members see, and tells what follows.
 *
 * <p>Unlike corosync 3.1.7, which keeps quorum in eight bits, votes are 32-bit numbers here.
 */
final class VoteCount {
    private static final Logger LOG = LoggerFactory.getLogger("VOTEQ");

    /** What follows from what the count is told. */
    interface Observer {
        /** This side may go on now, or may not any more. */
        void quorumChanged();

        /** This node expects another number of votes. */
        void expectedVotesChanged(long expectedVotes);

        /** Something shown by {@link VoteCount} is different. */
        void stateChanged();

        /** More votes were seen than ever; only told with tracking. */
        void trackingBarrierRaised(long expectedVotes);
    }

    /** Why votes are counted again. */
    private enum Reason {
        /** Somebody told something: more votes may be needed than before, fewer may not. */
        NODE_INFO,
        /** An administrator or a quorate node set numbers, which may lower quorum. */
        RECONFIGURED,
        /** Some have left for good: the members are all that is expected. */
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
    /** Whether {@link #waitsForAll} has ever been of interest. */
    private boolean hasWaitStatus;

    /** The device of this node was last asked to let its vote alone decide, or not to; false before. */
    private boolean masterWins;

    private long trackingBarrier;
    /** The expected votes that the file or an administrator asked for last: nodes that leave in order do not bring them below. */
    private long barrier;

    /**
     * @param trackingBarrier the highest expected votes that this node ever saw, 0 without tracking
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

    /** Takes this node's votes, the device's and the expected ones from the file. */
    private void applyConfiguredVotes() {
        VoteRules.Votes votes = rules.votes();
        if (votes == null) {
            return;
        }
        own.votes = votes.own();
        if (rules.start().allowDownscale()) {
            // The file's number is what nodes that leave in order bring it down to, and nothing else does: this may be
            // a part cut off.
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

    /** With tracking this node never expects less than it saw, as a daemon; but for those who leave with allow_downscale. */
    private long leastExpected() {
        return rules.start().tracking() && !rules.start().allowDownscale() ? trackingBarrier : 0;
    }

    // ---- what happens

    /**
     * A ring was formed.
     *
     * @return whether the last men standing are to be counted if it lasts
     */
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

    /** The last men have stood long enough: if they may go on, they are all that is expected. */
    void lastManStandingWindowElapsed() {
        if (quorate && isLastManStanding()) {
            recalculate(Reason.LEFT);
        }
    }

    /** Takes what a node tells of itself. This node knows its own votes, but counts them only when its message has come round. */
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
            voter.clearExtraInformation(); // or it would reappear with the flag, before the new information arrives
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
        if (isNew || voter.has(VoterFlags.FIRST) || !voter.values().equals(before)) {
            recalculate(isLeaving ? Reason.LEFT : isAuthoritative ? Reason.RECONFIGURED : Reason.NODE_INFO);
        }
        if (voter.has(VoterFlags.QUORATE) && !voter.has(VoterFlags.WAIT_FOR_ALL_STATUS)) {
            waitsForAll = false; // takes effect with the next count, at the latest when the round is over
        }
    }

    private void checkLastManStanding(Voter voter) {
        if (isLastManStanding() && voter.votes > 1) {
            rules = rules.withoutLastManStanding();
            LOG.warn("Last Man Standing feature is supported only when allcluster nodes votes are set to 1. Disabling"
                    + " LMS.");
        }
    }

    /** All members have told of themselves: the round's decision. */
    void recount() {
        recalculate(Reason.NODE_INFO);
    }

    /** A node's device is gone. */
    void deviceUnregistered(int nodeId) {
        Voter voter = voters.get(nodeId);
        if (voter != null) {
            voter.flags &= ~VoterFlags.DEVICE;
        }
    }

    /** Whether a member has a device. */
    boolean isDeviceRegistered() {
        return members().stream().anyMatch(voter -> voter.has(VoterFlags.DEVICE_REGISTERED));
    }

    /** Takes the votes that a node tells of its quorum device. */
    void deviceInfo(int senderNodeId, long votes) {
        Voter sender = voters.get(senderNodeId);
        boolean isAuthoritative = sender != null && sender.has(VoterFlags.QUORATE) && !quorate;
        long before = deviceVotes;
        deviceVotes = isAuthoritative ? votes : Math.max(deviceVotes, votes);
        if (deviceVotes != before) {
            recalculate(Reason.NODE_INFO);
        }
    }

    /** Sets the expected votes of all members, as an administrator or a reload asks. */
    void setExpectedVotes(long expectedVotes) {
        if (expectedVotes != 0) {
            members().forEach(voter -> voter.expectedVotes = expectedVotes);
        }
        barrier = expectedVotes;
        own.expectedVotes = Math.max(own.expectedVotes, leastExpected());
        observer.expectedVotesChanged(own.expectedVotes);
        recalculate(Reason.RECONFIGURED);
    }

    /** Sets a node's votes, or with node 0 the device's. */
    void setVotes(int nodeId, long votes) {
        Voter voter = voters.get(nodeId);
        if (nodeId == 0) {
            deviceVotes = votes;
        } else if (voter != null) {
            voter.votes = votes;
        }
        recalculate(Reason.RECONFIGURED);
    }

    /** An administrator ended the waiting for all. */
    void cancelWaitForAll() {
        waitsForAll = false;
        hasWaitStatus = true;
        recalculate(Reason.NODE_INFO);
    }

    /** What this node's device does. A count follows when the node's own {@link #nodeInfo} has come round. */
    void setDeviceFlags(int deviceFlags) {
        own.flags = (own.flags & ~VoterFlags.DEVICE) | (deviceFlags & VoterFlags.DEVICE);
    }

    /** Whether the vote of this node's device, or of another's, alone decides for this node. */
    void setMasterWins(boolean wins) {
        masterWins = wins;
    }

    /**
     * The file was read again. All that follows from it holds at once, and nothing is counted before the others hear of it: new votes
     * beside old expected ones would look as if all were there.
     */
    void rulesChanged(VoteRules next) {
        rules = next;
        waitsForAll &= next.waitForAll();
        applyConfiguredVotes();
        observer.stateChanged();
    }

    // ---- counting

    private List<Voter> members() {
        return voters.values().stream().filter(Voter::isMember).toList();
    }

    private boolean isCounted(int nodeId) {
        Voter voter = voters.get(nodeId);
        return voter != null && voter.isMember();
    }

    private long memberVotes() {
        return members().stream().mapToLong(voter -> voter.votes).sum();
    }

    /** With the device's when it votes for this node. */
    long totalVotes() {
        return memberVotes() + (deviceCastsVote() ? deviceVotes : 0);
    }

    private boolean deviceCastsVote() {
        return own.has(VoterFlags.DEVICE_CASTS_VOTE);
    }

    /** What the members expect at most. */
    long highestExpected() {
        return members().stream().mapToLong(voter -> voter.expectedVotes).max().orElse(0);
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

    /** More than half of what is expected, and of what is here. */
    private long requiredVotes(long expected) {
        return isOneVoteEnough() ? 1 : Math.max((expected + 2) / 2, (totalVotes() + 2) / 2);
    }

    /** With {@code two_node} each of two goes on alone; a device that votes is one of them. */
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
            partition.quorate(members().stream().map(voter -> voter.nodeId).toList());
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

    // ---- what may be asked of all

    /** Whether the cluster could go on with this many expected votes. */
    boolean isValidExpectedVotes(long expectedVotes) {
        long total = totalVotes();
        return expectedVotes >= total && (!quorate || requiredVotes(expectedVotes) <= total);
    }

    /** Whether a node (0 for the device) may have this many votes. */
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

    /** This node's flags as the others are to see them. */
    int ownFlags() {
        int flags = VoterFlags.with(own.flags, VoterFlags.QUORATE, quorate);
        return VoterFlags.with(flags, VoterFlags.WAIT_FOR_ALL_STATUS, waitsForAll);
    }

    @Nullable
    Voter voter(int nodeId) {
        return voters.get(nodeId);
    }

    /** Every node that was seen, ascending. */
    Collection<Voter> voters() {
        return Collections.unmodifiableCollection(voters.values());
    }

    List<NodeVotes> snapshot() {
        List<NodeVotes> nodes = new ArrayList<>();
        voters.values().forEach(voter -> nodes.add(voter.snapshot()));
        return nodes;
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
