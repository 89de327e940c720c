package carousel.embedded.internal;

/** Reports an interrupt from methods that declare no checked exception. */
public final class Interrupts {
    private Interrupts() {}

    /** Restores the thread's interrupt status, and returns the exception to throw. */
    public static IllegalStateException whileWaiting(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("Interrupted while waiting for the node.", cause);
    }
}
