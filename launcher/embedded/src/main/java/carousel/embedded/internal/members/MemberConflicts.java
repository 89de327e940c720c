package carousel.embedded.internal.members;

import carousel.embedded.internal.members.NodeIds.Assignment;
import carousel.framework.ConfigurationText.Member;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** Finds the contradictions between a builder, the member list and the voters, and says how to resolve each one. */
final class MemberConflicts {
    private MemberConflicts() {}

    /**
     * Compares a list with the voters of the replicated state, which no builder can change.
     *
     * @param declared the argument of {@link carousel.embedded.NodeBuilder#voters}
     */
    static Optional<String> withVoters(MemberList list, Optional<SortedSet<Integer>> declared, List<Integer> voters) {
        List<Integer> unlisted = difference(voters, list.ids());
        if (!unlisted.isEmpty()) {
            return Optional.of("The voters are " + voters + ", but the members " + list + " have no address for "
                    + unlisted + ". These nodes still count, so a majority needs " + (voters.size() / 2 + 1)
                    + " voters. Call ClusterNode.removeMember for each of them, or make them members again."
                    + " Editing a builder does not change the voters.");
        }
        if (list.isChanged() || voters.isEmpty()) {
            return Optional.empty(); // After a change at run time, any member may be a non-voting one.
        }
        SortedSet<Integer> expected = declared.orElseGet(list::ids);
        List<Integer> missing = difference(expected, voters);
        List<Integer> surplus = difference(voters, expected);
        if (missing.isEmpty() && surplus.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("The builder has the voters " + expected + ", but the stored voters are " + voters
                + ". Editing a builder does not change the voters. Call "
                + (missing.isEmpty() ? "" : "ClusterNode.addMember for each of " + missing + ", ")
                + (missing.isEmpty() || surplus.isEmpty() ? "" : "and ")
                + (surplus.isEmpty() ? "" : "Coordinator.removeVoter for each of " + surplus + ", ")
                + "or pass the stored voters to NodeBuilder.voters.");
    }

    private static List<Integer> difference(Collection<Integer> all, Collection<Integer> excluded) {
        return all.stream().filter(id -> !excluded.contains(id)).toList();
    }

    /** Compares the builder's list with the one that has replaced it at run time. */
    static Optional<String> ignoredBuilder(MemberList builder, MemberList changed) {
        return builder.addresses().equals(changed.addresses())
                ? Optional.empty()
                : Optional.of("The builder's members " + builder + " are ignored, because the members were changed at"
                        + " run time and are " + changed + ". Change them with ClusterNode.addMember, removeMember and"
                        + " changeAddress. Then give the builder the same list, which applies if all nodes lose their"
                        + " data.");
    }

    /** Warns a node without a data directory of the members that it would not find after a restart. */
    static Optional<String> unknownAfterRestart(MemberList builder, MemberList changed) {
        List<Integer> unknown = changed.members().stream()
                .filter(member -> builder.idOf(member.name()) == 0)
                .map(Member::id)
                .toList();
        return unknown.isEmpty()
                ? Optional.empty()
                : Optional.of("This node has no data directory, and its builder lacks the members " + unknown
                        + ". Give it the members " + changed + " before it restarts. If all of " + builder
                        + " restart at once while the others cannot reach them, they begin with an empty state.");
    }

    /** Compares the lists of two builders. */
    static Optional<String> otherBuilder(String host, MemberList theirs, MemberList own) {
        return own.isChanged() || theirs.isChanged() || theirs.equals(own)
                ? Optional.empty()
                : Optional.of(host + " was started with the members " + theirs + ", but this node with " + own
                        + ". Give all nodes the same members, and change them with ClusterNode.addMember and"
                        + " removeMember.");
    }

    /** Explains why other nodes drop this node's packets. */
    static Optional<String> exclusion(Member self, MemberList own, Collection<MemberList> others) {
        if (!own.contains(self)) {
            return Optional.of(notListed("The cluster", own, self));
        }
        return others.stream()
                .filter(theirs -> !theirs.contains(self))
                .findFirst()
                .map(theirs -> own.supersedes(theirs)
                        ? "Another node still has the members " + theirs + " instead of " + own
                                + ". If it does not catch up, restart it with a builder that has the current members."
                        : notListed("Another node", theirs, self));
    }

    static String notListed(String holder, MemberList theirs, Member self) {
        String remedy;
        if (!theirs.ids().contains(self.id())) {
            remedy = "a member calls ClusterNode.addMember for it";
        } else if (theirs.isChanged()) {
            remedy = "a member calls ClusterNode.changeAddress for it";
        } else {
            remedy = "the members restart with its address, or one calls ClusterNode.changeAddress for it";
        }
        return holder + " has the members " + theirs + ", which do not include this node (" + self.id() + "="
                + String.join("/", self.addresses()) + "). The node stays alone until " + remedy + ".";
    }

    /** @param unresolved the members that have an outdated address of this pod, or of which it has one */
    static String notAdmitted(List<Integer> unresolved) {
        return "This pod is beyond the initial size, and waits until the voters add it. "
                + (unresolved.isEmpty()
                        ? "They must be available and have fewer than " + Discovery.MAX_PODS + " members."
                        : "It and the nodes " + unresolved + " do not resolve each other's names correctly yet.");
    }

    static String wrongIds(Assignment guessed, Assignment actual) {
        return "This node started without data before it reached another node, and assumed the ids " + guessed.members()
                + ". The cluster uses " + actual.members() + ". Restart this node, and it takes the id "
                + actual.self().id() + ".";
    }

    /** Explains what a cluster needs to begin with an empty state after its members have changed. */
    static String initialVotersAfterChange(MemberList list) {
        return "If no node has the state any more, a new one needs all of the members " + list.ids()
                + " as voters, because they were changed at run time. If some are gone or are Corosync daemons, stop all"
                + " nodes, empty their data directories, and start them with builders that have the current members and"
                + " voters.";
    }
}
