package carousel.blocks;

import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The replicated state of a lock: its holder and the queue of waiting requests. */
final class LockTable implements StateMachine {
    private static final int TICKET_BYTES = 2 * Integer.BYTES + Long.BYTES;

    /** One request for the lock. */
    record Ticket(GroupMember member, long number) {}

    /** The command that appends the sender's ticket to the queue, unless it is already queued. */
    static final byte ENQUEUE = 0;

    /** The command that removes the sender's ticket, whether it holds the lock or is waiting. */
    static final byte RELEASE = 1;

    /** Is notified when this member's copy of the lock table changes. */
    interface Watcher {
        /** Signals that the holder may have changed. */
        void changed();

        /** See {@link StateMachine#availabilityChanged}. */
        void availabilityChanged(boolean available);
    }

    private final Watcher watcher;
    private final Set<Ticket> tickets = new LinkedHashSet<>();
    private @Nullable Ticket first;
    private long token;

    LockTable(Watcher watcher) {
        this.watcher = watcher;
    }

    static ByteBuffer command(byte kind, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).flip();
    }

    /** Returns the holder's ticket, or null if the lock is free. Called by the watcher. */
    @Nullable
    Ticket holder() {
        return first;
    }

    /** Returns the holder's fencing token. */
    long token() {
        return token;
    }

    List<Ticket> tickets() {
        return List.copyOf(tickets);
    }

    @Override
    public byte[] apply(GroupMember sender, long stamp, ByteBuffer command) {
        byte kind = command.get();
        Ticket ticket = new Ticket(sender, command.getLong());
        if (kind == ENQUEUE) {
            tickets.add(ticket);
        } else {
            tickets.remove(ticket);
        }
        updateHolder(stamp);
        return new byte[0];
    }

    @Override
    public void membersChanged(List<GroupMember> members, long stamp) {
        tickets.removeIf(ticket -> !members.contains(ticket.member()));
        updateHolder(stamp);
    }

    private void updateHolder(long stamp) {
        Ticket next = tickets.isEmpty() ? null : tickets.iterator().next();
        if (next != null && !next.equals(first)) {
            token = stamp;
        }
        first = next;
        watcher.changed();
    }

    @Override
    public void availabilityChanged(boolean available) {
        watcher.availabilityChanged(available);
    }

    @Override
    public byte[] save() {
        ByteBuffer saved =
                ByteBuffer.allocate(Long.BYTES + tickets.size() * TICKET_BYTES).putLong(token);
        for (Ticket ticket : tickets) {
            saved.putInt(ticket.member().nodeId())
                    .putInt(ticket.member().processId())
                    .putLong(ticket.number());
        }
        return saved.array();
    }

    @Override
    public void load(byte[] saved) {
        ByteBuffer bytes = ByteBuffer.wrap(saved);
        token = bytes.getLong();
        List<Ticket> loaded = new ArrayList<>();
        while (bytes.hasRemaining()) {
            loaded.add(new Ticket(new GroupMember(bytes.getInt(), bytes.getInt()), bytes.getLong()));
        }
        tickets.clear();
        tickets.addAll(loaded);
        first = loaded.isEmpty() ? null : loaded.get(0);
        watcher.changed();
    }
}
