package carousel.cluster.internal;

/** Reports why an operation failed. The message is written for the administrator and contains no secret. */
final class ClusterException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isUndecided;

    ClusterException(String message) {
        this(message, false);
    }

    private ClusterException(String message, boolean isUndecided) {
        super(message);
        this.isUndecided = isUndecided;
    }

    /** Creates the exception for a change that may have taken effect, or may still do so. */
    static ClusterException undecided(String message) {
        return new ClusterException(message, true);
    }

    boolean isUndecided() {
        return isUndecided;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
