package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The votes that the nodes may be counting. The invariant of all changes is that their quorums overlap pairwise.
 *
 * @param lagging the nodes that have not confirmed their reload of {@code base}
 * @param earlier the votes of the earlier revisions that a lagging node may still run
 * @param isComplete false if such a revision is missing from the history
 */
record VotesInUse(Revision base, List<Integer> lagging, List<VoteWeights> earlier, boolean isComplete) {
    /** @param settledSequence the newest revision that all nodes are known to have reloaded, or 0 if none is known */
    static VotesInUse of(MemberReplies status, RevisionHistory history, long settledSequence) {
        Revision base = status.revision();
        List<Integer> nodeIds = base.nodeIds();
        List<Integer> lagging = laggingNodes(status);
        List<VoteWeights> inUse = new ArrayList<>(List.of(VoteWeights.of(base)));
        for (long sequence = base.sequence() - 1; !lagging.isEmpty() && sequence >= settledSequence; sequence--) {
            Optional<Revision> revision = history.read(sequence);
            if (revision.isEmpty()) {
                return new VotesInUse(base, lagging, inUse, settledSequence == 0);
            }
            VoteWeights votes = VoteWeights.of(revision.get());
            // By the invariant, votes were out of use before a revision without an overlap was decided.
            if (Collections.disjoint(lagging, revision.get().nodeIds())
                    || !inUse.stream().allMatch(later -> later.overlaps(votes, nodeIds))) {
                break;
            }
            inUse.add(votes);
        }
        return new VotesInUse(base, lagging, inUse, true);
    }

    /** Leaves out the nodes that have not finished joining, so that a failed join does not block other changes. */
    static List<Integer> laggingNodes(MemberReplies replies) {
        Revision revision = replies.revision();
        List<Integer> lagging = new ArrayList<>(revision.nodeIds());
        lagging.removeAll(replies.where(reply -> reply.isUpToDate(revision)));
        lagging.removeIf(id -> revision.member(id)
                        .filter(member -> member.role() == ClusterMember.Role.JOINING)
                        .isPresent()
                && revision.node(id).votes() == 0);
        return lagging;
    }

    /** Predicts the state after all but the lagging nodes have reloaded the next revision. */
    VotesInUse after(Revision next) {
        List<Integer> remaining =
                lagging.stream().filter(next.nodeIds()::contains).toList();
        if (remaining.isEmpty()) {
            return new VotesInUse(next, remaining, List.of(), true);
        }
        List<VoteWeights> inUse = new ArrayList<>(earlier);
        inUse.add(VoteWeights.of(base));
        return new VotesInUse(next, remaining, inUse, isComplete);
    }

    /** Returns why a revision must not directly follow {@code base}, if it must not. */
    Optional<String> risk(Revision next) {
        VoteWeights before = VoteWeights.of(base);
        VoteWeights after = VoteWeights.of(next);
        if (before.needed() == 0 || before.equals(after)) {
            return Optional.empty();
        }
        // A node that has reloaded base forms no ring with the nodes that were removed earlier.
        List<Integer> nodeIds = base.nodeIds();
        if (!before.overlaps(after, nodeIds)) {
            return Optional.of("A network failure during this change could leave two partitions quorate, one with the"
                    + " old votes and one with the new." + cause(before, after));
        }
        if (lagging.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> current =
                nodeIds.stream().filter(id -> !lagging.contains(id)).toList();
        // Only a ring without the device's vote has the quorum of two_node.
        boolean isInEffect = ConfiguredVotes.of(
                        base.text(), new NodeRuntime.Ring(Set.copyOf(current), before.deviceVotes() > 0))
                .isQuorate();
        return isInEffect && isComplete && earlier.stream().allMatch(votes -> votes.overlaps(after, nodeIds))
                ? Optional.empty()
                : Optional.of("These nodes have not confirmed the configuration, and could make a second partition"
                        + " quorate with earlier votes: " + base.names(lagging)
                        + ". Start, reconnect or remove them first.");
    }

    private static String cause(VoteWeights before, VoteWeights after) {
        if (!before.tieBreaker().isEmpty() || !after.tieBreaker().isEmpty()) {
            return " With auto_tie_breaker, half of the votes are quorate, so even a step of one vote is unsafe.";
        }
        return before.deviceVotes() == after.deviceVotes() && before.device().equals(after.device())
                ? ""
                : " The quorum device or its votes change, which cannot be divided into steps.";
    }
}
