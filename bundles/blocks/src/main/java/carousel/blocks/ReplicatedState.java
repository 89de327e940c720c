package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.totem.RingId;
import carousel.blocks.StateMessage.Author;
import carousel.text.log.Futures;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member's replica of a {@link StateMachine} that is shared by a process group. A joining member receives the state
 * from another member, and commands wait during that transfer. All members of the group must be instances of this
 * class.
 *
 * <p><b>Partitions.</b> Commands are accepted while the group has members on a majority of {@code size} nodes. A
 * command is applied once a majority has received it. While the members keep running, no partition undoes it. When a
 * partition heals, the minority receives the majority's state.
 *
 * <p><b>Restarts.</b> The state is kept only in memory and is lost when the last member stops. A restarted member is
 * empty but counts toward the majority immediately. An applied command is therefore lost if the next majority contains
 * no member that still has it. With three nodes, one restart combined with one partition is enough.
 *
 * <p><b>Group size.</b> All members must pass the same size. This is not checked, and the size cannot be changed at run
 * time. With different sizes, both sides of a partition can accept commands and the replicas can diverge permanently.
 *
 * <p><b>State transfer.</b> The whole state is copied several times in memory and sent as one message. The transfer has
 * no timeout. If saving the state fails or blocks, commands stall on all members.
 *
 * <p><b>Threads.</b> This class is thread-safe. Its methods do not wait for other members, but they block while a state
 * machine callback runs on this member. Futures complete on {@link ForkJoinPool#commonPool()}, which has a single
 * thread on a two-CPU machine, so do not block in their callbacks.
 */
public final class ReplicatedState implements AutoCloseable {
    /** The maximum size of a command, in bytes. */
    public static final int MAX_COMMAND_BYTES = Cpg.MAX_ATOMIC_MESSAGE_BYTES - StateMessage.COMMAND_HEADER_BYTES;

    /** The maximum number of pending commands per member. */
    public static final int MAX_WAITING = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedState.class);

    /** A delivered command that a majority may not have received yet. */
    private record Entry(Author author, long number, ByteBuffer bytes) {}

    private final StateMachine machine;
    private final Executor completionExecutor;
    private final LongSupplier clockMillis;
    private final int majority;

    // All guarded by this.
    private long sinceMillis;
    private final CpgSession session;
    private final PendingCommands pendingCommands;
    private final Receipts receipts;
    private final Deque<Entry> log = new ArrayDeque<>();
    private List<GroupMember> members = List.of();
    private long ring;
    private Position position = Position.NONE;

    /**
     * The number of the last applied command of each sender (author); part of the replicated state. Entries are never
     * removed, because a sender that was partitioned resends its last commands.
     */
    private Map<Author, Long> applied = new HashMap<>();

    /** The running exchange of state versions between the members, or null while all agree on the state. */
    private @Nullable StateExchange exchange = StateExchange.notStarted();

    private boolean available;
    private CompletableFuture<Void> ready = new CompletableFuture<>();

    /**
     * The stamp (sequence number) in this member's last acknowledgement that the ring has delivered. All members of the
     * ring have received the commands up to that stamp.
     */
    private long ownReceipt;

    private boolean receiptInFlight;
    private long lastExchange;
    private @Nullable CorosyncException end;

    /**
     * Joins a group that replicates a state machine. Wait for {@link #ready} before submitting commands.
     *
     * @param group the name of the process group
     * @param size the number of nodes that run a member when the group is complete; must be the same on all members
     * @param machine a state machine in its initial state; from now on only this object may change it
     * @throws CorosyncException with status INVALID_PARAM if the size is less than 1
     */
    public static ReplicatedState join(Cpg cpg, String group, int size, StateMachine machine) {
        return new ReplicatedState(cpg, group, size, machine, ForkJoinPool.commonPool(), System::currentTimeMillis);
    }

    ReplicatedState(
            Cpg cpg,
            String group,
            int size,
            StateMachine machine,
            Executor completionExecutor,
            LongSupplier clockMillis) {
        if (size < 1) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM, "The group size is " + size + ", expected 1 or more.");
        }
        this.machine = machine;
        this.completionExecutor = completionExecutor;
        this.clockMillis = clockMillis;
        sinceMillis = clockMillis.getAsLong();
        majority = size / 2 + 1;
        receipts = new Receipts(majority);
        pendingCommands = new PendingCommands(completionExecutor);
        synchronized (this) { // The monitor blocks callbacks to the Listener until session is assigned.
            session = cpg.join(JoinRequest.of(group).withCurrentRing(), new Listener());
        }
    }

    /**
     * Submits a command. The commands of one member are applied in the order of submission, each at most once. There is
     * no timeout: if this member is partitioned while a command is in flight, the future stays pending until the member
     * is part of a majority again.
     *
     * <p>The future fails with the runtime exception that {@link StateMachine#apply} threw, or with a {@link
     * CorosyncException} that has one of these statuses:
     *
     * <ul>
     * <li>TRY_AGAIN: there is no majority. The command was not applied.
     * <li>INTERRUPT: the command was applied while this member was partitioned, so its result is unknown. A retry would
     *     apply it twice.
     * <li>BUSY: {@link #MAX_WAITING} commands are already pending.
     * <li>TOO_BIG: the command exceeds {@link #MAX_COMMAND_BYTES}.
     * <li>BAD_HANDLE: this object was closed. A command in flight may still be applied.
     * <li>LIBRARY: the group session ended for another reason. A command in flight may still be applied.
     * </ul>
     *
     * @param command the command; its remaining bytes are copied
     * @return a future with the result of {@link StateMachine#apply}
     */
    public synchronized CompletableFuture<byte[]> submit(ByteBuffer command) {
        if (end != null) {
            return CompletableFuture.failedFuture(end);
        }
        if (command.remaining() > MAX_COMMAND_BYTES) {
            return rejection(
                    CorosyncStatus.TOO_BIG,
                    "The command has " + command.remaining() + " bytes, expected at most " + MAX_COMMAND_BYTES + ".");
        }
        if (pendingCommands.count() >= MAX_WAITING) {
            return rejection(
                    CorosyncStatus.BUSY, MAX_WAITING + " commands are already pending. Wait for some to complete.");
        }
        if (exchange == null && !available) {
            return CompletableFuture.failedFuture(tryAgain());
        }
        CompletableFuture<byte[]> response = pendingCommands.add(command);
        sendPendingCommands();
        return response;
    }

    private static CompletableFuture<byte[]> rejection(CorosyncStatus status, String reason) {
        return CompletableFuture.failedFuture(new CorosyncException(status, reason));
    }

    private CorosyncException tryAgain() {
        return new CorosyncException(
                CorosyncStatus.TRY_AGAIN,
                "The group has no majority: it has members on " + nodes() + " nodes and needs " + majority
                        + ". Retry when ready() completes.");
    }

    /**
     * Returns a future that completes when this member has the state and is part of a majority. It fails if this object
     * is closed first. After the majority is lost, a new call returns a future that is pending again.
     */
    public synchronized CompletableFuture<Void> ready() {
        return end == null ? ready.copy() : CompletableFuture.failedFuture(end);
    }

    /** Returns this member's identity in the group. */
    GroupMember self() {
        return session.self();
    }

    /** Leaves the group. Pending futures fail with BAD_HANDLE. */
    @Override
    public void close() {
        session.close();
        terminate(new CorosyncException(CorosyncStatus.BAD_HANDLE, "This member has left its group."));
    }

    private synchronized void terminate(CorosyncException reason) {
        if (end == null) {
            end = reason;
            makeAvailable(false);
            CompletableFuture<Void> pendingReady = ready;
            completionExecutor.execute(() -> pendingReady.completeExceptionally(reason));
            pendingCommands.failAll(reason);
        }
    }

    private void send(StateMessage message) {
        // A failure is harmless: the membership change that interrupts a message starts a new state exchange.
        Futures.logFailureAtDebug(session.multicast(message.encode()), LOG, "Sending a replication message");
    }

    private void send(long number, ByteBuffer command) {
        send(new StateMessage.Command(sinceMillis, number, command));
    }

    private void sendPendingCommands() {
        if (available && exchange == null) {
            pendingCommands.send(this::send);
        }
    }

    private long nodes() {
        return members.stream().mapToInt(GroupMember::nodeId).distinct().count();
    }

    private void makeAvailable(boolean now) {
        if (now != available) {
            available = now;
            machine.availabilityChanged(now);
            if (now) {
                CompletableFuture<Void> done = ready;
                completionExecutor.execute(() -> done.complete(null));
            } else {
                ready = new CompletableFuture<>();
                pendingCommands.failUnsent(tryAgain());
            }
        }
    }

    // ---- Group events, in delivery order

    private synchronized void membershipChanged(GroupChange change) {
        members = change.members();
        if (nodes() < majority) {
            makeAvailable(false);
        }
        beginExchange();
    }

    private synchronized void ringChanged(long sequence) {
        ring = sequence;
        beginExchange();
    }

    private void beginExchange() {
        closeLog();
        exchange = StateExchange.notStarted();
        if (!members.contains(session.self())) {
            // This member is out of the group because its node has stopped. It rejoins after the restart.
            receiptInFlight = false;
        } else if (members.get(0).equals(session.self())) {
            send(new StateMessage.Begin(++lastExchange));
        }
    }

    /**
     * Applies the logged commands that other members may have applied already, and discards the rest, which their
     * senders resend. The log may have a gap after this member's last acknowledgement, because the last messages of a
     * failed ring are delivered even if some messages between them were lost.
     */
    private void closeLog() {
        applyUpTo(ownReceipt);
        log.clear();
        receipts.clear();
        ownReceipt = 0;
    }

    private synchronized void delivered(GroupMember sender, ByteBuffer bytes) {
        StateMessage message = StateMessage.decode(bytes);
        StateExchange running = exchange;
        if (message instanceof StateMessage.Command command && running == null && available) {
            log.add(new Entry(new Author(sender, command.sinceMillis()), command.number(), command.bytes()));
            sendReceipt();
        } else if (message instanceof StateMessage.Received received) {
            received(sender, received.stamp());
        } else if (message instanceof StateMessage.Begin begin) {
            closeLog();
            exchange = StateExchange.started(sender, begin.number());
            send(new StateMessage.Have(sender, begin.number(), position, clockMillis.getAsLong()));
        } else if (message instanceof StateMessage.Have report
                && running != null
                && running.matches(report.beginner(), report.number())) {
            running.reports().put(sender, report);
            if (running.isComplete(members)) {
                compare(running, report);
            }
        } else if (message instanceof StateMessage.State state
                && running != null
                && running.matches(state.beginner(), state.number())) {
            if (!position.equals(state.position())) {
                machine.load(state.bytes());
                position = state.position();
                applied = state.applied();
            }
            agree(running);
        }
    }

    private void compare(StateExchange complete, StateMessage.Have last) {
        if (complete.isUnanimous()) {
            agree(complete);
        } else if (complete.isStateSender(session.self(), members)) {
            send(new StateMessage.State(last.beginner(), last.number(), position, applied, machine.save()));
        }
    }

    private void agree(StateExchange agreed) {
        exchange = null;
        if (nodes() < majority) {
            pendingCommands.failUnsent(tryAgain());
            return;
        }
        position = (position.isNone() ? Position.initial(ring, agreed.latestClockMillis()) : position.agreedIn(ring))
                .next();
        makeAvailable(true);
        machine.membersChanged(members, position.stamp());
        // The agreed state can lack this member's last completed commands, if all members that applied them are gone.
        // The others would then wait forever for those command numbers, so take a new sender identity and restart the
        // numbering.
        if (ownApplied() < pendingCommands.lastCompleted()) {
            sinceMillis = Math.max(sinceMillis + 1, clockMillis.getAsLong());
            pendingCommands.renumber();
        }
        pendingCommands.completeUpTo(ownApplied());
        pendingCommands.resend(this::send);
        sendPendingCommands();
    }

    private long ownApplied() {
        return applied.getOrDefault(new Author(session.self(), sinceMillis), 0L);
    }

    private void received(GroupMember sender, long stamp) {
        boolean isOwn = sender.equals(session.self());
        if (isOwn) {
            receiptInFlight = false;
        }
        if (exchange != null || !available) {
            return; // The acknowledgement is for commands that were discarded.
        }
        if (isOwn) {
            ownReceipt = stamp;
            if (stamp < position.stamp() + log.size()) {
                sendReceipt();
            }
        }
        receipts.received(sender.nodeId(), stamp);
        applyUpTo(receipts.majorityStamp());
        pendingCommands.completeUpTo(ownApplied());
        sendPendingCommands();
    }

    /** Acknowledges all commands delivered so far. At most one acknowledgement is in flight. */
    private void sendReceipt() {
        if (!receiptInFlight) {
            receiptInFlight = true;
            send(new StateMessage.Received(position.stamp() + log.size()));
        }
    }

    private void applyUpTo(long stamp) {
        while (!log.isEmpty() && position.stamp() < stamp) {
            position = position.next();
            Entry entry = log.remove();
            // Skip duplicates, and commands that follow a missing one; their sender resends those.
            if (entry.number() == applied.getOrDefault(entry.author(), 0L) + 1) {
                applied.put(entry.author(), entry.number());
                apply(entry);
            }
        }
    }

    private void apply(Entry entry) {
        boolean isOwn =
                entry.author().member().equals(session.self()) && entry.author().sinceMillis() == sinceMillis;
        try {
            byte[] response = machine.apply(entry.author().member(), position.stamp(), entry.bytes());
            if (isOwn) {
                pendingCommands.applied(entry.number(), response);
            }
        } catch (RuntimeException e) { // The state machine is deterministic, so all members get the same exception.
            LOG.error(
                    "The state machine threw an exception for a command from {}",
                    entry.author().member(),
                    e);
            if (isOwn) {
                pendingCommands.failed(entry.number(), e);
            }
        }
    }

    private final class Listener implements GroupListener {
        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            ReplicatedState.this.delivered(sender, message);
        }

        @Override
        public void membershipChanged(GroupChange change) {
            ReplicatedState.this.membershipChanged(change);
        }

        @Override
        public void ringChanged(RingId changed, List<Integer> nodes) {
            ReplicatedState.this.ringChanged(changed.sequence());
        }

        @Override
        public void sessionEnded(String reason) {
            terminate(new CorosyncException(CorosyncStatus.LIBRARY, reason));
        }

        /** Handles the deprecated form of {@link #sessionEnded}, which a {@link Cpg} built for 0.2.0 calls. */
        @Override
        @SuppressWarnings("deprecation")
        public void ended(String reason) {
            sessionEnded(reason);
        }
    }
}
