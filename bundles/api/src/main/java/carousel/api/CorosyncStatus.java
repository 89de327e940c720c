package carousel.api;

/**
 * The reason why a request failed. Names and numbers are those of Corosync's {@code cs_error_t} (services reference
 * 1.3). Only the statuses that a Carousel API can return are listed.
 */
public enum CorosyncStatus {
    /** The node, or the bundle that implements the call, is not running. */
    LIBRARY(2),
    /** A synchronisation is in progress or a queue is full. The same call may succeed later. */
    TRY_AGAIN(6),
    /** An argument is invalid or out of range. */
    INVALID_PARAM(7),
    /** The handle or session was closed. */
    BAD_HANDLE(9),
    /** Another party is performing the operation or has vetoed it. */
    BUSY(10),
    /** The caller is not allowed to do this, for example to write a read-only key. */
    ACCESS(11),
    /** The object does not exist, for example the membership of a group that the caller never joined. */
    NOT_EXIST(12),
    /** A name is longer than allowed. */
    NAME_TOO_LONG(13),
    /** The object already exists, for example because the process has already joined the group. */
    EXIST(14),
    /** A membership change interrupted the operation. */
    INTERRUPT(16),
    /** No object has the given name or number. */
    NAME_NOT_FOUND(17),
    /** The operation is not supported for this object. */
    NOT_SUPPORTED(19),
    /** The operation was attempted and failed. */
    FAILED_OPERATION(21),
    /** The request does not match the current state, for example because it refers to an earlier ring. */
    MESSAGE_ERROR(22),
    /** The call would exceed a limit, such as that of a message, of a group's members or of cmap's keys. */
    TOO_BIG(26);

    private final int number;

    CorosyncStatus(int number) {
        this.number = number;
    }

    /** Returns the number that Corosync's libraries and tools use for this status. */
    public int number() {
        return number;
    }
}
