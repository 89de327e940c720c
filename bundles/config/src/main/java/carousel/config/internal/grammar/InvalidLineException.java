package carousel.config.internal.grammar;

/** Reports an invalid line with Corosync's error message. Parsing continues with the next line. */
public final class InvalidLineException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidLineException(String text) {
        super(text, null, false, false);
    }

    /** Returns the error message. */
    public String text() {
        return String.valueOf(getMessage());
    }
}
