package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.ReportExtension;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Decides which cluster id this member takes, and detects unrelated (Z-12) and diverged members (Z-20). */
final class ClusterIds {
    private final Consensus consensus;
    private final Eligibility candidacy;
    private final BooleanSupplier isLeader;
    private List<Peer> diverged = List.of();

    ClusterIds(Consensus consensus, Eligibility candidacy, BooleanSupplier isLeader) {
        this.consensus = consensus;
        this.candidacy = candidacy;
        this.isLeader = isLeader;
    }

    /** Returns the leader with another cluster id that this member should join, or null. */
    @Nullable
    Peer leaderToJoin() {
        ClusterId own = consensus.clusterId();
        Peer best = null;
        for (Peer peer : consensus.peers().matching(peer -> peer.report().isLeader())) {
            if (peer.address().equals(consensus.address())) {
                continue;
            }
            // A bootstrap that never got beyond its first entry holds nothing worth keeping.
            boolean isBetter = own.isNone()
                    || peer.clusterId().supersedes(own)
                    || (own.supersedes(peer.clusterId()) && isReplacedBy(peer.clusterId()))
                    || (peer.clusterId().isUnrelatedTo(own) && peer.hasState() && isAbandoned());
            if (isBetter && (best == null || isPreferred(peer.clusterId(), best.clusterId()))) {
                best = peer;
            }
        }
        return best;
    }

    /**
     * Returns whether this member's generation was interrupted before its first commit, and an earlier generation works
     * instead (Z-11). The voters then have a leader, and would never elect another. A member that does not know of that
     * commit has none of its generation's commands, because they are appended later and carry the commit index.
     */
    private boolean isReplacedBy(ClusterId earlier) {
        ClusterId own = consensus.clusterId();
        boolean hasLeader = isLeader.getAsBoolean()
                || consensus.peers().all().stream()
                        .anyMatch(peer ->
                                peer.clusterId().equals(own) && peer.report().isLeader());
        boolean hasCommitted =
                consensus.committed().configuration().clusterId().equals(own) || hasCommittedConfiguration(own);
        return !hasLeader && !hasCommitted && hasCommittedConfiguration(earlier);
    }

    /**
     * Returns whether this member may discard its state to join a leader (Z-11). Until a new generation has committed
     * its configuration, the leader may be its only member with a state. If that leader failed after all other copies
     * had been discarded, the voters would take the group for empty and bootstrap it again.
     */
    boolean mayDiscardStateFor(Peer leader) {
        return !consensus.hasState() || hasCommittedConfiguration(leader.clusterId()) || mustJoinBeforeCommit(leader);
    }

    private boolean hasCommittedConfiguration(ClusterId clusterId) {
        return consensus.peers().matching(peer -> peer.clusterId().equals(clusterId)).stream()
                .map(Peer::report)
                .anyMatch(report ->
                        report.configuration().clusterId().equals(clusterId) && report.isConfigurationCommitted());
    }

    /**
     * Returns whether the commit needs this member as a voter, and it is this member's turn. The voters with the least
     * to lose go first. All members sort them in the same order, so they never wait for each other.
     */
    private boolean mustJoinBeforeCommit(Peer leader) {
        ClusterId next = leader.clusterId();
        VoterConfiguration configuration = leader.report().configuration();
        List<Peer> earlier = consensus
                .peers()
                .matching(peer -> configuration.isVoter(peer.node(), peer.identity())
                        && !peer.address().equals(consensus.address())
                        && next.admits(peer.clusterId())
                        && (peer.clusterId().equals(next) || hasLessToLose(peer)));
        boolean isNeeded = configuration.clusterId().equals(next)
                && consensus.isVoterIn(configuration)
                && earlier.size() < configuration.majority();
        // The configuration follows the old entries, so a follower that has it is a second copy of the whole state.
        List<Peer> followers =
                earlier.stream().filter(peer -> !peer.report().isLeader()).toList();
        return isNeeded
                && (followers.isEmpty()
                        || followers.stream()
                                .anyMatch(peer -> peer.report()
                                        .configuration()
                                        .clusterId()
                                        .equals(next)));
    }

    private boolean hasLessToLose(Peer peer) {
        int order = peer.report().last().compareTo(consensus.log().last());
        return order < 0 || (order == 0 && peer.address().compareTo(consensus.address()) < 0);
    }

    /** All members must make the same choice: the newer generation of one origin, or the older of two origins. */
    private static boolean isPreferred(ClusterId clusterId, ClusterId other) {
        return clusterId.isUnrelatedTo(other) ? clusterId.isOlderThan(other) : clusterId.supersedes(other);
    }

    /** Returns whether this member has no state and no member with its cluster id could provide one. */
    private boolean isAbandoned() {
        return !consensus.hasState()
                && consensus
                        .peers()
                        .matching(peer -> peer.clusterId().equals(consensus.clusterId())
                                && (peer.hasState() || peer.report().isLeader()))
                        .isEmpty();
    }

    /**
     * Returns whether this member should forget an interrupted bootstrap, or the part of a state that it has received,
     * so that the group can be bootstrapped again.
     */
    boolean shouldStartOver(boolean isEmptyStartAccepted) {
        if (isEmptyStartAccepted && consensus.isCopyPartial()) {
            return consensus.peers().haveAllReported() && candidacy.copies().isEmpty();
        }
        if (consensus.clusterId().isNone() || !isAbandoned() || !candidacy.isGroupEmpty()) {
            return false;
        }
        // Only a voter can campaign with the bootstrap entry.
        boolean isVoter = consensus.isVoterIn(consensus.configuration());
        boolean canContinue = (isVoter && consensus.hasMajority())
                || !consensus
                        .peers()
                        .matching(peer -> peer.clusterId().equals(consensus.clusterId())
                                && peer.report().configuration().isVoter(peer.node(), peer.identity())
                                && consensus.peers().hasMajority(peer.report().configuration(), peer.clusterId()))
                        .isEmpty();
        return !canContinue
                && (candidacy.areAllVotersPresent() || isEmptyStartAccepted || (!isVoter && blocksBootstrap()));
    }

    /** Returns whether a member has all of its voters present. This one may be configured with none, or with more. */
    private boolean blocksBootstrap() {
        return consensus.peers().all().stream()
                .anyMatch(peer -> consensus.peers().areAllPresent(peer.report().configured()));
    }

    /**
     * Finds the members with this cluster id whose logs contradict this member's committed entries. They are ignored
     * from now on, so neither side can win the other's votes or depose its leader with a higher term.
     *
     * @return a leader among them, or null. Its side has a majority, so this member must stop
     */
    @Nullable
    Peer compareHistories() {
        diverged = consensus.peers().markDiverged(this::contradicts);
        return diverged.stream()
                .filter(peer -> peer.report().isLeader())
                .findFirst()
                .orElse(null);
    }

    /**
     * Compares the terms of the entries that both members must have. Uncommitted entries may differ legitimately.
     */
    private boolean contradicts(Peer peer) {
        ReportExtension extension = peer.report().extension();
        if (!peer.clusterId().equals(consensus.clusterId()) || peer.address().equals(consensus.address())) {
            return false;
        }
        // A leader has all entries that were committed in its term or before, even if it does not know that yet.
        boolean mustHaveAll = (peer.report().isLeader() && peer.term() >= consensus.term())
                || peer.report().commitIndex() >= consensus.commitIndex();
        CommittedState committed = consensus.committed();
        return committed
                        .history()
                        .contradicts(
                                extension.history(),
                                mustHaveAll ? committed.index() : peer.report().commitIndex())
                || (mustHaveAll && extension.history().contradicts(committed.position()));
    }

    private List<Peer> unrelated() {
        return consensus.hasState()
                ? consensus
                        .peers()
                        .matching(peer -> peer.hasState()
                                && !peer.address().equals(consensus.address())
                                && peer.clusterId().isUnrelatedTo(consensus.clusterId()))
                : List.of();
    }

    /**
     * Returns whether this member must not serve. Either it waits to join a newer generation, or an unrelated cluster
     * is serving and this one must not or cannot.
     */
    boolean mustYield() {
        return leaderToJoin() != null
                || unrelated().stream()
                        .anyMatch(peer -> peer.report().isLeader()
                                && (peer.clusterId().isOlderThan(consensus.clusterId()) || !consensus.hasMajority()));
    }

    /** Describes the diverged members and those with unrelated cluster ids, or returns null if there are none. */
    @Nullable
    String describeConflict() {
        if (!diverged.isEmpty()) {
            return "The members on the nodes "
                    + diverged.stream().map(Peer::node).distinct().toList()
                    + " have committed other changes than this member, so they are ignored. A data directory was"
                    + " probably replaced by an older copy. Decide which state to keep, and restart the members of the"
                    + " other one without their data.";
        }
        List<Integer> nodes = unrelated().stream().map(Peer::node).distinct().toList();
        return nodes.isEmpty()
                ? null
                : "The members on the nodes " + nodes + " have a state that was founded separately from this member's."
                        + " The two states cannot be merged. Decide which one to keep, and restart the members of the"
                        + " other one without their data.";
    }
}
