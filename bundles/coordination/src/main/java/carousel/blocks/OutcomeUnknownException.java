package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;

/**
 * Reports that an operation was sent but has no result. It may have been applied, and it may still be applied later.
 * Retry it only if applying it twice is harmless.
 *
 * <p>The status is INTERRUPT if the operation is known to be applied and only its result is lost.
 */
public final class OutcomeUnknownException extends CorosyncException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says why there is no result. */
    public OutcomeUnknownException(CorosyncStatus status, String message) {
        super(status, message);
    }
}
