package carousel.api.sam;

/** The action to take when an application fails. The names match {@code resources.process.PID.recovery}. */
public enum Recovery {
    /** The application remains failed until it is started explicitly. */
    QUIT,
    /** The application is restarted according to its {@link RestartRules}. */
    RESTART
}
