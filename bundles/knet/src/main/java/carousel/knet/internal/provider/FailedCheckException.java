package carousel.knet.internal.provider;

/** Signals that a provider returns normally, but does not do what its peers expect. */
public final class FailedCheckException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public FailedCheckException(String message) {
        super(message);
    }
}
