package carousel.blocks.internal.objects;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.ReplicaMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one lock: its holder, and the requests that wait in the order of their arrival. Immutable.
 * Finding, adding and removing a ticket take logarithmic time.
 */
public final class LockQueue {
    /** A lock without a holder. */
    public static final LockQueue FREE = new LockQueue(null, 0, Tree.empty(), Tree.empty(), 0);

    /** One request for a lock. A member never uses a number for two requests. */
    public record Ticket(long number, ReplicaMember member) {
        private String id() {
            GroupMember address = member.address();
            return number + " " + address.nodeId() + " " + address.processId() + " " + member.incarnation();
        }
    }

    private final @Nullable Ticket holder;
    private final long token;

    /** The waiting tickets by position. Only the order of the positions is the same on all members. */
    private final Tree<Ticket> waiters;

    /** The position of each waiting ticket, by its id. */
    private final Tree<String> positions;

    private final long nextPosition;

    private LockQueue(
            @Nullable Ticket holder, long token, Tree<Ticket> waiters, Tree<String> positions, long nextPosition) {
        this.holder = holder;
        this.token = token;
        this.waiters = waiters;
        this.positions = positions;
        this.nextPosition = nextPosition;
    }

    /** Returns a queue with these tickets, of which the first holds the lock with the token. */
    public static LockQueue of(List<Ticket> tickets, long token) {
        LockQueue queue = FREE;
        for (Ticket ticket : tickets) {
            queue = queue.with(ticket, token);
        }
        return queue;
    }

    /** Returns the holder's ticket, or null if the lock is free. */
    public @Nullable Ticket holder() {
        return holder;
    }

    /** Returns the holder's fencing token, which is the revision of the change that granted the lock, or 0. */
    public long token() {
        return token;
    }

    /** Returns the number of tickets, including the holder's. */
    public int size() {
        return holder == null ? 0 : 1 + waiters.size();
    }

    /** Returns a copy of all tickets, starting with the holder's. */
    public List<Ticket> tickets() {
        List<Ticket> tickets = new ArrayList<>(1 + waiters.size());
        if (holder != null) {
            tickets.add(holder);
        }
        waiters.entries().forEach(waiter -> tickets.add(waiter.getValue()));
        return tickets;
    }

    /** Returns whether a ticket holds the lock or waits for it. */
    public boolean contains(Ticket ticket) {
        return ticket.equals(holder) || (waiters.size() > 0 && positions.get(ticket.id()) != null);
    }

    /** Returns whether the lock has a holder with this fencing token. */
    public boolean isHeldWith(long fencingToken) {
        return holder != null && token == fencingToken;
    }

    /** Returns whether the next ticket belongs to another member than the holder's. */
    boolean passesToAnotherMember() {
        Map.Entry<String, Ticket> next = waiters.first();
        return holder != null && next != null && !next.getValue().member().equals(holder.member());
    }

    /** Appends a ticket, unless it is already queued. */
    public LockQueue with(Ticket ticket, long revision) {
        if (holder == null) {
            return new LockQueue(ticket, revision, waiters, positions, nextPosition);
        }
        if (contains(ticket)) {
            return this;
        }
        String position = Tree.sortKey(nextPosition);
        return new LockQueue(
                holder, token, waiters.with(position, ticket), positions.with(ticket.id(), position), nextPosition + 1);
    }

    /** Ends the current grant. The next ticket, if there is one, holds the lock with the revision as its token. */
    public LockQueue withoutHolder(long revision) {
        Map.Entry<String, Ticket> next = waiters.first();
        if (next == null) {
            return FREE;
        }
        Ticket granted = next.getValue();
        return new LockQueue(
                granted, revision, waiters.with(next.getKey(), null), positions.with(granted.id(), null), nextPosition);
    }

    /** Removes a ticket, whether it holds the lock or waits. Returns this object if the ticket is not queued. */
    public LockQueue without(Ticket ticket, long revision) {
        if (ticket.equals(holder)) {
            return withoutHolder(revision);
        }
        Tree.Place<String> place = positions.find(ticket.id());
        String position = place.value();
        return position == null
                ? this
                : new LockQueue(holder, token, waiters.with(position, null), place.with(null), nextPosition);
    }

    /** Removes all matching tickets. Returns this object if none matches. */
    public LockQueue withoutAll(Predicate<Ticket> isRemoved, long revision) {
        LockQueue rest = this;
        for (Ticket ticket : tickets()) {
            if (isRemoved.test(ticket)) {
                rest = rest.without(ticket, revision);
            }
        }
        return rest;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LockQueue queue
                && token == queue.token
                && tickets().equals(queue.tickets());
    }

    @Override
    public int hashCode() {
        return Objects.hash(holder, token);
    }

    @Override
    public String toString() {
        return "LockQueue[tickets=" + tickets() + ", token=" + token + "]";
    }
}
