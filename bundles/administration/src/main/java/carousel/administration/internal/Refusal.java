package carousel.administration.internal;

/** Something cannot be done; the message is for the administrator. */
public final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;

    Refusal(String reason) {
        super(reason, null, true, false);
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
