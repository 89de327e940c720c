package carousel.blocks.internal.objects;

import carousel.blocks.internal.objects.Expiries.Expiry;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds and evaluates the command TRANSACTION of {@link ObjectCommands}. Its steps follow each other up to its end.
 *
 * <pre>
 * u8 1  IF_HELD   string lock, i64 fencing token
 * u8 2  IF_VALUE  string table, string key, array expected; null stands for an absent key
 * u8 3  SET       string table, string key, array value; null removes the key
 * u8 4  EXPIRING  the fields of SET, i64 time to live in ms
 * </pre>
 */
public final class TransactionCommand {
    private static final byte IF_HELD = 1;
    private static final byte IF_VALUE = 2;
    private static final byte SET = 3;
    private static final byte EXPIRING = 4;

    private final Encoder out = new Encoder(256);

    /** Starts a command without steps. */
    public TransactionCommand(long limitBytes) {
        out.putByte(ObjectCommands.TRANSACTION).putLong(limitBytes);
    }

    public void ifHeld(String lock, long token) {
        out.putByte(IF_HELD).putString(lock).putLong(token);
    }

    public void ifValue(String table, String key, byte @Nullable [] expected) {
        out.putByte(IF_VALUE).putString(table).putString(key).putNullableBytes(expected);
    }

    public void set(String table, String key, byte @Nullable [] value) {
        out.putByte(SET).putString(table).putString(key).putNullableBytes(value);
    }

    public void setExpiring(String table, String key, byte[] value, long timeToLiveMillis) {
        out.putByte(EXPIRING).putString(table).putString(key).putBytes(value).putLong(timeToLiveMillis);
    }

    /** Returns a view of the command so far. */
    public ByteBuffer toBuffer() {
        return out.toBuffer();
    }

    /**
     * Returns the state after the writes, or null if a condition is false. Nothing is published, so the caller can
     * still discard the result.
     *
     * @param written receives the table and the key of each write, even if a later condition is false
     */
    static @Nullable SharedState evaluate(
            SharedState before, long stamp, Decoder steps, BiConsumer<String, String> written) {
        SharedState after = before;
        while (steps.hasRemaining()) {
            // Conditions read the state before the transaction, so their position among the writes does not matter.
            int kind = steps.getByte();
            switch (kind) {
                case IF_HELD -> {
                    // The token identifies one grant. The same member holding the lock again has another token.
                    if (!before.lock(steps.getString()).isHeldWith(steps.getLong())) {
                        return null;
                    }
                }
                case IF_VALUE -> {
                    byte[] actual = before.table(steps.getString()).get(steps.getString());
                    if (!Arrays.equals(actual, steps.getNullableBytes())) {
                        return null;
                    }
                }
                case SET, EXPIRING -> {
                    String table = steps.getString();
                    String key = steps.getString();
                    after = after.withEntry(table, key, steps.getNullableBytes());
                    if (kind == EXPIRING) {
                        after = after.withExpiry(new Expiry(table, key, stamp, steps.getLong()));
                    }
                    written.accept(table, key);
                }
                default ->
                    throw ObjectCommands.unknown("A member has sent a transaction step of the unknown kind " + kind);
            }
        }
        return after;
    }
}
