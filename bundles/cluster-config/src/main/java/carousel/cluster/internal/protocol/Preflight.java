package carousel.cluster.internal.protocol;

import carousel.api.config.ChangeEffect;
import carousel.api.internal.StopImpact;
import carousel.cluster.internal.preview.RevisionDiff;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.OtherManagers;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Checks that the right nodes are available for a change, and shows its effect. */
record Preflight(MemberReplies status, Revision next, NodeRuntime.Ring ring, ChangeOptions options) {
    /** The advice for a host that is up but has nothing listening on the port. */
    private static final String OTHER_SOFTWARE = "\nCorosync daemons cannot take part. " + OtherManagers.MANUAL_STEPS;

    private Revision base() {
        return status.revision();
    }

    List<Integer> removed() {
        List<Integer> removed = new ArrayList<>(base().nodeIds());
        removed.removeAll(next.nodeIds());
        return removed;
    }

    /** Returns the members that respond and stay. */
    List<Integer> participants() {
        return status.succeeded().stream()
                .filter(id -> next.member(id).isPresent())
                .toList();
    }

    /** Returns the members whose place another machine, or one that has lost its state, takes. */
    private List<Integer> replaced() {
        return base().members().stream()
                .filter(member -> next.member(member.id()).isPresent() && !next.trusts(member.fingerprint()))
                .map(ClusterMember::id)
                .toList();
    }

    /** Returns whether the votes change, and the administrator has not already accepted that they do so in one step. */
    boolean mayNeedSteps() {
        // With --force, the administrator states that the missing nodes are powered off.
        boolean removesLostNodes = options.isForced()
                && !removed().isEmpty()
                && (!hasMajority(status) || removed().stream().noneMatch(status.succeeded()::contains));
        // A promotion adds one vote. Where even that is unsafe, the join needed --force.
        boolean isAdmitted = !base().voterIds().containsAll(next.voterIds())
                && VotesInUse.laggingNodes(status).isEmpty();
        return !removesLostNodes && !isAdmitted && !VoteWeights.of(base()).equals(VoteWeights.of(next));
    }

    static boolean hasMajority(MemberReplies status) {
        Revision base = status.revision();
        return base.voterIds().stream().filter(status.succeeded()::contains).count()
                >= RevisionAgreement.majority(base);
    }

    /** Rejects a command that involves all nodes while an unmanaged node is running. */
    static void checkAllManaged(MemberReplies status, NodeRuntime.Ring ring, String advice) throws ClusterException {
        Revision base = status.revision();
        List<Integer> unmanaged =
                ring.members().stream().filter(id -> base.member(id).isEmpty()).toList();
        if (!unmanaged.isEmpty()) {
            throw new ClusterException("This command needs all running nodes, and these are not managed: "
                    + base.names(unmanaged) + ". Adopt them first. " + advice);
        }
    }

    void check() throws ClusterException {
        if (!next.text().equals(base().text())) {
            checkRingTakesPart();
        }
        WitnessRules.checkNewWitnesses(status, next);
        List<Integer> conflicting = status.where(reply -> reply.conflictsWith(base())).stream()
                .filter(participants()::contains)
                .toList();
        if (!conflicting.isEmpty()) {
            throw new ClusterException("A forced removal left a conflicting configuration on "
                    + base().names(conflicting) + ". Remove these nodes, and join them again.");
        }
        List<Integer> running =
                replaced().stream().filter(status.succeeded()::contains).toList();
        if (!running.isEmpty()) {
            throw new ClusterException(Edits.stillRunning(base().names(running)));
        }
        // Of two voters, each takes part in every decision. One alone therefore knows all that was decided.
        boolean replacesTheOtherOfTwo = base().voterIds().size() == 2
                && !replaced().isEmpty()
                && status.succeeded().containsAll(next.voterIds());
        boolean isForcedRemoval =
                options.isForced() && !removed().isEmpty() && status.succeeded().containsAll(next.voterIds());
        if (!hasMajority(status) && !isForcedRemoval && !replacesTheOtherOfTwo) {
            throw new ClusterException("A change needs " + RevisionAgreement.majority(base()) + " of the "
                    + base().voterIds().size()
                    + " nodes. Nothing was changed." + status.failures()
                    + "\nStart the missing nodes. If they are lost permanently, make sure that they are"
                    + " powered off, and run:\n    carousel cluster remove --force "
                    + base().names(status.failed()).replace(",", ""));
        }
    }

    private void checkRingTakesPart() throws ClusterException {
        List<Integer> unlisted = ring.members().stream()
                .filter(id -> !base().nodeIds().contains(id))
                .toList();
        if (!unlisted.isEmpty()) {
            throw new ClusterException(
                    "Nothing was changed, because the ring has members that the agreed nodelist does not: "
                            + base().names(unlisted)
                            + ". If they were just removed, try again. If another tool added them, adopt the "
                            + "cluster again (docs/operating/cluster.md).");
        }
        List<Integer> unmanaged = base().nodeIds().stream()
                .filter(id -> base().member(id).isEmpty())
                .filter(id -> ring.members().contains(id) || !removed().contains(id))
                .toList();
        if (!unmanaged.isEmpty()) {
            throw new ClusterException(
                    "Nothing was changed, because these nodes are not managed: " + base().names(unmanaged)
                            + ".\nAdopt each with a token from \"carousel cluster "
                            + "token\". Corosync daemons cannot take part.\n"
                            + OtherManagers.MANUAL_STEPS);
        }
        // A node without a vote may be removed although it cannot be reached, because a firewall may have stopped its
        // join. A witness must not be able to prevent its removal.
        List<Integer> silent = status.failed().stream()
                .filter(ring.members()::contains)
                .filter(id -> !removed().contains(id) || (base().node(id).votes() > 0 && !base().isWitness(id)))
                .toList();
        if (!silent.isEmpty()) {
            throw new ClusterException(
                    "Nothing was changed, because these members of the ring do not respond on TCP port " + base().port()
                            + ": "
                            + base().names(silent) + "." + status.failures()
                            + "\nIf they have just failed or stopped, wait until \"carousel status\" no longer lists"
                            + " them, and repeat the command."
                            + "\nIf they stay in the ring, open that port between all nodes."
                            + (status.failures().contains("refused") ? OTHER_SOFTWARE : ""));
        }
    }

    /** Returns what the change does to the ring, followed by the effects that the nodes found in their sections. */
    List<ChangeEffect> effects(MemberReplies validations, NodeRuntime host) {
        Set<ChangeEffect> effects = new LinkedHashSet<>();
        for (int id : removed()) {
            effects.add(ChangeEffect.disruptive("Node " + base().name(id) + " stops, and leaves the cluster."));
        }
        Set<Integer> leaving = new HashSet<>(removed());
        leaving.retainAll(ring.members());
        if (!leaving.isEmpty()) {
            StopImpact impact = host.impactOfRemoval(leaving);
            if (!impact.isSafe() || !impact.moved().isEmpty()) {
                effects.add(ChangeEffect.disruptive((impact.isSafe() ? "" : "Warning: ") + impact.message()));
            }
        }
        Set<Integer> linksBefore = Edits.links(base());
        Set<Integer> linksAfter = Edits.links(next);
        linksAfter.stream()
                .filter(link -> !linksBefore.contains(link))
                .forEach(link -> effects.add(ChangeEffect.harmless("Link " + link + " starts.")));
        linksBefore.stream()
                .filter(link -> !linksAfter.contains(link))
                .forEach(link -> effects.add(ChangeEffect.disruptive("Link " + link + " stops.")));
        ConfiguredVotes before = ConfiguredVotes.of(base().text(), ring);
        ConfiguredVotes after = ConfiguredVotes.of(next.text(), ring);
        if (before.isQuorate() && !after.isQuorate()) {
            effects.add(ChangeEffect.disruptive("Everything that needs quorum stops."));
        } else if (after.spareNodes() < before.spareNodes()) {
            effects.add(ChangeEffect.disruptive("Fewer nodes can fail without a loss of quorum."));
        }
        validations
                .byNode()
                .values()
                .forEach(reply -> effects.addAll(reply.findings().effects()));
        return List.copyOf(effects);
    }

    /** Prints the changed settings, their effects and the quorum, and rejects a change that would lose quorum. */
    void show(List<ChangeEffect> effects, Consumer<String> output) throws ClusterException {
        output.accept("Changes from config_version " + base().text().version() + " to "
                + next.text().version() + ":");
        RevisionDiff.lines(base(), next).forEach(output);
        if (!effects.isEmpty()) {
            output.accept("Effects:");
            effects.forEach(effect -> output.accept("  " + effect.description()));
        }
        ConfiguredVotes before = ConfiguredVotes.of(base().text(), ring);
        ConfiguredVotes after = ConfiguredVotes.of(next.text(), ring);
        if (before.equals(after)) {
            output.accept("Quorum is unchanged: " + after.describe() + ".");
            return;
        }
        output.accept("Quorum before: " + before.describe() + ".");
        output.accept("Quorum after:  " + after.describe() + ".");
        ConfiguredVotes.advice(next.text()).ifPresent(output);
        if (before.isQuorate() && !after.isQuorate() && !options.isForced()) {
            throw new ClusterException(
                    "The cluster would lose quorum, so nothing was changed. Start or remove the nodes"
                            + " that are down first, or use --force.");
        }
    }
}
