package carousel.text.command;

/** The exit statuses of commands, following shell conventions. */
public final class ExitStatus {
    public static final int SUCCESS = 0;

    /** The command failed. Its error message has already been sent. */
    public static final int FAILED = 1;

    /** There is no such command. */
    public static final int NOT_FOUND = 127;

    public static final int INTERRUPTED = 130;

    private ExitStatus() {}
}
