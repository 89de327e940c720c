package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Finds out whether this partition may change votes or members. A majority of the nodes is enough to decide a revision,
 * but quorum counts votes. {@link VotesInUse} checks the size of a step.
 */
final class VoteChange {
    private final Revision base;
    private final Revision next;
    private final boolean isInterrupted;

    VoteChange(Revision base, Revision next) {
        this(base, next, false);
    }

    /** @param isInterrupted whether the change may be decided already, so that absent nodes may have the new votes */
    VoteChange(Revision base, Revision next, boolean isInterrupted) {
        this.base = base;
        this.next = next;
        this.isInterrupted = isInterrupted;
    }

    /**
     * Returns why the change needs {@code --force}, if it does.
     *
     * @param reachable the nodes that respond, and so learn of the change
     * @param hasQuorum queried only for a change of votes or members, because it may block
     */
    Optional<String> risk(Collection<Integer> reachable, BooleanSupplier hasQuorum) {
        if (!countsVotes(base)) {
            return Optional.empty();
        }
        List<Integer> absent =
                base.nodeIds().stream().filter(id -> !reachable.contains(id)).toList();
        if (!changesVotes() && base.nodeIds().equals(next.nodeIds())) {
            return replacementRisk(absent, hasQuorum);
        }
        if (!hasQuorum.getAsBoolean()) {
            return Optional.of("This partition has no quorum, so it cannot change votes or members.");
        }
        if (!changesVotes()) {
            return Optional.empty(); // Only a node without a vote is added or removed.
        }
        // One device votes for only one partition, which is enough if this partition still depends on it.
        boolean deviceDecides = keepsDevice() && !votes(next, reachable, false).isQuorate();
        if (votes(base, absent, !deviceDecides).isQuorate()) {
            return Optional.of("The nodes that do not respond (" + base.names(absent)
                    + ") could be quorate with the old votes, in addition to this partition.");
        }
        List<Integer> outdated = absent.stream()
                .filter(id -> votesOf(base, id) > 0 && next.nodeIds().contains(id))
                .toList();
        // Only --force proposes votes without an overlap. If the absent nodes may be quorate with them, this
        // partition must not wait with the old ones.
        if (isInterrupted
                && !outdated.isEmpty()
                && !votes(next, absent, true).isQuorate()
                && !VoteWeights.of(base).overlaps(VoteWeights.of(next), base.nodeIds())) {
            return Optional.of("The old and the new votes could each make a partition quorate, and these nodes would"
                    + " keep the old ones because they do not respond: " + base.names(outdated) + ".");
        }
        if (expectsTooFewVotes(next) && !expectsTooFewVotes(base)) {
            return Optional.of("quorum.expected_votes would be so far below the sum of all votes that two partitions"
                    + " could be quorate.");
        }
        return Optional.empty();
    }

    /** Throws if there is a {@link #risk}. */
    void check(Collection<Integer> reachable, BooleanSupplier hasQuorum) throws ClusterException {
        Optional<String> risk = risk(reachable, hasQuorum);
        if (risk.isPresent()) {
            throw new ClusterException(risk.get() + " Nothing was changed.\nStart or reconnect the missing nodes. Use"
                    + " --force to change or remove nodes only if you are sure that those are powered off.");
        }
    }

    /**
     * A replacement keeps all votes, but a second machine casts them if the old one still runs. Nodes that are not
     * members are left out, because they are the lost machines of a restored cluster.
     */
    private Optional<String> replacementRisk(List<Integer> absent, BooleanSupplier hasQuorum) {
        List<Integer> members =
                absent.stream().filter(base.memberIds()::contains).toList();
        boolean replaces = base.members().stream()
                .anyMatch(member -> members.contains(member.id()) && !next.trusts(member.fingerprint()));
        // With two_node, either node is quorate alone in any case.
        return replaces
                        && !ConfiguredVotes.isTwoNode(base.text())
                        && votes(base, members, true).isQuorate()
                        && !hasQuorum.getAsBoolean()
                ? Optional.of("This partition has no quorum, and the nodes that do not respond (" + base.names(members)
                        + ") could have it.")
                : Optional.empty();
    }

    /** Nodes that start in separate partitions know only the file's expected votes. */
    private static boolean expectsTooFewVotes(Revision revision) {
        long expected = ConfigText.number(revision.text().value("quorum", "expected_votes"), 0);
        return expected > 0
                && 2 * (expected / 2 + 1)
                        <= votes(revision, revision.nodeIds(), true).present();
    }

    private boolean changesVotes() {
        return !nodeVotes(base).equals(nodeVotes(next))
                || !settings(base, "quorum.").equals(settings(next, "quorum."))
                || votes(base, List.of(), true).present()
                        != votes(next, List.of(), true).present();
    }

    private boolean keepsDevice() {
        return settings(base, "quorum.device.").equals(settings(next, "quorum.device."));
    }

    private static Set<String> nodeVotes(Revision revision) {
        return ListedNode.all(revision.text()).stream()
                .filter(node -> node.votes() != 0)
                .map(node ->
                        node.id() + "=" + node.section().value("quorum_votes").orElse("1"))
                .collect(Collectors.toSet());
    }

    /** Returns the settings that are in effect, which for a repeated key is the last one. */
    private static Set<String> settings(Revision revision, String prefix) {
        ConfigText text = revision.text();
        return text.sections().stream()
                .filter(section -> (section.path() + ".").startsWith(prefix))
                .flatMap(section -> section.items().stream()
                        .map(item -> section.path() + "." + item.key() + "=" + text.value(section.path(), item.key())))
                .collect(Collectors.toSet());
    }

    private static boolean countsVotes(Revision revision) {
        return votes(revision, List.of(), false).needed() > 0;
    }

    private static long votesOf(Revision revision, int nodeId) {
        return ListedNode.find(revision.text(), nodeId).map(ListedNode::votes).orElse(0L);
    }

    private static ConfiguredVotes votes(Revision revision, Collection<Integer> nodeIds, boolean hasDeviceVote) {
        return ConfiguredVotes.of(revision.text(), new NodeRuntime.Ring(Set.copyOf(nodeIds), hasDeviceVote));
    }
}
