package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.log.Lineage;
import carousel.blocks.internal.replication.log.RaftLedger;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.ReportExtension;
import carousel.blocks.internal.replication.raft.RaftPeers.Peer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Decides which lineage this member belongs to, and detects unrelated (Z-12) and diverged members (Z-20). */
final class Lineages {
    private final Consensus consensus;
    private final Eligibility candidacy;
    private final BooleanSupplier isLeader;
    private List<Peer> diverged = List.of();

    Lineages(Consensus consensus, Eligibility candidacy, BooleanSupplier isLeader) {
        this.consensus = consensus;
        this.candidacy = candidacy;
        this.isLeader = isLeader;
    }

    /** Returns the leader of another lineage that this member should join, or null. */
    @Nullable
    Peer leaderToJoin() {
        Lineage own = consensus.lineage();
        Peer best = null;
        for (Peer peer : consensus.peers.matching(peer -> peer.report().isLeader())) {
            if (peer.address().equals(consensus.address)) {
                continue;
            }
            // A founding that never got beyond its first entry holds nothing worth keeping.
            boolean isBetter = own.isNone()
                    || peer.lineage().supersedes(own)
                    || (own.supersedes(peer.lineage()) && isReplacedBy(peer.lineage()))
                    || (peer.lineage().isUnrelatedTo(own) && peer.hasState() && isAbandoned());
            if (isBetter && (best == null || isPreferred(peer.lineage(), best.lineage()))) {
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
    private boolean isReplacedBy(Lineage earlier) {
        Lineage own = consensus.lineage();
        boolean hasLeader = isLeader.getAsBoolean()
                || consensus.peers.all().stream()
                        .anyMatch(peer ->
                                peer.lineage().equals(own) && peer.report().isLeader());
        boolean hasCommitted =
                consensus.ledger().configuration().lineage().equals(own) || hasCommittedConfiguration(own);
        return !hasLeader && !hasCommitted && hasCommittedConfiguration(earlier);
    }

    /**
     * Returns whether this member may discard its state to join a leader (Z-11). Until a new generation has committed
     * its configuration, the leader may be its only member with a state. If that leader failed after all other copies
     * had been discarded, the voters would take the group for empty and found it again.
     */
    boolean mayDiscardStateFor(Peer leader) {
        return !consensus.hasState() || hasCommittedConfiguration(leader.lineage()) || mustJoinBeforeCommit(leader);
    }

    private boolean hasCommittedConfiguration(Lineage lineage) {
        return consensus.peers.matching(peer -> peer.lineage().equals(lineage)).stream()
                .map(Peer::report)
                .anyMatch(report ->
                        report.configuration().lineage().equals(lineage) && report.isConfigurationCommitted());
    }

    /**
     * Returns whether the commit needs this member's seat, and it is this member's turn. The seats with the least to
     * lose go first. All members sort them in the same order, so they never wait for each other.
     */
    private boolean mustJoinBeforeCommit(Peer leader) {
        Lineage next = leader.lineage();
        VoterConfiguration configuration = leader.report().configuration();
        List<Peer> earlier = consensus.peers.matching(peer -> configuration.isSeated(peer.node(), peer.identity())
                && !peer.address().equals(consensus.address)
                && next.admits(peer.lineage())
                && (peer.lineage().equals(next) || hasLessToLose(peer)));
        boolean isNeeded = configuration.lineage().equals(next)
                && consensus.isSeatedIn(configuration)
                && earlier.size() < configuration.majority();
        // The configuration follows the old entries, so a follower that has it is a second copy of the whole state.
        List<Peer> followers =
                earlier.stream().filter(peer -> !peer.report().isLeader()).toList();
        return isNeeded
                && (followers.isEmpty()
                        || followers.stream()
                                .anyMatch(peer ->
                                        peer.report().configuration().lineage().equals(next)));
    }

    private boolean hasLessToLose(Peer peer) {
        int order = peer.report().last().compareTo(consensus.log.last());
        return order < 0 || (order == 0 && peer.address().compareTo(consensus.address) < 0);
    }

    /** All members must make the same choice: the newer generation of one origin, or the older of two origins. */
    private static boolean isPreferred(Lineage lineage, Lineage other) {
        return lineage.isUnrelatedTo(other) ? lineage.isOlderThan(other) : lineage.supersedes(other);
    }

    /** Returns whether this member has no state and no member of its lineage could provide one. */
    private boolean isAbandoned() {
        return !consensus.hasState()
                && consensus
                        .peers
                        .matching(peer -> peer.lineage().equals(consensus.lineage())
                                && (peer.hasState() || peer.report().isLeader()))
                        .isEmpty();
    }

    /**
     * Returns whether this member should forget an interrupted founding, or the part of a state that it has received,
     * so that the group can be founded again.
     */
    boolean shouldStartOver(boolean isEmptyStartAccepted) {
        if (isEmptyStartAccepted && consensus.isCopyPartial()) {
            return consensus.peers.haveAllReported() && candidacy.copies().isEmpty();
        }
        if (consensus.lineage().isNone() || !isAbandoned() || !candidacy.isGroupEmpty()) {
            return false;
        }
        // Only the holder of a seat can campaign with the founding entry.
        boolean isSeated = consensus.isSeatedIn(consensus.configuration());
        boolean canContinue = (isSeated && consensus.hasMajority())
                || !consensus
                        .peers
                        .matching(peer -> peer.lineage().equals(consensus.lineage())
                                && peer.report().configuration().isSeated(peer.node(), peer.identity())
                                && consensus.peers.hasMajority(peer.report().configuration(), peer.lineage()))
                        .isEmpty();
        return !canContinue
                && (candidacy.areAllVotersPresent() || isEmptyStartAccepted || (!isSeated && blocksFounding()));
    }

    /** Returns whether a member has all of its voters present. This one may be configured with none, or with more. */
    private boolean blocksFounding() {
        return consensus.peers.all().stream()
                .anyMatch(peer -> consensus.peers.areAllPresent(peer.report().configured()));
    }

    /**
     * Finds the members of this lineage whose logs contradict this member's committed entries. They are ignored from now
     * on, so neither side can win the other's votes or depose its leader with a higher term.
     *
     * @return a leader among them, or null. Its side has a majority, so this member must stop
     */
    @Nullable
    Peer compareHistories() {
        diverged = consensus.peers.markDiverged(this::contradicts);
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
        if (!peer.lineage().equals(consensus.lineage()) || peer.address().equals(consensus.address)) {
            return false;
        }
        // A leader has all entries that were committed in its term or before, even if it does not know that yet.
        boolean mustHaveAll = (peer.report().isLeader() && peer.term() >= consensus.term())
                || peer.report().commitIndex() >= consensus.commitIndex();
        RaftLedger ledger = consensus.ledger();
        return ledger.history()
                        .contradicts(
                                extension.history(),
                                mustHaveAll ? ledger.index() : peer.report().commitIndex())
                || (mustHaveAll && extension.history().contradicts(ledger.position()));
    }

    private List<Peer> unrelated() {
        return consensus.hasState()
                ? consensus.peers.matching(peer -> peer.hasState()
                        && !peer.address().equals(consensus.address)
                        && peer.lineage().isUnrelatedTo(consensus.lineage()))
                : List.of();
    }

    /**
     * Returns whether this member must not serve. Either it waits to join a newer generation, or an unrelated lineage
     * is serving and this one must not or cannot.
     */
    boolean mustYield() {
        return leaderToJoin() != null
                || unrelated().stream()
                        .anyMatch(peer -> peer.report().isLeader()
                                && (peer.lineage().isOlderThan(consensus.lineage()) || !consensus.hasMajority()));
    }

    /** Describes the diverged members and those of unrelated lineages, or returns null if there are none. */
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
