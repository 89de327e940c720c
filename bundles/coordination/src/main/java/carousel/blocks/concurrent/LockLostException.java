package carousel.blocks.concurrent;

/** Reports that a thread has lost a {@link FencedLock}, so another holder may have worked at the same time. */
public final class LockLostException extends IllegalMonitorStateException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message that names the lock. */
    public LockLostException(String message) {
        super(message);
    }
}
