package carousel.shedlock;

import carousel.blocks.Codec;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.UUID;

/**
 * The stored state of one lock.
 *
 * @param owner identifies one acquisition, so that a task that overran its lease cannot change its successor's
 * @param untilMillis the time at which the lock becomes free, in milliseconds since the epoch
 */
record JobLease(UUID owner, long untilMillis) {
    private static final int BYTES = 3 * Long.BYTES;

    static final Codec<JobLease> CODEC = Codec.of(JobLease::encode, JobLease::decode);

    boolean isExpiredAt(Instant now) {
        return untilMillis <= now.toEpochMilli();
    }

    /** Returns whether a stored value is a lease that has expired. A value of another kind never has. */
    static boolean isExpiredAt(byte[] stored, Instant now) {
        return stored.length == BYTES && decode(stored).isExpiredAt(now);
    }

    private byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(owner.getMostSignificantBits())
                .putLong(owner.getLeastSignificantBits())
                .putLong(untilMillis)
                .array();
    }

    private static JobLease decode(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("An entry of ShedLock's map has " + bytes.length + " bytes, expected "
                    + BYTES + ". Do not store other values in this map.");
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new JobLease(new UUID(buffer.getLong(), buffer.getLong()), buffer.getLong());
    }
}
