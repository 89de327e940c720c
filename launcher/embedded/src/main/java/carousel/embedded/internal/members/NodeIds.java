package carousel.embedded.internal.members;

import carousel.embedded.internal.members.NodeIdFile.Stored;
import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node ids for {@link carousel.embedded.NodeBuilder#members}, so that they survive an edit of the addresses. Thread-safe.
 *
 * <p>A node derives the ids from a <i>reference</i>, which is a list that the cluster has used. All references lead to the
 * same result, because {@link #derive} depends on nothing else and keeps the ids that it has given before. A node without
 * a reference <i>guesses</i> that the ids follow the sorted addresses, as they do at the first start. A list in any other
 * order cannot be a guess, so it overrules one.
 */
public final class NodeIds {
    /** A builder's list with its final ids, and this node's entry. */
    record Assignment(MemberList members, Member self) {}

    private final MemberList builder;
    private final Member local;
    private final boolean isAutomatic;
    private final NodeIdFile file;

    /** The ids with which this node has last been available, or null if it has never been. */
    private volatile @Nullable Stored confirmed;

    /**
     * Reads the stored ids. Blocks.
     *
     * @param isAutomatic false if the application has chosen the ids, which are then used as they are
     */
    public NodeIds(MemberList builder, Member local, boolean isAutomatic, NodeIdFile file) throws IOException {
        this.builder = builder;
        this.local = local;
        this.isAutomatic = isAutomatic;
        this.file = file;
        confirmed = file.load(builder.cluster(), local.name()).orElse(null);
    }

    /** Returns whether the node has a data directory, without which its next start depends on the builder alone. */
    boolean isDurable() {
        return file.isDurable();
    }

    /** Returns whether the node has been available before, as far as its data shows. */
    boolean isConfirmed() {
        return confirmed != null;
    }

    /** Returns the ids that follow from this node's own data. */
    Assignment preliminary() {
        Stored stored = confirmed;
        return assignment(isAutomatic && stored != null ? derive(stored.members()) : builder);
    }

    /**
     * Chooses the ids and prepares the data directory for them. Blocks.
     *
     * @param known the lists of the running nodes, and this node's own if it was changed at run time
     * @throws IllegalStateException if the lists contradict each other or the data directory
     */
    Assignment decide(Collection<MemberList> known) throws IOException {
        Assignment chosen = isAutomatic ? choose(known) : preliminary();
        Stored stored = confirmed;
        if (stored == null) {
            file.storeProvisional(chosen);
        } else if (isAutomatic && !stored.allows(chosen.self().id())) {
            throw new IllegalStateException("The data directory belongs to node " + stored.ownId() + " of "
                    + stored.members() + ", but the address " + local.name() + " would get the id "
                    + chosen.self().id() + ". If the node has moved, give each member its id with"
                    + " NodeBuilder.member(id, address). Otherwise use this node's own directory or an empty one.");
        }
        return chosen;
    }

    private Assignment choose(Collection<MemberList> known) {
        Stored stored = confirmed;
        MemberList changed = MemberList.newestChanged(known).orElse(null);
        if (changed != null) {
            MemberList members = derive(changed);
            // A removed node keeps its id, so that it can be added again.
            return stored != null && stored.ownId() != 0 && changed.idOf(local.name()) == 0
                    ? new Assignment(members, new Member(stored.ownId(), local.name(), local.addresses()))
                    : assignment(members);
        }
        // The stored ids yield only to nodes that already have this builder's addresses. This node may have been down
        // during several edits, which can give other ids than one edit does.
        List<MemberList> candidates = known.stream()
                .filter(theirs ->
                        stored == null || (derive(theirs).equals(theirs) && stored.allows(theirs.idOf(local.name()))))
                .map(this::derive)
                .filter(derived -> !derived.equals(builder))
                .distinct()
                .toList();
        if (candidates.size() > 1) {
            throw new IllegalStateException("The node ids cannot be determined, because the running nodes imply "
                    + candidates.get(0) + " and " + candidates.get(1)
                    + ". Give each member its id with NodeBuilder.member(id, address).");
        }
        return candidates.isEmpty() ? preliminary() : assignment(candidates.get(0));
    }

    /** Returns the ids that a node must restart with, if it has guessed its own and another node's list overrules them. */
    Optional<Assignment> correction(Assignment used, MemberList theirs) {
        if (!isAutomatic || confirmed != null) {
            return Optional.empty();
        }
        Assignment implied = choose(List.of(theirs));
        boolean isOverruled = theirs.isChanged()
                ? theirs.idOf(local.name()) != 0 && !implied.self().equals(used.self())
                : used.members().equals(builder) && !implied.equals(used);
        return isOverruled ? Optional.of(implied) : Optional.empty();
    }

    /** Makes the ids this node's reference. Call it when the node is available, which shows that the voters share them. */
    synchronized void confirm(Assignment used) throws IOException {
        Stored next = new Stored(used.members(), used.self().id());
        if (!next.equals(confirmed)) {
            file.storeConfirmed(next);
            confirmed = next;
        }
    }

    /**
     * Numbers the builder's addresses. Those in the reference keep their ids. The others take, in sorted order, the ids
     * of the addresses that are gone, and then the lowest unused ids.
     */
    private MemberList derive(MemberList reference) {
        MemberList result = MemberList.empty(builder.cluster());
        Queue<Integer> freed = new ArrayDeque<>(reference.ids());
        List<Member> added = new ArrayList<>();
        for (Member member : builder.members()) {
            int id = reference.idOf(member.name());
            if (freed.remove(id)) {
                result = result.with(id, member.addresses());
            } else {
                added.add(member);
            }
        }
        for (Member member : added) {
            result = result.with(freed.isEmpty() ? lowestUnusedId(result) : freed.remove(), member.addresses());
        }
        return result;
    }

    private static int lowestUnusedId(MemberList list) {
        int id = 1;
        while (list.ids().contains(id)) {
            id++;
        }
        return id;
    }

    private Assignment assignment(MemberList members) {
        return new Assignment(
                members, isAutomatic ? new Member(members.idOf(local.name()), local.name(), local.addresses()) : local);
    }
}
