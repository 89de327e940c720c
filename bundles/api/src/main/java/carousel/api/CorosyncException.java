package carousel.api;

/** Thrown when a request is rejected or fails. {@link #status} gives the reason, and the message gives the details. */
public class CorosyncException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final CorosyncStatus status;

    /**
     * Creates an exception.
     *
     * @param status the reason for the failure
     * @param message a sentence that names the invalid item, its value and the expected value
     */
    public CorosyncException(CorosyncStatus status, String message) {
        super(message);
        this.status = status;
    }

    /** Returns the reason for the failure as a Corosync status. */
    public CorosyncStatus status() {
        return status;
    }
}
