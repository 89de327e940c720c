package carousel.shell.internal.command;

import java.util.concurrent.ExecutionException;

/** Prepares strings and error messages for a terminal. */
public final class Messages {
    private Messages() {}

    /** Returns the failure's message, or a message with its class name if it has none. */
    public static String of(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof ExecutionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = cause.getMessage();
        if (message == null || message.isBlank()) {
            return "The command failed with a " + cause.getClass().getSimpleName() + ".";
        }
        return cause instanceof CommandFailure || cause instanceof RuntimeException || message.contains(" ")
                ? message
                : cause.getClass().getSimpleName() + ": " + message;
    }

    /** Escapes control characters, so that text from other clients or nodes cannot control the terminal. */
    public static String printable(String text) {
        StringBuilder result = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (Character.isISOControl(character)) {
                result.append(String.format("\\x%02x", (int) character));
            } else {
                result.append(character);
            }
        }
        return result.toString();
    }
}
