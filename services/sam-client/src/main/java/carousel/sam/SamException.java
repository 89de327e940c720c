package carousel.sam;

/** Thrown when a call of {@link Sam} fails. {@link #status} gives the reason, and the message gives the details. */
public final class SamException extends RuntimeException {
    /** The node does not respond, or the process was not started by a node. */
    public static final int LIBRARY = 2;

    /** The application's settings do not allow the call. */
    public static final int INVALID_PARAM = 7;

    /** The call is not allowed in the current state, for example a heartbeat before the start. */
    public static final int BAD_HANDLE = 9;

    /** The data exceeds {@link Sam#MAX_DATA_BYTES}, or the node's limit for all applications. */
    public static final int TOO_BIG = 26;

    private static final long serialVersionUID = 1L;

    private final int status;

    SamException(int status, String message) {
        super(message);
        this.status = status;
    }

    /** Returns the status that libsam returns for the same error ({@code cs_error_t}). */
    public int status() {
        return status;
    }
}
