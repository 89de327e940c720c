package carousel.launcher.shell;

import java.io.IOException;
import java.net.BindException;

/** Signals that no running node was found. The message is shown to the user. */
public final class NodeAbsentException extends Exception {
    private static final long serialVersionUID = 1L;

    NodeAbsentException(String message) {
        super(message);
    }

    NodeAbsentException(String message, IOException cause) {
        super(message, cause);
    }

    /** Returns whether the user may not connect to the socket, in which case the node may well be running. */
    boolean isDenied() {
        return getCause() instanceof BindException; // The JDK reports EACCES of a connection with this type.
    }
}
