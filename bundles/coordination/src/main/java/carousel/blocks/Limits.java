package carousel.blocks;

import carousel.api.CorosyncStatus;
import carousel.blocks.internal.objects.Expiries;
import carousel.blocks.internal.objects.ObjectMachine;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.objects.Utf8;
import carousel.blocks.internal.replication.Replica;
import java.time.Duration;

/** The limits of a {@link Coordinator}. An operation that exceeds one fails with a {@link LimitExceededException}. */
public final class Limits {
    /** The maximum length of the name of a lock, election, map or counter, in UTF-8 bytes. */
    public static final int MAX_NAME_BYTES = 255;

    /** The maximum length of a map's key, in UTF-8 bytes. */
    public static final int MAX_KEY_BYTES = 1024;

    /** The maximum length of an encoded value (256 KiB). */
    public static final int MAX_VALUE_BYTES = 256 << 10;

    /**
     * The maximum size of a {@link Transaction}. Each condition and write counts with the name of its map or lock, its
     * key, its encoded value and {@link #STEP_OVERHEAD_BYTES}.
     */
    public static final int MAX_TRANSACTION_BYTES = 1_000_000;

    /** The bytes that each condition and write adds to the size of a {@link Transaction}, besides its arguments. */
    public static final int STEP_OVERHEAD_BYTES = 16;

    /**
     * The default of {@link Coordinator.Builder#maxStateBytes} (64 MiB), if the heaps have at least four times that.
     */
    public static final long DEFAULT_MAX_STATE_BYTES = 64L << 20;

    /** The bytes that each map entry and counter adds to the size of the state, besides its key and value. */
    public static final int ENTRY_OVERHEAD_BYTES = SharedState.ENTRY_OVERHEAD_BYTES;

    /**
     * The maximum number of a member's operations whose futures have not completed. The operations in flight are also
     * limited to 1/8 of the heap.
     */
    public static final int MAX_PENDING_OPERATIONS = Replica.MAX_PENDING;

    /** The maximum number of locks that a member holds or waits for, including its candidacies. */
    public static final int MAX_LOCK_REQUESTS = 10_000;

    /** The maximum number of locks that all members of a group together hold or wait for, including candidacies. */
    public static final int MAX_GROUP_LOCK_REQUESTS = ObjectMachine.MAX_TICKETS;

    /**
     * The maximum size of the events that wait for one listener (16 MiB). It rejects no operation: see {@link
     * DistributedMap#watch} and {@link GroupRequests.Responder} for what happens instead.
     */
    public static final int MAX_LISTENER_BACKLOG_BYTES = 16 << 20;

    private Limits() {}

    static String checkName(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("The name is empty, expected at least one character.");
        }
        checkLength("name", utf8Length("name", name), "MAX_NAME_BYTES", MAX_NAME_BYTES);
        return name;
    }

    static String checkKey(String key) {
        checkLength("key", utf8Length("key", key), "MAX_KEY_BYTES", MAX_KEY_BYTES);
        return key;
    }

    static byte[] checkValue(byte[] value) {
        checkLength("encoded value", value.length, "MAX_VALUE_BYTES", MAX_VALUE_BYTES);
        return value;
    }

    /** Returns a time to live in milliseconds. It is rounded up, with one more for the rounding of the clocks. */
    static long checkTimeToLive(Duration time) {
        if (time.isNegative() || time.isZero()) {
            throw new IllegalArgumentException("The time to live is " + time + ", expected more than 0.");
        }
        return time.compareTo(Duration.ofMillis(Expiries.MAX_MILLIS - 2)) >= 0
                ? Expiries.MAX_MILLIS
                : time.plusNanos(999_999).toMillis() + 1;
    }

    static long checkTransaction(long bytes) {
        checkLength("transaction", bytes, "MAX_TRANSACTION_BYTES", MAX_TRANSACTION_BYTES);
        return bytes;
    }

    private static long utf8Length(String item, String text) {
        long bytes = Utf8.length(text);
        if (bytes < 0) {
            throw new IllegalArgumentException("The " + item + " has an unpaired surrogate, expected valid Unicode.");
        }
        return bytes;
    }

    private static void checkLength(String item, long bytes, String limit, int maximum) {
        if (bytes > maximum) {
            throw new LimitExceededException(
                    CorosyncStatus.TOO_BIG,
                    limit,
                    maximum,
                    "The " + item + " has " + bytes + " bytes, expected at most " + maximum + " (" + limit + ").");
        }
    }

    static LimitExceededException stateFull(long maximum) {
        return new LimitExceededException(
                CorosyncStatus.BUSY,
                "maxStateBytes",
                maximum,
                "The state is full: it would exceed " + maximum + " bytes (maxStateBytes). Remove entries first, or"
                        + " raise that limit. By default, it is a quarter of the smallest heap, and at most 64 MiB."
                        + " It never exceeds half of that heap.");
    }

    static LimitExceededException tooManyOperations() {
        return tooMany("operations", "MAX_PENDING_OPERATIONS", MAX_PENDING_OPERATIONS);
    }

    static LimitExceededException tooManyLockRequests() {
        return tooMany("lock requests", "MAX_LOCK_REQUESTS", MAX_LOCK_REQUESTS);
    }

    static LimitExceededException tooManyGroupLockRequests() {
        return new LimitExceededException(
                CorosyncStatus.BUSY,
                "MAX_GROUP_LOCK_REQUESTS",
                MAX_GROUP_LOCK_REQUESTS,
                "The members of this group already have " + MAX_GROUP_LOCK_REQUESTS
                        + " lock requests (MAX_GROUP_LOCK_REQUESTS). Release locks first.");
    }

    private static LimitExceededException tooMany(String items, String limit, int maximum) {
        return new LimitExceededException(
                CorosyncStatus.BUSY,
                limit,
                maximum,
                "This member already has " + maximum + " " + items + " (" + limit + "). Wait for some to end.");
    }
}
