package carousel.blocks.internal.objects;

import carousel.text.wire.Decoder;
import carousel.text.wire.Encoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the {@link ObjectMachine}, in the encoding of {@link Encoder}. Commands are stored on disk, so a
 * change needs a new kind.
 *
 * <pre>
 * u8 1  PUT              string table, string key, i64 limit, u8 flags, array expected, array value
 * u8 2  ADD              string table, string key, i64 limit, i64 delta
 * u8 3  ENQUEUE          string lock, i64 ticket number
 * u8 4  ENQUEUE_IF_FREE  the same
 * u8 5  RELEASE          the same
 * result of PUT and ADD  array previous value; or no bytes if the state would exceed the limit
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
        return entry(PUT, table, key, limitBytes)
                .putByte(flags)
                .putNullableBytes(expected)
                .putNullableBytes(value)
                .toBuffer();
    }

    /** Returns a command that adds to an entry that holds a {@linkplain #encodeCount count}. */
    public static ByteBuffer add(String table, String key, long limitBytes, long delta) {
        return entry(ADD, table, key, limitBytes).putLong(delta).toBuffer();
    }

    private static Encoder entry(byte kind, String table, String key, long limitBytes) {
        return new Encoder().putByte(kind).putString(table).putString(key).putLong(limitBytes);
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

    /** Returns whether the result of a put or add reports that the state is full. */
    public static boolean isFull(byte[] result) {
        return result.length == 0;
    }

    /** Returns the value that a put or add has found. */
    public static byte @Nullable [] previous(byte[] result) {
        return new Decoder(result).getNullableBytes();
    }

    /** Encodes the value of a counter. Zero is an absent entry, so a new counter needs no command. */
    public static byte @Nullable [] encodeCount(long count) {
        return count == 0 ? null : new Encoder().putLong(count).toArray();
    }

    /** Reverses {@link #encodeCount}. */
    public static long decodeCount(byte @Nullable [] value) {
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }
}
