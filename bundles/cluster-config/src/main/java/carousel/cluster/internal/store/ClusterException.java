package carousel.cluster.internal.store;

/** Reports why an operation failed. The message is written for the administrator and contains no secret. */
public final class ClusterException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isUndecided;

    public ClusterException(String message) {
        this(message, false);
    }

    private ClusterException(String message, boolean isUndecided) {
        super(message);
        this.isUndecided = isUndecided;
    }

    /** Creates the exception for a change that may have taken effect, or may still do so. */
    public static ClusterException undecided(String message) {
        return new ClusterException(message, true);
    }

    public boolean isUndecided() {
        return isUndecided;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
