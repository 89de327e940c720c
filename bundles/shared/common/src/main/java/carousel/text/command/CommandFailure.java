package carousel.text.command;

/** Thrown when a command fails. The message is meant for the user. */
public final class CommandFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;

    public CommandFailure(String message) {
        this(ExitStatus.FAILED, message);
    }

    /** The message is empty if the command has already printed everything. */
    public CommandFailure(int status, String message) {
        super(message, null, true, false);
        this.status = status;
    }

    /** Returns the error message, which is empty if the command has already printed everything. */
    public String message() {
        return String.valueOf(getMessage());
    }

    public int status() {
        return status;
    }
}
