package carousel.embedded;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes the member list on all nodes of a ring. It owns no thread, clock or I/O. Not thread-safe.
 *
 * <p>A node proposes the next version to a process group. The first proposal of a version in the group's order wins, and
 * the other proposers try again with a later version. Each node stores the new list and announces it. Nodes also announce
 * their lists whenever the group changes, and adopt the newest one.
 *
 * <p>A node proposes a version only after a majority has announced the previous one. A partition can therefore leave a
 * minority at most one version ahead. A change takes two versions, so that such a list cannot replace a confirmed change.
 */
final class ListAgreement {
    /** How long a node waits for the others' announcements before it changes its links anyway. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The types of the group's messages. A message is the type's code followed by a list. */
    enum Message {
        PROPOSAL(1),
        ANNOUNCEMENT(2);

        final byte code;

        Message(int code) {
            this.code = (byte) code;
        }
    }

    /** The node whose list is managed. */
    interface Node {
        void send(Message type, MemberList list);

        /** Writes the list to the disk, and returns whether that succeeded. */
        boolean store(MemberList list);

        /** Makes the list the running node's nodelist, and returns whether that succeeded. */
        boolean apply(MemberList list);
    }

    /** A requested change. Its edit returns the same list if the change is already in effect. */
    private static final class Change {
        final UnaryOperator<MemberList> edit;
        final CompletableFuture<Void> result;
        final long deadlineNanos;

        /** The list to which the edit was last applied and proposed, or null if there is none. */
        @Nullable
        MemberList base;

        /** The committed list with the change, once a majority has stored it. */
        @Nullable
        MemberList confirmed;

        Change(UnaryOperator<MemberList> edit, CompletableFuture<Void> result, long deadlineNanos) {
            this.edit = edit;
            this.result = result;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final int selfId;
    private final Node node;
    private final LongSupplier clockNanos;
    private final Duration timeout;
    private final Queue<Change> changes = new ArrayDeque<>();

    /** The list that each node of the group has stored. */
    private final Map<Integer, MemberList> announced = new HashMap<>();

    private Set<Integer> group = Set.of();
    private Set<Integer> ring = Set.of();
    private MemberList newest;
    private MemberList stored;
    private MemberList applied;
    private long adoptedNanos;
    private @Nullable MemberList lastProposal;

    /** @param running the list that the node has stored and started with */
    ListAgreement(int selfId, MemberList running, Node node, LongSupplier clockNanos, Duration timeout) {
        this.selfId = selfId;
        newest = running;
        stored = running;
        applied = running;
        this.node = node;
        this.clockNanos = clockNanos;
        this.timeout = timeout;
    }

    Set<Integer> ring() {
        return ring;
    }

    void request(UnaryOperator<MemberList> edit, CompletableFuture<Void> result) {
        changes.add(new Change(edit, result, clockNanos.getAsLong() + timeout.toNanos()));
        advance();
    }

    void ringChanged(Collection<Integer> nodes) {
        ring = Set.copyOf(nodes);
        advance();
    }

    void groupChanged(Collection<Integer> nodes) {
        group = Set.copyOf(nodes);
        announced.clear(); // A node may have restarted without its disk.
        if (group.isEmpty()) {
            lastProposal = null; // It may have been lost with the session.
        } else {
            node.send(Message.ANNOUNCEMENT, stored);
        }
    }

    void delivered(int sender, Message type, MemberList list) {
        if (type == Message.ANNOUNCEMENT) {
            announced.put(sender, list);
            learned(list);
        } else if (list.version() > newest.version()) {
            learned(list);
        }
    }

    /** Adopts another node's list if it is newer. */
    void learned(MemberList list) {
        if (list.supersedes(newest)) {
            newest = list;
            adoptedNanos = clockNanos.getAsLong();
        }
        advance();
    }

    /** Takes all steps that are possible now. Call it about once per second too, for retries and timeouts. */
    void advance() {
        if (!stored.equals(newest) && node.store(newest)) {
            stored = newest;
            node.send(Message.ANNOUNCEMENT, stored);
        }
        // Waiting for the announcements keeps the links to a removed node open until that node knows of its removal.
        boolean isDue = (stored.isCommitted() && isAnnouncedByAll(stored) && !awaitsRemovedNode())
                || clockNanos.getAsLong() - adoptedNanos > GRACE_NANOS;
        if (!applied.equals(stored) && isDue && node.apply(stored)) {
            applied = stored;
        }
        while (!changes.isEmpty() && finish(changes.element())) {
            changes.remove();
        }
    }

    /**
     * Returns whether another node of the ring has been removed and has not left yet. It releases the members from their
     * promises when it leaves. Without its links, they would have to wait until its lease has ended.
     */
    private boolean awaitsRemovedNode() {
        Set<Integer> members = stored.addresses().keySet();
        return members.contains(selfId) && !members.containsAll(ring);
    }

    /** Advances a change, and returns whether its future is complete. */
    private boolean finish(Change change) {
        try {
            pursue(change);
        } catch (IllegalArgumentException e) {
            change.result.completeExceptionally(e);
        }
        if (change.confirmed != null && includes(applied, change.confirmed)) {
            change.result.complete(null);
        } else if (clockNanos.getAsLong() - change.deadlineNanos > 0) {
            change.result.completeExceptionally(failure(change));
        }
        return change.result.isDone();
    }

    private void pursue(Change change) {
        if (change.confirmed != null
                || change.result.isDone()
                || !isAnnouncedByAll(newest)
                || !group.containsAll(ring)) {
            return;
        }
        // A node that is being added may not run yet, so a majority of the list before the change is also enough.
        MemberList base = change.base;
        boolean isQuorate =
                hasMajority(newest) || (base != null && newest.version() <= base.version() + 2 && hasMajority(base));
        if (!newest.isCommitted()) {
            if (isQuorate) {
                propose(newest.commit());
            }
            return;
        }
        MemberList next = change.edit.apply(newest);
        if (next.equals(newest)) {
            // A repeated call accepts half of the list, which is all that runs after a cluster has grown from one to
            // two.
            if (isQuorate || 2 * present(newest) == newest.addresses().size()) {
                change.confirmed = newest;
            }
        } else if (hasMajority(newest)) {
            change.base = newest;
            propose(next);
        }
    }

    private void propose(MemberList list) {
        if (!list.equals(lastProposal)) {
            lastProposal = list;
            node.send(Message.PROPOSAL, list);
        }
    }

    private static boolean includes(MemberList list, MemberList earlier) {
        return list.version() > earlier.version() || list.equals(earlier);
    }

    private boolean isAnnouncedByAll(MemberList list) {
        return !group.isEmpty()
                && announced.keySet().containsAll(group)
                && announced.values().stream().allMatch(theirs -> includes(theirs, list));
    }

    private long present(MemberList list) {
        return group.stream().filter(list.addresses()::containsKey).count();
    }

    private boolean hasMajority(MemberList list) {
        return 2 * present(list) > list.addresses().size();
    }

    private Exception failure(Change change) {
        if (change.base != null || change.confirmed != null) {
            return new TimeoutException("A majority did not confirm the change of the members within "
                    + timeout.toMillis() + " ms. It may still take effect; repeat the call.");
        }
        Set<Integer> unable = new TreeSet<>(ring);
        unable.removeAll(group);
        if (!unable.isEmpty()) {
            return new CorosyncException(
                    CorosyncStatus.NOT_SUPPORTED,
                    "The members were not changed, because the nodes " + unable
                            + " cannot do that at run time. Start every node with a NodeBuilder of release 0.3.0 or later.");
        }
        return new CorosyncException(
                CorosyncStatus.TRY_AGAIN,
                "The members were not changed, because only the nodes " + new TreeSet<>(announced.keySet())
                        + " respond, expected all nodes of the ring and a majority of " + newest + ".");
    }
}
