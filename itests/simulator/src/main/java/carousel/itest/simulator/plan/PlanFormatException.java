package carousel.itest.simulator.plan;

/** Reports an error in a scenario file. */
public final class PlanFormatException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception for an error that has no line number. */
    public PlanFormatException(String message) {
        super(message);
    }

    PlanFormatException(int line, PlanFormatException inLine) {
        super("line " + line + ": " + inLine.getMessage(), inLine);
    }
}
