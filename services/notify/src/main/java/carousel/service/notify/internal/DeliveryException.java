package carousel.service.notify.internal;

/**
 * Thrown when an event was not delivered. The message is logged, so it must not contain a secret. The exception has no
 * cause, because a library's exception may contain one.
 */
final class DeliveryException extends Exception {
    private static final long serialVersionUID = 1L;

    /** The kind of failure, which decides whether the event is retried. */
    enum Kind {
        /** The receiver is not accepting any event at present. */
        UNAVAILABLE,
        /** The receiver will never accept this event. */
        REJECTED,
        /** The cause may be either the receiver or this event. */
        FAILED,
        /** Like {@link #FAILED}, but the receiver did not finish in time. */
        TIMED_OUT
    }

    private final Kind kind;

    DeliveryException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }
}
