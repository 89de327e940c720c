package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;

/**
 * Reports that an operation was not applied and never will be, so a retry cannot apply it twice. The status is
 * TRY_AGAIN if the cause may pass, for example because a majority is unreachable, and BAD_HANDLE after a close.
 */
public class NotAppliedException extends CorosyncException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says why the operation was rejected. */
    public NotAppliedException(CorosyncStatus status, String message) {
        super(status, message);
    }
}
