package carousel.blocks.internal.objects;

import carousel.blocks.internal.objects.Expiries.Expiry;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.objects.SharedState.Ephemeral;
import carousel.blocks.internal.objects.SharedState.Staging;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Decoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link ObjectCommands} to a {@link SharedState}. It runs no application code and never blocks.
 *
 * <p>A command builds its new state aside and publishes it with one assignment. Readers on other threads therefore see
 * all of a transaction or a restore or none of it, and a rejected command needs no undo.
 */
public final class ObjectMachine implements Machine {
    /** The limit of the requests for all locks. Each needs 200 to 450 bytes. It is a rule of the replicated log. */
    public static final int MAX_TICKETS = 100_000;

    private static final int MAX_BRIEF_BYTES = 4 << 10;
    private static final byte[] NO_RESULT = {};
    private static final byte[] ACCEPTED = {1};
    private static final byte[] DECLINED = {0};

    /**
     * Learns of changes on the thread that applies them, after {@link #state} shows them. Its methods must not block.
     */
    public interface Observer {
        /** Reports all keys of a table that one command may have changed, each once. */
        void entriesChanged(String table, Collection<String> keys);

        /** Returns whether a change of a table has listeners, of which there can be any number. Thread-safe. */
        default boolean isWatched(String table) {
            return false;
        }

        /** Reports a new version of the expiries, and the member whose advance of the clock caused it, if any. */
        default void expiriesChanged(Expiries expiries, @Nullable ReplicaMember advancer) {}

        /** Reports that a lock has a new holder. */
        void lockGranted(String name, Ticket holder);

        /** Reports that an operator has ended a grant. */
        void lockRevoked(Ticket formerHolder);

        /** Reports that a snapshot or a restore has replaced the whole state. */
        void replaced();

        /** See {@link Machine#available}. */
        void available(ReplicaMember self);

        /** See {@link Machine#unavailable}. */
        void unavailable();
    }

    private final Observer observer;
    private final MemoryLimits limits;

    /** Written only by the replica's calls, which never overlap. */
    private volatile SharedState state = SharedState.EMPTY;

    /** The number of tickets in all queues of {@link #state}. */
    private int tickets;

    /** Selects between the meaning of a command in this release and in 0.8.0, whose logs must replay as before. */
    private boolean isUpgraded;

    /** Creates a machine with an empty state, which may grow to any size. */
    public ObjectMachine(Observer observer) {
        this(observer, new MemoryLimits(Long.MAX_VALUE));
    }

    /** Creates a machine with an empty state. It stops its member before the state fills the heap. */
    public ObjectMachine(Observer observer, MemoryLimits limits) {
        this.observer = observer;
        this.limits = limits;
    }

    /** Returns the current state. Any thread may call this method. */
    public SharedState state() {
        return state;
    }

    @Override
    public void setUpgraded(boolean upgraded) {
        isUpgraded = upgraded;
    }

    @Override
    public boolean isHandOver(byte[] command) {
        String lock = command.length > 0 && command[0] == ObjectCommands.RELEASE ? ObjectCommands.name(command) : null;
        return lock != null && state.lock(lock).passesToAnotherMember();
    }

    @Override
    public boolean isBrief(byte[] command) {
        if (command.length == 0 || command.length > MAX_BRIEF_BYTES) {
            return false;
        }
        return switch (command[0]) {
            case ObjectCommands.ENQUEUE, ObjectCommands.ENQUEUE_IF_FREE, ObjectCommands.RELEASE -> true;
            case ObjectCommands.PUT, ObjectCommands.PUT_EXPIRING, ObjectCommands.ADD -> {
                String table = ObjectCommands.name(command);
                yield table != null && !observer.isWatched(table);
            }
            default -> false;
        };
    }

    @Override
    public byte[] apply(ReplicaMember sender, long revision, ByteBuffer bytes) {
        Decoder command = new Decoder(bytes);
        int kind = command.getByte();
        Expiries before = state.expiries();
        byte[] result = execute(kind, sender, revision, command);
        Staging staging = state.staging();
        limits.requireHeapFor(
                Math.max(state.bytes(), staging == null ? 0 : staging.entries().bytes()));
        Expiries after = state.expiries();
        if (!after.equals(before)) {
            observer.expiriesChanged(after, kind == ObjectCommands.ADVANCE_CLOCK ? sender : null);
        }
        return result;
    }

    private byte[] execute(int kind, ReplicaMember sender, long revision, Decoder command) {
        return switch (kind) {
            case ObjectCommands.PUT, ObjectCommands.PUT_EXPIRING, ObjectCommands.ADD ->
                changeEntry(kind, sender, revision, command);
            case ObjectCommands.ADVANCE_CLOCK -> {
                advanceClock(revision, command);
                yield NO_RESULT;
            }
            case ObjectCommands.ENQUEUE, ObjectCommands.ENQUEUE_IF_FREE, ObjectCommands.RELEASE ->
                changeLock(kind, command.getString(), new Ticket(command.getLong(), sender), revision);
            case ObjectCommands.TRANSACTION -> transact(sender, revision, command);
            case ObjectCommands.FORCE_RELEASE ->
                forceRelease(command.getList(Decoder::getString), command.getLong(), revision);
            case ObjectCommands.RESTORE_BEGIN,
                    ObjectCommands.RESTORE_STAGE,
                    ObjectCommands.RESTORE_SWAP,
                    ObjectCommands.RESTORE_ABORT -> restoreBackup(kind, sender, revision, command);
            default ->
                throw ObjectCommands.unknown(
                        "A command of the unknown kind " + kind + " was sent by " + sender.address());
        };
    }

    private byte[] changeEntry(int kind, ReplicaMember sender, long revision, Decoder command) {
        String name = command.getString();
        String key = command.getString();
        long limitBytes = command.getLong();
        SharedState before = state;
        Tree.Place<byte[]> place = before.table(name).find(key);
        byte[] previous = place.value();
        byte[] value;
        int flags = 0;
        if (kind == ObjectCommands.ADD) {
            value = ObjectCommands.encodeCount(ObjectCommands.decodeCount(previous) + command.getLong());
        } else {
            flags = command.getByte();
            byte[] expected = command.getNullableBytes();
            if ((flags & ObjectCommands.CONDITIONAL) != 0 && !Arrays.equals(previous, expected)) {
                return ObjectCommands.encodePrevious(previous); // The sender repeats the comparison.
            }
            value = command.getNullableBytes();
        }
        boolean isUpdate = isUpgraded && flags == ObjectCommands.CONDITIONAL && previous != null && value != null;
        SharedState next = isUpdate ? before.withValue(name, place, value) : before.withEntry(name, place, value);
        if (kind == ObjectCommands.PUT_EXPIRING) {
            next = next.withExpiry(new Expiry(name, place.key(), revision, command.getLong()));
        } else if ((flags & ObjectCommands.EPHEMERAL) != 0 && value != null) {
            next = next.withOwner(name, key, sender);
        }
        if (!fits(next, limitBytes)) {
            return NO_RESULT;
        }
        state = next;
        observer.entriesChanged(name, List.of(key));
        return ObjectCommands.encodePrevious(previous);
    }

    private void advanceClock(long revision, Decoder command) {
        if (command.getLong() != state.expiries().clockRevision()) {
            return;
        }
        int limit = isUpgraded ? Expiries.MAX_PER_ADVANCE : Integer.MAX_VALUE;
        Expiries advanced =
                state.expiries().withClock(command.getLong(), revision).withStarted(command.getLong(), limit);
        SharedState next = state.withExpiries(advanced, 0);
        Map<String, List<String>> removed = new LinkedHashMap<>();
        for (Expiry expiry : advanced.ended(limit)) {
            next = next.withEntry(expiry.table(), expiry.key(), null);
            removed.computeIfAbsent(expiry.table(), name -> new ArrayList<>()).add(expiry.key());
        }
        state = next;
        removed.forEach(observer::entriesChanged);
    }

    /** Returns false if a change would grow the state beyond the limit. A state above the limit can still shrink. */
    private boolean fits(SharedState next, long limitBytes) {
        return next.bytes() <= limitBytes || next.bytes() <= state.bytes();
    }

    private byte[] transact(ReplicaMember sender, long revision, Decoder command) {
        long limitBytes = command.getLong();
        Map<String, Set<String>> written = new LinkedHashMap<>();
        SharedState next = TransactionCommand.evaluate(
                state,
                new TransactionCommand.Context(sender, revision, isUpgraded),
                command,
                (table, key) -> written.computeIfAbsent(table, name -> new LinkedHashSet<>())
                        .add(key));
        if (next == null) {
            return DECLINED;
        }
        // Only the final size counts, so a transaction can move a value to another key in a full state.
        if (!fits(next, limitBytes)) {
            return NO_RESULT;
        }
        state = next;
        written.forEach(observer::entriesChanged);
        return ACCEPTED;
    }

    private byte[] forceRelease(List<String> names, long token, long revision) {
        byte[] result = DECLINED;
        for (String name : names) {
            LockQueue queue = state.lock(name);
            // The operator saw an older state. The token keeps the command from hitting a later holder.
            if (queue.isHeldWith(token)) {
                setLock(name, queue.withoutHolder(revision));
                observer.lockRevoked(Objects.requireNonNull(queue.holder()));
                result = ACCEPTED;
            }
        }
        return result;
    }

    private byte[] restoreBackup(int kind, ReplicaMember sender, long revision, Decoder command) {
        SharedState next = RestoreCommands.evaluate(state, kind, sender, revision, command);
        if (next == null) {
            return DECLINED;
        }
        state = next;
        if (kind == ObjectCommands.RESTORE_SWAP) {
            countTickets();
            observer.replaced();
        }
        return ACCEPTED;
    }

    private byte[] changeLock(int kind, String name, Ticket ticket, long revision) {
        LockQueue queue = state.lock(name);
        if (kind == ObjectCommands.RELEASE) {
            setLock(name, queue.without(ticket, revision));
        } else if (kind == ObjectCommands.ENQUEUE || queue.holder() == null) {
            if (isUpgraded && tickets >= MAX_TICKETS && !queue.contains(ticket)) {
                return DECLINED;
            }
            setLock(name, queue.with(ticket, revision));
        }
        return NO_RESULT;
    }

    private void countTickets() {
        tickets = 0;
        for (Map.Entry<String, LockQueue> lock : state.locks().entries()) {
            tickets += lock.getValue().size();
        }
    }

    private void setLock(String name, LockQueue queue) {
        LockQueue before = state.lock(name);
        state = state.withLock(name, queue);
        tickets += queue.size() - before.size();
        Ticket holder = queue.holder();
        if (holder != null && !holder.equals(before.holder())) {
            observer.lockGranted(name, holder);
        }
    }

    @Override
    public void membersChanged(List<ReplicaMember> members, long revision) {
        Set<ReplicaMember> present = Set.copyOf(members);
        Staging staging = state.staging();
        if (staging != null && !present.contains(staging.owner())) {
            state = state.withStaging(null); // No command of a departed member is applied, so the swap cannot follow.
        }
        // Entries go first, so that the next holder of a lock does not see those of a departed holder.
        for (Map.Entry<String, Ephemeral> entry : state.ephemerals().entries()) {
            Ephemeral ephemeral = entry.getValue();
            if (!present.contains(ephemeral.owner())) {
                state = state.withEntry(ephemeral.table(), ephemeral.key(), null);
                observer.entriesChanged(ephemeral.table(), List.of(ephemeral.key()));
            }
        }
        for (Map.Entry<String, LockQueue> lock : state.locks().entries()) {
            setLock(lock.getKey(), lock.getValue().withoutAll(ticket -> !present.contains(ticket.member()), revision));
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
        return new StateChunks.Reader(state, limits, restored -> {
            state = restored;
            countTickets();
            observer.expiriesChanged(restored.expiries(), null);
            observer.replaced();
        });
    }
}
