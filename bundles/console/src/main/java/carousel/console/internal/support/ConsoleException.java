package carousel.console.internal.support;

import java.util.Objects;

/** Thrown when a request is rejected or fails. The message is meant for the user. */
public final class ConsoleException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int CONFLICT = 409;

    private final int httpStatus;

    public ConsoleException(String message) {
        this(CONFLICT, message);
    }

    public ConsoleException(int httpStatus, String message) {
        super(message, null, true, false);
        this.httpStatus = httpStatus;
    }

    public int httpStatus() {
        return httpStatus;
    }

    /** Returns the failure's message, or its class name if it has none. */
    public static String messageOf(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }
}
