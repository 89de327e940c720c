package carousel.blocks.internal.objects;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the {@link ObjectMachine}, in the encoding of {@link Encoder}. Commands are stored on disk, so a
 * change needs a new kind, or must depend on {@link ObjectMachine#setUpgraded}.
 *
 * <pre>
 * u8  1  PUT              string table, string key, i64 limit, u8 flags, array expected, array value
 * u8  2  ADD              string table, string key, i64 limit, i64 delta
 * u8  3  ENQUEUE          string lock, i64 ticket number
 * u8  4  ENQUEUE_IF_FREE  the same
 * u8  5  RELEASE          the same
 * u8  6  TRANSACTION      i64 limit, the steps of a {@link TransactionCommand}
 * u8  7  FORCE_RELEASE    list of string locks, i64 fencing token
 * u8  8  RESTORE_BEGIN    i64 id; see {@link RestoreCommands}
 * u8  9  RESTORE_STAGE    i64 id, an {@link EntryBatch}
 * u8 10  RESTORE_SWAP     i64 id
 * u8 11  RESTORE_ABORT    i64 id
 * u8 12  PUT_EXPIRING     the fields of PUT, i64 time to live in ms
 * u8 13  ADVANCE_CLOCK    i64 revision of the previous value, i64 value in ms, i64 revision of the last write seen
 * result of 1, 2 and 12   array previous value; or no bytes if the state would exceed the limit
 * result of 6 to 11       u8 1 if it took effect, otherwise 0; or no bytes if the state would exceed the limit
 * </pre>
 *
 * <p>The limit of the state's size is part of the command, so that members with different limits still agree.
 */
public final class ObjectCommands {
    /** The flag of a put that takes effect only if the entry has the expected value, or is absent if that is null. */
    public static final int CONDITIONAL = 1;

    /** The flag of a put that makes the sender the owner of the entry. */
    public static final int EPHEMERAL = 2;

    static final byte PUT = 1;
    static final byte ADD = 2;
    static final byte ENQUEUE = 3;
    static final byte ENQUEUE_IF_FREE = 4;
    static final byte RELEASE = 5;
    static final byte TRANSACTION = 6;
    static final byte FORCE_RELEASE = 7;
    static final byte RESTORE_BEGIN = 8;
    static final byte RESTORE_STAGE = 9;
    static final byte RESTORE_SWAP = 10;
    static final byte RESTORE_ABORT = 11;
    static final byte PUT_EXPIRING = 12;
    static final byte ADVANCE_CLOCK = 13;

    /** The size of a put without the contents of its strings and arrays. An add is shorter. */
    private static final int PUT_OVERHEAD_BYTES = 2 + Long.BYTES + 4 * Integer.BYTES;

    /** A change of a lock's queue. Repeating it has no further effect. */
    public enum LockAction {
        /** Appends the ticket. */
        ENQUEUE,
        /** Appends the ticket if it gets the lock immediately. */
        ENQUEUE_IF_FREE,
        /** Removes the ticket, whether it holds the lock or waits. */
        RELEASE
    }

    private ObjectCommands() {}

    /** Returns a command that sets an entry, or removes it if the value is null. */
    public static ByteBuffer put(
            String table, String key, long limitBytes, int flags, byte @Nullable [] expected, byte @Nullable [] value) {
        return entry(PUT, table, key, limitBytes, length(expected) + length(value))
                .putByte(flags)
                .putNullableBytes(expected)
                .putNullableBytes(value)
                .toBuffer();
    }

    /** Returns a command like {@link #put} for an entry with a time to live. Its condition is an absent key. */
    public static ByteBuffer putExpiring(
            String table, String key, long limitBytes, int flags, byte[] value, long timeToLiveMillis) {
        return entry(PUT_EXPIRING, table, key, limitBytes, value.length + Long.BYTES)
                .putByte(flags)
                .putNullableBytes(null)
                .putNullableBytes(value)
                .putLong(timeToLiveMillis)
                .toBuffer();
    }

    /** Returns a command that sets the clock of the {@link Expiries}, unless another one has set it since. */
    static ByteBuffer advanceClock(long previousRevision, long clockMillis, long seenRevision) {
        return new Encoder()
                .putByte(ADVANCE_CLOCK)
                .putLong(previousRevision)
                .putLong(clockMillis)
                .putLong(seenRevision)
                .toBuffer();
    }

    /** Returns a command that adds to an entry that holds a {@linkplain #encodeCount count}. */
    public static ByteBuffer add(String table, String key, long limitBytes, long delta) {
        return entry(ADD, table, key, limitBytes, 0).putLong(delta).toBuffer();
    }

    /** Starts a command in a buffer that has to grow only for names that are not ASCII. */
    private static Encoder entry(byte kind, String table, String key, long limitBytes, int valueBytes) {
        return new Encoder(PUT_OVERHEAD_BYTES + table.length() + key.length() + valueBytes)
                .putByte(kind)
                .putString(table)
                .putString(key)
                .putLong(limitBytes);
    }

    private static int length(byte @Nullable [] value) {
        return value == null ? 0 : value.length;
    }

    /** Returns a command about one of the sender's tickets. */
    public static ByteBuffer lock(LockAction action, String name, long number) {
        byte kind = switch (action) {
            case ENQUEUE -> ENQUEUE;
            case ENQUEUE_IF_FREE -> ENQUEUE_IF_FREE;
            case RELEASE -> RELEASE;
        };
        return new Encoder().putByte(kind).putString(name).putLong(number).toBuffer();
    }

    /** Returns the table or the lock with which a command begins, or null if the command is malformed. */
    static @Nullable String name(byte[] command) {
        try {
            return new Decoder(ByteBuffer.wrap(command, 1, command.length - 1)).getString();
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns whether a {@link #lock} command was rejected because of {@link ObjectMachine#MAX_TICKETS}. */
    public static boolean hasTooManyTickets(byte[] result) {
        return result.length > 0;
    }

    /** Returns a command that ends the grants of these locks that have the token, whichever member holds them. */
    public static ByteBuffer forceRelease(List<String> locks, long token) {
        return new Encoder()
                .putByte(FORCE_RELEASE)
                .putList(locks, (lock, to) -> to.putString(lock))
                .putLong(token)
                .toBuffer();
    }

    /** Returns whether a transaction, a forced release or a command of a restore took effect. */
    public static boolean isAccepted(byte[] result) {
        return result.length == 1 && result[0] == 1;
    }

    /** Returns the result of a put or add that has found this value. */
    static byte[] encodePrevious(byte @Nullable [] previous) {
        ByteBuffer result = ByteBuffer.allocate(Integer.BYTES + length(previous));
        return (previous == null
                        ? result.putInt(-1)
                        : result.putInt(previous.length).put(previous))
                .array();
    }

    /**
     * Returns the error for input from a newer release. A runtime exception would skip a command that newer members
     * apply, and the states would diverge. An error makes this member leave.
     */
    static LinkageError unknown(String finding) {
        return new LinkageError(finding + ". That member runs a newer release, so upgrade this one.");
    }

    /** Returns whether the result of a put, an add or a transaction reports that the state is full. */
    public static boolean isFull(byte[] result) {
        return result.length == 0;
    }

    /** Returns the value that a put or add has found. */
    public static byte @Nullable [] previous(byte[] result) {
        return new Decoder(result).getNullableBytes();
    }

    /** Encodes the value of a counter. Zero is an absent entry, so a new counter needs no command. */
    public static byte @Nullable [] encodeCount(long count) {
        return count == 0
                ? null
                : ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    /** Reverses {@link #encodeCount}. */
    public static long decodeCount(byte @Nullable [] value) {
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }
}
