package carousel.blocks.internal.objects;

import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.objects.SharedState.Ephemeral;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.text.wire.Decoder;
import carousel.text.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies {@link ObjectCommands} to a {@link SharedState}. It runs no application code and never blocks. */
public final class ObjectMachine implements Machine {
    private static final byte[] NO_RESULT = {};

    /** Learns of changes on the machine's thread, after {@link #state} shows them. Its methods must not block. */
    public interface Observer {
        /** Reports that one entry may have changed. */
        void entryChanged(String table, String key);

        /** Reports that a lock has a new holder. */
        void lockGranted(String name, Ticket holder);

        /** Reports that a snapshot has replaced the whole state. */
        void replaced();

        /** See {@link Machine#available}. */
        void available(ReplicaMember self);

        /** See {@link Machine#unavailable}. */
        void unavailable();
    }

    private final Observer observer;

    /** Written only by the machine's thread. */
    private volatile SharedState state = SharedState.EMPTY;

    /** Creates a machine with an empty state. */
    public ObjectMachine(Observer observer) {
        this.observer = observer;
    }

    /** Returns the current state. Any thread may call this method. */
    public SharedState state() {
        return state;
    }

    @Override
    public byte[] apply(ReplicaMember sender, long stamp, ByteBuffer bytes) {
        Decoder command = new Decoder(bytes);
        int kind = command.getByte();
        return switch (kind) {
            case ObjectCommands.PUT, ObjectCommands.ADD -> changeEntry(kind, sender, command);
            case ObjectCommands.ENQUEUE, ObjectCommands.ENQUEUE_IF_FREE, ObjectCommands.RELEASE -> {
                changeLock(kind, command.getString(), new Ticket(command.getLong(), sender), stamp);
                yield NO_RESULT;
            }
            // A runtime exception would skip a command that newer members apply. An error makes this member leave.
            default ->
                throw new LinkageError("A command of the unknown kind " + kind + " was sent by " + sender.address()
                        + ". That member runs a newer release, so upgrade this one.");
        };
    }

    private byte[] changeEntry(int kind, ReplicaMember sender, Decoder command) {
        String table = command.getString();
        String key = command.getString();
        long limitBytes = command.getLong();
        byte[] previous = state.table(table).get(key);
        boolean fits = true;
        if (kind == ObjectCommands.ADD) {
            byte[] sum = ObjectCommands.encodeCount(ObjectCommands.decodeCount(previous) + command.getLong());
            fits = set(table, key, sum, null, limitBytes);
        } else {
            int flags = command.getByte();
            byte[] expected = command.getNullableBytes();
            byte[] value = command.getNullableBytes();
            if ((flags & ObjectCommands.CONDITIONAL) == 0 || Arrays.equals(previous, expected)) {
                fits = set(table, key, value, (flags & ObjectCommands.EPHEMERAL) == 0 ? null : sender, limitBytes);
            }
        }
        return fits ? new Encoder().putNullableBytes(previous).toArray() : NO_RESULT;
    }

    /** Returns false if the change would grow the state beyond the limit. A state above the limit can still shrink. */
    private boolean set(
            String table, String key, byte @Nullable [] value, @Nullable ReplicaMember owner, long limitBytes) {
        SharedState next = state.withEntry(table, key, value);
        if (owner != null && value != null) {
            next = next.withOwner(table, key, owner);
        }
        if (next.bytes() > limitBytes && next.bytes() > state.bytes()) {
            return false;
        }
        state = next;
        observer.entryChanged(table, key);
        return true;
    }

    private void changeLock(int kind, String name, Ticket ticket, long stamp) {
        LockQueue queue = state.lock(name);
        if (kind == ObjectCommands.RELEASE) {
            setLock(name, queue.without(ticket::equals, stamp));
        } else if (kind == ObjectCommands.ENQUEUE || queue.holder() == null) {
            setLock(name, queue.with(ticket, stamp));
        }
    }

    private void setLock(String name, LockQueue queue) {
        LockQueue before = state.lock(name);
        state = state.withLock(name, queue);
        Ticket holder = queue.holder();
        if (holder != null && !holder.equals(before.holder())) {
            observer.lockGranted(name, holder);
        }
    }

    @Override
    public void membersChanged(List<ReplicaMember> members, long stamp) {
        Set<ReplicaMember> present = Set.copyOf(members);
        // Entries go first, so that the next holder of a lock does not see those of a departed holder.
        for (Map.Entry<String, Ephemeral> entry : state.ephemerals().entries()) {
            Ephemeral ephemeral = entry.getValue();
            if (!present.contains(ephemeral.owner())) {
                set(ephemeral.table(), ephemeral.key(), null, null, Long.MAX_VALUE);
            }
        }
        for (Map.Entry<String, LockQueue> lock : state.locks().entries()) {
            setLock(lock.getKey(), lock.getValue().without(ticket -> !present.contains(ticket.member()), stamp));
        }
    }

    @Override
    public void available(ReplicaMember self) {
        observer.available(self);
    }

    @Override
    public void unavailable() {
        observer.unavailable();
    }

    @Override
    public Snapshot snapshot() {
        return new StateChunks.Writer(state);
    }

    @Override
    public Restore restore() {
        return new StateChunks.Reader(restored -> {
            state = restored;
            observer.replaced();
        });
    }
}
