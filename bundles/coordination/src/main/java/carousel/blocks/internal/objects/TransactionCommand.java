package carousel.blocks.internal.objects;

import carousel.blocks.internal.objects.Expiries.Expiry;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
 * u8 5  EPHEMERAL the fields of SET; the sender owns the entry
 * u8 6  ADD       string table, string key, i64 delta
 * </pre>
 */
public final class TransactionCommand {
    private static final byte IF_HELD = 1;
    private static final byte IF_VALUE = 2;
    private static final byte SET = 3;
    private static final byte EXPIRING = 4;
    private static final byte EPHEMERAL = 5;
    private static final byte ADD = 6;

    /** What a transaction depends on besides the state and its steps. */
    record Context(ReplicaMember sender, long revision, boolean isUpgraded) {}

    /** @param number the time to live or the delta */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Write(int kind, String table, String key, byte @Nullable [] value, long number) {}

    private final Encoder out = new Encoder(256);
    private boolean needsUpgrade;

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

    public void setEphemeral(String table, String key, byte[] value) {
        needsUpgrade = true;
        out.putByte(EPHEMERAL).putString(table).putString(key).putBytes(value);
    }

    public void add(String table, String key, long delta) {
        needsUpgrade = true;
        out.putByte(ADD).putString(table).putString(key).putLong(delta);
    }

    /** Returns whether the command has a step that release 0.8.0 lacks. */
    public boolean needsUpgrade() {
        return needsUpgrade;
    }

    /** Returns a view of the command so far. */
    public ByteBuffer toBuffer() {
        return out.toBuffer();
    }

    /**
     * Returns the state after the writes, or null if a condition is false. Nothing is published, so the caller can
     * still discard the result.
     *
     * @param written receives the table and the key of each write
     */
    static @Nullable SharedState evaluate(
            SharedState before, Context context, Decoder steps, BiConsumer<String, String> written) {
        // All conditions come first, so their position among the writes does not matter.
        List<Write> writes = new ArrayList<>();
        Set<String> compared = new HashSet<>();
        while (steps.hasRemaining()) {
            int kind = steps.getByte();
            switch (kind) {
                case IF_HELD -> {
                    // The token identifies one grant. The same member holding the lock again has another token.
                    if (!before.lock(steps.getString()).isHeldWith(steps.getLong())) {
                        return null;
                    }
                }
                case IF_VALUE -> {
                    String table = steps.getString();
                    String key = steps.getString();
                    byte[] expected = steps.getNullableBytes();
                    if (!Arrays.equals(before.table(table).get(key), expected)) {
                        return null;
                    }
                    if (expected != null && context.isUpgraded()) {
                        compared.add(SharedState.entryId(table, key));
                    }
                }
                case SET, EPHEMERAL ->
                    writes.add(new Write(kind, steps.getString(), steps.getString(), steps.getNullableBytes(), 0));
                case EXPIRING ->
                    writes.add(
                            new Write(kind, steps.getString(), steps.getString(), steps.getBytes(), steps.getLong()));
                case ADD -> writes.add(new Write(kind, steps.getString(), steps.getString(), null, steps.getLong()));
                default ->
                    throw ObjectCommands.unknown("A member has sent a transaction step of the unknown kind " + kind);
            }
        }
        SharedState after = before;
        for (Write write : writes) {
            after = apply(after, write, compared.contains(SharedState.entryId(write.table(), write.key())), context);
            written.accept(write.table(), write.key());
        }
        return after;
    }

    /** @param isCompared whether a condition is about the entry's value, which makes a plain write an update */
    private static SharedState apply(SharedState state, Write write, boolean isCompared, Context context) {
        String table = write.table();
        Tree.Place<byte[]> place = state.table(table).find(write.key());
        byte[] value = write.kind() == ADD
                ? ObjectCommands.encodeCount(ObjectCommands.decodeCount(place.value()) + write.number())
                : write.value();
        if (write.kind() == SET && isCompared && value != null) {
            return state.withValue(table, place, value);
        }
        SharedState next = state.withEntry(table, place, value);
        return switch (write.kind()) {
            case EXPIRING -> next.withExpiry(new Expiry(table, write.key(), context.revision(), write.number()));
            case EPHEMERAL -> next.withOwner(table, write.key(), context.sender());
            default -> next;
        };
    }
}
