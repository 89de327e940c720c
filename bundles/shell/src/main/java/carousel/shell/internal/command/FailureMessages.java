package carousel.shell.internal.command;

import carousel.api.os.FileErrors;
import carousel.common.log.Futures;
import carousel.text.command.CommandFailure;
import java.nio.file.FileSystemException;

/** Converts failures to error messages. */
public final class FailureMessages {
    private FailureMessages() {}

    /** Returns the failure's message, or a message with its class name if it has none. */
    public static String of(Throwable failure) {
        Throwable cause = Futures.cause(failure);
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
