package carousel.shell.internal.command;

import carousel.api.os.FileErrors;
import carousel.text.command.CommandFailure;
import java.nio.file.FileSystemException;
import java.util.concurrent.ExecutionException;

/** Converts failures to error messages. */
public final class Messages {
    private Messages() {}

    /** Returns the failure's message, or a message with its class name if it has none. */
    public static String of(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof ExecutionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof FileSystemException file && file.getReason() == null) {
            return file.getFile() + ": " + FileErrors.reason(file);
        }
        String message = cause.getMessage();
        if (message == null || message.isBlank()) {
            return "The command failed with a " + cause.getClass().getSimpleName() + ".";
        }
        return cause instanceof CommandFailure || cause instanceof RuntimeException || message.contains(" ")
                ? message
                : cause.getClass().getSimpleName() + ": " + message;
    }
}
