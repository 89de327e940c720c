package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.message.RaftMessage.Requests;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Numbers this member's commands and sends them until they are committed or their session ends (Z-13).
 *
 * <p>A command belongs to the session in which the application submitted it. The application may have relied on a lock
 * of that session, and the group gives that lock to another member when it ends the session. Sending the command in a
 * later session could therefore overwrite the next holder's work.
 */
final class CommandSender {
    /** Further commands wait and share the next message, so that the cost per command falls as the load rises. */
    private static final int MAX_BATCHES_IN_FLIGHT = 4;

    private static final int RESEND_TICKS = Engine.TICKS_PER_SECOND;
    private static final String SESSION_ENDED =
            "This member's session has ended, because the other members continued without it.";

    /** A command of the application. */
    static final class Pending {
        final byte[] bytes;
        final PendingOperation<byte[]> operation;

        /** The session of the command, or 0 while the member is unavailable. The command then waits for the next. */
        long incarnation;

        private long number;

        Pending(byte[] bytes, long incarnation, PendingOperation<byte[]> operation) {
            this.bytes = bytes;
            this.incarnation = incarnation;
            this.operation = operation;
        }

        int sizeBytes() {
            return Payload.OVERHEAD_BYTES + bytes.length;
        }
    }

    private final Consensus consensus;
    private final Deque<Pending> waiting = new ArrayDeque<>();

    /** The commands in flight, in the order of their numbers. All belong to the same session. */
    private final Deque<Pending> sent = new ArrayDeque<>();

    /** The number of the last command of each message in flight. */
    private final Deque<Long> batchEnds = new ArrayDeque<>();

    private long sentBytes;
    private long lastNumber;
    private boolean isResendDue;
    private int stalledTicks;

    /** Identifies the session record in which the group tracks the sent commands. */
    private long firstIncarnation;

    CommandSender(Consensus consensus) {
        this.consensus = consensus;
    }

    void add(Pending command) {
        waiting.add(command);
    }

    /** Gives the commands that have waited for a session to the one in which this member has become available. */
    void activated(long incarnation) {
        for (Pending pending : waiting) {
            pending.incarnation = pending.incarnation == 0 ? incarnation : pending.incarnation;
        }
        resend();
    }

    /**
     * Sends the commands in flight again, because the leader may not have them. The committed state skips duplicates.
     */
    void resend() {
        isResendDue = true;
    }

    /** Sends commands as far as the window allows. Call this only while the member is available and has a leader. */
    void flush(CommittedState.Session session, boolean isLeader) {
        long firstUncommitted = sent.isEmpty() ? Long.MAX_VALUE : sent.element().number;
        while (!batchEnds.isEmpty() && (isResendDue || batchEnds.element() < firstUncommitted)) {
            batchEnds.remove();
        }
        int batches = consensus.route().batchesInFlight(batchEnds.size());
        if ((waiting.isEmpty() && !isResendDue) || (!isLeader && batches >= MAX_BATCHES_IN_FLIGHT)) {
            return;
        }
        firstIncarnation = session.firstIncarnation;
        List<Command> batch = new ArrayList<>();
        if (isResendDue) {
            isResendDue = false;
            sent.forEach(pending -> batch.add(command(pending)));
        }
        while (!waiting.isEmpty() && sentBytes < consensus.limits().windowBytes()) {
            Pending next = waiting.remove();
            // The command was never sent, so it is certain that it has no effect.
            if (next.incarnation != session.member.incarnation()) {
                next.operation.giveUp(State.JOINING, SESSION_ENDED);
            } else if (!next.operation.isDone()) {
                // From now on a leader may commit the command, even if this member never learns of that.
                next.operation.outcome = Kind.OUTCOME_UNKNOWN;
                next.number = ++lastNumber;
                sent.add(next);
                sentBytes += next.sizeBytes();
                batch.add(command(next));
            }
        }
        if (isLeader) {
            batch.forEach(consensus.requests()::add);
        } else if (!batch.isEmpty()) {
            batchEnds.add(lastNumber);
            consensus.sendToLeader(new Requests(batch));
        }
    }

    /**
     * Marks the oldest command in flight. The committed state admits commands only in their order, and this mark lets
     * it skip the numbers of those that have timed out.
     */
    private Command command(Pending pending) {
        boolean isFirst = pending.number == sent.element().number;
        return new Command(
                new CommandReference(consensus.process(), pending.incarnation, pending.number, isFirst), pending.bytes);
    }

    /** Returns the operation of a command that has been committed, or null if it was given up. */
    @Nullable
    PendingOperation<byte[]> committed(long number) {
        stalledTicks = 0;
        // The committed state admits commands in their order, so this is the oldest one in flight or one before that.
        if (sent.isEmpty() || sent.element().number != number) {
            return null;
        }
        Pending pending = sent.remove();
        sentBytes -= pending.sizeBytes();
        pending.operation.outcome = Kind.RESULT_LOST;
        return pending.operation;
    }

    /** Settles the commands whose entries a snapshot has skipped, and those whose session has ended. */
    void sessionsChanged() {
        CommittedState.Session record = consensus.committed().latestSession(consensus.process());
        if (record == null || record.firstIncarnation != firstIncarnation) {
            giveUpSent(Kind.OUTCOME_UNKNOWN, "The group has no record of this member's commands any more.");
            return;
        }
        while (!sent.isEmpty() && sent.element().number <= record.lastNumber) {
            Objects.requireNonNull(committed(sent.element().number))
                    .giveUp(State.JOINING, "The other members continued while this member was behind.");
        }
        CommittedState.Session current = consensus.committed().session(consensus.process());
        if (!sent.isEmpty() && (current == null || current.member.incarnation() != sent.element().incarnation)) {
            // The record lists every command that was applied, and the committed state rejects those that arrive later.
            giveUpSent(Kind.NOT_APPLIED, SESSION_ENDED);
        }
    }

    void giveUpSent(Kind outcome, String reason) {
        List<Pending> all = List.copyOf(sent);
        sent.clear();
        sentBytes = 0;
        for (Pending pending : all) {
            pending.operation.outcome = outcome;
            pending.operation.giveUp(State.JOINING, reason);
        }
    }

    /** Forgets the commands that have failed in the meantime. */
    void removeFailed() {
        waiting.removeIf(pending -> pending.operation.isDone());
        // Commands time out in their order. The next one must then tell the group not to wait for them.
        while (!sent.isEmpty() && sent.element().operation.isDone()) {
            sentBytes -= sent.remove().sizeBytes();
            isResendDue = true;
        }
    }

    /** Counts a tick. Returns whether the commands in flight have stalled and are sent again. */
    boolean tick() {
        stalledTicks = sent.isEmpty() ? 0 : stalledTicks + 1;
        GroupMember leader = consensus.leader();
        // Commands that still wait for a slow connection are not lost, and further copies would only delay them.
        boolean isStalled = stalledTicks > 0
                && stalledTicks % RESEND_TICKS == 0
                && (leader == null || consensus.route().backlogBytes(leader) == 0);
        isResendDue |= isStalled;
        return isStalled;
    }
}
