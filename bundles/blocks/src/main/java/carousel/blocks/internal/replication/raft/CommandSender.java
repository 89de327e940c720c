package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.log.Payload;
import carousel.blocks.internal.replication.log.Payload.Command;
import carousel.blocks.internal.replication.log.Payload.CommandReference;
import carousel.blocks.internal.replication.log.RaftLedger;
import carousel.blocks.internal.replication.message.RaftMessage;
import carousel.blocks.internal.replication.message.RaftMessage.Requests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Numbers this member's commands and sends them until they are committed (Z-13). */
final class CommandSender {
    private static final int MAX_UNDELIVERED_REQUESTS = 2;
    private static final int RESEND_TICKS = Engine.TICKS_PER_SECOND;

    /** A command of the application. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Pending(byte[] bytes, PendingOperation<byte[]> operation) {
        int sizeBytes() {
            return Payload.OVERHEAD_BYTES + bytes.length;
        }
    }

    private final Consensus consensus;
    private final Deque<Pending> waiting = new ArrayDeque<>();
    private final TreeMap<Long, Pending> sent = new TreeMap<>();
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

    /** Removes and returns the oldest command that has not been sent, or returns null. */
    @Nullable
    Pending takeWaiting() {
        Pending next = waiting.poll();
        while (next != null && next.operation().isDone()) {
            next = waiting.poll();
        }
        if (next != null) {
            next.operation().outcome = Kind.OUTCOME_UNKNOWN;
        }
        return next;
    }

    /** Sends the commands in flight again, because the leader may not have them. The ledger skips duplicates. */
    void resend() {
        isResendDue = true;
    }

    /** Sends commands as far as the window allows. Call this only while the member is available and has a leader. */
    void flush(RaftLedger.Session session, boolean isLeader) {
        if ((waiting.isEmpty() && !isResendDue)
                || (!isLeader && consensus.outbox.undelivered(RaftMessage.Type.REQUESTS) >= MAX_UNDELIVERED_REQUESTS)) {
            return;
        }
        firstIncarnation = session.firstIncarnation;
        long firstNumber = isResendDue ? 0 : lastNumber + 1;
        isResendDue = false;
        while (sentBytes < consensus.limits.windowBytes()) {
            Pending next = takeWaiting();
            if (next == null) {
                break;
            }
            sent.put(++lastNumber, next);
            sentBytes += next.sizeBytes();
        }
        List<Command> batch = new ArrayList<>();
        sent.tailMap(firstNumber).forEach((number, pending) -> {
            boolean isFirst = number.equals(sent.firstKey());
            batch.add(new Command(
                    new CommandReference(consensus.process, session.member.incarnation(), number, isFirst),
                    pending.bytes()));
        });
        if (isLeader) {
            batch.forEach(consensus.requests::add);
        } else if (!batch.isEmpty()) {
            consensus.send(new Requests(batch));
        }
    }

    /** Returns the operation of a command that has been committed, or null if it was given up. */
    @Nullable
    PendingOperation<byte[]> committed(long number) {
        stalledTicks = 0;
        Pending pending = remove(number);
        if (pending == null) {
            return null;
        }
        pending.operation().outcome = Kind.RESULT_LOST;
        return pending.operation();
    }

    private @Nullable Pending remove(long number) {
        Pending pending = sent.remove(number);
        if (pending != null) {
            sentBytes -= pending.sizeBytes();
        }
        return pending;
    }

    /** Settles the commands whose entries this member has skipped by loading a snapshot. */
    void sessionsChanged() {
        RaftLedger.Session session = consensus.ledger().latestSession(consensus.process);
        if (session == null) {
            return;
        }
        if (session.firstIncarnation != firstIncarnation) {
            giveUpSent("The group has no record of this member's commands any more.");
        }
        while (!sent.isEmpty() && sent.firstKey() <= session.lastNumber) {
            Objects.requireNonNull(committed(sent.firstKey()))
                    .giveUp(State.JOINING, "The other members continued while this member was behind.");
        }
    }

    void giveUpSent(String reason) {
        List<Pending> all = List.copyOf(sent.values());
        sent.clear();
        sentBytes = 0;
        all.forEach(pending -> pending.operation().giveUp(State.JOINING, reason));
    }

    /** Forgets the commands that have failed in the meantime. */
    void removeFailed() {
        waiting.removeIf(pending -> pending.operation().isDone());
        for (Map.Entry<Long, Pending> entry : new TreeMap<>(sent).entrySet()) {
            if (entry.getValue().operation().isDone()) {
                var unused = remove(entry.getKey());
                isResendDue = true; // The next command must now tell the group not to wait for this one.
            }
        }
    }

    /** Counts a tick. Returns whether the commands in flight have stalled and are sent again. */
    boolean tick() {
        stalledTicks = sent.isEmpty() ? 0 : stalledTicks + 1;
        boolean isStalled = stalledTicks > 0 && stalledTicks % RESEND_TICKS == 0;
        isResendDue |= isStalled;
        return isStalled;
    }
}
