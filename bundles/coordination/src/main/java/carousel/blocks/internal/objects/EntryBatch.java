package carousel.blocks.internal.objects;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import org.jspecify.annotations.Nullable;

/**
 * Encodes entries of any tables. A backup file stores such batches, and a restore passes them through the log
 * unchanged, so the format must not change (replication-backup 1.2).
 *
 * <pre>
 * u8 1  TABLE     string name; starts each batch, and applies to the entries that follow
 * u8 2  ENTRY     string key, array value
 * u8 3  EXPIRING  the fields of ENTRY, i64 remaining time to live in ms
 * </pre>
 */
public final class EntryBatch {
    private static final byte TABLE = 1;
    private static final byte ENTRY = 2;
    private static final byte EXPIRING = 3;

    /** Receives the entries of a batch. */
    @FunctionalInterface
    public interface Visitor {
        /** Takes one entry. Its time to live is 0 if it is permanent. */
        void entry(String table, String key, byte[] value, long timeToLiveMillis);
    }

    private final Encoder out = new Encoder();
    private @Nullable String lastTable;

    /** Takes one entry. Its time to live is 0 if it is permanent. */
    public void add(String table, String key, byte[] value, long timeToLiveMillis) {
        if (!table.equals(lastTable)) {
            out.putByte(TABLE).putString(table);
            lastTable = table;
        }
        out.putByte(timeToLiveMillis == 0 ? ENTRY : EXPIRING).putString(key).putBytes(value);
        if (timeToLiveMillis != 0) {
            out.putLong(timeToLiveMillis);
        }
    }

    public int sizeBytes() {
        return out.size();
    }

    public byte[] toArray() {
        return out.toArray();
    }

    /**
     * Decodes the rest of the input as one batch.
     *
     * @throws IllegalArgumentException if an item is unknown, or an entry has no table
     * @throws java.nio.BufferUnderflowException if an item is incomplete
     */
    public static void read(Decoder in, Visitor visitor) {
        String table = null;
        while (in.hasRemaining()) {
            int kind = in.getByte();
            if (kind == TABLE) {
                table = in.getString();
            } else if ((kind == ENTRY || kind == EXPIRING) && table != null) {
                visitor.entry(table, in.getString(), in.getBytes(), kind == ENTRY ? 0 : in.getLong());
            } else {
                throw new IllegalArgumentException("an item of kind " + kind + " is not allowed there");
            }
        }
    }
}
