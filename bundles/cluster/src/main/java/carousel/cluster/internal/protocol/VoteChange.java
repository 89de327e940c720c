package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Finds out whether a change could make two partitions quorate. A majority of the nodes is enough to decide a revision,
 * but quorum counts votes, and a node keeps its old votes until it learns of the change.
 */
final class VoteChange {
    /** The old and new votes of a node or a quorum device. */
    private record Share(long before, long after) {}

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
        // If the absent nodes may be quorate with the new votes, this partition must not wait with the old ones.
        boolean mustFinish = isInterrupted && votes(next, absent, true).isQuorate();
        if (!outdated.isEmpty() && !mustFinish && allowsTwoQuorums(Set.of())) {
            return Optional.of("The old and the new votes could each make a partition quorate, and these nodes would"
                    + " keep the old ones because they do not respond: " + base.names(outdated) + ".");
        }
        if (!isInterrupted && canStrandOldQuorum(reachable)) {
            return Optional.of("A network failure during this change could leave two partitions quorate. Change the"
                    + " votes in smaller steps.");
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

    /**
     * Returns the nodes that must learn of the decision before the others, one after the other. They are so many that
     * the rest cannot be quorate with the old votes. The list is empty if old and new quorums always share a node.
     */
    List<Integer> firstToLearn(Collection<Integer> reachable) {
        List<Integer> first = new ArrayList<>();
        if (!countsVotes(base)
                || !changesVotes()
                || ConfiguredVotes.isTwoNode(base.text())
                || !allowsTwoQuorums(Set.of())) {
            return first;
        }
        // A node passes the decision on within its partition. The best one to begin with is therefore part of every old
        // quorum that could exist next to a new one. Nodes with many votes follow, because they can be quorate while
        // too few to finish the change themselves.
        Set<Integer> safe = base.nodeIds().stream()
                .filter(id -> !allowsTwoQuorums(Set.of(id)))
                .collect(Collectors.toSet());
        List<Integer> order = base.nodeIds().stream()
                .filter(reachable::contains)
                .sorted(Comparator.<Integer, Boolean>comparing(id -> !safe.contains(id))
                        .thenComparingLong(id -> -votesOf(base, id))
                        .thenComparingLong(id -> votesOf(next, id)))
                .toList();
        Set<Integer> rest = new HashSet<>(base.nodeIds());
        for (int id : order) {
            if (votes(base, rest, true).isQuorate()) {
                first.add(id);
                rest.remove(id);
            }
        }
        return first;
    }

    /** Returns whether an old quorum can miss the decision, and have too few nodes to finish the change itself. */
    private boolean canStrandOldQuorum(Collection<Integer> reachable) {
        List<Integer> first = firstToLearn(reachable);
        if (first.isEmpty() || !allowsTwoQuorums(Set.of(first.get(0)))) {
            return false;
        }
        List<Integer> minority = base.nodeIds().stream()
                .filter(id -> !id.equals(first.get(0)))
                .sorted(Comparator.comparingLong(id -> -votesOf(base, id)))
                .limit(RevisionAgreement.majority(base) - 1L)
                .toList();
        return votes(base, minority, false).isQuorate();
    }

    /**
     * Returns whether the nodes can be split into a partition with the old quorum and one with the new. It lets a node's
     * votes be divided between the two, which makes the search linear and can only err towards true.
     *
     * @param informed the nodes that know the decision, and so cannot be in the partition with the old quorum
     */
    private boolean allowsTwoQuorums(Set<Integer> informed) {
        List<Share> shares = new ArrayList<>();
        base.nodeIds()
                .forEach(id -> shares.add(new Share(informed.contains(id) ? 0 : votesOf(base, id), votesOf(next, id))));
        long oldDevice = votes(base, List.of(), true).present();
        long newDevice = votes(next, List.of(), true).present();
        shares.addAll(
                keepsDevice()
                        ? List.of(new Share(oldDevice, newDevice))
                        : List.of(new Share(oldDevice, 0), new Share(0, newDevice)));
        shares.sort(Comparator.comparingDouble(share -> (double) share.after() / share.before()));
        long lacking = smallestQuorum(base);
        long left = 0;
        for (Share share : shares) {
            long taken = Math.min(lacking, share.before());
            lacking -= taken;
            left += taken == 0
                    ? share.after()
                    : (long) ((double) share.after() * (share.before() - taken) / share.before());
        }
        return lacking == 0 && left >= smallestQuorum(next);
    }

    private static long smallestQuorum(Revision revision) {
        ConfiguredVotes all = votes(revision, revision.nodeIds(), true);
        boolean breaksTies = ConfigText.number(revision.text().value("quorum", "auto_tie_breaker"), 0) != 0;
        return breaksTies && all.expected() % 2 == 0 ? all.expected() / 2 : all.needed();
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
