package carousel.blocks.internal.machines;

import carousel.api.cpg.GroupMember;
import carousel.blocks.StateMachine;
import carousel.blocks.internal.objects.LockQueue;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The replicated state of a {@code ClusterLock}. Its encoding and its decisions must stay those of the previous
 * release, whose members share the group during a rolling upgrade.
 *
 * <pre>
 * command  u8 kind, i64 ticket number
 * state    i64 token; then i32 node id, i32 process id and i64 number for each ticket
 * </pre>
 */
public final class LockTable implements StateMachine {
    /** The command that appends the sender's ticket to the queue, unless it is already queued. */
    public static final byte ENQUEUE = 0;

    /** The command that removes the sender's ticket, whether it holds the lock or is waiting. */
    public static final byte RELEASE = 1;

    /** Is notified when this member's copy of the lock table changes. Its methods must not block. */
    public interface Watcher {
        /** Reports that the lock has a new holder. */
        void granted(Ticket holder);

        /** Reports that tickets may have been removed without a command of their member. */
        void replaced();

        /** See {@link StateMachine#availabilityChanged}. */
        void availabilityChanged(boolean available);
    }

    private final Watcher watcher;

    /** Written only by the state machine's thread. */
    private volatile LockQueue queue = LockQueue.FREE;

    public LockTable(Watcher watcher) {
        this.watcher = watcher;
    }

    public static ByteBuffer command(byte kind, long number) {
        return new Encoder().putByte(kind).putLong(number).toBuffer();
    }

    /**
     * Returns the owner of a member's tickets. It needs no incarnation, because {@code ReplicatedState} reports the
     * departure of one incarnation before the arrival of the next.
     */
    public static ReplicaMember owner(GroupMember member) {
        return new ReplicaMember(member, 0);
    }

    public LockQueue queue() {
        return queue;
    }

    @Override
    public byte[] apply(GroupMember sender, long stamp, ByteBuffer command) {
        byte kind = command.get();
        Ticket ticket = new Ticket(command.getLong(), owner(sender));
        Ticket before = queue.holder();
        LockQueue after = kind == ENQUEUE ? queue.with(ticket, stamp) : queue.without(ticket, stamp);
        queue = after;
        Ticket holder = after.holder();
        if (holder != null && !holder.equals(before)) {
            watcher.granted(holder);
        }
        return new byte[0];
    }

    @Override
    public void membersChanged(List<GroupMember> members, long stamp) {
        LockQueue after =
                queue.withoutAll(ticket -> !members.contains(ticket.member().address()), stamp);
        queue = after;
        watcher.replaced();
    }

    @Override
    public void availabilityChanged(boolean available) {
        watcher.availabilityChanged(available);
    }

    @Override
    public byte[] save() {
        Encoder saved = new Encoder().putLong(queue.token());
        for (Ticket ticket : queue.tickets()) {
            GroupMember member = ticket.member().address();
            saved.putInt(member.nodeId()).putInt(member.processId()).putLong(ticket.number());
        }
        return saved.toArray();
    }

    @Override
    public void load(byte[] saved) {
        ByteBuffer bytes = ByteBuffer.wrap(saved);
        long token = bytes.getLong();
        List<Ticket> tickets = new ArrayList<>();
        while (bytes.hasRemaining()) {
            ReplicaMember member = owner(new GroupMember(bytes.getInt(), bytes.getInt()));
            tickets.add(new Ticket(bytes.getLong(), member));
        }
        queue = LockQueue.of(tickets, token);
        watcher.replaced();
    }
}
