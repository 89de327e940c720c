package carousel.console.internal.support;

import java.util.Objects;

/** Thrown when a request is rejected or fails. The message is meant for the user. */
public final class ConsoleException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_REQUIRED = 428;
    private static final int GATEWAY_TIMEOUT = 504;

    private final int httpStatus;

    public ConsoleException(String message) {
        this(CONFLICT, message);
    }

    public ConsoleException(int httpStatus, String message) {
        super(message, null, true, false);
        this.httpStatus = httpStatus;
    }

    /** Returns the failure of a request that may have taken effect. The page shows it as "Result unknown". */
    public static ConsoleException resultUnknown(String message) {
        return new ConsoleException(GATEWAY_TIMEOUT, message);
    }

    /** Returns the rejection of an action that would be accepted if it were forced. The page then offers that. */
    public static ConsoleException needsForce(String message) {
        return new ConsoleException(PRECONDITION_REQUIRED, message);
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
