package carousel.blocks;

import carousel.api.CorosyncStatus;

/**
 * Reports that an operation was not applied because it would exceed a limit. The status is TOO_BIG if an argument is
 * too large, and BUSY if a queue or the state is full.
 */
public final class LimitExceededException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    private final String limit;
    private final long maximum;

    /**
     * Creates an exception.
     *
     * @param limit the name of the limit, such as {@code MAX_KEY_BYTES}
     * @param maximum the value of the limit
     * @param message a sentence that names the limit, its value and the value that was found
     */
    public LimitExceededException(CorosyncStatus status, String limit, long maximum, String message) {
        super(status, message);
        this.limit = limit;
        this.maximum = maximum;
    }

    /** Returns the name of the limit: that of its constant, or of the builder method that sets it. */
    public String limit() {
        return limit;
    }

    /** Returns the value of the limit. */
    public long maximum() {
        return maximum;
    }
}
