package carousel.console.internal;

import java.util.Objects;

/** Thrown when a request is rejected or fails. The message is meant for the user. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int CONFLICT = 409;

    private final int httpStatus;

    Refusal(String sentence) {
        this(CONFLICT, sentence);
    }

    Refusal(int httpStatus, String sentence) {
        super(sentence, null, true, false);
        this.httpStatus = httpStatus;
    }

    int httpStatus() {
        return httpStatus;
    }

    /** Returns the failure's message, or its class name if it has none. */
    static String sentence(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }
}
