package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.OtherManagers;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks that the right nodes are available for a change, and shows its effect. */
record Preflight(MemberReplies status, Revision next, NodeRuntime.Ring ring, ChangeOptions options) {
    private static final int MAX_DIFFERENCES = 40;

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

    boolean hasMajority() {
        return base().voterIds().stream().filter(status.succeeded()::contains).count()
                >= RevisionAgreement.majority(base());
    }

    void check() throws ClusterException {
        if (!next.text().equals(base().text())) {
            checkRingTakesPart();
        }
        List<Integer> conflicting = status.where(reply -> reply.conflictsWith(base())).stream()
                .filter(participants()::contains)
                .toList();
        if (!conflicting.isEmpty()) {
            throw new ClusterException("A forced removal left a conflicting configuration on "
                    + base().names(conflicting) + ". Remove these nodes, and join them again.");
        }
        boolean isForcedRemoval =
                options.isForced() && !removed().isEmpty() && status.succeeded().containsAll(next.voterIds());
        if (!hasMajority() && !isForcedRemoval) {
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
                            + "cluster again (docs/cluster.md).");
        }
        List<Integer> unmanaged = base().nodeIds().stream()
                .filter(id -> base().member(id).isEmpty())
                .filter(id -> ring.members().contains(id) || !removed().contains(id))
                .toList();
        if (!unmanaged.isEmpty()) {
            throw new ClusterException(
                    "Nothing was changed, because these nodes are not managed: " + base().names(unmanaged)
                            + ".\nOn Carousel 0.3.0 or later, adopt each with a token from \"carousel cluster "
                            + "token\". Corosync daemons and older nodes cannot take part.\n"
                            + OtherManagers.MANUAL_STEPS);
        }
        // A node without a vote may be removed although it cannot be reached, because a firewall may have stopped its
        // join.
        List<Integer> silent = status.failed().stream()
                .filter(ring.members()::contains)
                .filter(id -> !removed().contains(id) || base().node(id).votes() > 0)
                .toList();
        if (!silent.isEmpty()) {
            throw new ClusterException(
                    "Nothing was changed, because these members of the ring do not respond on TCP port " + base().port()
                            + ": "
                            + base().names(silent) + "." + status.failures()
                            + "\nOpen that port between all nodes, or stop these nodes. Corosync daemons and "
                            + "nodes before 0.3.0 cannot take part.\n"
                            + OtherManagers.MANUAL_STEPS);
        }
    }

    /** Prints the changed settings and the quorum, and rejects a change that would lose quorum. */
    void showEffect(Consumer<String> output) throws ClusterException {
        List<String> differences = Stream.concat(onlyIn(base(), next, "  - "), onlyIn(next, base(), "  + "))
                .toList();
        output.accept("Changes from config_version " + base().text().version() + " to "
                + next.text().version() + ":");
        differences.stream().limit(MAX_DIFFERENCES).forEach(output);
        if (differences.size() > MAX_DIFFERENCES) {
            output.accept("  and " + (differences.size() - MAX_DIFFERENCES) + " more");
        }
        if (!next.key().equals(base().key())) {
            output.accept("  a new cluster key");
        } else if (differences.isEmpty()) {
            output.accept("  no settings");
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

    private static Stream<String> onlyIn(Revision revision, Revision other, String prefix) {
        Set<String> settings = revision.text()
                .without("totem", "config_version")
                .without("totem", "keyfile")
                .settings();
        settings.removeAll(other.text().settings());
        // The values of other sections can be secret, such as the environment of an application.
        return settings.stream()
                .map(line -> prefix
                        + (line.matches("(totem|nodelist|quorum|logging|system)\\..*")
                                ? line
                                : line.substring(0, line.indexOf(':'))));
    }
}
