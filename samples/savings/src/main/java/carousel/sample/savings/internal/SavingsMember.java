package carousel.sample.savings.internal;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A member of the savings group. It multicasts operations and applies them in the order of delivery.
 *
 * <p>When a member joins or partitions merge, every member sends its ledger and merges all the ledgers it receives.
 * Each ledger names the view (ring and members) for which it was sent, and is ignored if the view has changed since.
 *
 * <p>Operations are skipped until the last ledger has arrived. All members skip the same operations, because they see
 * joins, ledgers and operations in the same order. The sender resends a skipped operation, and its sequence number
 * prevents it from being applied twice.
 */
final class SavingsMember implements GroupListener {
    private static final long VIEW_FACTOR = 0x9E3779B97F4A7C15L;

    private final long origin;
    private final Consumer<ByteBuffer> group;
    private final Ledger ledger = new Ledger();
    private final Map<GroupMember, Ledger.Snapshot> states = new HashMap<>();
    private final Deque<Pending> pending = new ArrayDeque<>();
    private SortedSet<GroupMember> members = new TreeSet<>();
    private RingId ring = RingId.NONE;
    private boolean synchronised;
    private long sequence;
    private long merges;

    /** An operation of this member that has not been applied yet. */
    private record Pending(Operation operation, CompletableFuture<Boolean> done) {}

    private record Result(CompletableFuture<Boolean> done, boolean applied) {}

    /**
     * Creates a member that becomes active when its join is delivered.
     *
     * @param origin a number that no other member and no earlier run of this member uses
     * @param group multicasts a message to the group, including this member, in the order of the calls
     */
    SavingsMember(long origin, Consumer<ByteBuffer> group) {
        this.origin = origin;
        this.group = group;
    }

    /** Deposits an amount. The future completes with true when the deposit has been applied. */
    CompletableFuture<Boolean> deposit(long pennies) {
        return order(pennies);
    }

    /** Withdraws an amount. The future completes with false if the balance is too low. */
    CompletableFuture<Boolean> withdraw(long pennies) {
        return order(-pennies);
    }

    private synchronized CompletableFuture<Boolean> order(long pennies) {
        Pending order = new Pending(new Operation(origin, ++sequence, pennies), new CompletableFuture<>());
        pending.addLast(order);
        if (synchronised) { // Otherwise the operation is sent once the members' ledgers are merged.
            send(order);
        }
        return order.done();
    }

    private void send(Pending order) {
        group.accept(new SavingsMessage.Order(order.operation()).encode());
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer bytes) {
        SavingsMessage message = SavingsMessage.decode(bytes);
        List<Result> results = new ArrayList<>();
        synchronized (this) {
            if (message instanceof SavingsMessage.Order order && synchronised) {
                apply(order.operation(), results);
            } else if (message instanceof SavingsMessage.State state && !synchronised && state.view() == view()) {
                states.put(sender, state.snapshot());
                mergeWhenComplete();
            }
        }
        results.forEach(result -> result.done().complete(result.applied()));
    }

    private void apply(Operation operation, List<Result> results) {
        Ledger.Outcome outcome = ledger.apply(operation);
        Pending first = pending.peekFirst();
        if (operation.origin() == origin
                && outcome != Ledger.Outcome.OUT_OF_SEQUENCE
                && first != null
                && first.operation().sequence() == operation.sequence()) {
            pending.removeFirst();
            results.add(new Result(first.done(), outcome == Ledger.Outcome.APPLIED));
        }
    }

    @Override
    public synchronized void membershipChanged(GroupChange change) {
        members = new TreeSet<>(change.members());
        if (change.joined().isEmpty() && synchronised) {
            return; // The remaining members already have the same ledger.
        }
        synchronised = false;
        states.clear();
        if (!isCausedByRingChange(change)) {
            sendLedger();
        } // After a ring change, ringChanged() is called next and sends the ledger.
    }

    private static boolean isCausedByRingChange(GroupChange change) {
        return Stream.concat(change.joined().stream(), change.left().stream())
                .map(GroupChange.Changed::reason)
                .anyMatch(reason -> reason == GroupChange.Reason.NODEUP || reason == GroupChange.Reason.NODEDOWN);
    }

    @Override
    public synchronized void ringChanged(RingId newRing, List<Integer> nodes) {
        ring = newRing;
        if (!synchronised) {
            states.clear();
            sendLedger();
        }
    }

    /** Sends the ledger if the ring is known. A member learns its ring shortly after it has joined. */
    private void sendLedger() {
        if (!ring.equals(RingId.NONE)) {
            group.accept(new SavingsMessage.State(view(), ledger.snapshot()).encode());
        }
    }

    private long view() {
        long hash = ring.sequence() * VIEW_FACTOR + ring.representative();
        for (GroupMember member : members) {
            hash = (hash * VIEW_FACTOR + member.nodeId()) * VIEW_FACTOR + member.processId();
        }
        return hash;
    }

    private void mergeWhenComplete() {
        if (members.isEmpty() || !states.keySet().containsAll(members)) {
            return;
        }
        ledger.merge(states.values());
        states.clear();
        synchronised = true;
        merges++;
        pending.forEach(this::send);
    }

    /** Returns the balance in pennies. */
    synchronized long balance() {
        return ledger.balance();
    }

    /** Returns the status as one line of {@code name=value} pairs. */
    synchronized String status() {
        return "synchronised=" + synchronised + " members=" + members.size() + " operations=" + ledger.operations()
                + " balance=" + ledger.balance() + " pending=" + pending.size() + " merges=" + merges + " own="
                + ledger.sequenceOf(origin) + " checkpoints=" + ledger.checkpoints();
    }

    /** Returns a snapshot of the ledger, for tests. */
    synchronized Ledger.Snapshot snapshot() {
        return ledger.snapshot();
    }

    synchronized boolean isSynchronised() {
        return synchronised;
    }
}
