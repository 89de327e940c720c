package carousel.launcher.shell;

/** Signals that no running node was found. The message is shown to the user. */
public final class NodeAbsentException extends Exception {
    private static final long serialVersionUID = 1L;

    NodeAbsentException(String message) {
        super(message);
    }
}
