package carousel.service.notify.internal;

/**
 * An event was not delivered. The message is logged, so it must not contain a secret. There is no cause, because a
 * library's message may contain one.
 */
final class DeliveryException extends Exception {
    private static final long serialVersionUID = 1L;

    /** What the failure shows about other attempts. */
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
