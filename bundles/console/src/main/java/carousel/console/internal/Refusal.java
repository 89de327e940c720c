package carousel.console.internal;

import java.util.Objects;

/** What was asked for is not done; the message is a sentence for who asked. */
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

    /** What any failure says, or its kind. */
    static String sentence(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }
}
