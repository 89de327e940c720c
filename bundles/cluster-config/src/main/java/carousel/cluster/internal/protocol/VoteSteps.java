package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Divides a change into revisions that change one vote each. All other settings change with the last of them. */
final class VoteSteps {
    /** Keeps the revision before the first step in the history, where a rollback looks for it. */
    static final int MAX_STEPS = 40;

    private VoteSteps() {}

    /**
     * Returns the contents of the revisions between the current one and the target. Most changes need none.
     *
     * @throws ClusterException with the reason, if there are no safe steps
     */
    static List<Revision> before(Revision target, VotesInUse start) throws ClusterException {
        List<Revision> steps = new ArrayList<>();
        VoteWeights wanted = VoteWeights.of(target);
        VotesInUse state = start;
        while (steps.size() < MAX_STEPS) {
            VoteWeights votes = VoteWeights.of(state.base());
            long distance = state.base().nodeIds().stream()
                    .mapToLong(id -> Math.abs(wanted.votesOf(id) - votes.votesOf(id)))
                    .sum();
            Optional<String> risk = state.risk(target);
            if (risk.isEmpty() && (distance <= 1 || votes.needed() == 0)) {
                return steps;
            }
            List<Revision> candidates = candidates(state, target);
            VotesInUse current = state;
            Optional<Revision> step = candidates.stream()
                    .filter(next -> current.risk(next).isEmpty())
                    .findFirst();
            if (step.isEmpty() && risk.isEmpty()) {
                return steps;
            }
            if (step.isEmpty()) {
                throw new ClusterException((candidates.isEmpty() ? risk : state.risk(candidates.get(0))).orElseThrow());
            }
            if (step.get()
                    .text()
                    .equals(target.text().withVersion(step.get().text().version()))) {
                return steps;
            }
            steps.add(step.get());
            state = state.after(step.get());
        }
        throw new ClusterException("Votes change one at a time, and this change needs more than " + MAX_STEPS
                + " steps. Divide it into several changes of quorum_votes.");
    }

    /** Returns the possible next steps. Those that strengthen the responding nodes come first, to keep their quorum. */
    private static List<Revision> candidates(VotesInUse state, Revision target) {
        Revision base = state.base();
        VoteWeights votes = VoteWeights.of(base);
        VoteWeights wanted = VoteWeights.of(target);
        if (votes.deviceVotes() > 0
                && base.text().value("quorum.device", "votes").isEmpty()) {
            return List.of(); // Such a file is valid only with one vote for each node, and without expected_votes.
        }
        List<Integer> changing = base.nodeIds().stream()
                .filter(id -> votes.votesOf(id) != wanted.votesOf(id))
                .sorted(Comparator.comparing(
                        id -> state.lagging().contains(id) == (wanted.votesOf(id) > votes.votesOf(id))))
                .toList();
        List<Revision> candidates = new ArrayList<>();
        for (int id : changing) {
            long nextVotes = votes.votesOf(id) + Long.signum(wanted.votesOf(id) - votes.votesOf(id));
            ConfigText.Section section = base.node(id).section();
            boolean isLagging = state.lagging().contains(id);
            if (target.nodeIds().contains(id) || (nextVotes > 0 && !isLagging)) {
                candidates.add(withQuorum(
                        base.with(base.text().with(section, "quorum_votes", Long.toString(nextVotes))), target));
                continue;
            }
            Revision without =
                    withQuorum(base.withoutMember(id).with(base.text().without(section)), target);
            candidates.add(without);
            if (isLagging) {
                // The node would not learn of smaller steps, so its votes stay expected until the others have dropped
                // it.
                candidates.add(withExpected(without, Math.max(votes.total(), expected(base))));
            }
        }
        return List.copyOf(candidates);
    }

    /** Adapts the settings that depend on the votes. Expected votes above their sum stay if the target has them too. */
    private static Revision withQuorum(Revision step, Revision target) {
        Revision next = ConfiguredVotes.votingNodes(step.text()) == 2
                ? step
                : step.with(step.text().without("quorum", "two_node"));
        long total = VoteWeights.of(next).total();
        return expected(next) == 0
                ? next
                : withExpected(next, Math.max(total, Math.min(expected(next), expected(target))));
    }

    private static long expected(Revision revision) {
        return ConfigText.number(revision.text().value("quorum", "expected_votes"), 0);
    }

    private static Revision withExpected(Revision revision, long votes) {
        return revision.with(revision.text().with("quorum", "expected_votes", Long.toString(votes)));
    }
}
