package carousel.api.internal.os;

import java.io.IOException;

/** Thrown when a system call fails. The message has Corosync's format: {@code Operation not permitted (1)}. */
public final class SystemCallException extends IOException {
    private static final long serialVersionUID = 1;

    private final int errno;

    /**
     * Creates an exception.
     *
     * @param reason the system's description of the error
     * @param errno the error number
     */
    public SystemCallException(String reason, int errno) {
        super(reason + " (" + errno + ")");
        this.errno = errno;
    }

    /** Returns the error number (errno(3)). */
    public int errno() {
        return errno;
    }
}
