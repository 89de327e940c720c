package carousel.blocks.internal.replication;

/**
 * Thrown by a {@link Machine} whose state has outgrown this member's heap. It is an error because it must stop only this
 * member: a runtime exception would count as the command's outcome on all members.
 */
public final class HeapTooSmallError extends Error {
    private static final long serialVersionUID = 1L;

    HeapTooSmallError(String message) {
        super(message);
    }
}
