package carousel.administration.internal;

/** Thrown when an administration request is rejected or fails. The message is meant for the administrator. */
public final class AdministrationException extends Exception {
    private static final long serialVersionUID = 1L;

    AdministrationException(String reason) {
        super(reason, null, true, false);
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
