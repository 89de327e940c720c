package carousel.blocks.internal.objects;

import static java.util.Collections.emptyIterator;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.objects.Expiries.Expiry;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.objects.SharedState.Ephemeral;
import carousel.blocks.internal.objects.SharedState.Staging;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot format of a {@link SharedState}. Snapshots are stored on disk, so a change needs a new kind of record.
 * Each chunk is a sequence of whole records in the encoding of {@link Encoder}.
 *
 * <pre>
 * u8 1  TABLE      string name; applies to the entries that follow
 * u8 2  ENTRY      string key, array value
 * u8 3  EPHEMERAL  string table, string key, member owner; follows its entry
 * u8 4  TICKET     i64 number, member
 * u8 5  LOCK       string name, i64 token; takes the tickets since the previous lock
 * u8 6  STAGING    i64 id, member owner; the tables that follow are those of a restore in progress
 * u8 7  CLOCK      i64 value in ms, i64 revision; only if an entry has a time to live
 * u8 8  EXPIRY     string table, string key, i64 revision, i64 ms; follows its entry and the clock
 * member           i32 node id, i32 process id, i64 incarnation
 * </pre>
 */
final class StateChunks {
    private static final byte TABLE = 1;
    private static final byte ENTRY = 2;
    private static final byte EPHEMERAL = 3;
    private static final byte TICKET = 4;
    private static final byte LOCK = 5;
    private static final byte STAGING = 6;
    private static final byte CLOCK = 7;
    private static final byte EXPIRY = 8;

    private StateChunks() {}

    /** Encodes one chunk at a time, so that it needs no more memory than that. */
    static final class Writer implements ChunkedSnapshots.Snapshot {
        private final Iterator<Map.Entry<String, Ephemeral>> ephemerals;
        private final Iterator<Map.Entry<String, LockQueue>> locks;
        private Iterator<Map.Entry<String, Tree<byte[]>>> tables;
        private Iterator<Map.Entry<String, byte[]>> entries = emptyIterator();
        private Iterator<Ticket> tickets = emptyIterator();
        private Map.@Nullable Entry<String, LockQueue> lock;
        private @Nullable Staging staging;

        /** The expiries of the current tables, until their clock has been written. */
        private Expiries clock;

        private Iterator<Map.Entry<String, Expiry>> expiries = emptyIterator();

        Writer(SharedState state) {
            tables = state.tables().entries().iterator();
            ephemerals = state.ephemerals().entries().iterator();
            locks = state.locks().entries().iterator();
            staging = state.staging();
            clock = state.expiries();
        }

        @Override
        public byte @Nullable [] nextChunk() {
            Encoder chunk = new Encoder();
            boolean hasMore = true;
            while (hasMore && chunk.size() < ChunkedSnapshots.CHUNK_BYTES) {
                hasMore = advance(chunk);
            }
            return chunk.size() == 0 ? null : chunk.toArray();
        }

        /** Writes at most one record. Returns false at the end of the state. */
        private boolean advance(Encoder chunk) {
            if (entries.hasNext()) {
                Map.Entry<String, byte[]> entry = entries.next();
                chunk.putByte(ENTRY).putString(entry.getKey()).putNullableBytes(entry.getValue());
            } else if (tables.hasNext()) {
                Map.Entry<String, Tree<byte[]>> table = tables.next();
                chunk.putByte(TABLE).putString(table.getKey());
                entries = table.getValue().entries().iterator();
            } else if (!clock.isEmpty()) {
                chunk.putByte(CLOCK).putLong(clock.clockMillis()).putLong(clock.clockRevision());
                expiries = clock.entries().iterator();
                clock = Expiries.NONE;
            } else if (expiries.hasNext()) {
                Expiry expiry = expiries.next().getValue();
                chunk.putByte(EXPIRY)
                        .putString(expiry.table())
                        .putString(expiry.key())
                        .putLong(expiry.revision())
                        .putLong(expiry.millis());
            } else if (ephemerals.hasNext()) {
                Ephemeral entry = ephemerals.next().getValue();
                put(chunk.putByte(EPHEMERAL).putString(entry.table()).putString(entry.key()), entry.owner());
            } else if (tickets.hasNext()) {
                Ticket ticket = tickets.next();
                put(chunk.putByte(TICKET).putLong(ticket.number()), ticket.member());
            } else if (lock != null) {
                chunk.putByte(LOCK)
                        .putString(lock.getKey())
                        .putLong(lock.getValue().token());
                lock = null;
            } else if (locks.hasNext()) {
                lock = locks.next();
                tickets = lock.getValue().tickets().iterator();
            } else if (staging != null) {
                put(chunk.putByte(STAGING).putLong(staging.id()), staging.owner());
                tables = staging.entries().tables().entries().iterator();
                clock = staging.entries().expiries();
                staging = null;
            } else {
                return false;
            }
            return true;
        }

        private static void put(Encoder chunk, ReplicaMember member) {
            chunk.putInt(member.address().nodeId())
                    .putInt(member.address().processId())
                    .putLong(member.incarnation());
        }
    }

    /** Builds a state from chunks, and passes it on when it is complete. */
    static final class Reader implements ChunkedSnapshots.Restore {
        private final MemoryLimits limits;
        private final Consumer<SharedState> target;

        /** The data that this member already has for the part that is being read. */
        private SharedState known;

        /** The part that is being read: first the visible state, and after a STAGING record the staged entries. */
        private SharedState state = SharedState.EMPTY;

        /** The visible state with an empty restore, or null before a STAGING record. */
        private @Nullable SharedState visible;

        private String table = "";
        private List<Ticket> tickets = new ArrayList<>();

        /** @param current the state that is replaced */
        Reader(SharedState current, MemoryLimits limits, Consumer<SharedState> target) {
            known = current;
            this.limits = limits;
            this.target = target;
        }

        @Override
        public void addChunk(byte[] chunk) {
            for (Decoder source = new Decoder(chunk); source.hasRemaining(); ) {
                int kind = source.getByte();
                switch (kind) {
                    case TABLE -> table = source.getString();
                    case ENTRY -> addEntry(source.getString(), source.getBytes());
                    case EPHEMERAL -> state = state.withOwner(source.getString(), source.getString(), member(source));
                    case CLOCK ->
                        state = state.withExpiries(Expiries.NONE.withClock(source.getLong(), source.getLong()), 0);
                    case EXPIRY ->
                        state = state.withExpiry(
                                new Expiry(source.getString(), source.getString(), source.getLong(), source.getLong()));
                    case TICKET -> tickets.add(new Ticket(source.getLong(), member(source)));
                    case LOCK -> {
                        state = state.withLock(source.getString(), LockQueue.of(tickets, source.getLong()));
                        tickets = new ArrayList<>();
                    }
                    case STAGING -> {
                        visible = state.withStaging(new Staging(source.getLong(), member(source), SharedState.EMPTY));
                        state = SharedState.EMPTY;
                        Staging begun = known.staging();
                        known = begun == null ? SharedState.EMPTY : begun.entries();
                    }
                    default ->
                        throw new IllegalArgumentException("The snapshot has a record of the unknown kind " + kind
                                + ". It was written by a newer release, so upgrade this member.");
                }
                limits.requireHeapFor(state.bytes());
            }
        }

        /**
         * Shares an unchanged entry with the current state. A member that falls behind during a restore would otherwise
         * hold the visible and the staged entries twice each, which is its whole heap.
         */
        private void addEntry(String key, byte[] value) {
            Tree.Place<byte[]> same = known.table(table).find(key);
            state = Arrays.equals(same.value(), value)
                    ? state.withEntry(table, same.key(), same.value())
                    : state.withEntry(table, key, value);
        }

        private static ReplicaMember member(Decoder source) {
            return new ReplicaMember(new GroupMember(source.getInt(), source.getInt()), source.getLong());
        }

        @Override
        public void finish() {
            if (visible == null) {
                target.accept(state);
            } else {
                Staging begun = Objects.requireNonNull(visible.staging());
                target.accept(visible.withStaging(new Staging(begun.id(), begun.owner(), state)));
            }
        }
    }
}
